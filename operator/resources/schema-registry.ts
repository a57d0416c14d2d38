// The schema registry of a KafkaCluster: a short form of one more listener (`listenersOf`).

import { listenerAuthentication } from './listener-authentication.ts'
import { listenerPort, portRules } from './listeners.ts'
import { networkPolicyPeers } from './network-policy.ts'
import { flag, integer, object } from './schema.ts'

export const schemaRegistry = object(
  {
    port: integer({ ...listenerPort, default: 8081 }),
    tls: flag({ description: 'It is served by HTTPS.', default: false }),
    authentication: listenerAuthentication,
    networkPolicyPeers,
  },
  {
    description:
      "A Service for the brokers' schema registry, within Kubernetes. For outside clients, add a " +
      'listener with protocol registry.',
    rules: portRules,
  },
)

/** For the cluster's spec. */
export const schemaRegistryRules = [
  {
    cel: "!has(self.schemaRegistry) || !self.listeners.exists(one, one.name == 'registry' || one.port == self.schemaRegistry.port)",
    message: 'beside schemaRegistry no listener can have its port, or the name registry',
  },
  {
    cel: "!has(self.schemaRegistry) || has(self.schemaRegistry.authentication) || self.listeners.all(one, !has(one.authentication) || one.authentication.type == 'none')",
    message:
      'a listener has authentication, so schemaRegistry needs it, too; type none admits anyone',
  },
]
