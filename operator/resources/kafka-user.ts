// KafkaUser: a user of a cluster, with credentials in a Secret, ACLs and quotas.

import { metadataTemplate } from './metadata-template.ts'
import { defineResource, type ResourceOf } from './resource.ts'
import { flag, integer, list, object, oneOf, required, text } from './schema.ts'
import { conditions, observedGeneration, secretKey } from './shared.ts'

const authentication = object(
  {
    type: required(
      oneOf(['scram-sha-512', 'scram-sha-256', 'tls'], {
        description: 'scram-*: by a password. tls: by a certificate.',
      }),
    ),
    password: object(
      { valueFrom: required(secretKey('The Secret that holds the password.')) },
      { description: 'A password of your own; the operator makes one when absent.' },
    ),
    accessKey: flag({
      description:
        "The name and the password are also the keys of RocketMQ's clients. The brokers then " +
        'store the password itself.',
    }),
    validityDays: integer({
      description: 'Validity of a tls certificate.',
      minimum: 1,
      maximum: 3650,
    }),
    renewalDays: integer({
      description: 'Days before its end at which a certificate is renewed.',
      minimum: 1,
      maximum: 3650,
    }),
  },
  {
    description: 'Credentials that the operator makes; none when absent.',
    rules: [
      {
        cel: "self.type != 'tls' || !has(self.password)",
        message: 'password is for scram-sha-256 and scram-sha-512: a tls user has a certificate',
      },
      {
        cel: "self.type != 'tls' || !has(self.accessKey) || !self.accessKey",
        message: 'accessKey is for scram-sha-256 and scram-sha-512: the password is the secret key',
      },
      {
        cel: "self.type == 'tls' || (!has(self.validityDays) && !has(self.renewalDays))",
        message: 'validityDays and renewalDays are for tls: a password does not expire',
      },
      {
        cel: '!has(self.validityDays) || !has(self.renewalDays) || self.renewalDays < self.validityDays',
        message: 'renewalDays must be below validityDays',
      },
    ],
  },
)

const acl = object(
  {
    resource: required(
      object(
        {
          type: required(
            oneOf(['topic', 'group', 'cluster', 'transactionalId', 'mqtt'], {
              description: "Kafka's resource type, or mqtt for a filter such as devices/%u/#.",
            }),
          ),
          name: text({ description: 'Its name, or the beginning of it.', maxLength: 249 }),
          patternType: oneOf(['literal', 'prefix'], {
            description: 'prefix: all resources whose names begin with `name`.',
            default: 'literal',
          }),
        },
        {
          description: 'What the right is for.',
          rules: [
            {
              cel: "self.type == 'cluster' || has(self.name)",
              message: 'name is required for a topic, a group and a transactionalId',
            },
            {
              cel: "self.type != 'mqtt' || (has(self.name) && self.patternType == 'literal')",
              message: 'mqtt needs a filter as its name, with /# in place of patternType prefix',
            },
            {
              // The cluster would refuse such a denial, but take the permissions beside it.
              cel: "self.type != 'mqtt' || !has(self.name) || !self.name.matches('^$|^[$]share/|[^/]([+#]|%[uc])|([+]|%[uc])[^/]|#.')",
              message: 'a filter has +, #, %u and %c as whole levels, # last, and no $share',
            },
          ],
        },
      ),
    ),
    operations: required(
      list(
        oneOf(
          [
            'All',
            'Read',
            'Write',
            'Create',
            'Delete',
            'Alter',
            'Describe',
            'ClusterAction',
            'DescribeConfigs',
            'AlterConfigs',
            'IdempotentWrite',
          ],
          {},
        ),
        { description: "Kafka's operations.", minItems: 1, maxItems: 11, identity: 'set' },
      ),
    ),
    type: oneOf(['allow', 'deny'], {
      description: 'deny wins over every allow.',
      default: 'allow',
    }),
    host: text({
      description: "IP address or subnet, such as 10.0.0.0/24, of the clients; '*': all.",
      default: '*',
    }),
  },
  { description: 'One right, or its denial.' },
)

export const quotaFields = {
  producerByteRate: integer({ bits: 64, minimum: 1, description: 'Bytes per second.' }),
  consumerByteRate: integer({ bits: 64, minimum: 1, description: 'Bytes per second.' }),
  requestPercentage: integer({
    description: 'Processor time, in percent of one core.',
    minimum: 1,
    maximum: 10_000,
  }),
  controllerMutationRate: integer({ minimum: 1, description: 'Partitions per second.' }),
}

const quotas = object(quotaFields, { description: 'Limits of the user on each broker.' })

const spec = object(
  {
    clusterRef: required(
      object(
        {
          name: required(text({ description: 'Name of the KafkaCluster.', minLength: 1 })),
          namespace: text({
            description: 'Its namespace; that of the user when absent. The cluster must allow it.',
          }),
        },
        {
          description: 'The cluster that the user belongs to.',
          rules: [{ cel: 'self == oldSelf', message: 'a user cannot move to another cluster' }],
        },
      ),
    ),
    authentication,
    username: text({
      description:
        'Name of a user without `authentication`, as the tokens of an OAuth issuer have it: ' +
        'alice@example.org. That of the KafkaUser when absent.',
      pattern: '^[^\\s*]([^*]*[^\\s*])?$',
      rules: [
        {
          cel: "!self.startsWith('CN=') && !self.startsWith('samsa:')",
          message: 'names that begin with CN= or samsa: are for certificates and for Samsa itself',
        },
      ],
    }),
    superUser: flag({ description: 'May do everything.', default: false }),
    acls: list(acl, { description: 'The rights of the user.', maxItems: 200 }),
    quotas,
    pruneAdopted: flag({
      description: 'Removes what the user had before and this spec does not name.',
    }),
    secretName: text({ description: "Name of the user's Secret; the user's own when absent." }),
    template: object(
      { secret: metadataTemplate("For the user's Secret.") },
      { description: "Changes to the operator's own objects." },
    ),
  },
  {
    rules: [
      {
        cel: 'has(self.secretName) == has(oldSelf.secretName) && (!has(self.secretName) || self.secretName == oldSelf.secretName)',
        message: 'secretName cannot change: applications read it',
      },
      {
        cel: '!has(self.username) || !has(self.authentication)',
        message: "username is for users without authentication: others have the KafkaUser's name",
      },
      {
        cel: 'has(self.username) == has(oldSelf.username) && (!has(self.username) || self.username == oldSelf.username)',
        message: 'username cannot change: create another KafkaUser',
      },
      {
        cel: 'has(self.authentication) || !has(self.template) || !has(self.template.secret)',
        message: 'template.secret needs authentication: a user without it has no Secret',
      },
    ],
  },
)

const status = object({
  observedGeneration,
  conditions,
  username: text({ description: "The principal's name." }),
  secretName: text({ description: 'Name of the Secret with the credentials.' }),
  adopted: list(text({}), {
    description:
      'Rights, quotas and passwords that the user had before. They stay until the spec names or ' +
      'prunes them.',
    maxItems: 2_000,
  }),
  certificateNotAfter: text({ description: 'End of the certificate.', format: 'date-time' }),
})

export const kafkaUser = defineResource({
  kind: 'KafkaUser',
  plural: 'kafkausers',
  shortNames: ['kus'],
  description: 'A user of a Samsa cluster.',
  spec,
  status,
  columns: [
    { name: 'Cluster', type: 'string', path: '.spec.clusterRef.name' },
    { name: 'Authentication', type: 'string', path: '.spec.authentication.type' },
    { name: 'Ready', type: 'string', path: '.status.conditions[?(@.type=="Ready")].status' },
    { name: 'Reason', type: 'string', path: '.status.conditions[?(@.type=="Ready")].reason' },
    { name: 'Age', type: 'date', path: '.metadata.creationTimestamp' },
  ],
})

export type KafkaUser = ResourceOf<typeof kafkaUser>
