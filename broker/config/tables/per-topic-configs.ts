// Topic configs, in Kafka's order of names. Which broker config each one defaults from is in
// topic-configs.ts.

import { balanceConfig, rocketMqPermissionConfig } from '@samsa/controller/topic-names'
import { schedulesConfig } from '@samsa/proto/schedule-times'
import { atLeast, between, gzipLevel, listOf, oneOf, throttledReplicas } from '../checks.ts'
import {
  type ConfigDefinition,
  double,
  flag,
  int,
  list,
  long,
  longMax,
  string,
} from '../definition.ts'
import { validSchedules } from '../schedules.ts'
import { nameStrategies } from '../schema-validation.ts'

export const topicConfigs: readonly ConfigDefinition[] = [
  list('cleanup.policy', ['delete'], 'medium', {
    check: listOf({ of: ['compact', 'delete'], empty: 'allowed' }),
    effective: 'Policy for old segments: "delete", "compact" or "compact,delete"; none if empty.',
  }),
  string('compression.type', 'producer', 'medium', {
    check: oneOf('uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'),
    effective:
      'Codec of stored batches. The value producer keeps the codec that the producer used.',
  }),
  int('compression.gzip.level', -1, 'medium', {
    check: gzipLevel,
    effective: "Compression level when compression.type is gzip; -1 uses gzip's default.",
  }),
  int('compression.lz4.level', 9, 'medium', {
    check: between(1, 17),
    effective: 'Compression level when compression.type is lz4.',
  }),
  int('compression.zstd.level', 3, 'medium', {
    check: between(-131_072, 22),
    effective: 'Compression level when compression.type is zstd.',
  }),
  ...['key', 'value'].flatMap((part) => [
    flag(`confluent.${part}.schema.validation`, false, 'medium', {
      effective: `Whether a non-null ${part} must have the id of a schema of its subject.`,
    }),
    string(`confluent.${part}.subject.name.strategy`, nameStrategies.topic, 'medium', {
      check: oneOf(...Object.values(nameStrategies)),
      effective: `Whether the subject for ${part}s is named after the topic, the record type or both.`,
    }),
  ]),
  long('delete.retention.ms', 86_400_000, 'medium', {
    check: atLeast(0),
    effective: 'Time for which a tombstone of a compacted topic is kept.',
  }),
  long('delivery.delay.max.ms', 2_592_000_000, 'medium', {
    check: between(0, 3_155_760_000_000),
    effective: 'Longest delay that a record may ask for, with delivery.target or queue.enable.',
  }),
  long('delivery.questions.first.ms', 6_000, 'low', {
    check: atLeast(0),
    effective:
      'Time after which the producer of a half message is first asked to commit or roll it back.',
  }),
  long('delivery.questions.interval.ms', 30_000, 'low', {
    check: atLeast(1),
    effective: 'Time between two questions about a half message.',
  }),
  int('delivery.questions.max', 15, 'low', {
    check: atLeast(0),
    effective:
      'Maximum number of questions about a half message. After the last question, the message ' +
      'keeps waiting.',
  }),
  string('delivery.questions.topic', '', 'medium', {
    effective: 'Topic to which the questions for the producers of half messages are written.',
  }),
  string('delivery.target', '', 'medium', {
    effective:
      "Topic to which this topic's records are delivered. Headers can delay a record; other " +
      'records are delivered at once.',
  }),
  flag('errors.deadletterqueue.group.enable', false, 'medium', {
    effective: 'Whether share groups may write their dead letters to the topic (KIP-1191).',
  }),
  long('file.delete.delay.ms', 60_000, 'medium', {
    check: atLeast(0),
    effective: "Time between a segment's removal from the log and the deletion of its files.",
  }),
  long('flush.messages', longMax, 'medium', {
    check: atLeast(1),
    effective:
      'Number of records after which the log is synced to disk; 1 makes every acknowledged ' +
      'write durable.',
  }),
  long('flush.ms', longMax, 'medium', {
    check: atLeast(0),
    effective: 'Maximum time before a record is synced to disk.',
  }),
  list('follower.replication.throttled.replicas', [], 'medium', {
    check: throttledReplicas,
    effective:
      'Replicas that are throttled when they fetch as followers, as partition:broker; * means all.',
  }),
  int('index.interval.bytes', 4096, 'medium', {
    check: atLeast(0),
    effective: 'Bytes of log between two index entries.',
  }),
  int('internal.segment.bytes', null, 'medium', {
    internal: true,
    effective: 'Segment size below what segment.bytes allows, for tests.',
  }),
  list('leader.replication.throttled.replicas', [], 'medium', {
    check: throttledReplicas,
    effective:
      'Replicas that are throttled when they send as leaders, as partition:broker; * means all.',
  }),
  long('local.retention.bytes', -2, 'medium', {
    check: atLeast(-2),
    effective: "Bytes of a tiered partition kept on the broker's disk; -2 follows retention.bytes.",
  }),
  long('local.retention.ms', -2, 'medium', {
    check: atLeast(-2),
    effective: "Age of tiered segments kept on the broker's disk; -2 follows retention.ms.",
  }),
  long('max.compaction.lag.ms', longMax, 'medium', {
    check: atLeast(1),
    effective:
      'Maximum time before a record is compacted, regardless of min.cleanable.dirty.ratio.',
  }),
  int('max.message.bytes', 1_048_588, 'medium', {
    check: atLeast(0),
    effective: 'Largest record batch, after compression.',
  }),
  long('message.timestamp.after.max.ms', 3_600_000, 'medium', {
    check: atLeast(0),
    effective: "How far a record's timestamp may lie ahead of the broker's clock.",
  }),
  long('message.timestamp.before.max.ms', longMax, 'medium', {
    check: atLeast(0),
    effective: "How far a record's timestamp may lie behind the broker's clock.",
  }),
  string('message.timestamp.type', 'CreateTime', 'medium', {
    check: oneOf('CreateTime', 'LogAppendTime'),
    effective: 'Which time a record carries: CreateTime or LogAppendTime.',
  }),
  long('message.ttl.ms', -1, 'medium', {
    check: atLeast(-1),
    effective:
      'Age after which share groups no longer receive a record; -1 means never. Needs ' +
      'queue.enable.',
  }),
  double('min.cleanable.dirty.ratio', 0.5, 'medium', {
    check: between(0, 1),
    effective: 'Fraction of the log that must be uncompacted before the log is compacted again.',
  }),
  long('min.compaction.lag.ms', 0, 'medium', {
    check: atLeast(0),
    effective: 'Time for which a record is safe from compaction.',
  }),
  int('min.insync.replicas', 1, 'medium', {
    check: atLeast(1),
    effective: 'Minimum number of in-sync replicas for a write with acks=all to be accepted.',
  }),
  flag('preallocate', false, 'medium', {
    effective: "Whether a new segment's file gets its full size at once.",
  }),
  flag('queue.enable', false, 'medium', {
    effective:
      'Whether headers can delay records and, for share groups, expire, prioritize and filter them.',
  }),
  list('queue.groups', [], 'medium', {
    effective:
      'Share groups that are queues: retention waits for them, and the topic syncs each write by ' +
      'default.',
  }),
  long('queue.length.max', -1, 'medium', {
    check: atLeast(-1),
    effective:
      'Maximum number of records per partition that wait for a group in queue.groups; -1 means ' +
      'no limit.',
  }),
  long('queue.length.max.bytes', -1, 'medium', {
    check: atLeast(-1),
    effective:
      'Maximum bytes of values per partition that wait for a group in queue.groups; -1 means no ' +
      'limit.',
  }),
  string('queue.overflow', 'reject', 'medium', {
    check: oneOf('reject', 'drop-head'),
    effective:
      'What happens at a length limit: reject refuses new records, and drop-head discards the ' +
      'oldest.',
  }),
  string(schedulesConfig, '', 'medium', {
    check: validSchedules,
    effective: 'Records that the brokers append at the times of cron expressions: repeating jobs.',
  }),
  double('queue.trace.sample', 0, 'medium', {
    check: between(0, 1),
    effective: 'Fraction of the records that are traced. Needs queue.enable or delivery.target.',
  }),
  flag('remote.log.copy.disable', false, 'medium', {
    effective: 'Whether a tiered topic pauses its uploads to the bucket.',
  }),
  flag('remote.log.delete.on.disable', false, 'medium', {
    effective: 'Whether the segments in the bucket are deleted when tiered storage is turned off.',
  }),
  flag('remote.storage.enable', false, 'medium', {
    effective: 'Whether the topic is tiered: kept in the bucket, and on disks only for a while.',
  }),
  long('retention.bytes', -1, 'medium', {
    effective: 'Size of a partition above which its oldest segments are deleted; -1 is no limit.',
  }),
  long('retention.ms', 604_800_000, 'medium', {
    check: atLeast(-1),
    effective: 'Age at which segments are deleted; -1 is never.',
  }),
  flag(balanceConfig, true, 'low', {
    effective: "If false, the topic's leaders and replicas are not moved to even out a load.",
  }),
  string(rocketMqPermissionConfig, 'read-write', 'low', {
    check: oneOf('read-write', 'read', 'write', 'none'),
    effective: "Whether RocketMQ's clients may consume from the topic and send to it, as its perm.",
  }),
  flag('samsa.schema.registry.enable', false, 'low', {
    effective:
      "Set on _schemas by the built-in registry, which is then the topic's only writer. If " +
      'false, the registry is off.',
  }),
  string('samsa.schema.validation.mode', 'id', 'medium', {
    check: oneOf('id', 'full'),
    effective:
      'What confluent.*.schema.validation checks: id checks the schema id, and full also checks ' +
      'the content.',
  }),
  int('segment.bytes', 1_073_741_824, 'medium', {
    check: atLeast(1_048_576),
    effective: 'Size at which a new segment is started.',
  }),
  int('segment.index.bytes', 10_485_760, 'medium', {
    check: atLeast(4),
    effective: 'Maximum size of the offset index of a segment.',
  }),
  long('segment.jitter.ms', 0, 'medium', {
    check: atLeast(0),
    effective:
      'Maximum random time subtracted from segment.ms, so that segments do not all roll at once.',
  }),
  long('segment.ms', 604_800_000, 'medium', {
    check: atLeast(1),
    effective: 'Age at which a new segment is started.',
  }),
  int('table.commit.interval.ms', 60_000, 'medium', {
    check: atLeast(100),
    effective: "How often each leader adds the new records to the topic's table.",
  }),
  flag('table.enable', false, 'medium', {
    effective: 'Whether the committed records are written to an Iceberg table in the bucket.',
  }),
  flag('table.maintenance.enable', true, 'low', {
    effective:
      "Whether brokers merge the table's files, and delete old snapshots and unused files.",
  }),
  long('table.snapshot.retention.ms', 86_400_000, 'low', {
    check: atLeast(0),
    effective:
      "Age at which the table's snapshots expire. At most 200 stay, unless its properties keep more.",
  }),
  string('table.value.format', 'auto', 'medium', {
    check: oneOf('auto', 'schema', 'bytes'),
    effective:
      'auto decodes the values that name a schema; schema takes others for errors; bytes decodes ' +
      'none.',
  }),
  long('table.wait.max.bytes', 1_073_741_824, 'low', {
    check: atLeast(0),
    effective:
      'Retention and compaction wait for the table until they are overdue for this many bytes ' +
      'of a partition.',
  }),
  flag('unclean.leader.election.enable', false, 'medium', {
    effective: 'Whether a replica that may lack acknowledged records can lead as a last resort.',
  }),
]
