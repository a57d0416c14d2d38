// Per-group configs (Kafka's GroupConfig). Their bounds are broker configs: see group-configs.ts.

import { atLeast, deadLetterTopic, headerFilter, offsetReset, oneOf } from '../checks.ts'
import { type ConfigDefinition, flag, int, string } from '../definition.ts'
import { retryDelays } from '../retry-delays.ts'

export const groupConfigs: readonly ConfigDefinition[] = [
  // Dead letters (KIP-1191, Kafka 4.4); expired.enable and on.failure are Samsa's.
  string('errors.deadletterqueue.topic.name', '', 'medium', {
    check: deadLetterTopic,
    effective: 'Topic for what the share group rejects or gives up; none if empty.',
  }),
  flag('errors.deadletterqueue.copy.record.enable', false, 'medium', {
    effective: 'Whether a dead letter has the key, value and headers of its record.',
  }),
  flag('errors.deadletterqueue.expired.enable', false, 'medium', {
    effective: 'Whether expired records become dead letters, too.',
  }),
  string('errors.deadletterqueue.on.failure', 'retry', 'medium', {
    check: oneOf('retry', 'archive'),
    effective: 'archive: a record is given up without its dead letter after five failures.',
  }),
  int('consumer.session.timeout.ms', 45_000, 'medium', {
    check: atLeast(1),
    effective: "Session timeout of the group's consumers.",
  }),
  int('consumer.heartbeat.interval.ms', 5000, 'medium', {
    check: atLeast(1),
    effective: "Heartbeat interval given to the group's consumers.",
  }),
  int('consumer.assignment.interval.ms', 1000, 'medium', {
    check: atLeast(0),
    effective: 'Shortest time between two assignments of the group.',
  }),
  int('share.session.timeout.ms', 45_000, 'medium', {
    check: atLeast(1),
    effective: "Session timeout of the share group's members.",
  }),
  int('share.heartbeat.interval.ms', 5000, 'medium', {
    check: atLeast(1),
    effective: "Heartbeat interval given to the share group's members.",
  }),
  int('share.assignment.interval.ms', 1000, 'medium', {
    check: atLeast(0),
    effective: 'Shortest time between two assignments of the share group.',
  }),
  int('share.record.lock.duration.ms', 30_000, 'medium', {
    check: atLeast(1000),
    effective: 'Time for which an acquired record is locked to its consumer.',
  }),
  int('share.delivery.count.limit', 5, 'medium', {
    check: atLeast(2),
    effective: 'Deliveries of a record before it is given up.',
  }),
  int('share.partition.max.record.locks', 2000, 'medium', {
    check: atLeast(100),
    effective: 'Records of a partition that may be locked at one time.',
  }),
  string('share.auto.offset.reset', 'latest', 'medium', {
    check: offsetReset,
    effective: 'Where the share group starts: latest, earliest, or by_duration: and how long ago.',
  }),
  // Release backoff (KIP-1395, Kafka 4.5).
  string('share.release.backoff.mode', 'off', 'medium', {
    check: oneOf('off', 'fixed', 'exponential'),
    effective: 'Whether a released record waits before it is delivered again, and ever longer.',
  }),
  int('share.release.backoff.ms', 2000, 'medium', {
    check: atLeast(1),
    effective: 'How long a released record waits the first time.',
  }),
  int('share.release.backoff.max.ms', 60_000, 'medium', {
    check: atLeast(1),
    effective: 'How long a released record waits at most.',
  }),
  string('share.retry.delays', '', 'medium', {
    check: retryDelays,
    effective: 'Pauses before the retries of a released record. They survive restarts.',
  }),
  string('share.delivery.order', 'none', 'medium', {
    check: oneOf('none', 'key'),
    effective: 'key: a record is delivered once the earlier ones with its key are finished.',
  }),
  string('share.record.lock.mode', 'timed', 'medium', {
    check: oneOf('timed', 'connection'),
    effective: "connection: a lock lasts as long as its consumer's connection.",
  }),
  flag('share.delivery.count.limit.enable', true, 'medium', {
    effective: 'false: a record is delivered any number of times.',
  }),
  flag('share.partition.max.record.locks.enable', true, 'medium', {
    effective: 'false: 250,000 records of a partition may be locked at one time.',
  }),
  string('share.filter', '', 'medium', {
    check: headerFilter,
    effective: 'Which records of topics with queue.enable the share group gets, by their headers.',
  }),
  string('share.isolation.level', 'read_uncommitted', 'medium', {
    check: oneOf('read_committed', 'read_uncommitted'),
    effective: 'Whether the share group sees records of open transactions.',
  }),
  flag('share.priority.enable', true, 'medium', {
    effective: 'Whether the share group gets urgent records of topics with queue.enable first.',
  }),
  flag('share.renew.acknowledge.enable', true, 'medium', {
    effective: 'Whether a consumer may renew its lock on a record.',
  }),
  int('streams.session.timeout.ms', 45_000, 'medium', {
    check: atLeast(1),
    effective: "Session timeout of the Streams group's members.",
  }),
  int('streams.heartbeat.interval.ms', 5000, 'medium', {
    check: atLeast(1),
    effective: "Heartbeat interval given to the Streams group's members.",
  }),
  int('streams.assignment.interval.ms', 1000, 'medium', {
    check: atLeast(0),
    effective: 'Shortest time between two assignments of the Streams group.',
  }),
  int('streams.initial.rebalance.delay.ms', 3000, 'medium', {
    check: atLeast(0),
    effective: 'How long the new Streams group waits for more members.',
  }),
  int('streams.num.standby.replicas', 0, 'medium', {
    check: atLeast(0),
    effective: 'Standby replicas of each stateful task.',
  }),
  // Kafka 4.3.1 names the offload keys without defining them, so DescribeConfigs leaves them out.
  flag('consumer.assignor.offload.enable', true, 'medium', {
    internal: true,
    accepted: 'Whether assignments of the group are computed in another thread.',
  }),
  flag('share.assignor.offload.enable', true, 'medium', {
    internal: true,
    accepted: 'Whether assignments of the share group are computed in another thread.',
  }),
  flag('streams.assignor.offload.enable', true, 'medium', {
    internal: true,
    accepted: 'Whether assignments of the Streams group are computed in another thread.',
  }),
]
