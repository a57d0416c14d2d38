// The HTTP port: only health checks are open to unauthenticated callers.

import { pbkdf2Sync } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { request as plainRequest } from 'node:http'
import { type RequestOptions, request as tlsRequest } from 'node:https'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { AuditEvent } from '@samsa/broker/access/audit/event'
import { scramKeysOf } from '@samsa/broker/access/security/sasl/scram'
import type { HttpServer } from '@samsa/broker/protocols/metrics-port'
import { openHttp } from '@samsa/broker/wiring/http'
import { emptyImage } from '@samsa/controller/image/draft'
import { scramKey } from '@samsa/controller/security'
import { afterAll, afterEach, describe, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../../support/broker-config.ts'
import { waitFor } from '../../../../support/conformance/wait.ts'
import { certificatePath } from '../../../../support/tls/certificates.ts'

const dir = mkdtempSync(join(tmpdir(), 'samsa-http-'))
const tokenFile = join(dir, 'tokens')
const opened: HttpServer[] = []
const told: AuditEvent[] = []
afterEach(async () => {
  for (const server of opened.splice(0)) await server.close()
})
afterAll(() => rmSync(dir, { recursive: true }))

const everywhere = 'samsa.http.listener=0.0.0.0:0'
const here = 'samsa.http.listener=127.0.0.1:0'
const withTls = [
  'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SAMSA_HTTP:SSL',
  'listener.name.samsa_http.ssl.keystore.type=PEM',
  `listener.name.samsa_http.ssl.keystore.location=${certificatePath('server')}`,
  'listener.name.samsa_http.ssl.truststore.type=PEM',
  `listener.name.samsa_http.ssl.truststore.location=${certificatePath('ca')}`,
]
const withRights = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:prometheus',
]

/** Two users, alice and prometheus; only prometheus may describe the cluster. */
function users() {
  const credential = (name: string) => {
    const [salt, iterations] = [Buffer.from('salt'), 4096]
    const salted = pbkdf2Sync(`canary of ${name}`, salt, iterations, 64, 'sha512')
    return { name, mechanism: 2, salt, iterations, ...scramKeysOf('SCRAM-SHA-512', salted) }
  }
  const all = [credential('alice'), credential('prometheus')]
  return new Map(all.map((one) => [scramKey(one), one]))
}

async function open(...configs: string[]): Promise<number> {
  const text = ['node.id=1', 'process.roles=broker,controller', 'log.dirs=/none'].join('\n')
  const overrides = ['listeners=PLAINTEXT://127.0.0.1:0', ...configs]
  const { config: file } = loadBrokerConfig({ text, overrides })
  if (file.http === null) throw new Error('there is no HTTP port')
  const image = { ...emptyImage, scramCredentials: emptyImage.scramCredentials.with(users()) }
  const server = await openHttp({
    staticConfig: file,
    http: file.http,
    image: () => image,
    logger: { debug() {}, info() {}, warn() {}, error() {} },
    emit: (event) => told.push(event),
    metrics: async () => 'samsa_test 1\n',
    notReady: () => null,
  })
  opened.push(server)
  return server.port
}

interface Response {
  readonly status: number
  readonly text: string
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
}

function call(port: number, path: string, options: RequestOptions = {}): Promise<Response> {
  const request = 'ca' in options ? tlsRequest : plainRequest
  return new Promise((resolve, reject) => {
    const asked = { host: '127.0.0.1', port, path, agent: false, ...options }
    const sent = request(asked, (response) => {
      let text = ''
      response.setEncoding('utf8').on('data', (part: string) => {
        text += part
      })
      const { statusCode: status = 0, headers } = response
      response.once('end', () => resolve({ status, text, headers }))
    })
    sent.once('error', reject).end()
  })
}

const bearer = (token: string) => ({ headers: { Authorization: `Bearer ${token}` } })
const basic = (user: string, password: string) => ({
  headers: { Authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}` },
})
const status = async (...asked: Parameters<typeof call>) => (await call(...asked)).status

describe('the HTTP port', () => {
  it('serves metrics on loopback, and elsewhere answers 403 with the config to set', async () => {
    expect((await call(await open(here), '/metrics')).text).toContain('samsa_test 1')
    const port = await open(everywhere)
    expect([await status(port, '/healthz'), await status(port, '/readyz')]).toEqual([200, 200])
    const closed = await call(port, '/metrics')
    expect([closed.status, await status(port, '/other')]).toEqual([403, 403])
    expect(closed.text).toContain('samsa.http.bearer.token.file')
    const opened = await open(everywhere, 'samsa.http.without.authentication.enable=true')
    expect(await status(opened, '/metrics')).toBe(200)
  })

  it('accepts the bearer tokens in its token file, and reloads the file', async () => {
    writeFileSync(tokenFile, 'first\nsecond\n')
    const port = await open(here, `samsa.http.bearer.token.file=${tokenFile}`)
    const refused = await call(port, '/metrics')
    expect([refused.status, refused.headers['www-authenticate']]).toEqual([
      401,
      'Bearer realm="samsa"',
    ])
    expect(await status(port, '/healthz')).toBe(200)
    expect(await status(port, '/metrics', bearer('wrong'))).toBe(401)
    expect(await status(port, '/metrics', bearer('second'))).toBe(200)
    writeFileSync(tokenFile, 'third\n')
    const isReplaced = async () => (await status(port, '/metrics', bearer('second'))) === 401
    await waitFor(isReplaced, { what: 'the old token to be refused', timeoutMs: 30_000 })
    expect(await status(port, '/metrics', bearer('third'))).toBe(200)
  })

  it('does not start with a file of tokens that is empty or missing', async () => {
    writeFileSync(tokenFile, '\n')
    const setting = `samsa.http.bearer.token.file=${tokenFile}`
    await expect(open(here, setting)).rejects.toThrow(/has no token/)
    await expect(open(here, `${setting}.none`)).rejects.toThrow(/ENOENT/)
  })

  it('accepts Basic credentials only of users who may describe the cluster', async () => {
    const port = await open(here, 'samsa.http.basic.auth.enable=true', ...withRights)
    const right = basic('prometheus', 'canary of prometheus')
    expect(await status(port, '/metrics', right)).toBe(200)
    expect(await status(port, '/metrics', right)).toBe(200)
    expect(await status(port, '/metrics', basic('prometheus', 'canary of alice'))).toBe(401)
    expect(await status(port, '/metrics', basic('alice', 'canary of alice'))).toBe(401)
    expect(await status(port, '/metrics', basic('nobody', 'x'))).toBe(401)
    const refused = { event: 'failed-log-in', listener: 'SAMSA_HTTP', mechanism: 'Basic' }
    const principals = ['User:prometheus', 'User:alice', 'User:nobody']
    const host = '127.0.0.1'
    expect(told.slice(-3)).toEqual(principals.map((principal) => ({ ...refused, principal, host })))
    expect(() =>
      loadBrokerConfig({
        text: 'node.id=1\nprocess.roles=broker,controller\nlog.dirs=/none',
        overrides: ['listeners=PLAINTEXT://:0', everywhere, 'samsa.http.basic.auth.enable=true'],
      }),
    ).toThrow(/sent in clear/)
  })

  it('serves TLS with its own keystore, and accepts client certificates', async () => {
    const asked = 'listener.name.samsa_http.ssl.client.auth=requested'
    const port = await open(everywhere, ...withTls, asked)
    const ca = readFileSync(certificatePath('ca'))
    const tls = { ca, servername: 'localhost' }
    const alice = readFileSync(certificatePath('alice'))
    expect(await status(port, '/healthz', tls)).toBe(200)
    expect(await status(port, '/metrics', tls)).toBe(401)
    expect(await status(port, '/metrics', { ...tls, cert: alice, key: alice })).toBe(200)
  })

  it.each(['requested', 'required'])(
    'audits an untrusted certificate if one is %s',
    async (how) => {
      const port = await open(here, ...withTls, `listener.name.samsa_http.ssl.client.auth=${how}`)
      const pem = readFileSync(certificatePath('server2'))
      const tls = { ca: readFileSync(certificatePath('ca')), cert: pem, key: pem }
      told.length = 0
      expect(await status(port, '/metrics', tls).catch(() => 'closed')).not.toBe(200)
      const reason = 'untrusted certificate: UNABLE_TO_VERIFY_LEAF_SIGNATURE'
      const event = { event: 'failed-log-in', host: '127.0.0.1', mechanism: 'SSL', reason }
      expect(told).toContainEqual(expect.objectContaining(event))
    },
  )

  it('answers probes while a client holds hundreds of connections', async () => {
    const port = await open(here)
    const sockets = await idle(port, 300)
    expect(await status(port, '/healthz')).toBe(200)
    const isBounded = () => sockets.filter(({ closed }) => !closed).length <= 64
    await waitFor(isBounded, { what: 'old connections to be ended', timeoutMs: 30_000 })
    for (const socket of sockets) socket.destroy()
  })

  it('handles at most one of many pipelined requests', async () => {
    const port = await open(here, 'samsa.http.basic.auth.enable=true', ...withRights)
    const { headers } = basic('nobody', 'x')
    const lines = ['GET /metrics HTTP/1.1', 'Host: x', `Authorization: ${headers.Authorization}`]
    const before = told.length
    // Closed or reset, before any answer.
    await closesWith(port, `${lines.join('\r\n')}\r\n\r\n`.repeat(1_000)).catch(() => '')
    expect(told.length - before).toBeLessThanOrEqual(1)
  })

  it('sets security headers, and refuses DELETE, long headers and request bodies', async () => {
    const port = await open(here)
    const { headers } = await call(port, '/healthz')
    expect(headers).toMatchObject({
      'cache-control': 'no-store',
      'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
      'x-content-type-options': 'nosniff',
      'x-frame-options': 'DENY',
    })
    expect(await status(port, '/metrics', { method: 'DELETE' })).toBe(405)
    const long = { headers: { 'X-Long': 'x'.repeat(10_000) } }
    expect(await status(port, '/healthz', long)).toBe(431)
    const lines = ['POST /metrics HTTP/1.1', 'Host: x', 'Content-Length: 1000000000', '', 'x']
    expect(await closesWith(port, lines.join('\r\n'))).toMatch(/^HTTP\/1.1 413 /)
  })
})

/** Opens idle connections, which the server may close at any time. */
async function idle(port: number, count: number): Promise<Socket[]> {
  const sockets = Array.from({ length: count }, () => connect(port, '127.0.0.1'))
  for (const socket of sockets) socket.on('error', () => {})
  await Promise.all(sockets.map((socket) => new Promise((open) => socket.once('connect', open))))
  return sockets
}

/** Sends `text` and returns the server's response up to the close of the connection. */
function closesWith(port: number, text: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let response = ''
    const socket = connect(port, '127.0.0.1', () => socket.write(text))
    socket.setEncoding('utf8').on('data', (part: string) => {
      response += part
    })
    socket.once('close', () => resolve(response)).once('error', reject)
  })
}
