// The bucket of a KafkaCluster and the restore from it: their parts of the spec and the status.

import { flag, list, object, required, text } from './schema.ts'

const secret = (description: string, keys: string) =>
  object(
    {
      secretName: required(
        text({
          description: `Your Secret with ${keys}.`,
          pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$',
          maxLength: 253,
        }),
      ),
    },
    { description },
  )

export const bucket = object(
  {
    url: required(
      text({
        description: 's3://NAME or s3://NAME/PREFIX. Give each cluster a prefix of its own.',
        pattern: '^s3://[-.\\w]+(/[^?#\\s]*)?$',
        maxLength: 500,
      }),
    ),
    endpoint: text({
      description: "URL of an S3 server that is not Amazon's.",
      pattern: '^https?://[^@\\s]+$',
      maxLength: 500,
    }),
    region: text({ description: 'Region of the bucket.', pattern: '^[-.\\w]+$', maxLength: 63 }),
    credentials: secret(
      "Static keys; a change replaces the brokers. When absent, the pods' ServiceAccount counts.",
      '`AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`',
    ),
    ca: secret("The authority of the endpoint's certificate.", '`ca.crt`'),
    encryption: secret(
      'Objects are encrypted. A restore needs these keys: keep a copy outside of Kubernetes.',
      '`keys`: a line each, `id = 32 bytes in base64`',
    ),
    catalogCredentials: secret(
      'The OAuth2 client for an outside catalog of tables; a change replaces the brokers.',
      '`client-id` and `client-secret`',
    ),
  },
  { description: 'The store of tiered topics, backups and tables.' },
)

export const restore = object(
  {
    clusterId: text({
      description: 'The cluster to restore; by default the newest of the line in the bucket.',
      pattern: '^[-\\w]+$',
      maxLength: 64,
    }),
  },
  { description: 'A new cluster restores its bucket, unless that is empty. Others ignore it.' },
)

export const bucketRules = [
  {
    cel: '!has(self.restore) || has(self.bucket)',
    message: 'restore needs the bucket that has the backup',
  },
  {
    cel:
      '!has(self.bucket) || has(self.bucket.encryption) || ' +
      '!has(self.encryption) || !self.encryption.enabled',
    message: 'encrypted records would be readable in the bucket: set bucket.encryption',
  },
]

export const configuredBucket = object(
  {
    url: required(text({ description: 'Its name and prefix.' })),
    encrypted: required(flag({ description: 'Whether brokers have keys for its objects.' })),
  },
  { description: 'The bucket that the nodes were given.' },
)

export const restored = object(
  {
    clusterId: required(text({ description: 'The cluster whose backup it was.' })),
    report: required(list(text({}), { description: 'What returned, and what not.', maxItems: 20 })),
  },
  { description: 'The restore that this cluster began with.' },
)
