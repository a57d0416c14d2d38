// `samsa config check` and a real start agree on what is refused.

import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { catalog } from '@samsa/broker/features/table'
import { startNode } from '@samsa/broker/wiring/node'
import { loadNodeConfig } from '@samsa/cli/serve/node-config'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { certificatePath } from '../../support/tls/certificates.ts'

const logger = { debug() {}, info() {}, warn() {}, error() {} }
const port = await freePort()
let dir = ''

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-check-'))
  write('junk', '# no key\n')
})
afterEach(() => rmSync(dir, { recursive: true }))

function write(name: string, text: string): string {
  const path = join(dir, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
  return path
}

/** A node that uses most of what can be configured. DIR stands for the test's folder. */
function file(lines: readonly string[]): string {
  const text = `node.id=1
    process.roles=broker,controller
    log.dirs=DIR/data
    samsa.log.level=fatal
    listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,SAMSA_HTTP:SSL
    samsa.http.listener=127.0.0.1:0
    sasl.enabled.mechanisms=SCRAM-SHA-256
    ssl.keystore.type=PEM
    ssl.keystore.location=${certificatePath('server')}
    ssl.truststore.type=PEM
    ssl.truststore.location=${certificatePath('ca')}
    ssl.client.auth=requested
    ${lines.join('\n')}`
  return write('server.properties', text.replaceAll('DIR', dir))
}

const check = (lines: readonly string[], ...flags: string[]) =>
  runSamsa(['config', 'check', file(lines), ...flags])

const betweenNodes = [
  'listeners=PLAINTEXT://127.0.0.1:0,NODES://127.0.0.1:0',
  'controller.listener.names=NODES',
  'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,NODES:SSL',
  `listener.name.nodes.ssl.keystore.location=${certificatePath('server')}`,
  `listener.name.nodes.ssl.truststore.location=${certificatePath('ca')}`,
]

it.each<[string, string[], Record<string, string>?]>([
  ['SASL_SSL cannot serve TLS', ['listener.name.sasl_ssl.ssl.keystore.location=DIR/missing']],
  ['SASL_SSL cannot serve TLS', ['listener.name.sasl_ssl.ssl.truststore.location=DIR/junk']],
  ['a key store has the private key', ['listener.name.samsa_http.ssl.keystore.location=DIR/junk']],
  ['samsa certs node 1', betweenNodes],
  ['has no token', ['samsa.http.bearer.token.file=DIR/junk']],
  ['put the keys back', ['samsa.log.encryption.key.file=DIR/missing']],
  ['there is no folder', ['samsa.bucket=DIR/missing', 'samsa.restore.from=latest']],
  ['not a directory', ['log.dirs=DIR/junk/data']],
  ['names a directory twice', ['log.dirs=DIR/a,DIR/a/']],
  ['belongs to node 2', ['log.dirs=DIR/a,DIR/b'], { 'b/meta.properties': 'node.id=2' }],
  [
    'belongs to cluster B',
    ['log.dirs=DIR/a,DIR/b'],
    { 'a/meta.properties': 'cluster.id=A', 'b/meta.properties': 'cluster.id=B' },
  ],
  ['of Apache Kafka', [], { 'data/__cluster_metadata-0/quorum-state': '' }],
  ['run samsa import again', [], { 'data/import.unfinished': '' }],
  [
    'have the same port',
    [`listeners=PLAINTEXT://127.0.0.1:${port}`, `samsa.http.listener=localhost:${port}`],
  ],
])('both refuse with "%s" (%#)', { timeout: 120_000 }, async (reason, lines, files = {}) => {
  for (const [name, text] of Object.entries(files)) write(name, text)
  const checked = await check(lines)
  expect(checked.stdout).toMatch(new RegExp(` refused +.*${reason}`))
  expect(checked.code).toBe(2)
  expect((await check(lines, '--syntax-only')).code).toBe(0)
  const started = await runSamsa(['node', '--config', file(lines)])
  expect(started.stderr).toContain(reason)
  expect(started.code).not.toBe(0)
})

it('refuses a memory limit that is too small', async () => {
  const env = { SAMSA_MEMORY_LIMIT: '1MiB' }
  const { code, stdout } = await runSamsa(['config', 'check', file([])], { env })
  expect([code, stdout]).toEqual([2, expect.stringMatching(/refused .*raise SAMSA_MEMORY_LIMIT/)])
})

it('changes nothing, and only warns of what a node may be using or can do without', async () => {
  const server = createServer().listen(port, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  write('a/import.done', '')
  const lines = [`samsa.http.listener=127.0.0.1:${port}`, 'log.dirs=DIR/a,DIR/b,DIR/junk/c']
  const { code, stdout } = await check(lines)
  expect(stdout).toMatch(/warning .*is in use already.*\n.*warning .*junk\/c cannot be written/)
  expect(code).toBe(0)
  const left = readdirSync(dir, { recursive: true, encoding: 'utf8' }).toSorted()
  expect(left).toEqual(['a', 'a/import.done', 'junk', 'server.properties'])
})

// A config whose value is first looked at during the start fails here.
it('a node starts with all odd values that the check lets pass', { timeout: 180_000 }, async () => {
  const passed: string[] = []
  for (const { name, type, effect } of catalog.brokerConfigs.definitions) {
    if (effect !== 'effective' || !['string', 'list', 'password', 'class'].includes(type)) continue
    const line = `${name}=DIR/odd (${name}`
    if ((await check([...passed, line])).code === 0) passed.push(line)
  }
  expect(passed.length).toBeGreaterThan(10)
  const { config } = loadNodeConfig({ configFile: file(passed), overrides: [] }, {})
  await (await startNode({ config, logger })).close()
})
