// Node pools of a KafkaCluster: nodes with the same roles, volumes and resources.

import { brokersPerNodeMax } from '@samsa/proto/node-brokers'
import { metadataTemplate } from './metadata-template.ts'
import { integer, list, object, oneOf, opaque, required, text } from './schema.ts'
import { dnsLabel } from './shared.ts'

const volume = object({
  id: required(
    integer({ description: 'Identifies the volume within a node.', minimum: 0, maximum: 99 }),
  ),
  size: required(
    text({ description: 'Such as 100Gi. Volumes that are larger stay so.', format: 'quantity' }),
  ),
  autoGrow: object(
    {
      maxSize: required(text({ description: 'It grows no further.', format: 'quantity' })),
    },
    { description: "A broker's volume grows by half whenever it is 80 % full." },
  ),
  class: text({ description: "StorageClass of new claims; Kubernetes' default when absent." }),
  accessMode: oneOf(['ReadWriteOnce', 'ReadWriteOncePod'], {
    description:
      'Access mode of new volume claims; existing ones keep theirs. With ReadWriteOncePod ' +
      'Kubernetes refuses a second pod; the CSI driver must support it.',
    default: 'ReadWriteOnce',
  }),
})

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
    brokersPerPod: integer({
      description:
        'Brokers in each of its pods, to use that many cores; 1 when absent. They share the ' +
        "pod's volumes and memory. Further brokers have the node's id plus 1000, 2000 and so on.",
      minimum: 1,
      maximum: brokersPerNodeMax,
    }),
    volumes: required(
      list(volume, {
        description:
          'Volumes of each node. The first one holds the metadata log. Nodes keep a volume that is taken out.',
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
        cel: "!has(self.brokersPerPod) || self.brokersPerPod == 1 || 'broker' in self.roles",
        message: 'brokersPerPod is for pools with the role broker: remove it',
      },
      {
        cel: 'self.roles == oldSelf.roles',
        message:
          'the roles of a pool cannot change: its nodes hold votes and records. Add a pool instead',
      },
      {
        cel: 'self.volumes[0].id == oldSelf.volumes[0].id',
        message:
          'the first volume of a pool holds the metadata log and stays first: add others after it',
      },
      {
        cel: 'has(self.zones) == has(oldSelf.zones)',
        message:
          'a pool has zones from its start or never, because volumes cannot move: add a pool',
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
