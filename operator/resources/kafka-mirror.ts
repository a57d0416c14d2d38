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

const oauth = object(
  {
    tokenEndpointUri: required(
      text({ description: "The issuer's https: URL for tokens.", minLength: 9, maxLength: 2048 }),
    ),
    clientId: required(
      text({ description: 'A client of the issuer.', minLength: 1, maxLength: 1024 }),
    ),
    clientSecret: required(secretKey("That client's secret.")),
    scope: text({ description: 'Asked for with each token.', maxLength: 1024 }),
    trusted: secretKey("The issuer's authorities in PEM; the public ones when absent."),
    extensions: list(text({ maxLength: 1024 }), {
      description: 'NAME=VALUE, sent with each token.',
      maxItems: 16,
    }),
  },
  {
    description: 'Logs in by OAUTHBEARER, with client credentials.',
    rules: [
      { cel: "self.tokenEndpointUri.startsWith('https://')", message: 'the issuer needs https' },
    ],
  },
)

const source = object(
  {
    bootstrapServers: required(
      text({ description: 'HOST:PORT, separated by commas.', minLength: 3, maxLength: 4096 }),
    ),
    tls,
    authentication,
    oauth,
  },
  {
    description: 'The cluster to follow: any Kafka.',
    rules: [
      {
        cel: '!has(self.authentication) || !has(self.oauth)',
        message: 'give authentication or oauth, not both',
      },
    ],
  },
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
