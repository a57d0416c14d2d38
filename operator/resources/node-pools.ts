// Node pools of a KafkaCluster: nodes with the same roles, volumes and resources.

import { metadataTemplate } from './metadata-template.ts'
import { integer, list, object, oneOf, opaque, required, text } from './schema.ts'
import { dnsLabel } from './shared.ts'

const volume = object(
  {
    id: required(
      integer({ description: 'Identifies the volume within a node.', minimum: 0, maximum: 99 }),
    ),
    size: required(
      text({ description: 'Such as 100Gi. It can grow, not shrink.', format: 'quantity' }),
    ),
    autoGrow: object(
      {
        maxSize: required(text({ description: 'It grows no further.', format: 'quantity' })),
      },
      { description: "A broker's volume grows by half whenever it is 80 % full." },
    ),
    class: text({ description: "StorageClass; the cluster's default when absent." }),
    accessMode: oneOf(['ReadWriteOnce', 'ReadWriteOncePod'], {
      description:
        'Access mode of new volume claims; existing ones keep theirs. With ReadWriteOncePod ' +
        'Kubernetes refuses a second pod; the CSI driver must support it.',
      default: 'ReadWriteOnce',
    }),
  },
  {
    rules: [
      {
        cel: 'quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0',
        message: 'a volume cannot shrink: add nodes with smaller ones and drain these',
      },
      {
        cel: 'has(self.class) == has(oldSelf.class) && (!has(self.class) || self.class == oldSelf.class)',
        message: 'the class of a volume cannot change: add a pool with the other class',
      },
    ],
  },
)

const nodePool = object(
  {
    name: required(dnsLabel('Part of the names of its pods.', 25)),
    roles: required(
      list(oneOf(['broker', 'controller'], {}), {
        description: 'Roles of its nodes: broker, controller or both.',
        minItems: 1,
        maxItems: 2,
        identity: 'set',
      }),
    ),
    replicas: required(integer({ description: 'Number of nodes.', minimum: 0, maximum: 500 })),
    volumes: required(
      list(volume, {
        description: 'Volumes of each node. The first one holds the metadata log.',
        minItems: 1,
        maxItems: 16,
        identity: { key: 'id' },
      }),
    ),
    resources: opaque({ description: "ResourceRequirements of the node's container." }),
    topologyKey: text({
      description: "Label of Kubernetes' nodes whose value becomes the rack of a broker.",
      default: 'topology.kubernetes.io/zone',
    }),
    zones: list(text({ maxLength: 63 }), {
      description:
        'Values of topologyKey over which its nodes are spread. Each node is bound to one.',
      minItems: 1,
      maxItems: 20,
      identity: 'set',
    }),
    template: object(
      {
        pod: opaque({
          description:
            'Merged into its pods: `metadata` and `spec`. Fields of `spec`, such as ' +
            'tolerations, may also stand at the top.',
        }),
        service: opaque({ description: 'Merged into the Services of its nodes.' }),
        persistentVolumeClaim: metadataTemplate('For the volume claims of its nodes.'),
      },
      { description: "Changes to the operator's own objects." },
    ),
  },
  {
    rules: [
      {
        cel: 'self.roles == oldSelf.roles',
        message:
          'the roles of a pool cannot change: its nodes hold votes and records. Add a pool instead',
      },
      {
        cel: 'oldSelf.volumes.all(old, self.volumes.exists(volume, volume.id == old.id))',
        message: 'a volume cannot be taken away from a pool: its records would be lost',
      },
      {
        cel: 'self.volumes[0].id == oldSelf.volumes[0].id',
        message:
          'the first volume of a pool holds the metadata log and stays first: add others after it',
      },
      {
        cel: 'has(self.zones) == has(oldSelf.zones) && (!has(self.zones) || oldSelf.zones.all(zone, zone in self.zones))',
        message:
          'zones can be added to, and not taken away: volumes cannot move. Add a pool instead',
      },
    ],
  },
)

export const nodePools = list(nodePool, {
  description: 'Groups of nodes with the same roles, volumes and resources.',
  minItems: 1,
  maxItems: 20,
  identity: { key: 'name' },
})
