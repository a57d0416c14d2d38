// OAUTHBEARER sessions of the Java client, with tokens from a file: renewal and expiry.
// log-ins.test.ts covers the OAUTHBEARER log-in of every client.

import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { java } from '../../support/conformance/java.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import {
  type Issuer,
  jwksOf,
  type SigningKey,
  signed,
  signingKey,
  startIssuer,
} from '../../support/oauth/issuer.ts'
import { certificatePath } from '../../support/tls/certificates.ts'

const oauth = 'org.apache.kafka.common.security.oauthbearer'
const claims = { iss: 'https://us', aud: 'kafka', scope: 'all' }

conformanceSuite('OAUTHBEARER sessions', ['java'], () => {
  const dir = mkdtempSync(join(tmpdir(), 'samsa-oauth-'))
  const tokenFile = join(dir, 'token')
  let key: SigningKey
  let issuer: Issuer
  let node: TestNode

  beforeAll(async () => {
    key = await signingKey('key')
    issuer = await startIssuer('https', await jwksOf([key]))
    node = await startTestNode([
      'listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0',
      'ssl.keystore.type=PEM',
      `ssl.keystore.location=${certificatePath('server')}`,
      'sasl.enabled.mechanisms=OAUTHBEARER',
      `samsa.sasl.oauthbearer.allowed.urls=${issuer.url}`,
      `sasl.oauthbearer.jwks.endpoint.url=${issuer.url}`,
      'sasl.oauthbearer.expected.issuer=https://us',
      'sasl.oauthbearer.expected.audience=kafka',
      `sasl.jaas.config=${oauth}.OAuthBearerLoginModule required ssl.truststore.type="PEM" ` +
        `ssl.truststore.location="${certificatePath('ca')}";`,
    ])
    const plain = ['--bootstrap-server', `127.0.0.1:${node.port}`]
    expect(await runSamsa(['topic', 'create', 'java', ...plain])).toMatchObject({ code: 0 })
  })
  afterAll(async () => {
    await node?.close()
    await issuer?.close()
    rmSync(dir, { recursive: true })
  })

  const bootstrap = () => `localhost:${node.portOf('SASL_SSL')}`
  const nowSeconds = () => Math.floor(Date.now() / 1000)

  async function giveToken(lifetimeSeconds: number, change: object = {}): Promise<void> {
    const times = { iat: nowSeconds(), exp: nowSeconds() + lifetimeSeconds }
    // Replaced atomically: the client may read the file at any time.
    writeFileSync(`${tokenFile}.new`, await signed(key, { ...claims, ...times, ...change }))
    renameSync(`${tokenFile}.new`, tokenFile)
  }

  function javaClient(): { config: string; env: Record<string, string> } {
    const config = join(dir, 'client.properties')
    const url = pathToFileURL(tokenFile).href
    writeFileSync(
      config,
      [
        'security.protocol=SASL_SSL',
        'ssl.truststore.type=PEM',
        `ssl.truststore.location=${certificatePath('ca')}`,
        'sasl.mechanism=OAUTHBEARER',
        `sasl.jaas.config=${oauth}.OAuthBearerLoginModule required;`,
        `sasl.login.callback.handler.class=${oauth}.OAuthBearerLoginCallbackHandler`,
        `sasl.oauthbearer.token.endpoint.url=${url}`,
        'sasl.login.refresh.min.period.seconds=1',
        'sasl.login.refresh.buffer.seconds=0',
      ].join('\n'),
    )
    const allowed = ['urls', 'files'].map(
      (what) =>
        `-Dorg.apache.kafka.sasl.oauthbearer.allowed.${what}=${what === 'urls' ? url : tokenFile}`,
    )
    return { config, env: { JAVA_TOOL_OPTIONS: allowed.join(' ') } }
  }

  /** Tracks the highest age at which a connection still got responses; an idle one proves nothing. */
  function watchConnections(): { readonly servedMs: number } {
    const seen = { servedMs: 0 }
    // The node is in this process, so its sockets can be observed.
    const onSocket = (message: unknown) => {
      const { socket } = message as { readonly socket: Socket }
      if (socket.localPort !== node.portOf('SASL_SSL')) return
      const acceptedAtMs = Date.now()
      let last = { bytes: 0, ageMs: 0 }
      const sampling = setInterval(() => {
        if (socket.bytesWritten > last.bytes) seen.servedMs = Math.max(seen.servedMs, last.ageMs)
        last = { bytes: socket.bytesWritten, ageMs: Date.now() - acceptedAtMs }
      }, 200)
      socket.once('close', () => clearInterval(sampling))
    }
    subscribe('net.server.socket', onSocket)
    onTestFinished(() => void unsubscribe('net.server.socket', onSocket))
    return seen
  }

  it('keeps the connections of a Java client that re-authenticates in time', {
    timeout: 240_000,
  }, async () => {
    const { config, env } = javaClient()
    await giveToken(6)
    const renewing = setInterval(() => void giveToken(6), 1_000)
    onTestFinished(() => clearInterval(renewing))
    const connections = watchConnections()
    // Runs for 18 s, which is three token lifetimes.
    const rate = '--num-records 900 --throughput 50 --record-size 100'
    const where = ['--bootstrap-server', bootstrap(), '--command-config', config]
    const args = ['--topic', 'java', ...rate.split(' '), ...where]
    // On a busy machine the client may connect late or miss a renewal; then it runs again.
    const outlivesTwoTokens = async () => {
      const { stdout } = await java('org.apache.kafka.tools.ProducerPerformance', args, { env })
      expect(stdout.toString()).toMatch(/^900 records sent/m)
      return connections.servedMs > 12_000
    }
    await waitFor(outlivesTwoTokens, {
      what: 'a connection that is served for longer than two tokens',
      timeoutMs: 120_000,
    })
  })

  it('refuses a Java client whose token has expired', async () => {
    const { config, env } = javaClient()
    await giveToken(300, { iat: nowSeconds() - 600, exp: nowSeconds() - 300 })
    const refused = await java(
      'org.apache.kafka.tools.TopicCommand',
      ['--list', '--bootstrap-server', bootstrap(), '--command-config', config],
      { env, allowFailure: true },
    )
    expect(refused.code).not.toBe(0)
    expect(refused.text).toMatch(/SaslAuthenticationException|invalid_token|expired/i)
  })
})
