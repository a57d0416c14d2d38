// KafkaMirror: a mirror of another cluster's topics, and their promotion. It is in the namespace of
// its cluster, because it can bring ACLs for any user.

import { defineResource, type ResourceOf } from './resource.ts'
import { flag, integer, list, object, oneOf, required, text } from './schema.ts'
import { conditions, observedGeneration, secretKey, topicName } from './shared.ts'

const clusterRef = object(
  { name: required(text({ description: 'Name of the KafkaCluster.', minLength: 1 })) },
  {
    description: 'The cluster that gets the topics, in this namespace.',
    rules: [{ cel: 'self == oldSelf', message: 'a mirror cannot move to another cluster' }],
  },
)

const tls = object(
  {
    trusted: secretKey("The source's authorities in PEM; the public ones when absent."),
    certificate: secretKey("The mirror's own certificate in PEM, if the source asks for one."),
    key: secretKey('Its key in PEM.'),
  },
  {
    description: 'Connects by TLS.',
    rules: [
      { cel: 'has(self.certificate) == has(self.key)', message: 'certificate and key go together' },
    ],
  },
)

const authentication = object(
  {
    type: required(
      oneOf(['scram-sha-512', 'scram-sha-256', 'plain'], { description: 'The SASL mechanism.' }),
    ),
    username: required(
      text({ description: 'A user of the source.', minLength: 1, maxLength: 1024 }),
    ),
    password: required(secretKey("That user's password.")),
  },
  { description: 'Logs in by a password.' },
)

const source = object(
  {
    bootstrapServers: required(
      text({ description: 'HOST:PORT, separated by commas.', minLength: 3, maxLength: 4096 }),
    ),
    tls,
    authentication,
  },
  { description: 'The cluster to follow: any Kafka.' },
)

const promote = object(
  {
    topics: list(topicName, { description: 'All when absent.', minItems: 1, maxItems: 1000 }),
    force: flag({ description: 'For a source that is gone: does not wait, and may lose records.' }),
  },
  { description: 'Makes topics writable once nothing is behind. This cannot be undone.' },
)

const spec = object({
  clusterRef: required(clusterRef),
  source: required(source),
  topics: text({
    description: 'A regular expression for whole names.',
    maxLength: 4096,
    default: '.*',
  }),
  rights: flag({ description: 'Whether all ACLs and quotas follow.', default: true }),
  throttleBytesPerSecond: integer({
    bits: 64,
    minimum: 1,
    description: 'What each broker may fetch.',
  }),
  promote,
})

const lines = (description: string) => list(text({}), { description, maxItems: 100 })

const status = object({
  observedGeneration,
  conditions,
  topics: integer({ description: 'Number of topics.' }),
  promoted: integer({ description: 'Topics that are writable.' }),
  lag: integer({ bits: 64, description: 'Offsets that the source is ahead; absent if not known.' }),
  leftOut: lines('What the source has, and this cluster does not get.'),
  usersWithoutPassword: lines("The source's SCRAM users that this cluster lacks."),
  settingsHash: text({
    description: 'Of the spec and the versions of its Secrets, as last applied.',
  }),
})

const ready = '.status.conditions[?(@.type=="Ready")]'

export const kafkaMirror = defineResource({
  kind: 'KafkaMirror',
  plural: 'kafkamirrors',
  shortNames: ['kmi'],
  description: "A mirror of another cluster's topics in a Samsa cluster.",
  spec,
  status,
  columns: [
    { name: 'Cluster', type: 'string', path: '.spec.clusterRef.name' },
    { name: 'Topics', type: 'integer', path: '.status.topics' },
    { name: 'Lag', type: 'integer', path: '.status.lag' },
    { name: 'Ready', type: 'string', path: `${ready}.status` },
    { name: 'Reason', type: 'string', path: `${ready}.reason` },
    { name: 'Age', type: 'date', path: '.metadata.creationTimestamp' },
  ],
})

export type KafkaMirror = ResourceOf<typeof kafkaMirror>
