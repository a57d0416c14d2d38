// Who may connect to the ports of a KafkaCluster.

import { flag, list, object, opaque } from './schema.ts'

/** Never empty: Kubernetes and Strimzi take no peers for all peers. */
export const networkPolicyPeers = list(opaque(), {
  description:
    'Who may connect to this port, as in `from` of a NetworkPolicy: podSelector, ' +
    'namespaceSelector or ipBlock. When absent: everyone, unless networkPolicy.defaultDeny is set.',
  minItems: 1,
  maxItems: 50,
})

export const networkPolicy = object(
  {
    enabled: flag({ description: 'The operator keeps NetworkPolicies.', default: true }),
    defaultDeny: flag({
      description: "Ports without networkPolicyPeers are open only to the cluster's own pods.",
      default: false,
    }),
  },
  { description: 'The NetworkPolicies of the nodes and the console.' },
)
