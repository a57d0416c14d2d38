// TLS between the nodes of a cluster, and with the operator. The certificates come from two
// authorities of the cluster itself, which clients and other clusters do not share. Pure. Nodes
// reload changed files without a restart.

import { nodeName } from '@samsa/broker/access/security/tls/node-names'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { certificatesDir } from './listener-security.ts'
import { type ClusterNode, hasRole, hostOf, operatorHostOf, operatorListener } from './names.ts'

/** PEM file with the node's key and certificate for these connections. */
export const identityPem = 'identity.pem'
export const nodesAuthority = 'nodes-ca.crt'
export const operatorAuthority = 'operator-ca.crt'

export function innerSettings({ pool }: ClusterNode): [string, string][] {
  // Brokers that are no controllers use the same keys for their connections to controllers.
  const nodes = keysOf('CONTROLLER', nodesAuthority)
  if (!hasRole(pool, 'broker')) return nodes
  const clientAuth = `listener.name.${operatorListener.toLowerCase()}.ssl.client.auth`
  return [...nodes, ...keysOf(operatorListener, operatorAuthority), [clientAuth, 'required']]
}

function keysOf(listener: string, trusted: string): [string, string][] {
  const prefix = `listener.name.${listener.toLowerCase()}.ssl`
  return [
    [`${prefix}.keystore.type`, 'PEM'],
    [`${prefix}.keystore.location`, `${certificatesDir}/${identityPem}`],
    [`${prefix}.truststore.type`, 'PEM'],
    [`${prefix}.truststore.location`, `${certificatesDir}/${trusted}`],
  ]
}

/** Host names in the certificate: those of the node's brokers, and of the operator's Service. */
export function identityHosts(cluster: KafkaCluster, node: ClusterNode): string[] {
  return [...node.brokerIds.map(nodeName), hostOf(cluster, node), operatorHostOf(cluster)]
}
