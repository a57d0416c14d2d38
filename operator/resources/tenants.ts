// Namespaces that may use a part of a KafkaCluster.

import { quotaFields } from './kafka-user.ts'
import { list, object, required, text } from './schema.ts'
import { dnsLabel } from './shared.ts'

const tenant = object({
  namespace: required(dnsLabel('Its resources may name this cluster.', 63)),
  prefix: required(
    text({
      description: 'How the names of its topics, groups, users, queues, vhosts and subjects begin.',
      // Internal topics, and those of queues and virtual hosts, begin with an underscore.
      pattern: '^[a-zA-Z0-9][a-zA-Z0-9._-]*$',
      maxLength: 100,
    }),
  ),
  quotas: object(quotaFields, {
    description: 'The most that each of its users may ask for, and what it gets unless it asks.',
  }),
})

export const tenants = list(tenant, {
  description: 'Namespaces with limits. These also hold for one that topicNamespaces admits.',
  maxItems: 500,
  identity: { key: 'namespace' },
})
