// The HTTP port: its address, TLS, and who may read /metrics. It is named SAMSA_HTTP in
// listener.security.protocol.map and in config keys. Pure.

import type { Address } from '@samsa/proto/address'
import { isLoopback, parseHostPort } from './checks.ts'
import type { BrokerValues } from './layers.ts'
import { readTlsConfig, type TlsConfig } from './listener-tls.ts'
import { ListenerValues } from './listener-values.ts'
import { httpName, readListeners } from './listeners.ts'
import { ConfigError } from './value.ts'

export interface HttpConfig extends Address {
  /** Null for plaintext. */
  readonly tls: TlsConfig | null
  /** A file with one token per line. */
  readonly bearerTokenFile: string | null
  /** Whether SCRAM users may log in with their password. */
  readonly takesPasswords: boolean
  /** Whether access is open to everyone if no authentication is configured. */
  readonly isOpen: boolean
}

const passwords = 'samsa.http.basic.auth.enable'

/** Null if there is no HTTP port. Throws a ConfigError for invalid settings. */
export function readHttpConfig(values: BrokerValues, hasLogIns: boolean): HttpConfig | null {
  const address = parseHostPort(values.string('samsa.http.listener') ?? '')
  const bearerTokenFile = values.string('samsa.http.bearer.token.file')
  const takesPasswords = values.flag(passwords)
  const isOpenAnyway = values.flag('samsa.http.without.authentication.enable')
  if (address === null) return null
  const { httpProtocol } = readListeners(values)
  const ofListener = new ListenerValues(values, httpName)
  const tls = httpProtocol === 'SSL' ? readTlsConfig(ofListener, httpProtocol) : null
  if (httpProtocol !== 'PLAINTEXT' && tls === null) {
    throw new ConfigError(
      `listener.security.protocol.map asks for ${httpProtocol} on ${httpName}: served are ` +
        `PLAINTEXT, and SSL with listener.name.${httpName.toLowerCase()}.ssl.keystore.location`,
    )
  }
  const isLocal = isLoopback(address.host)
  if (takesPasswords && tls === null && !isLocal) {
    throw new ConfigError(
      `${passwords} would have passwords sent in clear: set ` +
        `listener.security.protocol.map=...,${httpName}:SSL`,
    )
  }
  const isOpen = isOpenAnyway || (isLocal && !hasLogIns)
  return { ...address, tls, bearerTokenFile, takesPasswords, isOpen }
}
