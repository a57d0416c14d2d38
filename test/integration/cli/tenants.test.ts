// Runs the tenant commands of operating/quotas.md for two tenants: each can access its own
// resources and none of the other's.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const timeoutMs = 180_000
const plainModule = 'org.apache.kafka.common.security.plain.PlainLoginModule'
const dir = mkdtempSync(join(tmpdir(), 'samsa-tenants-'))
let node: TestNode

beforeAll(async () => {
  node = await startTestNode([
    'listeners=SASL_PLAINTEXT://127.0.0.1:0',
    'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512',
    'samsa.sasl.plain.without.tls.enable=true',
    `listener.name.sasl_plaintext.plain.sasl.jaas.config=${plainModule} required user_admin="x";`,
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:admin',
    'connection.failed.authentication.delay.ms=1',
  ])
  clientConfig('admin', 'PLAIN')
  for (const tenant of ['shop', 'bank']) {
    writeFileSync(join(dir, `${tenant}.password`), 'x\n')
    clientConfig(tenant, 'SCRAM-SHA-512')
  }
}, timeoutMs)
afterAll(async () => {
  await node?.close()
  rmSync(dir, { recursive: true })
})

function clientConfig(user: string, mechanism: string): void {
  const lines = ['security.protocol=SASL_PLAINTEXT', `sasl.mechanism=${mechanism}`]
  const logIn = [`sasl.username=${user}`, 'sasl.password=x']
  writeFileSync(join(dir, `${user}.properties`), [...lines, ...logIn].join('\n'))
}

/** The commands in the page's section on tenants, one list per code block. */
function blocks(): string[][] {
  const page = readFileSync('docs/operating/quotas.md', 'utf8')
  const part = /\n## Set up a tenant\n(.*?)\n## /s.exec(page)?.[1] ?? ''
  return [...part.matchAll(/```sh\n(.*?)```/gs)].map(([, text = '']) => text.trim().split('\n'))
}

async function run(command: string) {
  const [program, ...words] = command.replace(/ +#.*/, '').split(' ')
  expect(program).toBe('samsa')
  const isNamed = words.includes('--command-config')
  const args = [...words, ...(isNamed ? [] : ['--command-config', 'admin.properties'])].map(
    (word) => (/\.(password|properties)$/.test(word) ? join(dir, word) : word),
  )
  const bootstrap = `127.0.0.1:${node.portOf('SASL_PLAINTEXT')}`
  return runSamsa([...args, '--bootstrap-server', bootstrap], { input: 'a record\n' })
}

async function runAll(commands: readonly string[], tenant: string): Promise<string> {
  let said = ''
  for (const command of commands) {
    const { code, stdout, stderr } = await run(command.replaceAll('shop', tenant))
    expect([command, code, stderr]).toEqual([command, 0, expect.anything()])
    said = stdout
  }
  return said
}

describe('tenants set up as in operating/quotas.md', () => {
  it(
    'create their own topics and see no others',
    async () => {
      const [administrators = [], tenants = []] = blocks()
      for (const tenant of ['shop', 'bank']) {
        await runAll(administrators, tenant)
        const listed = await runAll(tenants, tenant)
        expect(listed).toContain(`${tenant}.orders`)
        expect(listed).not.toContain(tenant === 'shop' ? 'bank' : 'shop')
      }
    },
    timeoutMs,
  )

  it(
    'can use their own topics and groups, and are denied the others',
    async () => {
      const asBank = '--command-config bank.properties'
      expect(await run(`samsa produce --topic bank.orders ${asBank}`)).toMatchObject({ code: 0 })
      const read = (topic: string, group: string) =>
        run(
          `samsa consume --topic ${topic} --group ${group} --from-beginning --max-messages 1 ${asBank}`,
        )
      expect(await read('bank.orders', 'bank.readers')).toMatchObject({ stdout: 'a record\n' })
      const refused = [
        run(`samsa produce --topic shop.orders ${asBank}`),
        read('shop.orders', 'bank.readers'),
        read('bank.orders', 'shop.readers'),
        run(`samsa topic create shop.others ${asBank}`),
        run(`samsa topic create banking ${asBank}`),
        run(`samsa acl list ${asBank}`),
      ]
      for (const { code, stderr } of await Promise.all(refused)) {
        expect([code, stderr]).toEqual([1, expect.stringMatching(/authoriz|AUTHORIZATION/i)])
      }
      const { stdout } = await run('samsa quota list --json')
      expect(stdout).toContain('"producer_byte_rate": 5000000')
    },
    timeoutMs,
  )

  it(
    'are removed with their users, ACLs, topics and quotas',
    async () => {
      await runAll(blocks()[2] ?? [], 'shop')
      const lists = ['user list', 'acl list', 'topic list', 'quota list']
      for (const list of lists) expect((await run(`samsa ${list}`)).stdout).not.toContain('shop')
      expect((await run('samsa topic list --command-config shop.properties')).code).toBe(1)
    },
    timeoutMs,
  )
})
