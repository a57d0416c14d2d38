// Reads what `samsa console` needs for one cluster from its --command-config file: the connection,
// the way people log in, the schema registry and Kafka Connect. Secrets come from that file or the
// environment, never from an argument, and errors show none.

import { isIP } from 'node:net'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import {
  readClientConfig,
  readPasswordMechanism,
  readProperties,
} from '../command/client-config.ts'
import { type Settings, settingsOf } from '../command/client-settings.ts'
import { readTrusted } from '../command/client-tls.ts'
import { consoleKeys } from '../command/console-keys.ts'
import type { Context, Environment } from '../command/contexts.ts'
import { chosenRegistry } from '../command/schema-registry.ts'
import { UsageError } from '../errors.ts'
import type { ClusterSettings } from '../serve/serve-console.ts'

export interface ClusterReading {
  readonly logIn: boolean
  /** The console's public URL. */
  readonly url: URL | null
  readonly schemaRegistry: string | undefined
  readonly connectUrl: string | undefined
  readonly env: Environment
  readonly warn: (warning: string) => void
}

export const secretVariable = 'SAMSA_OIDC_CLIENT_SECRET'
const issuerKey = 'oidc.issuer.url'

export async function readCluster(
  context: Context,
  reading: ClusterReading,
): Promise<ClusterSettings> {
  const { commandConfig: path, bootstrapServer } = context
  const { logIn, env, warn } = reading
  if (logIn && path === undefined) {
    throw new UsageError(
      '--log-in needs --command-config, with security.protocol and sasl.mechanism',
    )
  }
  // Read first: a pipe can be read only once, and must not lose its TLS and SASL settings.
  let security = await readClientConfig(path, { mayLackUser: logIn, env, warn, bootstrapServer })
  const settings = await readSettings(path, env)
  // With a token endpoint the console has a user of its own, even without a name and password.
  if (security.logIn === null && settings.has('sasl.oauthbearer.token.endpoint.url')) {
    security = await readClientConfig(path, { env })
  }
  const hasIssuer = settings.has(issuerKey)
  if (hasIssuer && !logIn) warn(`${path}: ${issuerKey} has no effect without --log-in`)
  const oidc = hasIssuer && logIn ? await readOidc(settings, reading) : undefined
  if (logIn && !hasIssuer && settings.get('sasl.mechanism') === 'OAUTHBEARER') {
    throw new UsageError(`${path}: a log-in by OAUTHBEARER needs ${issuerKey} and oidc.client.id`)
  }
  const byPassword = logIn && !hasIssuer && path !== undefined ? readPasswordMechanism(path) : null
  return {
    bootstrap: parseAddresses(bootstrapServer),
    security,
    mechanism: oidc === undefined ? byPassword : 'OAUTHBEARER',
    registry: await chosenRegistry(reading.schemaRegistry, context, env),
    oidc,
    connect: await readConnect(settings, reading.connectUrl),
  }
}

async function readSettings(path: string | undefined, env: Environment): Promise<Settings> {
  if (path === undefined) return new Map()
  const properties = readProperties(path, '--command-config')
  // A mistyped key could leave a service without its password or trusted certificates.
  const unknown = properties.find(
    ({ key }) => /^(oidc|connect\.(basic|ssl))\.[a-z.]+$/.test(key) && !consoleKeys.includes(key),
  )
  if (unknown !== undefined) throw new UsageError(`${path}: ${unknown.key} is not known`)
  if (!properties.some(({ key }) => key === 'config.providers')) return settingsOf(properties)
  const { withProvided } = await import('../command/client-providers.ts')
  // readClientConfig prints the warnings.
  return settingsOf(withProvided(properties, env, () => undefined))
}

async function readOidc(settings: Settings, { url, env }: ClusterReading) {
  const issuer = serviceUrl(issuerKey, settings.get(issuerKey) ?? '')
  if (issuer.protocol === 'http:' && !isLoopback(issuer.hostname.replace(/^\[|\]$/g, ''))) {
    throw new UsageError(`${issuerKey} needs https:, as http: is for this machine only`)
  }
  const clientId = settings.get('oidc.client.id')
  if (!clientId) throw new UsageError(`${issuerKey} needs oidc.client.id`)
  if (url === null) {
    throw new UsageError('single sign-on needs --url, to which the provider sends browsers back')
  }
  if (settings.get('security.protocol')?.toUpperCase().startsWith('SASL') !== true) {
    throw new UsageError('single sign-on needs security.protocol=SASL_SSL or SASL_PLAINTEXT')
  }
  const scopes = (settings.get('oidc.scope') ?? 'profile').match(/[^\s,]+/g) ?? []
  return {
    issuer,
    clientId,
    clientSecret: settings.get('oidc.client.secret') || env[secretVariable] || null,
    scope: [...new Set(['openid', ...scopes])].join(' '),
    parameters: new URLSearchParams(settings.get('oidc.parameters')),
    userClaim: settings.get('oidc.user.claim') || 'sub',
    tls: await trusted(settings, 'oidc.'),
    origin: url.origin,
  }
}

async function readConnect(settings: Settings, option: string | undefined) {
  const configured = settings.get('connect.url')
  const ofFile = configured === undefined ? undefined : serviceUrl('connect.url', configured)
  const url = option === undefined ? ofFile : serviceUrl('--connect-url', option)
  if (url === undefined) return undefined
  // If the file names a worker, its password and trusted certificates apply only to that one.
  if (ofFile !== undefined && ofFile.origin !== url.origin) return { url, userInfo: null, tls: {} }
  const userInfo = settings.get('connect.basic.auth.user.info') ?? null
  return { url, userInfo, tls: await trusted(settings, 'connect.') }
}

function serviceUrl(name: string, input: string): URL {
  const url = URL.parse(input)
  if (url === null || !/^https?:$/.test(url.protocol) || /[?#]/.test(input)) {
    throw new UsageError(`${name} is not a URL such as https://host.example.com:8083`)
  }
  if (url.username === '' && url.password === '') return url
  const key = name === issuerKey ? 'oidc.client.secret' : 'connect.basic.auth.user.info'
  throw new UsageError(
    `${name} must not hold a password: set ${key} in the file of --command-config`,
  )
}

async function trusted(settings: Settings, prefix: string) {
  try {
    return await readTrusted(settings, prefix)
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'))
}
