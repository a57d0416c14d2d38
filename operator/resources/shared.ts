// Parts used by several resources: names, conditions, Kafka configs.

import {
  configField,
  configs,
  flag,
  integer,
  list,
  map,
  object,
  oneOf,
  type Rule,
  required,
  text,
} from './schema.ts'

/** A name that is valid for Kubernetes objects, host names and labels. */
export const dnsLabel = (description: string, maxLength = 40) =>
  text({ description, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$', minLength: 1, maxLength })

export const secretKey = (description: string) =>
  object(
    {
      name: required(text({ description: 'Name of the Secret.', minLength: 1 })),
      key: required(text({ description: 'Key in it.', minLength: 1 })),
    },
    { description },
  )

/** Kafka's own names and values; numbers, booleans and lists may be written as such. */
export const kafkaConfig = (description: string, counts: string[] = [], rules: Rule[] = []) =>
  configs({ description, maxEntries: 200, counts, rules })

/** Configs as fields in CEL. */
export const minInsync = configField('min.insync.replicas')
export const defaultReplicas = configField('default.replication.factor')

/**
 * meta/v1 Condition. One that does not hold is False or Unknown, not left out, so that
 * `kubectl wait` can wait for it.
 */
export const conditions = list(
  object({
    type: required(text({ description: 'Name of the condition, as Ready.' })),
    status: required(
      oneOf(['True', 'False', 'Unknown'], { description: 'Whether the condition holds.' }),
    ),
    observedGeneration: integer({
      description: 'Generation of the spec that it was determined for.',
      bits: 64,
    }),
    lastTransitionTime: required(
      text({ description: 'Time of the last change of status.', format: 'date-time' }),
    ),
    reason: required(text({ description: 'Cause as one word, for programs.' })),
    message: required(text({ description: 'Cause and remedy as a sentence, for people.' })),
  }),
  {
    description: 'State of the resource, in the form that `kubectl wait` understands.',
    maxItems: 40,
    identity: { key: 'type' },
  },
)

export const observedGeneration = integer({
  bits: 64,
  description: 'Generation of the spec that the status describes.',
})

export const topicConfig = kafkaConfig("Topic configs under Kafka's names.", [
  'min.insync.replicas',
])
export const groupConfig = kafkaConfig("Group configs under Kafka's names.")

export const pruneAdoptedConfigs = flag({
  description: 'Removes the configs that the topic had before and `config` does not name.',
})
export const adoptedConfigs = map(text({}), {
  description: 'Configs that the topic had before. They stay until the spec names or prunes them.',
  maxEntries: 200,
})
export const topicId = text({ description: "The topic's id in Kafka." })

/** Without a default in the schema: the operator takes the field out (reconcile/deletion.ts). */
export const deletionPolicy = (what: string) =>
  oneOf(['Retain', 'Delete'], {
    description: `Whether ${what} kept when this resource is deleted; Retain when absent.`,
  })

/** Several times what a tool needs between pruning and applying, and short enough to wait for. */
export const deletionDelaySeconds = 20

export const partitionCount = integer({
  description:
    "Number of partitions; the cluster's default when absent. A topic that has more keeps them.",
  minimum: 1,
  maximum: 100_000,
})
export const replicaCount = integer({
  description: "Replicas of each partition; the cluster's default when absent.",
  minimum: 1,
  maximum: 32_767,
})

/** Kafka's rule for topic names. */
export const topicName = text({
  description: "The topic's name in Kafka.",
  pattern: '^[a-zA-Z0-9._-]+$',
  minLength: 1,
  maxLength: 249,
  rules: [{ cel: "self != '.' && self != '..'", message: "a topic cannot be named '.' or '..'" }],
})
