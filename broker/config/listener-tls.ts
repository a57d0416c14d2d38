// The TLS config of a listener, from Kafka's ssl.* keys. Pure: opens no files. Settings that Node
// does not support are refused with an alternative.

import type { Endpoint } from '@samsa/controller/image'
import type { ListenerValues } from './listener-values.ts'
import { readTlsOffer, type TlsOffer } from './tls-offer.ts'
import { ConfigError } from './value.ts'

/** The location of key material: a file, which may change, or the configuration itself. */
export type StoreSource =
  | { readonly type: 'file'; readonly path: string; readonly password: string | null }
  | { readonly type: 'text'; readonly pem: string }

export interface KeySource {
  readonly source: StoreSource
  /** Of the key itself; null if it is that of the store. */
  readonly password: string | null
}

export type ClientAuth = 'none' | 'requested' | 'required'

export interface TlsConfig extends TlsOffer {
  readonly key: KeySource
  /** Null: no certificate is trusted. */
  readonly trusted: StoreSource | null
  readonly clientAuth: ClientAuth
  readonly principalMappingRules: string
}

/** Null if the listener has no key. Throws a ConfigError for unsupported settings. */
export function readTlsConfig(
  values: ListenerValues,
  securityProtocol: Endpoint['securityProtocol'],
): TlsConfig | null {
  const offer = readTlsOffer(
    { enabled: values.list('ssl.enabled.protocols'), suites: values.list('ssl.cipher.suites') },
    (name) => values.keyOf(name),
  )
  const key = readKey(values)
  const trusted = readTrusted(values)
  const clientAuth = readClientAuth(values, securityProtocol)
  const principalMappingRules = values.string('ssl.principal.mapping.rules') ?? 'DEFAULT'
  if (key === null) return null
  if (clientAuth !== 'none' && trusted === null) {
    throw new ConfigError(
      `${values.keyOf('ssl.client.auth')}=${clientAuth} needs ssl.truststore.location or ` +
        'ssl.truststore.certificates: the certificates that clients are checked against',
    )
  }
  return { key, trusted, clientAuth, ...offer, principalMappingRules }
}

/** On SASL listeners only the listener's own setting applies, as in Kafka. */
function readClientAuth(
  values: ListenerValues,
  securityProtocol: Endpoint['securityProtocol'],
): ClientAuth {
  const key = 'ssl.client.auth'
  const text = values.string(key)
  if (securityProtocol === 'SASL_SSL' && values.keyOf(key) === key) return 'none'
  return text === 'required' || text === 'requested' ? text : 'none'
}

function readKey(values: ListenerValues): KeySource | null {
  const key = values.string('ssl.keystore.key')
  const chain = values.string('ssl.keystore.certificate.chain')
  const file = readFileSource(values, 'ssl.keystore')
  const password = values.string('ssl.key.password')
  if ((key === null) !== (chain === null)) {
    throw new ConfigError(
      'ssl.keystore.key and ssl.keystore.certificate.chain must be set together',
    )
  }
  if (key === null) return file && { source: file, password }
  if (file !== null) {
    throw new ConfigError('Both ssl.keystore.location and ssl.keystore.key are set: choose one')
  }
  return { source: { type: 'text', pem: `${key}\n${chain}` }, password }
}

function readTrusted(values: ListenerValues): StoreSource | null {
  const pem = values.string('ssl.truststore.certificates')
  const file = readFileSource(values, 'ssl.truststore')
  if (pem !== null && file !== null) {
    throw new ConfigError(
      'Both ssl.truststore.location and ssl.truststore.certificates are set: choose one',
    )
  }
  return pem === null ? file : { type: 'text', pem }
}

/** The content decides among the types, as in Java: keytool writes PKCS12 into `.jks` files. */
function readFileSource(values: ListenerValues, store: string): StoreSource | null {
  const path = values.string(`${store}.location`)
  const type = (values.string(`${store}.type`) ?? 'JKS').toUpperCase()
  const password = values.string(`${store}.password`)
  if (path === null) return null
  if (['JKS', 'PKCS12', 'PEM'].includes(type)) return { type: 'file', path, password }
  const key = values.keyOf(`${store}.type`)
  throw new ConfigError(
    `${key}=${type} cannot be read here. Convert the store (keytool -importkeystore ` +
      `-deststoretype PKCS12) and set ${key}=PKCS12`,
  )
}

/** Whatever their passwords: a JKS trust store opens with and without one. */
export function isSameStore(one: StoreSource | null, other: StoreSource | null): boolean {
  const placeOf = (source: StoreSource | null) =>
    source?.type === 'file' ? source.path : source?.pem
  return placeOf(one) === placeOf(other)
}
