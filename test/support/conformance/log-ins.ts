// The log-in methods that all client suites test: the user, and the connection settings for each
// kind of client. `attempts` lists the operations to try after logging in.

import { readFileSync } from 'node:fs'
import type { KafkaConfig, SASLOptions } from 'kafkajs'

export interface LogIn {
  /** The user has all rights for topics and groups whose names begin with its name and a hyphen. */
  readonly name: string
  readonly principal: string
  readonly listener: 'TLS' | 'MTLS' | 'SASL'
  readonly mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER' | null
}

export const logIns: readonly LogIn[] = [
  { name: 'tls', principal: 'User:ANONYMOUS', listener: 'TLS', mechanism: null },
  { name: 'mtls', principal: 'User:CN=mtls', listener: 'MTLS', mechanism: null },
  { name: 'plain', principal: 'User:plain', listener: 'SASL', mechanism: 'PLAIN' },
  { name: 'scram-256', principal: 'User:scram-256', listener: 'SASL', mechanism: 'SCRAM-SHA-256' },
  { name: 'scram-512', principal: 'User:scram-512', listener: 'SASL', mechanism: 'SCRAM-SHA-512' },
  { name: 'bearer', principal: 'User:bearer', listener: 'SASL', mechanism: 'OAUTHBEARER' },
]

/** An existing topic and group for which none of the users has rights. */
export const elsewhere = 'elsewhere'

/** The attempts of each client after each log-in, in this order, with the expected error. */
export const attempts = {
  'create a topic': 'NONE',
  'configure it': 'NONE',
  produce: 'NONE',
  'consume in a group': 'NONE',
  'create a topic elsewhere': 'TOPIC_AUTHORIZATION_FAILED',
  'configure one elsewhere': 'TOPIC_AUTHORIZATION_FAILED',
  'produce elsewhere': 'TOPIC_AUTHORIZATION_FAILED',
  'consume elsewhere': 'TOPIC_AUTHORIZATION_FAILED',
  'consume in a group elsewhere': 'GROUP_AUTHORIZATION_FAILED',
}

export type Attempt = keyof typeof attempts
export type Outcomes = Record<Attempt, string>

/** The expected results by user, for clients that try all log-ins at once. */
export const attemptsOfAll = Object.fromEntries(logIns.map(({ name }) => [name, attempts]))

export const passwordOf = ({ name }: LogIn) => `the password of ${name}`

/** The files and the token issuer for connections. */
export interface Credentials {
  readonly bootstrap: string
  readonly trustedPath: string
  /** Key and certificate in one file. */
  readonly keyPath: string
  readonly tokenUrl: string
  readonly issuerTrustedPath: string
}

const loginModules = {
  PLAIN: 'plain.PlainLoginModule',
  'SCRAM-SHA-256': 'scram.ScramLoginModule',
  'SCRAM-SHA-512': 'scram.ScramLoginModule',
  OAUTHBEARER: 'oauthbearer.OAuthBearerLoginModule',
}

/** Lines of a configuration file for Java clients and `samsa`. */
export function propertiesOf(logIn: LogIn, credentials: Credentials): string[] {
  const { listener, mechanism, name } = logIn
  const { bootstrap, trustedPath, keyPath, tokenUrl, issuerTrustedPath } = credentials
  const lines = [
    `bootstrap.servers=${bootstrap}`,
    `security.protocol=${listener === 'SASL' ? 'SASL_SSL' : 'SSL'}`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${trustedPath}`,
  ]
  if (listener === 'MTLS') {
    lines.push('ssl.keystore.type=PEM', `ssl.keystore.location=${keyPath}`)
  }
  if (mechanism === null) return lines
  const isBearer = mechanism === 'OAUTHBEARER'
  const options = isBearer
    ? `clientId="${name}" clientSecret="${passwordOf(logIn)}" ssl.truststore.type="PEM" ` +
      `ssl.truststore.location="${issuerTrustedPath}"`
    : `username="${name}" password="${passwordOf(logIn)}"`
  const security = 'org.apache.kafka.common.security'
  const module = `${security}.${loginModules[mechanism]}`
  lines.push(`sasl.mechanism=${mechanism}`, `sasl.jaas.config=${module} required ${options};`)
  if (!isBearer) return lines
  const handler = `${security}.oauthbearer.OAuthBearerLoginCallbackHandler`
  return [
    ...lines,
    `sasl.oauthbearer.token.endpoint.url=${tokenUrl}`,
    `sasl.login.callback.handler.class=${handler}`,
  ]
}

/** The same settings under librdkafka's property names. */
export function librdkafkaOf(logIn: LogIn, credentials: Credentials): Record<string, string> {
  const { listener, mechanism, name } = logIn
  const { bootstrap, trustedPath, keyPath, tokenUrl, issuerTrustedPath } = credentials
  return {
    'bootstrap.servers': bootstrap,
    'security.protocol': listener === 'SASL' ? 'SASL_SSL' : 'SSL',
    'ssl.ca.location': trustedPath,
    ...(listener === 'MTLS' && {
      'ssl.key.location': keyPath,
      'ssl.certificate.location': keyPath,
    }),
    ...(mechanism !== null && { 'sasl.mechanism': mechanism }),
    ...(mechanism === 'OAUTHBEARER'
      ? {
          'sasl.oauthbearer.method': 'oidc',
          'sasl.oauthbearer.client.id': name,
          'sasl.oauthbearer.client.secret': passwordOf(logIn),
          'sasl.oauthbearer.token.endpoint.url': tokenUrl,
          'https.ca.location': issuerTrustedPath,
        }
      : mechanism !== null && { 'sasl.username': name, 'sasl.password': passwordOf(logIn) }),
  }
}

export function kafkaJsOf(
  logIn: LogIn,
  { bootstrap, trustedPath, keyPath }: Credentials,
  token: () => Promise<string>,
): KafkaConfig {
  const key = readFileSync(keyPath, 'utf8')
  const ca = readFileSync(trustedPath, 'utf8')
  const sasl = saslOf(logIn, token)
  return {
    brokers: [bootstrap],
    ssl: { ca: [ca], ...(logIn.listener === 'MTLS' && { key, cert: key }) },
    ...(sasl !== null && { sasl }),
  }
}

/** Arguments for test/go/logins. */
export function franzGoOf(
  logIn: LogIn,
  { bootstrap, trustedPath, keyPath }: Credentials,
  token: string,
): Record<string, string> {
  return {
    bootstrap,
    trusted: trustedPath,
    key: logIn.listener === 'MTLS' ? keyPath : '',
    mechanism: logIn.mechanism ?? '',
    user: logIn.name,
    password: passwordOf(logIn),
    token,
  }
}

function saslOf(logIn: LogIn, token: () => Promise<string>): SASLOptions | null {
  const { mechanism } = logIn
  const user = { username: logIn.name, password: passwordOf(logIn) }
  if (mechanism === null) return null
  if (mechanism === 'OAUTHBEARER') {
    const oauthBearerProvider = async () => ({ value: await token() })
    return { mechanism: 'oauthbearer', oauthBearerProvider }
  }
  if (mechanism === 'PLAIN') return { mechanism: 'plain', ...user }
  return { mechanism: mechanism === 'SCRAM-SHA-256' ? 'scram-sha-256' : 'scram-sha-512', ...user }
}
