// `samsa node` with a configuration that names missing or invalid files: it does not start, and
// prints one line with the config key and the remedy.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { writeNodeConfig } from '../../support/cli/node-config.ts'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { certificatePath } from '../../support/tls/certificates.ts'

let folder = ''

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-files-'))
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const overTls = ['listeners=SSL://127.0.0.1:0', 'ssl.keystore.type=PEM']
const httpOverTls = ['listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SAMSA_HTTP:SSL']

it.each<[string, readonly string[], RegExp]>([
  [
    'keys of logs',
    ['samsa.log.encryption.enable=true', 'samsa.log.encryption.key.file=/none'],
    /samsa\.log\.encryption\.key\.file: ENOENT.*'\/none'; put the keys back/,
  ],
  [
    'tokens',
    ['samsa.http.bearer.token.file=/none'],
    /samsa\.http\.bearer\.token\.file: ENOENT.*'\/none'; write a token/,
  ],
  [
    'the key store of a listener',
    [...overTls, 'ssl.keystore.location=/none'],
    /ssl\.keystore\.\*.*: listener SSL cannot serve TLS: ENOENT.*'\/none'; a key store has/,
  ],
  [
    'the key in a key store',
    [...overTls, `ssl.keystore.location=${certificatePath('ca')}`],
    /ssl\.keystore\.\*.*ca\.pem has no private key in PEM form; a key store has/,
  ],
  [
    'the key store of the HTTP port',
    [...httpOverTls, 'ssl.keystore.type=PEM', 'ssl.keystore.location=/none'],
    /ssl\.keystore\.\*.*ENOENT.*'\/none'; a key store has/,
  ],
])('a node does not start without %s', async (_, settings, message) => {
  const config = writeNodeConfig(folder, ...settings)
  const { code, stderr } = await runSamsa(['node', '--config', config])
  expect(code).toBe(2)
  expect(stderr).toMatch(message)
  expect(stderr.trimEnd().split('\n')).toHaveLength(1)
})

it('a node does not start on the data of another node', async () => {
  const logs = join(folder, 'other-logs')
  mkdirSync(logs)
  writeFileSync(join(logs, 'meta.properties'), 'version=1\nnode.id=1\n')
  const config = writeNodeConfig(folder, 'node.id=2', `log.dirs=${logs}`)
  const { code, stderr } = await runSamsa(['node', '--config', config])
  expect(code).toBe(1)
  expect(stderr).toBe(`samsa: the node cannot start: ${logs} belongs to node 1, this is node 2\n`)
})
