// KafkaCluster: a complete cluster in one resource, its spec and status. Parts of the spec are in
// the files beside it.

import { bucket, bucketRules, configuredBucket, restore, restored } from './bucket.ts'
import { clusterName } from './cluster-name.ts'
import {
  certificates,
  deletionPolicy,
  encryption,
  metrics,
  rebalance,
  updatePolicy,
} from './cluster-policies.ts'
import { listeners } from './listeners.ts'
import { clusterTemplates } from './metadata-template.ts'
import { mqtt } from './mqtt.ts'
import { networkPolicy } from './network-policy.ts'
import { nodePools } from './node-pools.ts'
import { defineResource, type ResourceOf } from './resource.ts'
import { autoscaled, scalePaths, scaleRules, scaleTo, selector } from './scale.ts'
import { flag, integer, list, object, oneOf, required, text } from './schema.ts'
import { schemaRegistry, schemaRegistryRules } from './schema-registry.ts'
import {
  adoptedConfigs,
  conditions,
  defaultReplicas,
  kafkaConfig,
  minInsync,
  observedGeneration,
  partitionCount,
  pruneAdoptedConfigs,
  replicaCount,
  topicConfig,
  topicId,
  topicName,
} from './shared.ts'
import { tenants } from './tenants.ts'
import { consoleRule, webConsole } from './web-console.ts'

/** Set by the operator from other fields, so a second value could only contradict them. */
export const forbiddenPrefixes = [
  'listeners',
  'advertised.listeners',
  'listener.',
  'inter.broker.',
  'security.inter.broker.',
  'node.id',
  'broker.id',
  'broker.rack',
  'process.roles',
  'controller.',
  'log.dir',
  'metadata.log.dir',
  'zookeeper.',
  'ssl.',
  'sasl.',
  'authorizer.',
  'super.users',
  'samsa.brokers',
  'samsa.grpc.',
  'samsa.http.',
  'samsa.listener.',
  'samsa.log.encryption.',
  'samsa.machine',
  'samsa.mqtt.anonymous.',
  'samsa.mqtt.rules',
  'samsa.proxy.',
]

const config = kafkaConfig(
  "Broker configs under Kafka's names. The operator refuses those that other fields decide: " +
    'listeners, node and controller identity, log directories, MQTT rules, ssl, sasl and authorization.',
  ['min.insync.replicas', 'default.replication.factor'],
  [
    {
      cel: `!has(self.${minInsync}) || !has(self.${defaultReplicas}) || int(self.${minInsync}) <= int(self.${defaultReplicas})`,
      message: 'min.insync.replicas cannot be above default.replication.factor',
    },
  ],
)

const inlineTopic = object({
  name: required(topicName),
  partitions: partitionCount,
  replicas: replicaCount,
  config: topicConfig,
  pruneAdopted: pruneAdoptedConfigs,
})

const authorization = object(
  {
    superUsers: list(text({ maxLength: 255 }), {
      description: 'Principals that may do everything, as User:admin.',
      maxItems: 100,
      identity: 'set',
    }),
  },
  {
    description:
      'Clients need the rights that ACLs give them; who shows no credentials is User:ANONYMOUS.',
    rules: [
      {
        cel: "!has(self.superUsers) || self.superUsers.all(one, one.startsWith('User:') && !one.contains(';'))",
        message: 'superUsers are principals, as User:admin, without a semicolon',
      },
    ],
  },
)

const spec = object(
  {
    version: text({
      description: "Release of Samsa; the operator's own when absent.",
      maxLength: 63,
    }),
    image: text({
      description: 'Whole name of the image of the nodes, also with a digest, in place of version.',
      pattern: '^\\S+$',
      maxLength: 500,
    }),
    finalizeUpgrade: flag({
      description:
        'Whether an upgrade is finalized once all nodes run the new release, which ends the way ' +
        'back; true when absent.',
    }),
    nodePools: required(nodePools),
    scaleTo,
    autoscaled,
    listeners: required(listeners),
    config,
    topics: list(inlineTopic, {
      description: 'Topics of a small set-up, without a KafkaTopic each. Never deleted from here.',
      maxItems: 200,
      identity: { key: 'name' },
    }),
    topicNamespaces: list(text({ maxLength: 63 }), {
      description:
        "Other namespaces whose KafkaTopics and KafkaUsers may do anything in this cluster; '*': all.",
      maxItems: 100,
      identity: 'set',
    }),
    tenants,
    networkPolicy,
    mqtt,
    schemaRegistry,
    authorization,
    certificates,
    encryption,
    bucket,
    restore,
    metrics,
    console: webConsole,
    template: clusterTemplates,
    updatePolicy,
    deletionPolicy,
    rebalance,
    lostNodeTimeoutSeconds: integer({
      description:
        'A pod that is still going so long after its time is forced away, if the cluster has ' +
        'fenced its broker; 0: never.',
      minimum: 0,
      maximum: 86_400,
      default: 300,
    }),
    paused: flag({
      description:
        'Nothing is changed while this is true, also not for its topics, users and mirrors.',
      default: false,
    }),
    hibernated: flag({ description: 'All pods are stopped while this is true; the volumes stay.' }),
  },
  {
    rules: [
      {
        cel: "self.nodePools.exists(pool, 'broker' in pool.roles)",
        message: 'one node pool at least must have the role broker',
      },
      {
        cel: "self.nodePools.exists(pool, 'controller' in pool.roles)",
        message: 'one node pool at least must have the role controller',
      },
      {
        cel: "self.nodePools.filter(pool, 'controller' in pool.roles).map(pool, pool.replicas).sum() in [1, 3, 5, 7]",
        message:
          'the controllers of all pools together must be 1, 3, 5 or 7: an even number adds risk and no strength',
      },
      {
        cel: "self.nodePools.filter(pool, 'broker' in pool.roles).map(pool, pool.replicas).sum() >= 1",
        message: 'there must be one broker at least',
      },
      {
        cel: `!has(self.config) || !has(self.config.${defaultReplicas}) || int(self.config.${defaultReplicas}) <= self.nodePools.filter(pool, 'broker' in pool.roles).map(pool, pool.replicas).sum()`,
        message: 'default.replication.factor cannot be above the number of brokers',
      },
      { cel: '!has(self.image) || !has(self.version)', message: 'set either image or version' },
      consoleRule,
      ...schemaRegistryRules,
      ...bucketRules,
      ...scaleRules,
    ],
  },
)

const nodeStatus = object({
  id: required(integer({ description: 'Node id.' })),
  pool: required(text({ description: 'Name of its node pool.' })),
  roles: required(list(text({}), { description: 'broker, controller or both.', maxItems: 2 })),
  ready: required(flag({ description: 'Whether its pod is ready.' })),
  zone: text({ description: 'Its rack.' }),
  brokerCount: integer({
    description: 'Its brokers, if it has several. Above brokersPerPod until the others are empty.',
  }),
})

const rollout = object(
  {
    reason: text({ description: 'Why pods are being replaced.' }),
    next: text({ description: 'The pod that goes next.' }),
    remaining: integer({ description: 'Pods still to go.' }),
    blockedBy: list(text({}), {
      description: 'What must be better before the next pod may go: partitions, voters, a window.',
      maxItems: 20,
    }),
    since: text({ description: 'When it began.', format: 'date-time' }),
    awaitingApproval: flag({ description: 'Whether it waits for `kubectl samsa approve`.' }),
  },
  { description: 'A rolling replacement under way.' },
)

const listenerStatus = object({
  name: required(text({ description: 'Name of the listener.' })),
  bootstrap: text({ description: 'Value for bootstrap.servers of clients.' }),
  addresses: list(text({}), {
    description: 'Address of each broker.',
    maxItems: 500,
  }),
  certificate: text({ description: 'The CA certificate in PEM.' }),
})

const status = object({
  observedGeneration,
  conditions,
  clusterId: text({ description: "Kafka's id of the cluster." }),
  prefix: text({ description: 'Beginning of the names of its Services.' }),
  version: text({ description: 'Release that its nodes run.' }),
  nodes: list(nodeStatus, {
    description: 'The nodes of the cluster.',
    maxItems: 500,
    identity: { key: 'id' },
  }),
  brokers: integer({ description: 'Number of nodes with the role broker.' }),
  readyBrokers: integer({ description: 'Number of those whose pods are ready, with all brokers.' }),
  selector,
  voters: list(integer({}), {
    description: 'Node ids of the controllers that vote.',
    maxItems: 9,
  }),
  leader: integer({ description: 'Node id of the active controller.' }),
  listeners: list(listenerStatus, {
    description: 'How clients reach the cluster; spec.schemaRegistry is named registry.',
    maxItems: 21,
    identity: { key: 'name' },
  }),
  topics: list(
    object({ name: required(text({ description: 'Its name.' })), topicId, adoptedConfigs }),
    {
      description: 'The topics of the spec.',
      maxItems: 200,
      identity: { key: 'name' },
    },
  ),
  console: object(
    {
      url: required(
        text({
          description: 'What browsers open; with 127.0.0.1, after `kubectl port-forward`.',
        }),
      ),
    },
    { description: 'The console for browsers.' },
  ),
  bucket: configuredBucket,
  restore: restored,
  rollout,
  rebalance: object(
    {
      state: oneOf(['Moving', 'Draining', 'Done', 'Failed'], {
        description: 'Draining: replicas leave brokers that are to be removed.',
      }),
      brokers: list(integer({}), {
        description: 'Brokers that replicas have been spread over.',
        maxItems: 500,
      }),
      request: text({
        description: 'Value of the annotation samsa.io/rebalance that was carried out last.',
      }),
      hasBegun: flag({ description: 'The moves that consider traffic have been started.' }),
      movingPartitions: integer({ description: 'Partitions whose replicas are being moved.' }),
      message: text({ description: 'Why it failed.' }),
    },
    { description: 'The last move of replicas by the operator.' },
  ),
})

export const kafkaCluster = defineResource({
  kind: 'KafkaCluster',
  plural: 'kafkaclusters',
  shortNames: ['kc'],
  description: 'A Samsa cluster: brokers and controllers, their listeners, volumes and settings.',
  rules: clusterName,
  spec,
  status,
  scale: scalePaths,
  columns: [
    { name: 'Ready', type: 'string', path: '.status.conditions[?(@.type=="Ready")].status' },
    { name: 'Brokers', type: 'integer', path: '.status.readyBrokers' },
    { name: 'Leader', type: 'integer', path: '.status.leader', priority: 1 },
    { name: 'Version', type: 'string', path: '.status.version' },
    {
      name: 'Reason',
      type: 'string',
      path: '.status.conditions[?(@.type=="Ready")].reason',
    },
    { name: 'Backup', type: 'string', path: '.status.conditions[?(@.type=="BackupReady")].reason' },
    { name: 'Age', type: 'date', path: '.metadata.creationTimestamp' },
  ],
})

export type KafkaCluster = ResourceOf<typeof kafkaCluster>
