// Reads --command-config FILE: connection settings in the names of Kafka's clients. Passwords
// belong in this file, not on the command line; errors never show a value.

import { readFileSync, statSync } from 'node:fs'
import type { ConnectionOptions } from 'node:tls'
import { propertiesText } from '@samsa/base/text'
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
import { readBearerLogIn } from './client-bearer.ts'
import { checkSettings, type Settings, serversOf, settingsOf } from './client-settings.ts'
import { readTls, readTrusted } from './client-tls.ts'

const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const
const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const

interface Reading {
  /** The option that names the file, if it is not --command-config. */
  readonly option?: string
  readonly mayLackUser?: boolean
  /** Where the connections go, to warn if the file names only other brokers. */
  readonly bootstrapServer?: string
  /** For `config.providers`. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined
  /** Called for lines that have no effect, or not the one that they seem to have. */
  readonly warn?: (warning: string) => void
}

/**
 * Returns unencrypted connections if no file is given. Throws a UsageError that says what to
 * change.
 */
export async function readClientConfig(
  path: string | undefined,
  { mayLackUser = false, env, warn, option, bootstrapServer }: Reading = {},
): Promise<ClientSecurity> {
  if (path === undefined) return noSecurity
  const warnOf = (warning: string) => warn?.(`${path}: ${warning}`)
  const properties = await readProvided(path, env, warnOf, option)
  const warnings = withErrorPrefix(path, () => checkSettings(properties))
  for (const warning of warnings) warnOf(warning)
  const settings = settingsOf(properties)
  const named = serversOf(settings)?.split(',')
  if (named && bootstrapServer?.split(',').every((one) => !named.includes(one.trim()))) {
    warnOf(`bootstrap.servers is not used: the address is ${bootstrapServer}`)
  }
  const configured = settings.get('security.protocol') ?? 'PLAINTEXT'
  const protocol = protocols.find((one) => one === configured.toUpperCase())
  if (protocol === undefined) {
    throw new UsageError(`${path}: security.protocol is one of ${protocols.join(', ')}`)
  }
  return {
    tls: protocol.endsWith('SSL') ? await readTls(settings, warnOf).catch(failureIn(path)) : null,
    logIn:
      protocol.startsWith('SASL') && !(mayLackUser && lacksUser(settings))
        ? await readLogIn(settings, path)
        : null,
  }
}

/** The file's bootstrap.servers, unless a config provider has to supply the value. */
export function readBootstrapServers(path: string): string | undefined {
  const servers = serversOf(settingsOf(readProperties(path, '--command-config')))
  return servers?.includes('${') ? undefined : servers
}

function lacksUser(settings: Settings): boolean {
  return !settings.has('sasl.jaas.config') && !settings.has('sasl.username')
}

/** The SASL mechanism for password log-ins, from the connection settings in this file. */
export function readPasswordMechanism(path: string): PasswordLogIn['mechanism'] {
  const configured = settingsOf(readProperties(path, '--command-config')).get('sasl.mechanism')
  const found = passwordMechanisms.find((one) => one === configured)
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
export async function readRegistryConfig(
  path: string | undefined,
  env?: Reading['env'],
): Promise<RegistryConfig> {
  if (path === undefined) return { url: undefined, user: null, tls: {} }
  const settings = settingsOf(await readProvided(path, env, () => {}))
  const info =
    settings.get('basic.auth.user.info') ?? settings.get('schema.registry.basic.auth.user.info')
  const [name = '', ...password] = info?.split(':') ?? []
  return {
    url: settings.get('schema.registry.url'),
    user: info === undefined ? null : { name, password: password.join(':') },
    tls: await readTrusted(settings, 'schema.registry.').catch(failureIn(path)),
  }
}

async function readProvided(
  path: string,
  env: Reading['env'],
  warn: (warning: string) => void,
  option = '--command-config',
) {
  const properties = readProperties(path, option)
  if (!properties.some(({ key }) => key === 'config.providers')) return properties
  // It loads the tables of all broker configs.
  const { withProvided } = await import('./client-providers.ts')
  return withErrorPrefix(path, () => withProvided(properties, env, warn))
}

/** The settings in a file named by an option, in Java's properties format. */
export function readProperties(path: string, option: string): readonly Property[] {
  const content = bytesOf(path, option)
  return withErrorPrefix(path, () => parseProperties(propertiesText(content)))
}

/** A pipe, such as a shell's `<(…)`, can be read only once, and several parts read the file. */
const pipes = new Map<string, Buffer>()

function bytesOf(path: string, what: string): Buffer {
  try {
    if (statSync(path).isFile()) return readFileSync(path)
    return pipes.getOrInsertComputed(path, () => readFileSync(path))
  } catch (error) {
    throw new UsageError(`${what} cannot be read: ${(error as Error).message}`)
  }
}

async function readLogIn(settings: Settings, path: string): Promise<ClientLogIn> {
  const configured = settings.get('sasl.mechanism')
  const mechanism = clientMechanisms.find((one) => one === configured)
  if (mechanism === undefined) {
    throw new UsageError(`${path}: sasl.mechanism is one of ${clientMechanisms.join(', ')}`)
  }
  const options = withErrorPrefix(path, () => parseJaas(settings.get('sasl.jaas.config') ?? ''))[0]
    ?.options
  if (mechanism === 'OAUTHBEARER') {
    const module = options ?? new Map<string, string>()
    const tls = await readTrusted(module).catch(failureIn(path))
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
    return failureIn(path)(error)
  }
}

function failureIn(path: string): (error: unknown) => never {
  return (error) => {
    throw new UsageError(`${path}: ${(error as Error).message}`)
  }
}
