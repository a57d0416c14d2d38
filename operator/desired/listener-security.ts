// The settings for TLS and authentication of listeners in server.properties. Pure. The kubelet
// updates the certificate files, and nodes reload them without a restart.

import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type Listener, operatorName } from './names.ts'

/** Directory of the node's certificates and trusted authorities. */
export const certificatesDir = '/etc/samsa-certificates'
/** PEM key store with the node's key and certificate. */
export const nodePem = 'node.pem'
export const clientsAuthority = 'clients-ca.crt'
/** PEM key store of a listener with a certificate provided by the user. */
export const listenerPem = (listener: string) => `listener-${listener}.pem`
/** Authorities of the server that has the keys of a listener's token issuer. */
export const issuerPem = (listener: string) => `listener-${listener}-issuer.pem`
export const isListenerPem = (file: string) => file.startsWith('listener-')

/** The files in a node's Secret that come from Secrets of the user. */
export function providedFilesOf({ name, certificate, authentication }: Listener): string[] {
  return [
    ...(certificate === undefined ? [] : [listenerPem(name)]),
    ...(authentication?.tlsTrustedCertificates === undefined ? [] : [issuerPem(name)]),
  ]
}

const mechanisms = { 'scram-sha-256': 'SCRAM-SHA-256', 'scram-sha-512': 'SCRAM-SHA-512' } as const

/** The listener's SASL mechanism for password log-ins; null if it has none. */
export function mechanismOf({ authentication }: Listener) {
  const type = authentication?.type
  return type === 'scram-sha-256' || type === 'scram-sha-512' ? mechanisms[type] : null
}

/** Kafka's security protocol name for the listener's combination of TLS and SASL. */
export function protocolOf(listener: Listener): string {
  const { tls, authentication } = listener
  const isSasl = mechanismOf(listener) !== null || authentication?.type === 'oauth'
  if (isSasl) return tls ? 'SASL_SSL' : 'SASL_PLAINTEXT'
  return tls ? 'SSL' : 'PLAINTEXT'
}

export function securitySettings(listeners: readonly Listener[]): [string, string][] {
  const urls = new Set(listeners.flatMap((one) => one.authentication?.jwksEndpointUri ?? []))
  const allowed: [string, string] = ['samsa.sasl.oauthbearer.allowed.urls', [...urls].join()]
  return [...listenerSettings(listeners), ...(urls.size > 0 ? [allowed] : [])]
}

function listenerSettings(listeners: readonly Listener[]): [string, string][] {
  return listeners.flatMap((listener) => {
    const set = (key: string, value: string): [string, string] => [
      `listener.name.${listener.name}.${key}`,
      value,
    ]
    const type = listener.authentication?.type ?? 'none'
    const settings: [string, string][] = []
    if (listener.tls) {
      settings.push(set('ssl.keystore.type', 'PEM'))
      const file = listener.certificate === undefined ? nodePem : listenerPem(listener.name)
      settings.push(set('ssl.keystore.location', `${certificatesDir}/${file}`))
    }
    if (type === 'tls') {
      settings.push(set('ssl.client.auth', 'required'))
      settings.push(set('ssl.truststore.type', 'PEM'))
      settings.push(set('ssl.truststore.location', `${certificatesDir}/${clientsAuthority}`))
    }
    const mechanism = mechanismOf(listener)
    if (mechanism !== null) settings.push(set('sasl.enabled.mechanisms', mechanism))
    if (type === 'oauth') settings.push(...oauthSettings(listener).map((one) => set(...one)))
    return settings
  })
}

/** Strimzi's default. A key that the issuer has withdrawn is accepted for this long. */
const jwksRefreshSeconds = 300

function oauthSettings({ name, authentication: oauth }: Listener): [string, string][] {
  const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required'
  const trusted = `ssl.truststore.location="${certificatesDir}/${issuerPem(name)}"`
  const sessionSeconds = oauth?.maxSecondsWithoutReauthentication
  return Object.entries({
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'sasl.oauthbearer.jwks.endpoint.url': oauth?.jwksEndpointUri,
    'sasl.oauthbearer.jwks.endpoint.refresh.ms':
      (oauth?.jwksRefreshSeconds ?? jwksRefreshSeconds) * 1000,
    'sasl.oauthbearer.expected.issuer': oauth?.validIssuerUri,
    'sasl.oauthbearer.expected.audience': oauth?.clientId,
    'sasl.oauthbearer.sub.claim.name': oauth?.userNameClaim,
    'oauthbearer.connections.max.reauth.ms': sessionSeconds && sessionSeconds * 1000,
    'oauthbearer.sasl.jaas.config':
      oauth?.tlsTrustedCertificates && `${module} ssl.truststore.type="PEM" ${trusted};`,
  }).flatMap(([key, value]): [string, string][] =>
    value === undefined ? [] : [[key, String(value)]],
  )
}

export function authorizerSettings({ spec }: KafkaCluster): [string, string][] {
  if (spec.authorization === undefined) return []
  const superUsers = [`User:CN=${operatorName}`, ...(spec.authorization.superUsers ?? [])]
  return [
    ['authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
    ['super.users', superUsers.join(';')],
  ]
}
