// Broker configs: storage of records.

import { atLeast, between, listOf, oneOf } from '../checks.ts'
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

export const logConfigs: readonly ConfigDefinition[] = [
  list('log.dir', ['/tmp/kafka-logs'], 'high', {
    check: listOf({}),
    effective: 'Directory of the logs, when log.dirs is unset.',
  }),
  list('log.dirs', null, 'high', {
    check: listOf({}),
    effective: 'Directories of the logs.',
  }),
  list('cordoned.log.dirs', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    dynamic: 'per-broker',
    effective:
      'Log directories that get no new replicas while other directories exist; * means all.',
  }),
  int('log.segment.bytes', 1_073_741_824, 'high', {
    check: atLeast(1_048_576),
    dynamic: 'cluster-wide',
    effective: 'Size at which a new segment is started.',
  }),
  long('log.roll.ms', null, 'high', {
    dynamic: 'cluster-wide',
    effective: 'Age at which a new segment is started. Defaults to log.roll.hours.',
  }),
  int('log.roll.hours', 168, 'high', {
    check: atLeast(1),
    effective: 'Maximum age of a segment in hours, used when log.roll.ms is unset.',
  }),
  long('log.roll.jitter.ms', null, 'high', {
    dynamic: 'cluster-wide',
    effective:
      'Maximum random time subtracted from log.roll.ms, so that segments do not all roll at once.',
  }),
  int('log.roll.jitter.hours', 0, 'high', {
    check: atLeast(0),
    effective: 'Maximum jitter in hours, used when log.roll.jitter.ms is unset.',
  }),
  long('log.retention.ms', null, 'high', {
    dynamic: 'cluster-wide',
    effective:
      'Age at which segments are deleted; -1 means never. Defaults to log.retention.minutes.',
  }),
  int('log.retention.minutes', null, 'high', {
    effective: 'Retention time in minutes, used when log.retention.ms is unset.',
  }),
  int('log.retention.hours', 168, 'high', {
    effective:
      'Retention time in hours, used when log.retention.ms and log.retention.minutes are unset.',
  }),
  long('log.retention.bytes', -1, 'high', {
    dynamic: 'cluster-wide',
    effective: 'Size of a partition above which its oldest segments are deleted; -1 is no limit.',
  }),
  long('log.retention.check.interval.ms', 300_000, 'medium', {
    check: atLeast(1),
    effective: 'Interval between checks for segments to delete.',
  }),
  list('log.cleanup.policy', ['delete'], 'medium', {
    check: listOf({ of: ['compact', 'delete'], empty: 'allowed' }),
    dynamic: 'cluster-wide',
    effective: 'Policy for old segments: "delete", "compact" or "compact,delete"; none if empty.',
  }),
  int('log.index.size.max.bytes', 10_485_760, 'medium', {
    check: atLeast(4),
    dynamic: 'cluster-wide',
    effective: 'Maximum size of the offset index of a segment.',
  }),
  int('log.index.interval.bytes', 4096, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: 'Bytes of log between two index entries.',
  }),
  long('log.flush.interval.messages', longMax, 'high', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    effective: 'Number of records after which a log is synced to disk.',
  }),
  long('log.flush.interval.ms', null, 'high', {
    dynamic: 'cluster-wide',
    effective:
      'Maximum time before a record is synced to disk. Defaults to ' +
      'log.flush.scheduler.interval.ms.',
  }),
  long('log.flush.scheduler.interval.ms', longMax, 'high', {
    effective: 'Interval between checks for logs to flush.',
  }),
  int('log.flush.offset.checkpoint.interval.ms', 60_000, 'high', {
    check: atLeast(0),
    effective: 'Time between two writes of the recovery points.',
  }),
  int('log.flush.start.offset.checkpoint.interval.ms', 60_000, 'high', {
    check: atLeast(0),
    effective: 'Time between two writes of the log start offsets.',
  }),
  long('log.segment.delete.delay.ms', 60_000, 'high', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: "Time between a segment's removal from the log and the deletion of its files.",
  }),
  flag('log.preallocate', false, 'medium', {
    dynamic: 'cluster-wide',
    effective: "Whether a new segment's file gets its full size at once.",
  }),
  string('log.message.timestamp.type', 'CreateTime', 'medium', {
    check: oneOf('CreateTime', 'LogAppendTime'),
    dynamic: 'cluster-wide',
    effective: 'Which time a record carries: CreateTime or LogAppendTime.',
  }),
  long('log.message.timestamp.before.max.ms', longMax, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: "How far a record's timestamp may lie behind the broker's clock.",
  }),
  long('log.message.timestamp.after.max.ms', 3_600_000, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: "How far a record's timestamp may lie ahead of the broker's clock.",
  }),
  long('log.initial.task.delay.ms', 30_000, 'low', {
    check: atLeast(0),
    internal: true,
    accepted: "Wait after the start before the log's background work begins.",
  }),
  long('log.dir.failure.timeout.ms', 30_000, 'low', {
    check: atLeast(1),
    accepted: 'How long a broker waits to report a failed directory before it stops.',
  }),
  int('num.recovery.threads.per.data.dir', 2, 'high', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    accepted: 'Threads that recover logs at startup. A Samsa node has a single event loop.',
  }),
  int('num.replica.alter.log.dirs.threads', null, 'high', {
    effective:
      'Number of replicas that move between log directories at a time. Defaults to the number ' +
      'of directories.',
  }),
  flag('log.cleaner.enable', true, 'medium', {
    effective: 'Whether logs are compacted.',
  }),
  int('log.cleaner.threads', 1, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: '0 turns compaction off. For any other value, Samsa uses a single thread.',
  }),
  long('log.cleaner.backoff.ms', 15_000, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: 'Pause of the cleaner when there is nothing to compact.',
  }),
  double('log.cleaner.min.cleanable.ratio', 0.5, 'medium', {
    check: between(0, 1),
    dynamic: 'cluster-wide',
    effective: 'Fraction of a log that must be uncompacted before the log is compacted again.',
  }),
  long('log.cleaner.min.compaction.lag.ms', 0, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: 'Time for which a record is safe from compaction.',
  }),
  long('log.cleaner.max.compaction.lag.ms', longMax, 'medium', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    effective:
      'Maximum time before a record is compacted, regardless of log.cleaner.min.cleanable.ratio.',
  }),
  long('log.cleaner.delete.retention.ms', 86_400_000, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: 'Time for which a tombstone of a compacted log is kept.',
  }),
  long('log.cleaner.dedupe.buffer.size', 134_217_728, 'medium', {
    dynamic: 'cluster-wide',
    effective:
      "Maximum memory for the cleaner's key map. When unset, Samsa uses 32 MiB, or less under a " +
      'small memory limit.',
  }),
  int('log.cleaner.io.buffer.size', 524_288, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: "Memory for the cleaner's reads and writes.",
  }),
  double('log.cleaner.io.buffer.load.factor', 0.9, 'medium', {
    dynamic: 'cluster-wide',
    effective: "How full the cleaner's key map may get.",
  }),
  double('log.cleaner.io.max.bytes.per.second', Number.MAX_VALUE, 'medium', {
    dynamic: 'cluster-wide',
    effective: 'Maximum bytes per second that the cleaner reads and writes.',
  }),
]
