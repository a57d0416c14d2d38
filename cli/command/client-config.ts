// Reads --command-config FILE: connection settings in the names of Kafka's clients. Passwords
// belong in this file, not on the command line; errors never show a value.

import { readFileSync } from 'node:fs'
import type { ConnectionOptions } from 'node:tls'
import { parseJaas } from '@samsa/broker/config/jaas'
import { type Property, parseProperties } from '@samsa/broker/config/properties'
import {
  type ClientLogIn,
  type ClientSecurity,
  clientMechanisms,
  noSecurity,
  type PasswordLogIn,
} from '@samsa/kafka-client/security'
import { UsageError } from '../errors.ts'
import { bearerKeys, readBearerLogIn } from './client-bearer.ts'

const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const
const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const
/**
 * Supported security settings. Unknown ones are an error; a client's other settings are ignored.
 */
const known = new Set([
  'security.protocol',
  'sasl.mechanism',
  'sasl.jaas.config',
  'sasl.username',
  'sasl.password',
  ...bearerKeys,
  'ssl.truststore.type',
  'ssl.truststore.location',
  'ssl.truststore.password',
  'ssl.truststore.certificates',
  'ssl.keystore.type',
  'ssl.keystore.location',
  'ssl.keystore.password',
  'ssl.keystore.key',
  'ssl.keystore.certificate.chain',
  'ssl.key.password',
  'ssl.endpoint.identification.algorithm',
])

type Settings = ReadonlyMap<string, string>

/**
 * Returns unencrypted connections if no file is given. Throws a UsageError that says what to
 * change.
 */
export function readClientConfig(
  path: string | undefined,
  { mayLackUser = false }: { readonly mayLackUser?: boolean } = {},
): ClientSecurity {
  if (path === undefined) return noSecurity
  const settings = new Map<string, string>()
  for (const { key, value } of readProperties(path, '--command-config')) {
    if (/^(security|sasl|ssl)\./.test(key) && !known.has(key)) {
      throw new UsageError(`${path}: ${key} is not known here; take it out, or comment it`)
    }
    settings.set(key, value)
  }
  const given = settings.get('security.protocol') ?? 'PLAINTEXT'
  const protocol = protocols.find((one) => one === given.toUpperCase())
  if (protocol === undefined) {
    throw new UsageError(`${path}: security.protocol is one of ${protocols.join(', ')}`)
  }
  return {
    tls: protocol.endsWith('SSL') ? readTls(settings, path) : null,
    logIn:
      protocol.startsWith('SASL') && !(mayLackUser && lacksUser(settings))
        ? readLogIn(settings, path)
        : null,
  }
}

function lacksUser(settings: Settings): boolean {
  return !settings.has('sasl.jaas.config') && !settings.has('sasl.username')
}

/** The SASL mechanism for password log-ins, from the connection settings in this file. */
export function readPasswordMechanism(path: string): PasswordLogIn['mechanism'] {
  const given = readProperties(path, '--command-config').find(({ key }) => key === 'sasl.mechanism')
  const found = passwordMechanisms.find((one) => one === given?.value)
  if (found !== undefined) return found
  throw new UsageError(
    `${path}: for a log-in sasl.mechanism is one of ${passwordMechanisms.join(', ')}`,
  )
}

export interface RegistryConfig {
  readonly url: string | undefined
  readonly user: { readonly name: string; readonly password: string } | null
  readonly tls: ConnectionOptions
}

/** The schema registry, in the names that Confluent's serializers have for it. */
export function readRegistryConfig(path: string | undefined): RegistryConfig {
  const properties = path === undefined ? [] : readProperties(path, '--command-config')
  const settings = new Map(properties.map(({ key, value }) => [key, value]))
  const info =
    settings.get('basic.auth.user.info') ?? settings.get('schema.registry.basic.auth.user.info')
  const [name = '', ...password] = info?.split(':') ?? []
  const ca = settings.get('schema.registry.ssl.truststore.location')
  return {
    url: settings.get('schema.registry.url'),
    user: info === undefined ? null : { name, password: password.join(':') },
    tls: ca === undefined ? {} : { ca: textOf(ca, 'schema.registry.ssl.truststore.location') },
  }
}

/** The settings in a file named by an option, in Java's properties format. */
export function readProperties(path: string, option: string): readonly Property[] {
  return parseProperties(textOf(path, option))
}

function textOf(path: string, what: string): string {
  return bytesOf(path, what).toString('utf8')
}

function bytesOf(path: string, what: string): Buffer {
  try {
    return readFileSync(path)
  } catch (error) {
    throw new UsageError(`${what} cannot be read: ${(error as Error).message}`)
  }
}

function readTls(settings: Settings, path: string): ConnectionOptions {
  const algorithm = settings.get('ssl.endpoint.identification.algorithm') ?? 'https'
  return {
    ...readTrusted(settings, path),
    ...readKey(settings, path),
    ...(algorithm === '' ? { checkServerIdentity: () => undefined } : {}),
  }
}

/** Defaults to the authorities included in Node, as Java does with its own. */
function readTrusted(settings: Settings, path: string): ConnectionOptions {
  const location = settings.get('ssl.truststore.location')
  const ca =
    location === undefined
      ? settings.get('ssl.truststore.certificates')
      : textOf(location, 'ssl.truststore.location')
  if (ca === undefined) return {}
  if (ca.includes('-----BEGIN CERTIFICATE-----')) return { ca }
  throw new UsageError(
    `${path}: the trusted certificates are not in PEM form; 'keytool -exportcert -rfc' writes it`,
  )
}

function readKey(settings: Settings, path: string): ConnectionOptions {
  const location = settings.get('ssl.keystore.location')
  const password = settings.get('ssl.key.password') ?? settings.get('ssl.keystore.password')
  const passphrase = password === undefined ? {} : { passphrase: password }
  if (location === undefined) {
    const key = settings.get('ssl.keystore.key')
    const cert = settings.get('ssl.keystore.certificate.chain')
    if (key === undefined && cert === undefined) return {}
    if (key !== undefined && cert !== undefined) return { key, cert, ...passphrase }
    throw new UsageError(
      `${path}: ssl.keystore.key and ssl.keystore.certificate.chain must be set together`,
    )
  }
  const type = (settings.get('ssl.keystore.type') ?? 'JKS').toUpperCase()
  if (type !== 'PEM') {
    // PKCS12 is refused, too: Node would trust the authorities in it, so any client with a
    // certificate from them could pose as a broker.
    throw new UsageError(
      `${path}: ssl.keystore.type=${type} cannot be read here. Export the file to PEM (openssl ` +
        'pkcs12 -nodes; for JKS, first keytool -importkeystore -deststoretype pkcs12) and set PEM',
    )
  }
  const pem = bytesOf(location, 'ssl.keystore.location')
  return { key: pem, cert: pem, ...passphrase }
}

function readLogIn(settings: Settings, path: string): ClientLogIn {
  const given = settings.get('sasl.mechanism')
  const mechanism = clientMechanisms.find((one) => one === given)
  if (mechanism === undefined) {
    throw new UsageError(`${path}: sasl.mechanism is one of ${clientMechanisms.join(', ')}`)
  }
  const options = withErrorPrefix(path, () => parseJaas(settings.get('sasl.jaas.config') ?? ''))[0]
    ?.options
  if (mechanism === 'OAUTHBEARER') {
    const module = options ?? new Map<string, string>()
    const tls = readTrusted(module, path)
    return withErrorPrefix(path, () => readBearerLogIn({ settings, options: module, tls }))
  }
  const username = options?.get('username') ?? settings.get('sasl.username')
  const password = options?.get('password') ?? settings.get('sasl.password')
  if (username === undefined || password === undefined) {
    throw new UsageError(
      `${path}: the credentials are missing: set username and password in sasl.jaas.config, or ` +
        'sasl.username and sasl.password',
    )
  }
  const isToken = options?.get('tokenauth')?.toLowerCase() === 'true'
  return { mechanism, username, password, isToken }
}

/** Adds the file's path to an error about one of its values. */
function withErrorPrefix<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw new UsageError(`${path}: ${(error as Error).message}`)
  }
}
