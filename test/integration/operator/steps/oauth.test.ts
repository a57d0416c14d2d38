// Listeners with OAuth: a real node runs with what the operator makes of the spec.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import { decoded, encoded } from '../../../../operator/pki/authority.ts'
import { listenerAuthentication } from '../../../../operator/resources/listener-authentication.ts'
import { follows } from '../../../fuzz/generate/resource.ts'
import { jwksOf, signed, signingKey, startIssuer } from '../../../support/oauth/issuer.ts'
import { startListenerNode } from '../../../support/operator/listener-node.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'
import { certificatePath } from '../../../support/tls/certificates.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const place = (name: string) => ({ collection: 'v1/secrets', namespace: 'ns', name })
const pemOf = (name: 'ca' | 'ca2') => readFileSync(certificatePath(name), 'utf8')

function give(data: Record<string, string>): void {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: {}, data: encoded(data) }
  stage.server.store.apply(place('issuer'), 'person', secret)
}

function specWith(over: object = {}, others: object = {}) {
  const authentication = {
    type: 'oauth',
    validIssuerUri: 'https://id.test',
    jwksEndpointUri: 'https://id.test/keys',
    tlsTrustedCertificates: [{ secretName: 'issuer', certificate: 'root.pem' }],
    ...over,
  }
  const bootstrap = { alternativeNames: ['127.0.0.1'] }
  const tokens = { name: 'tokens', port: 9093, type: 'internal', tls: true, bootstrap }
  return specOf({ nodePools: [poolOf(1)], listeners: [{ ...tokens, authentication }], ...others })
}

it('a node accepts tokens of the issuer, for the audience, with the claim', async () => {
  const key = await signingKey('key')
  const issuer = await startIssuer('https', await jwksOf([key]))
  onTestFinished(() => issuer.close())
  give({ 'root.pem': pemOf('ca') })
  const audience = { checkAudience: true, clientId: 'kafka' }
  const times = { jwksRefreshSeconds: 60, maxSecondsWithoutReauthentication: 600 }
  const over = { jwksEndpointUri: issuer.url, userNameClaim: 'email', ...audience, ...times }
  // With a config, the operator checks all settings as a node does.
  stage.create(specWith(over, { config: { 'num.partitions': 1 } }))
  await stage.settle()
  expect(stage.condition('ConfigApplied')?.reason).toBe('ConfigApplied')
  expect(stage.properties('c-nodes-0')).toMatch(/refresh.ms=60000\n[^]*max.reauth.ms=600000\n/)
  const { dir, port } = await startListenerNode(stage, 'tokens')
  const logIn = async (change: object) => {
    const claims = { iss: 'https://id.test', aud: 'kafka', email: 'a@example.org', ...change }
    const value = await signed(key, claims)
    const admin = new Kafka({
      brokers: [`127.0.0.1:${port}`],
      ssl: { ca: readFileSync(join(dir, 'cluster-ca.crt')) },
      sasl: { mechanism: 'oauthbearer', oauthBearerProvider: () => Promise.resolve({ value }) },
      connectionTimeout: 20_000,
      logLevel: logLevel.NOTHING,
      retry: { retries: 0 },
    }).admin()
    try {
      await admin.connect()
      await admin.listTopics()
    } finally {
      await admin.disconnect()
    }
  }
  await logIn({})
  for (const change of [{ iss: 'https://other.test' }, { aud: 'other' }, { email: undefined }]) {
    await expect(logIn(change)).rejects.toThrow()
  }
})

it("the issuer's authorities are reported if unusable, and change without a restart", async () => {
  const trusted = () =>
    decoded(stage.server.store.get(place('c-nodes-0-tls'))['data'] as never)[
      'listener-tokens-issuer.pem'
    ]
  const problem = async () => {
    await stage.pass()
    return stage.condition('CertificatesReady')?.message
  }
  stage.create(specWith())
  expect(await problem()).toBe('listener tokens: Secret issuer is not there')
  expect(trusted()).toBeUndefined()
  give({ 'root.pem': pemOf('ca') })
  await stage.settle()
  const [first, pods] = [trusted(), stage.podUids()]
  expect(pemOf('ca')).toContain(first?.trim())
  give({ 'root.pem': 'none' })
  expect(await problem()).toBe('listener tokens: Secret issuer has no PEM certificate in root.pem')
  expect(trusted()).toBe(first)
  give({ 'root.pem': pemOf('ca2') })
  await stage.settle()
  expect(pemOf('ca2')).toContain(trusted()?.trim())
  expect(stage.podUids()).toEqual(pods)
})

it('the definition refuses URLs that a node would not start with', () => {
  const isValid = (jwksEndpointUri: string) =>
    follows(listenerAuthentication, { type: 'oauth', jwksEndpointUri })
  const valid = ['id.test', 'id.ns.svc:8443/realms/a/certs?p=b_1', '192.0.2.255:65535/keys']
  const invalid = ['id.test:65536/keys', '192.0.2.256/keys', 'me@id.test', 'id.test/a,b', '']
  const accepted = [...valid, ...invalid].filter((rest) => isValid(`https://${rest}`))
  expect(accepted).toEqual(valid)
  expect(isValid('http://id.test/keys')).toBe(false)
})

it('the console does not take it for a listener without a log-in', async () => {
  stage.create(specWith({}, { console: {} }))
  await stage.passes(3)
  expect(stage.condition('ConsoleReady')?.status).toBe('False')
  expect(stage.names('apps/v1/deployments')).toEqual([])
})
