// The settings of a client's properties file, and warnings of those lines that do not do what they
// seem to. Pure; shows no value.

import { visible } from '@samsa/base/text'
import type { Property } from '@samsa/broker/config/properties'
import { UsageError } from '../errors.ts'
import { bearerKeys } from './client-bearer.ts'
import { consoleKeys } from './console-keys.ts'
import { nearest } from './nearest.ts'

export type Settings = ReadonlyMap<string, string>

export const known: readonly string[] = [
  'bootstrap.servers',
  'security.protocol',
  'sasl.mechanism',
  'sasl.jaas.config',
  'sasl.username',
  'sasl.password',
  ...bearerKeys,
  'ssl.protocol',
  'ssl.enabled.protocols',
  'ssl.cipher.suites',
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
  'schema.registry.url',
  'schema.registry.ssl.truststore.type',
  'schema.registry.ssl.truststore.location',
  'schema.registry.ssl.truststore.password',
  'schema.registry.ssl.truststore.certificates',
  'schema.registry.basic.auth.user.info',
  'schema.registry.basic.auth.credentials.source',
  'basic.auth.user.info',
  'basic.auth.credentials.source',
  ...consoleKeys,
]

/**
 * Settings of security that are safe to pass over: they tune Java, or belong to a broker, whose
 * file is often given to tools. A log-in that needs one of them fails.
 */
const harmless: readonly RegExp[] = [
  /^ssl\.(provider|(key|trust)manager\.algorithm|secure\.random\.implementation)$/,
  /^ssl\.(client\.auth|principal\.mapping\.rules|allow\.(dn|san)\.changes)$/,
  /^security\.(providers|inter\.broker\.protocol)$/,
  /^sasl\.(kerberos|login|oauthbearer|client|server|mechanism|enabled)\./,
]

function isHarmless(key: string, value: string): boolean {
  // Any other class decides by itself whom to trust.
  if (key === 'ssl.engine.factory.class') return /^$|\.DefaultSslEngineFactory$/.test(value.trim())
  return harmless.some((pattern) => pattern.test(key))
}

/** The last value of a key counts. Spaces around a value do not, except in a log-in's secret. */
export function settingsOf(properties: readonly Property[]): Settings {
  return new Map(properties.map(({ key, value }) => [key, keepsSpaces(key) ? value : value.trim()]))
}

/** Kafka's clients accept a protocol before each address, and ignore it. */
export function serversOf(settings: Settings): string | undefined {
  return settings.get('bootstrap.servers')?.replaceAll(/[\w-]+:\/\/|\s/g, '') || undefined
}

/** Java's clients trim the passwords of stores and keys, as a node does. */
function keepsSpaces(key: string): boolean {
  return /(password|secret|user\.info)$/.test(key) && !/(^|\.)ssl\./.test(key)
}

/** Throws for a setting of security that would be passed over; returns warnings of other lines. */
export function checkSettings(properties: readonly Property[]): string[] {
  const settings = settingsOf(properties)
  const protocol = settings.get('security.protocol')?.toUpperCase()
  const warnings: string[] = []
  const unused: string[] = []
  const seen = new Set<string>()
  for (const { key, value, line } of properties) {
    if (!known.includes(key)) {
      if (/^(security|sasl|ssl)\./.test(key) && !isHarmless(key, value)) {
        const near = nearest(key, known)
        const fix = near === undefined ? 'take it out, or comment it' : `did you mean ${near}?`
        throw new UsageError(`${visible(key)} is not known here; ${fix}`)
      }
      if (protocol === undefined && resemblesProtocol(key, value)) {
        throw new UsageError(`line ${line} is not understood: write security.protocol=...`)
      }
      // Anything else may be a line of a secret, such as a private key.
      unused.push(/^[a-z.]+$/.test(key) && value !== '' ? key : `line ${line}`)
      continue
    }
    if (seen.has(key)) warnings.push(`${key} is given again on line ${line}, which wins`)
    seen.add(key)
    if (keepsSpaces(key) && value !== value.trim())
      warnings.push(`${key} ends in a space, which counts`)
  }
  const has = (prefix: string) => [...seen].some((key) => key.startsWith(prefix))
  if (has('ssl.') && protocol?.endsWith('SSL') !== true) {
    warnings.push('the connection is not encrypted: ssl.* needs security.protocol=SSL or SASL_SSL')
  }
  if (has('sasl.') && protocol?.startsWith('SASL') !== true) {
    warnings.push('there is no log-in: sasl.* needs security.protocol=SASL_SSL or SASL_PLAINTEXT')
  }
  if (properties.length === 0) warnings.push('it has no settings: the connection is not encrypted')
  if (unused.length > 0) warnings.push(`no effect here: ${unused.join(', ')}`)
  return warnings
}

/** A typing error, an invisible character, or the form of a shell's variable or of YAML. */
function resemblesProtocol(key: string, value: string): boolean {
  if (nearest(key.toLowerCase(), ['security.protocol']) !== undefined) return true
  return /^(export|-|\{)?$/.test(key.trim()) && /security.protocol/i.test(value)
}
