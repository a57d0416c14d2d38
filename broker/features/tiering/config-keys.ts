// Samsa's own broker configs for the bucket, backups and restores (docs/operating/backups.md).

import { atLeast, listOf, oneOf } from '../../config/checks.ts'
import {
  type ConfigDefinition,
  flag,
  int,
  list,
  long,
  password,
  string,
} from '../../config/definition.ts'

export const bucketConfigs: readonly ConfigDefinition[] = [
  string('samsa.bucket', null, 'high', {
    effective:
      'Object store for tiered topics and backups: s3://NAME/PREFIX, or a folder that all ' +
      'brokers share.',
  }),
  string('samsa.bucket.endpoint', null, 'medium', {
    effective: "URL of an S3 server that is not Amazon's; by default AWS_ENDPOINT_URL.",
  }),
  string('samsa.bucket.region', null, 'medium', {
    effective: 'Region of the bucket; by default AWS_REGION, or us-east-1.',
  }),
  string('samsa.bucket.ca.file', null, 'low', {
    effective: 'PEM file with the certificate authorities to trust for the S3 endpoint.',
  }),
  flag('samsa.bucket.path.style.enable', null, 'low', {
    effective:
      "Whether URLs have the bucket's name in the path instead of the host name. Defaults to " +
      'true if an endpoint is set.',
  }),
  string('samsa.bucket.access.key.id', null, 'medium', {
    effective:
      'Access key id for S3. When unset, credentials come from the AWS_ variables, IRSA or Pod ' +
      'Identity.',
  }),
  password('samsa.bucket.secret.access.key', null, 'medium', {
    effective: 'Secret access key that belongs to samsa.bucket.access.key.id.',
  }),
  flag('samsa.bucket.instance.role.enable', false, 'low', {
    effective: 'Whether credentials may come from the metadata service of this EC2 instance.',
  }),
  string('samsa.bucket.checksum', 'crc32c', 'low', {
    check: oneOf('crc32c', 'md5'),
    effective:
      'Checksum with which S3 verifies uploads. Use md5 for servers that do not support crc32c.',
  }),
  string('samsa.bucket.encryption.key.file', null, 'medium', {
    effective:
      "Key file for the bucket's objects, in the format of samsa.log.encryption.key.file. All " +
      'brokers need the same keys.',
  }),
  long('samsa.bucket.cache.bytes', 134_217_728, 'medium', {
    check: atLeast(16_777_216),
    dynamic: 'cluster-wide',
    effective: 'Memory for downloaded objects. Unless set, at most an eighth of the memory limit.',
  }),
  long('samsa.bucket.deleted.topic.retention.ms', 86_400_000, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: 'Time for which deleted topics and trimmed or purged records can be restored.',
  }),
  flag('samsa.backup.all.topics.enable', null, 'high', {
    dynamic: 'cluster-wide',
    effective:
      'Whether all topics are backed up. Defaults to true, unless the cluster already had its ' +
      'bucket with release 0.3.0.',
  }),
  long('samsa.backup.max.lag.ms', 600_000, 'medium', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    effective:
      'How far the backup may be behind the cluster. A restore can lose the records of this ' +
      'period.',
  }),
  string('samsa.restore.from', null, 'medium', {
    effective: 'Backup in the bucket that a new cluster restores: `latest`, or a cluster id.',
  }),
  flag('samsa.restore.new.if.empty', false, 'medium', {
    effective:
      'If true, a new cluster starts empty when the bucket has no backup, and never when it has ' +
      'a backup.',
  }),
  list('samsa.restore.ignored.clusters', [], 'low', {
    check: listOf({ empty: 'allowed' }),
    effective:
      'Ids of clusters whose backups a new cluster ignores. The backups stay in the bucket.',
  }),
  int('samsa.restore.brokers', null, 'low', {
    check: atLeast(1),
    effective:
      'Number of nodes with brokers that a restore waits for. Defaults to the number that the backed-up ' +
      'cluster had.',
  }),
  list('samsa.restore.retired.clusters', [], 'low', {
    check: listOf({ empty: 'allowed' }),
    dynamic: 'cluster-wide',
    effective:
      'Ids of former clusters and test clusters that are gone for good, so that their objects ' +
      'can expire.',
  }),
  flag('samsa.restore.without.authorizer.enable', false, 'low', {
    effective:
      'Whether a backup may be restored on nodes that lack the log-ins or the authorizer of its ' +
      'cluster.',
  }),
]
