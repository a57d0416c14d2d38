// No secret leaks: every place that holds one gets a canary value, its errors are provoked at the
// most verbose log level, and all output of the node is searched for the canaries.

import { createPrivateKey, X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { formatProperties } from '@samsa/broker/config/properties'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { jwksOf, signed, signingKey } from '../../support/oauth/issuer.ts'
import { logInByScram } from '../../support/scram-client.ts'
import { certificatePath } from '../../support/tls/certificates.ts'

const timeoutMs = 180_000
const dir = mkdtempSync(join(tmpdir(), 'samsa-canaries-'))
const plainModule = 'org.apache.kafka.common.security.plain.PlainLoginModule'
const pem = readFileSync(certificatePath('server'), 'utf8')
const keyPassword = 'canary-of-the-key'
const key = createPrivateKey(pem).export({
  type: 'pkcs8',
  format: 'pem',
  cipher: 'aes-256-cbc',
  passphrase: keyPassword,
})
const chain = new X509Certificate(pem).toString()
/** Secrets that do not contain the word "canary": key lines, tokens and HMACs. */
const secrets = new Set(key.split('\n').slice(1, -2))
/** All output collected from the node. */
const heard: string[] = []
let node: SamsaProcess
const ports = { plain: 0, sasl: 0, secure: 0, http: 0 }

const file = (name: string, text: string) => {
  writeFileSync(join(dir, name), text)
  return join(dir, name)
}

function settings(): Record<string, string> {
  const jwks = `file://${join(dir, 'jwks')}`
  const listeners = { PLAINTEXT: ports.plain, SASL_PLAINTEXT: ports.sasl, SSL: ports.secure }
  return {
    'node.id': '1',
    'process.roles': 'broker,controller',
    listeners: Object.entries(listeners)
      .map(([name, port]) => `${name}://127.0.0.1:${port}`)
      .join(','),
    'log.dirs': join(dir, 'logs'),
    'offsets.topic.replication.factor': '1',
    'samsa.http.listener': `127.0.0.1:${ports.http}`,
    'samsa.http.bearer.token.file': file('token', 'canary-of-the-scraper\n'),
    'samsa.http.basic.auth.enable': 'true',
    'samsa.log.level': 'trace',
    'samsa.audit.events': 'log-in,failed-log-in,denied,allowed,change',
    'samsa.audit.topic.enable': 'true',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': chain,
    'ssl.key.password': keyPassword,
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
    'samsa.sasl.plain.without.tls.enable': 'true',
    'samsa.sasl.oauthbearer.without.tls.enable': 'true',
    'samsa.sasl.oauthbearer.allowed.urls': jwks,
    'sasl.oauthbearer.jwks.endpoint.url': jwks,
    'sasl.oauthbearer.expected.issuer': 'https://us',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${plainModule} required password="canary-of-the-node" user_paul="canary-of-paul";`,
    'samsa.bootstrap.scram': 'SCRAM-SHA-256=[name=root,password=canary-of-root]',
    'delegation.token.secret.key': 'canary-of-the-tokens',
    'connection.failed.authentication.delay.ms': '1',
  }
}

/** Records a client's response or error. */
async function hear(response: Promise<unknown>): Promise<void> {
  heard.push(await response.then((told) => JSON.stringify(told), String))
}

async function withClient(port: number, use: (client: KafkaClient) => Promise<void>) {
  const client = await KafkaClient.connect({ port })
  await use(client)
  await client.close()
}

beforeAll(async () => {
  for (const name of ['plain', 'sasl', 'secure', 'http'] as const) ports[name] = await freePort()
  const issuer = await signingKey('first')
  file('jwks', await jwksOf([issuer]))
  const config = file('server.properties', formatProperties(Object.entries(settings())))
  node = SamsaProcess.fromSource('node', '--config', config)
  await node.ready()
  await commands()
  await logIns([await signed(issuer), await signed(await signingKey('first'))])
  await withClient(ports.plain, admin)
  await scrapes()
}, timeoutMs)

afterAll(async () => {
  await node?.stop()
  rmSync(dir, { recursive: true, force: true })
})

async function commands(): Promise<void> {
  const run = async (port: number, args: readonly string[], input = '') => {
    const { stdout, stderr } = await runSamsa(
      [...args, '--bootstrap-server', `127.0.0.1:${port}`],
      { input },
    )
    heard.push(stdout, stderr)
  }
  const asSomebody = (name: string, password: string, mechanism: string) => {
    const lines = ['security.protocol=SASL_PLAINTEXT', `sasl.mechanism=${mechanism}`]
    const path = file(
      `as-${name}-${mechanism}`,
      [...lines, `sasl.username=${name}`, `sasl.password=${password}`].join('\n'),
    )
    return ['topic', 'list', '--command-config', path]
  }
  const scram = ['--mechanism', 'SCRAM-SHA-256', '--iterations', '4096']
  await run(ports.plain, ['user', 'add', 'sally', ...scram], 'canary-of-sally')
  const secret = file('store', 'listener.name.ssl.ssl.keystore.password=canary-of-a-store')
  await run(ports.plain, ['config', 'set', '--broker', '1', '--file', secret])
  await run(ports.plain, ['config', 'get', '--broker', '1', '--all'])
  await run(ports.sasl, asSomebody('sally', 'canary-of-sally', 'SCRAM-SHA-256'))
  await run(ports.sasl, asSomebody('sally', 'canary-of-nobody', 'SCRAM-SHA-256'))
  await run(ports.sasl, asSomebody('paul', 'canary-of-paul', 'PLAIN'))
  await run(ports.sasl, asSomebody('paul', 'canary-of-nobody', 'PLAIN'))
  await run(ports.sasl, asSomebody('paul', 'canary-of-paul', 'GSSAPI'))
}

async function logIns(tokens: readonly string[]): Promise<void> {
  const print = (mechanism: string, text: string) =>
    withClient(ports.sasl, async (client) => {
      await hear(client.send('saslHandshake', 1, { mechanism }))
      await hear(client.send('saslAuthenticate', 2, { authBytes: Buffer.from(text) }))
    })
  for (const token of [...tokens, 'canary.of.nobody']) {
    secrets.add(token)
    await print('OAUTHBEARER', `n,,\x01auth=Bearer ${token}\x01\x01`)
  }
  await print('OAUTHBEARER', 'canary')
  await print('PLAIN', 'canary')
  await print('PLAIN', 'other\0paul\0canary-of-paul')
  await print('SCRAM-SHA-256', 'canary')
  // Even a frame in the wrong protocol must not leak.
  await withClient(ports.sasl, async (client) => {
    const ended = new Promise<void>((resolve) => client.onClosed(resolve))
    client.sendRaw(Buffer.from('\0\0\0\x20\0\x12\0\x03\0\0\0\x01\0\x7fcanary-canary-canary-'))
    await ended
  })
}

async function admin(client: KafkaClient): Promise<void> {
  const alter = (name: string, value: string) => {
    const configs = [{ name, configOperation: 0, value }]
    const resources = [{ resourceType: 4, resourceName: '1', configs }]
    return hear(client.send('incrementalAlterConfigs', 1, { resources, validateOnly: false }))
  }
  const prefix = 'listener.name.ssl.'
  await alter(`${prefix}ssl.key.password`, 'canary-of-another-key')
  await alter(`${prefix}ssl.truststore.password`, 'canary-of-trust')
  await alter('listener.name.sasl_plaintext.plain.sasl.jaas.config', 'canary "canary')
  await alter('some.unknown.token', 'canary-of-a-plug-in')
  await alter('delegation.token.secret.key', 'canary-of-other-tokens')
  const all = [{ resourceType: 4, resourceName: '1', configurationKeys: null }]
  const described = { resources: all, includeSynonyms: true, includeDocumentation: true }
  await hear(client.send('describeConfigs', 4, described))
  await withClient(ports.sasl, async (sally) => {
    await logInByScram(sally, { name: 'sally', password: 'canary-of-sally' })
    const asked = { renewers: [], maxLifetimeMs: -1 }
    const { tokenId, hmac: bytes } = await sally.send('createDelegationToken', 2, asked)
    const hmac = Buffer.from(bytes)
    for (const form of ['base64', 'hex'] as const) secrets.add(hmac.toString(form))
    await hear(sally.send('renewDelegationToken', 2, { hmac, renewPeriodMs: -1 }))
    await withClient(ports.sasl, async (worker) => {
      const password = hmac.toString('base64')
      await logInByScram(worker, { name: tokenId, password, isToken: true })
      await hear(worker.send('createDelegationToken', 2, asked))
    })
    await hear(sally.send('expireDelegationToken', 2, { hmac, expiryTimePeriodMs: -1 }))
    await hear(sally.send('expireDelegationToken', 2, { hmac, expiryTimePeriodMs: -1 }))
  })
}

async function scrapes(): Promise<void> {
  const basic = Buffer.from('sally:canary-of-nobody').toString('base64')
  secrets.add(basic)
  for (const shown of [
    'Bearer canary-of-nobody',
    `Basic ${basic}`,
    'Bearer canary-of-the-scraper',
  ]) {
    const headers = { Authorization: shown }
    const response = await fetch(`http://127.0.0.1:${ports.http}/metrics`, { headers })
    heard.push(await response.text())
  }
}

/** The lines that contain a secret, so that a failure shows where it leaked. */
function leaks(text: string): string[] {
  const isLeak = (line: string) =>
    /canary/i.test(line) || [...secrets].some((secret) => line.includes(secret))
  return text.split('\n').filter(isLeak)
}

describe('secrets', () => {
  it('appear in no response to clients or metrics scrapers', () => {
    const all = heard.join('\n')
    expect(all).toContain('samsa_request_latency_seconds')
    expect(all).toContain('delegation.token.secret.key')
    expect(leaks(all.replaceAll(dir, ''))).toEqual([])
  })

  it('appear neither in the log nor in the process arguments', async () => {
    const hasTold = () =>
      ['log-in', 'failed-log-in', 'change'].every((event) => {
        return node.stderr.includes(`"event":"${event}"`)
      })
    await waitFor(hasTold, { what: 'the log to tell of it', timeoutMs: 30_000 })
    const log = `${node.stdout}\n${node.stderr}`
    expect(leaks(log.replaceAll(dir, ''))).toEqual([])
    const command = readFileSync(`/proc/${node.child.pid}/cmdline`, 'utf8')
    expect(leaks(command.replaceAll(dir, ''))).toEqual([])
  })
})

describe('a configuration that cannot be read', () => {
  const broken: Record<string, readonly string[]> = {
    'a key over several lines': [`ssl.keystore.key=${key}`],
    'a password that is wrong': ['ssl.key.password=canary-wrong'],
    'a log-in without quotes': [
      `listener.name.sasl_plaintext.plain.sasl.jaas.config=${plainModule} canary "canary`,
    ],
    'a first user without a mechanism': ['samsa.bootstrap.scram=[name=root,password=canary]'],
    'a password in an unknown key': ['ssl.key.pasword=canary'],
  }
  it('refuses a secret as a command-line argument', async () => {
    const config = file('sound.properties', formatProperties(Object.entries(settings())))
    const secret = 'ssl.key.password=canary'
    const node = await runSamsa(['node', '--config', config, '--override', secret])
    const set = await runSamsa(['config', 'set', '--broker', '1', secret])
    for (const { code, stderr } of [node, set]) {
      expect(code).toBe(2)
      expect(stderr).toContain('ssl.key.password would be seen in the list of processes')
      expect(leaks(stderr.replaceAll(dir, ''))).toEqual([])
    }
  })

  it.each(Object.keys(broken))(
    'leaks no secret in the error for %s',
    async (what) => {
      const elsewhere = { 'log.dirs': join(dir, 'other'), 'samsa.http.listener': '127.0.0.1:0' }
      const listeners = 'PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0'
      const text = formatProperties(Object.entries({ ...settings(), ...elsewhere, listeners }))
      const config = file('broken.properties', `${text}${broken[what]?.join('\n')}\n`)
      const { code, stdout, stderr } = await runSamsa(['node', '--config', config])
      expect(code).toBeGreaterThan(0)
      expect(stderr).toMatch(/^samsa: /m)
      expect(leaks(`${stdout}${stderr}`.replaceAll(dir, ''))).toEqual([])
    },
    timeoutMs,
  )
})
