// JKS, PKCS12 and inline PEM on both ends: commands and a node that requires their certificates.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { storePath } from '../../support/tls/certificates.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-key-stores-'))
let node: TestNode

const store = (kind: 'key' | 'trust', name: string, prefix = '') => [
  `${prefix}ssl.${kind}store.location=${storePath(name)}`,
  `${prefix}ssl.${kind}store.password=canary-store`,
]
const alice = [...store('key', 'alice.jks'), ...store('trust', 'root.jks')]

beforeAll(async () => {
  const quorum = `127.0.0.1:${await freePort()}`
  node = await startTestNode([
    `listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,MIDDLE://127.0.0.1:0,CONTROLLER://${quorum}`,
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,MIDDLE:SSL,CONTROLLER:SSL',
    'controller.listener.names=CONTROLLER',
    `controller.quorum.voters=1@${quorum}`,
    'samsa.grpc.listener=127.0.0.1:0',
    'ssl.client.auth=required',
    'ssl.key.password=canary-key',
    ...store('key', 'node.jks'),
    ...store('trust', 'ca.jks'),
    ...store('key', 'openssl-legacy.p12', 'listener.name.middle.'),
    ...store('trust', 'middle.jks', 'listener.name.middle.'),
    'listener.name.middle.ssl.enabled.protocols=TLSv1.3',
    ...store('trust', 'root.p12', 'listener.name.controller.'),
  ])
})
afterAll(async () => {
  await node?.close()
  rmSync(folder, { recursive: true })
})

async function list(listener: string, lines: readonly string[]) {
  const path = join(folder, 'client.properties')
  writeFileSync(path, ['security.protocol=SSL', ...lines].join('\n'))
  const at = `127.0.0.1:${node.portOf(listener)}`
  const result = await runSamsa(['topic', 'list', '-b', at, '--command-config', path])
  expect(result.stdout + result.stderr).not.toContain('canary')
  return result
}

const [key, ...chain] = readFileSync(storePath('node.pem'), 'utf8').split(/(?=-----BEGIN)/)
const continued = (pem = '') => pem.trim().replaceAll('\n', ' \\\n  ')
const inline = [
  `ssl.keystore.key=${continued(key)}`,
  `ssl.keystore.certificate.chain=${continued(chain.join(''))}`,
  `ssl.truststore.certificates=${continued(chain.slice(1).join(''))}`,
]

it.each([
  ['JKS', 'SSL', alice],
  ['PKCS12', 'SSL', [...store('key', 'alice.p12'), ...store('trust', 'root.p12')]],
  ['an intermediate', 'MIDDLE', [...store('key', 'keytool.p12'), ...store('trust', 'middle.jks')]],
  ["the broker's own certificate", 'SSL', [...alice, ...store('trust', 'node.jks').slice(0, 1)]],
  ['PEM on continued lines', 'MIDDLE', inline],
])('connects with %s', async (_, listener, lines) => {
  expect(await list(listener, lines)).toMatchObject({ code: 0 })
})

it("trusts no authority of the node's key store", async () => {
  expect(await list('MIDDLE', alice)).toMatchObject({ code: 1 })
  expect(await list('SSL', inline)).toMatchObject({ code: 1 })
})

it("trusts no authority of the command's key store", async () => {
  const lines = [...store('key', 'openssl.p12'), ...store('trust', 'ca.jks')]
  expect((await list('MIDDLE', lines)).stderr).toMatch(/no TLS: .*certificate/)
})

it('names the password that is wrong', async () => {
  const { code, stderr } = await list('SSL', [...alice, 'ssl.keystore.password=canary-wrong'])
  expect(code).toBe(2)
  expect(stderr).toContain('alice.jks does not open with ssl.keystore.password')
})

it("takes the settings of Java's clients, and tells what it passes over", async () => {
  const { code, stderr } = await list('SSL', [
    ...alice,
    'ssl.enabled.protocols=TLSv1.2,TLSv1.1',
    'ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_RSA_WITH_AES_128_CBC_SHA',
    'ssl.keymanager.algorithm=SunX509',
    'sasl.kerberos.service.name=kafka',
  ])
  expect(code).toBe(0)
  expect(stderr).toMatch(/algorithm, sasl\.kerberos.*\n.*: TLSv1\.1\n.*: TLS_RSA_WITH_AES_128_CBC/)
})

it.each(['ssl.protocol', 'ssl.enabled.protocols'])('offers no more than %s', async (setting) => {
  expect((await list('MIDDLE', [...inline, `${setting}=TLSv1.2`])).stderr).toMatch(/version/)
})
