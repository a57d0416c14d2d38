// The TLS versions and cipher suites that a listener or a command offers, from Java's names. Pure.

import { ConfigError } from './value.ts'

export type TlsVersion = 'TLSv1.2' | 'TLSv1.3'

export interface TlsOffer {
  readonly minVersion: TlsVersion
  readonly maxVersion: TlsVersion
  /** In OpenSSL's notation; null for Node's default. */
  readonly ciphers: string | null
}

/** `ssl.enabled.protocols` and `ssl.cipher.suites`; an empty list allows all. */
interface Lists {
  readonly enabled: readonly string[]
  readonly suites: readonly string[]
}

/** The full name of a setting, for messages. */
type KeyOf = (name: string) => string

const versions: readonly TlsVersion[] = ['TLSv1.2', 'TLSv1.3']
/** Java takes these names, but has the versions turned off. */
const oldVersions: readonly string[] = ['SSLv2Hello', 'SSLv3', 'TLSv1', 'TLSv1.1']

/**
 * Java's names of the recommended TLS 1.2 cipher suites; names of TLS 1.3 suites are the same in
 * OpenSSL.
 */
const opensslNames: ReadonlyMap<string, string> = new Map([
  ['TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256', 'ECDHE-ECDSA-AES128-GCM-SHA256'],
  ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384', 'ECDHE-ECDSA-AES256-GCM-SHA384'],
  ['TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-ECDSA-CHACHA20-POLY1305'],
  ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'ECDHE-RSA-AES128-GCM-SHA256'],
  ['TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384', 'ECDHE-RSA-AES256-GCM-SHA384'],
  ['TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-RSA-CHACHA20-POLY1305'],
  ['TLS_DHE_RSA_WITH_AES_128_GCM_SHA256', 'DHE-RSA-AES128-GCM-SHA256'],
  ['TLS_DHE_RSA_WITH_AES_256_GCM_SHA384', 'DHE-RSA-AES256-GCM-SHA384'],
])
const tls13Suites: readonly string[] = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
]

/** Throws a ConfigError for an unknown name, or if nothing is left to offer. */
export function readTlsOffer({ enabled, suites }: Lists, keyOf: KeyOf): TlsOffer {
  const ciphers = readCiphers(suites, keyOf)
  const newer = enabled.filter((name) => !oldVersions.includes(name))
  const other =
    newer.length === 0 ? enabled[0] : newer.find((name) => !versions.some((one) => one === name))
  if (other !== undefined) {
    throw new ConfigError(
      `${keyOf('ssl.enabled.protocols')} has ${other}; TLSv1.2 and TLSv1.3 are served`,
    )
  }
  // OpenSSL has a list of suites for each version, and takes its default for one that is empty.
  const hasSuite = (version: TlsVersion) =>
    suites.length === 0 ||
    suites.some((name) => tls13Suites.includes(name) === (version === 'TLSv1.3'))
  const on = versions.filter((one) => (newer.length === 0 || newer.includes(one)) && hasSuite(one))
  if (on.length === 0) {
    throw new ConfigError(
      `${keyOf('ssl.cipher.suites')} has no suite of ${newer.join(', ')}: add one, or ` +
        `change ${keyOf('ssl.enabled.protocols')}`,
    )
  }
  return { minVersion: on[0] ?? 'TLSv1.2', maxVersion: on.at(-1) ?? 'TLSv1.3', ciphers }
}

/** Null unless this setting is a list of TLS versions with some that are passed over. */
export function oldVersionsWarning(key: string, text: string): string | null {
  if (!key.endsWith('ssl.enabled.protocols')) return null
  const old = text.split(/[\s,]+/).filter((name) => oldVersions.includes(name))
  return old.length === 0 ? null : `${key}: passed over as older than TLSv1.2: ${old.join(', ')}`
}

export function isKnownSuite(name: string): boolean {
  return tls13Suites.includes(name) || opensslNames.has(name)
}

function readCiphers(suites: readonly string[], keyOf: KeyOf): string | null {
  const other = suites.find((name) => !isKnownSuite(name))
  if (other !== undefined) {
    const known = [...tls13Suites, ...opensslNames.keys()].join(', ')
    throw new ConfigError(`${keyOf('ssl.cipher.suites')} has ${other}; served are ${known}`)
  }
  return suites.length === 0 ? null : suites.map((name) => opensslNames.get(name) ?? name).join(':')
}
