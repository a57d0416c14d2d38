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
    effective: 'Store of tiered topics and backups: s3://NAME/PREFIX, or a folder that all share.',
  }),
  string('samsa.bucket.endpoint', null, 'medium', {
    effective: "URL of an S3 server that is not Amazon's; by default AWS_ENDPOINT_URL.",
  }),
  string('samsa.bucket.region', null, 'medium', {
    effective: 'Region of the bucket; by default AWS_REGION, or us-east-1.',
  }),
  string('samsa.bucket.ca.file', null, 'low', {
    effective: 'PEM file with the authorities that the endpoint is trusted by.',
  }),
  flag('samsa.bucket.path.style.enable', null, 'low', {
    effective:
      "Whether the bucket's name is in the path, not the host; by default with an endpoint.",
  }),
  string('samsa.bucket.access.key.id', null, 'medium', {
    effective: 'Static key for S3; by default those of the AWS_ variables, IRSA or Pod Identity.',
  }),
  password('samsa.bucket.secret.access.key', null, 'medium', {
    effective: 'The secret of that key.',
  }),
  flag('samsa.bucket.instance.role.enable', false, 'low', {
    effective: 'Whether credentials may come from the metadata service of this EC2 instance.',
  }),
  string('samsa.bucket.checksum', 'crc32c', 'low', {
    check: oneOf('crc32c', 'md5'),
    effective: 'How S3 checks uploads; md5 for servers that lack crc32c.',
  }),
  string('samsa.bucket.encryption.key.file', null, 'medium', {
    effective:
      'Keys for the objects, as in samsa.log.encryption.key.file; the same on all brokers.',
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
    effective: 'Whether all topics are backed up; by default yes, unless the bucket is from 0.3.0.',
  }),
  long('samsa.backup.max.lag.ms', 600_000, 'medium', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    effective: 'How far the backup may be behind: what a restore can lose.',
  }),
  string('samsa.restore.from', null, 'medium', {
    effective: 'Makes a new cluster restore a backup in its bucket: `latest`, or a cluster id.',
  }),
  flag('samsa.restore.new.if.empty', false, 'medium', {
    effective: 'A new cluster begins empty if its bucket has no backup, and only then.',
  }),
  list('samsa.restore.ignored.clusters', [], 'low', {
    check: listOf({ empty: 'allowed' }),
    effective: 'Ids of clusters whose backups a new cluster passes over. They stay in the bucket.',
  }),
  int('samsa.restore.brokers', null, 'low', {
    check: atLeast(1),
    effective: 'Brokers that a restore waits for; by default as many as the backup had.',
  }),
  list('samsa.restore.retired.clusters', [], 'low', {
    check: listOf({ empty: 'allowed' }),
    dynamic: 'cluster-wide',
    effective: 'Ids of former clusters and trials that are gone for good, so that objects expire.',
  }),
]
