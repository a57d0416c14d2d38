// TLS and SASL settings of listeners, and the advice given for invalid ones.

import { parseJaas } from '@samsa/broker/config/jaas'
import { describe, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

function load(...lines: string[]) {
  const text = ['node.id=1', 'process.roles=broker,controller', ...lines].join('\n')
  return loadBrokerConfig({ text })
}

const ssl = 'listeners=SSL://127.0.0.1:9093'
const pem = ['ssl.keystore.type=PEM', 'ssl.keystore.location=/keys/all.pem']
const pkcs12 = ['ssl.keystore.type=PKCS12', 'ssl.keystore.location=/keys/all.p12']
const trusted = ['ssl.truststore.type=PEM', 'ssl.truststore.location=/keys/ca.pem']

describe('TLS settings', () => {
  it('with a listener prefix override the unprefixed ones', () => {
    const { config, warnings } = load(
      'listeners=SSL://127.0.0.1:1,INSIDE://127.0.0.1:2',
      'listener.security.protocol.map=SSL:SSL,INSIDE:SSL',
      ...pem,
      'listener.name.inside.ssl.keystore.location=/keys/inside.pem',
      'listener.name.inside.ssl.client.auth=required',
      'listener.name.inside.ssl.truststore.type=PEM',
      'listener.name.inside.ssl.truststore.location=/keys/ca.pem',
      'listener.name.inside.ssl.enabled.protocols=TLSv1.3',
    )
    expect(warnings).toEqual([])
    expect(config.listenerSecurity('SSL').tls).toMatchObject({
      key: { source: { type: 'file', path: '/keys/all.pem' } },
      clientAuth: 'none',
      minVersion: 'TLSv1.2',
    })
    expect(config.listenerSecurity('INSIDE').tls).toMatchObject({
      key: { source: { path: '/keys/inside.pem' } },
      trusted: { type: 'file', path: '/keys/ca.pem' },
      clientAuth: 'required',
      minVersion: 'TLSv1.3',
      maxVersion: 'TLSv1.3',
    })
  })

  it('ask for client certificates on SASL_SSL only if ssl.client.auth is set per listener', () => {
    const { config } = load(
      'listeners=SSL://127.0.0.1:1,SASL_SSL://127.0.0.1:2,BOTH://127.0.0.1:3',
      'listener.security.protocol.map=SSL:SSL,SASL_SSL:SASL_SSL,BOTH:SASL_SSL',
      'sasl.enabled.mechanisms=SCRAM-SHA-512',
      ...pem,
      ...trusted,
      'ssl.client.auth=required',
      'listener.name.both.ssl.client.auth=requested',
    )
    const asked = ['SSL', 'SASL_SSL', 'BOTH'].map(
      (listener) => config.listenerSecurity(listener).tls?.clientAuth,
    )
    expect(asked).toEqual(['required', 'none', 'requested'])
  })

  it('take stores with their passwords, also with client certificates', () => {
    const { config, warnings } = load(
      ssl,
      ...pkcs12,
      'ssl.keystore.password=a',
      'ssl.key.password=b',
      'ssl.truststore.location=/keys/trust.jks',
      'ssl.truststore.password=c',
      'ssl.client.auth=required',
    )
    expect(warnings).toEqual([])
    expect(config.listenerSecurity('SSL').tls).toMatchObject({
      key: { source: { path: '/keys/all.p12', password: 'a' }, password: 'b' },
      trusted: { path: '/keys/trust.jks', password: 'c' },
    })
  })

  it('pass over old versions in a list with one line', () => {
    const { config, warnings } = load(ssl, ...pem, 'ssl.enabled.protocols=TLSv1.2, TLSv1.1,TLSv1')
    expect(warnings).toEqual([expect.stringMatching(/passed over .*: TLSv1\.1, TLSv1$/)])
    const versions = { minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2' }
    expect(config.listenerSecurity('SSL').tls).toMatchObject(versions)
  })

  it('translate Java’s cipher suite names to OpenSSL’s', () => {
    const suites = 'TLS_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256'
    const { config } = load(ssl, ...pem, `ssl.cipher.suites=${suites}`)
    expect(config.listenerSecurity('SSL').tls?.ciphers).toBe(
      'TLS_AES_256_GCM_SHA384:ECDHE-RSA-AES128-GCM-SHA256',
    )
  })

  it.each([
    ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'TLSv1.2'],
    ['TLS_AES_256_GCM_SHA384', 'TLSv1.3'],
  ])('serve with %s alone only %s', (suite, version) => {
    const { tls } = load(ssl, ...pem, `ssl.cipher.suites=${suite}`).config.listenerSecurity('SSL')
    expect(tls).toMatchObject({ minVersion: version, maxVersion: version })
  })

  it.each([
    [
      [ssl, ...pem, 'ssl.enabled.protocols=TLSv1.2', 'ssl.cipher.suites=TLS_AES_256_GCM_SHA384'],
      'has no suite of TLSv1.2',
    ],
    [[ssl], 'has no key: set listener.name.ssl.ssl.keystore.location'],
    [[ssl, ...pem, 'ssl.keystore.type=BCFKS'], 'ssl.keystore.type=BCFKS cannot be read here'],
    [[ssl, ...pem, 'ssl.client.auth=required'], 'needs ssl.truststore.location'],
    [[ssl, ...pem, 'ssl.enabled.protocols=TLSv1.2,TLS1.3'], 'has TLS1.3'],
    [[ssl, ...pem, 'ssl.enabled.protocols=TLSv1.1'], 'TLSv1.2 and TLSv1.3 are served'],
    [[ssl, ...pem, 'ssl.cipher.suites=TLS_RSA_WITH_NULL_MD5'], 'served are TLS_AES_128'],
    [[ssl, ...pem, 'ssl.keystore.key=x'], 'must be set together'],
    [['listeners=SASL_PLAINTEXT://:1'], 'offers no mechanism that is served'],
    [['listeners=SASL_PLAINTEXT://:1', 'sasl.enabled.mechanisms=PLAIN'], 'PLAIN without TLS'],
    [['listeners=SASL_PLAINTEXT://:1', 'sasl.enabled.mechanisms=GSSAPI,PLAIN'], 'has GSSAPI'],
  ])('are refused: %j', (lines, message) => {
    expect(() => load(...lines)).toThrow(message)
  })
})

describe('OAUTHBEARER settings', () => {
  const url = 'https://issuer/keys'
  const base = [
    'listeners=SASL_SSL://127.0.0.1:1',
    ...pem,
    'sasl.enabled.mechanisms=OAUTHBEARER',
    `samsa.sasl.oauthbearer.allowed.urls=https://other,${url}`,
  ]
  const jwks = `sasl.oauthbearer.jwks.endpoint.url=${url}`

  it('are read from the plain keys, the mechanism’s keys and JAAS, with defaults', () => {
    const { config, warnings } = load(
      ...base,
      jwks,
      'sasl.oauthbearer.expected.audience=a,b',
      'listener.name.sasl_ssl.oauthbearer.sasl.oauthbearer.expected.issuer=us',
      'listener.name.sasl_ssl.oauthbearer.sasl.jaas.config=x.OAuthBearerLoginModule required ' +
        'ssl.truststore.password="a" ssl.truststore.location="/ca.jks";',
    )
    expect(warnings).toEqual([])
    expect(config.listenerSecurity('SASL_SSL').sasl?.oauth).toEqual({
      jwksUrl: url,
      trustedPath: '/ca.jks',
      trustedPassword: 'a',
      refreshMs: 3_600_000,
      retryBackoffMs: 100,
      retryBackoffMaxMs: 10_000,
      expectedIssuer: 'us',
      expectedAudience: ['a', 'b'],
      clockSkewSeconds: 30,
      scopeClaim: 'scope',
      subClaim: 'sub',
    })
  })

  it('of the mechanism override the listener’s, which override the unprefixed ones', () => {
    const key = 'sasl.oauthbearer.expected.issuer'
    const ofAll = `${key}=all`
    const ofListener = `listener.name.sasl_ssl.${key}=listener`
    const ofMechanism = `listener.name.sasl_ssl.oauthbearer.${key}=mechanism`
    const issuerWith = (...lines: string[]) =>
      load(...base, jwks, ...lines).config.listenerSecurity('SASL_SSL').sasl?.oauth?.expectedIssuer
    expect(issuerWith(ofAll)).toBe('all')
    expect(issuerWith(ofListener, ofAll)).toBe('listener')
    expect(issuerWith(ofMechanism, ofListener, ofAll)).toBe('mechanism')
  })

  it('waive only the check of a claim that has no expected value', () => {
    const oauthWith = (...lines: string[]) =>
      load(
        ...base,
        jwks,
        ...lines.map((line) => `sasl.oauthbearer.${line}`),
      ).config.listenerSecurity('SASL_SSL').sasl?.oauth
    const waivers = ['allow.unverified.issuer=true', 'allow.unverified.audience=true'] as const
    expect(oauthWith(waivers[0])).toMatchObject({ expectedIssuer: null, expectedAudience: [] })
    expect(oauthWith(...waivers)).toMatchObject({ expectedIssuer: null, expectedAudience: null })
    expect(oauthWith(...waivers, 'expected.issuer=us', 'expected.audience=a')).toMatchObject({
      expectedIssuer: 'us',
      expectedAudience: ['a'],
    })
  })

  it.each([
    [[jwks], 'set sasl.oauthbearer.expected.issuer'],
    [[jwks, 'sasl.oauthbearer.allow.unverified.audience=true'], 'expected.issuer'],
    [[], 'set sasl.oauthbearer.jwks.endpoint.url'],
    [['sasl.oauthbearer.jwks.endpoint.url=keys'], 'is not a URL'],
    [['sasl.oauthbearer.jwks.endpoint.url=https://issuer/keys/'], 'is not in samsa.sasl.oauth'],
    [[jwks, 'samsa.sasl.oauthbearer.allowed.urls='], 'is not in samsa.sasl.oauth'],
    [
      [
        jwks,
        'sasl.oauthbearer.expected.issuer=us',
        'listener.security.protocol.map=SASL_SSL:SASL_PLAINTEXT',
      ],
      'OAUTHBEARER without TLS',
    ],
    ...['http://issuer/keys', 'ftp://issuer/keys', 'https://user:word@issuer/keys'].map(
      (other): [string[], string] => [
        [
          `sasl.oauthbearer.jwks.endpoint.url=${other}`,
          `samsa.sasl.oauthbearer.allowed.urls=${other}`,
        ],
        other.includes('@') ? 'must not hold' : 'would be asked unprotected',
      ],
    ),
  ])('are refused: %j', (lines, message) => {
    expect(() => load(...base, ...lines)).toThrow(message)
  })
})

describe('JAAS', () => {
  it('defines PLAIN users, including passwords with special characters', () => {
    const module = 'org.apache.kafka.common.security.plain.PlainLoginModule'
    const { config } = load(
      'listeners=SASL_PLAINTEXT://127.0.0.1:1',
      'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512',
      'samsa.sasl.plain.without.tls.enable=true',
      `listener.name.sasl_plaintext.plain.sasl.jaas.config=${module} required ` +
        `user_alice="a;b=\\\\"c" user_bob='d' username=x password=y;`,
      'listener.name.sasl_plaintext.plain.connections.max.reauth.ms=1000',
    )
    const { sasl } = config.listenerSecurity('SASL_PLAINTEXT')
    expect(sasl?.mechanisms).toEqual(['PLAIN', 'SCRAM-SHA-512'])
    expect(sasl?.plainUsers).toEqual(
      new Map([
        ['alice', 'a;b="c'],
        ['bob', 'd'],
      ]),
    )
    expect(sasl?.maxReauthMs.get('PLAIN')).toBe(1000)
    expect(sasl?.maxReauthMs.get('SCRAM-SHA-512')).toBe(0)
  })

  it.each([
    ['a.B', 'a control flag such as required'],
    ['a.B required', ';'],
    ['a.B needed;', 'a control flag such as required'],
    ['a.B required secret;', '='],
    ['a.B required password="secret"', ';'],
    ['a.B required password="secret;', 'closed quotes'],
  ])('is refused with a message that does not quote it: %s', (text, expected) => {
    const message = `sasl.jaas.config cannot be read: expected ${expected} in module 1`
    expect(() => parseJaas(text)).toThrow(expect.objectContaining({ message }))
  })
})
