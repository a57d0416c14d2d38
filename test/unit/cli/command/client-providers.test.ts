// `config.providers` in the file of --command-config.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readClientConfig } from '@samsa/cli/command/client-config'
import { expect, it, onTestFinished, vi } from 'vitest'

const env = { CLIENT_USER: 'alice' }

function configWith(passwordKey: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-providers-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const classes = 'org.apache.kafka.common.config.provider'
  const lines = [
    'config.providers=file,env',
    `config.providers.file.class=${classes}.FileConfigProvider`,
    `config.providers.env.class=${classes}.EnvVarConfigProvider`,
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=PLAIN',
    `sasl.username=\${env:CLIENT_USER}`,
    `sasl.password=\${file:${folder}/secrets:${passwordKey}}`,
  ]
  writeFileSync(join(folder, 'secrets'), 'password=s3cret\n')
  writeFileSync(join(folder, 'client'), lines.join('\n'))
  return join(folder, 'client')
}

it('takes values from files and variables, without a warning', async () => {
  const warn = vi.fn<(warning: string) => void>()
  const { logIn } = await readClientConfig(configWith('password'), { env, warn })
  expect(logIn).toMatchObject({ username: 'alice', password: 's3cret' })
  expect(warn).not.toHaveBeenCalled()
})

it('refuses a placeholder without a value, and names it', async () => {
  await expect(readClientConfig(configWith('pasword'), { env })).rejects.toThrow(
    /client: sasl.password has .*: set pasword there/,
  )
})
