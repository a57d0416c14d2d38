// The security of a listener: TLS and SASL, according to its protocol. Pure.

import type { Endpoint } from '@samsa/controller/image'
import type { BrokerValues } from './layers.ts'
import { readSaslConfig, type SaslConfig } from './listener-sasl.ts'
import { readTlsConfig, type TlsConfig } from './listener-tls.ts'
import { ListenerValues } from './listener-values.ts'

export interface ListenerSecurity {
  /** Null for plaintext, or if no key is configured. */
  readonly tls: TlsConfig | null
  /** Null if there is no log-in. */
  readonly sasl: SaslConfig | null
  /** `connections.max.reauth.ms` for the protocols other than Kafka's, with SASL or without. */
  readonly sessionMs: { readonly byPassword: number; readonly byToken: number }
}

/** Throws a ConfigError for invalid settings. */
export function readListenerSecurity(
  values: BrokerValues,
  { listener, securityProtocol }: Endpoint,
): ListenerSecurity {
  const ofListener = new ListenerValues(values, listener)
  const sessionMsOf = (mechanism: string) =>
    Math.max(0, Number(ofListener.forMechanism('connections.max.reauth.ms', mechanism) ?? 0))
  return {
    sessionMs: { byPassword: sessionMsOf('PLAIN'), byToken: sessionMsOf('OAUTHBEARER') },
    tls: isEncrypted(securityProtocol) ? readTlsConfig(ofListener, securityProtocol) : null,
    sasl: requiresLogIn(securityProtocol) ? readSaslConfig(ofListener) : null,
  }
}

export function isEncrypted(protocol: Endpoint['securityProtocol']): boolean {
  return protocol === 'SSL' || protocol === 'SASL_SSL'
}

export function requiresLogIn(protocol: Endpoint['securityProtocol']): boolean {
  return protocol === 'SASL_PLAINTEXT' || protocol === 'SASL_SSL'
}
