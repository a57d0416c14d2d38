// KafkaTopic: a topic of a cluster. Its partitions, replicas and configs can be changed by editing
// it. Whatever edit is admitted, its revert is admitted too: a GitOps tool that is refused stops
// all syncs, or deletes the resource if it is forced.

import { defineResource, type ResourceOf } from './resource.ts'
import { integer, list, object, required, text } from './schema.ts'
import {
  adoptedConfigs,
  conditions,
  deletionDelaySeconds,
  deletionPolicy,
  groupConfig,
  minInsync,
  observedGeneration,
  partitionCount,
  pruneAdoptedConfigs,
  replicaCount,
  topicConfig,
  topicId,
  topicName,
} from './shared.ts'
import { topicTable } from './topic-table.ts'

const clusterRef = object(
  {
    name: required(text({ description: 'Name of the KafkaCluster.', minLength: 1 })),
    namespace: text({
      description: 'Its namespace; that of the topic when absent. The cluster must allow it.',
    }),
  },
  {
    description: 'The cluster that the topic is in.',
    rules: [{ cel: 'self == oldSelf', message: 'a topic cannot move to another cluster' }],
  },
)

const group = object(
  {
    name: required(text({ description: "The group's name.", minLength: 1, maxLength: 249 })),
    config: required(groupConfig),
  },
  { description: 'A group, and what it is to do.' },
)

const spec = object(
  {
    clusterRef: required(clusterRef),
    topicName,
    partitions: partitionCount,
    replicas: replicaCount,
    config: topicConfig,
    table: topicTable,
    pruneAdopted: pruneAdoptedConfigs,
    groups: list(group, {
      description:
        'Settings of groups that read the topic, such as the workers of a queue. Other settings of ' +
        'these groups stay as they are, as do these when they are removed from here.',
      maxItems: 100,
      identity: { key: 'name' },
    }),
    deletionPolicy: deletionPolicy('the topic and its records are'),
    deletionDelaySeconds: integer({
      description:
        'With Delete: how long the deleted resource waits for another one to take the topic over; ' +
        `${deletionDelaySeconds} when absent.`,
      minimum: 0,
      maximum: 86_400,
    }),
  },
  {
    rules: [
      {
        cel: 'has(self.topicName) == has(oldSelf.topicName) && (!has(self.topicName) || self.topicName == oldSelf.topicName)',
        message: 'topicName cannot change: create another KafkaTopic instead',
      },
      {
        cel: `!has(self.config) || !has(self.replicas) || !has(self.config.${minInsync}) || int(self.config.${minInsync}) <= self.replicas`,
        message: 'min.insync.replicas cannot be above replicas: nothing could be produced',
      },
    ],
  },
)

const status = object({
  observedGeneration,
  conditions,
  topicName: text({ description: "The topic's name in Kafka." }),
  topicId,
  adoptedConfigs,
  partitions: integer({ description: 'Number of partitions.' }),
  replicas: integer({ description: 'Replicas of each partition.' }),
  reassigning: integer({ description: 'Partitions whose replicas are being moved.' }),
})

export const kafkaTopic = defineResource({
  kind: 'KafkaTopic',
  plural: 'kafkatopics',
  shortNames: ['ktp'],
  description: 'A topic of a Samsa cluster.',
  spec,
  status,
  // `kubectl scale` changes the number of partitions, which can only grow.
  scale: { spec: '.spec.partitions', status: '.status.partitions' },
  columns: [
    { name: 'Cluster', type: 'string', path: '.spec.clusterRef.name' },
    { name: 'Partitions', type: 'integer', path: '.status.partitions' },
    { name: 'Replicas', type: 'integer', path: '.status.replicas' },
    { name: 'Ready', type: 'string', path: '.status.conditions[?(@.type=="Ready")].status' },
    { name: 'Reason', type: 'string', path: '.status.conditions[?(@.type=="Ready")].reason' },
    // The annotation samsa.io/recreate-topic asks for it.
    { name: 'Topic ID', type: 'string', path: '.status.topicId', priority: 1 },
    { name: 'Age', type: 'date', path: '.metadata.creationTimestamp' },
  ],
})

export type KafkaTopic = ResourceOf<typeof kafkaTopic>
