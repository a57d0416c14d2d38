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
export const isListenerPem = (file: string) => file.startsWith('listener-')

const mechanisms = { 'scram-sha-256': 'SCRAM-SHA-256', 'scram-sha-512': 'SCRAM-SHA-512' } as const

/** The listener's SASL mechanism for password log-ins; null if it has none. */
export function mechanismOf({ authentication }: Listener) {
  const type = authentication?.type
  return type === 'scram-sha-256' || type === 'scram-sha-512' ? mechanisms[type] : null
}

/** Kafka's security protocol name for the listener's combination of TLS and SASL. */
export function protocolOf(listener: Listener): string {
  const { tls } = listener
  if (mechanismOf(listener) !== null) return tls ? 'SASL_SSL' : 'SASL_PLAINTEXT'
  return tls ? 'SSL' : 'PLAINTEXT'
}

export function securitySettings(listeners: readonly Listener[]): [string, string][] {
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
    return settings
  })
}

export function authorizerSettings({ spec }: KafkaCluster): [string, string][] {
  if (spec.authorization === undefined) return []
  const superUsers = [`User:CN=${operatorName}`, ...(spec.authorization.superUsers ?? [])]
  return [
    ['authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
    ['super.users', superUsers.join(';')],
  ]
}
