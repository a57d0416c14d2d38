// Per-group configs (Kafka's GroupConfig). Their bounds are broker configs: see group-configs.ts.

import { atLeast, between, deadLetterTopic, headerFilter, offsetReset, oneOf } from '../checks.ts'
import { type ConfigDefinition, flag, int, string } from '../definition.ts'
import { retryDelays } from '../retry-delays.ts'

export const groupConfigs: readonly ConfigDefinition[] = [
  // Dead letters (KIP-1191, Kafka 4.4); expired.enable and on.failure are Samsa's.
  string('errors.deadletterqueue.topic.name', '', 'medium', {
    check: deadLetterTopic,
    effective:
      'Topic for the records that the share group rejects or gives up. If empty, no dead ' +
      'letters are written.',
  }),
  flag('errors.deadletterqueue.copy.record.enable', false, 'medium', {
    effective: 'Whether a dead letter has the key, value and headers of its record.',
  }),
  flag('errors.deadletterqueue.expired.enable', false, 'medium', {
    effective: 'Whether records that expire before any delivery become dead letters, too.',
  }),
  string('errors.deadletterqueue.on.failure', 'retry', 'medium', {
    check: oneOf('retry', 'archive'),
    effective:
      'If a dead letter cannot be written, retry keeps trying, and archive gives the record up ' +
      'after five failures.',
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
    effective: 'Maximum number of delivery attempts for a record.',
  }),
  int('share.partition.max.record.locks', 2000, 'medium', {
    check: atLeast(100),
    effective: 'Maximum number of records of a partition that can be locked at the same time.',
  }),
  string('share.auto.offset.reset', 'latest', 'medium', {
    check: offsetReset,
    effective:
      'Where the share group starts reading: latest, earliest, or by_duration:DURATION for that ' +
      'long ago.',
  }),
  // Release backoff (KIP-1395, Kafka 4.5).
  string('share.release.backoff.mode', 'off', 'medium', {
    check: oneOf('off', 'fixed', 'exponential'),
    effective: 'Delay before a released record is delivered again: off, fixed or exponential.',
  }),
  int('share.release.backoff.ms', 2000, 'medium', {
    check: atLeast(1),
    effective: 'Delay before a released record is delivered again for the first time.',
  }),
  int('share.release.backoff.max.ms', 60_000, 'medium', {
    check: atLeast(1),
    effective: 'Maximum delay before a released record is delivered again.',
  }),
  string('share.retry.delays', '', 'medium', {
    check: retryDelays,
    effective:
      'Delays before the successive retries of a released record. These delays survive restarts.',
  }),
  string('share.delivery.order', 'none', 'medium', {
    check: oneOf('none', 'key'),
    effective:
      'Order of delivery. With key, a record is delivered only after earlier records with the ' +
      'same key are finished.',
  }),
  int('share.key.concurrency.max', 0, 'medium', {
    check: between(0, 1000),
    effective: 'Only so many of the oldest unfinished records of a key are delivered; 0: no limit.',
  }),
  int('share.concurrency.max', 0, 'medium', {
    check: atLeast(0),
    effective: 'Records of a topic that all members together may have at a time; 0: no limit.',
  }),
  int('share.rate.max', 0, 'medium', {
    check: atLeast(0),
    effective: 'Deliveries from a topic within any share.rate.window.ms; 0: no limit.',
  }),
  int('share.rate.window.ms', 1000, 'medium', {
    check: between(1, 7 * 86_400_000),
    effective: 'The time in which share.rate.max records may be delivered.',
  }),
  flag('share.paused', false, 'medium', {
    effective: 'Whether the members get no more records. They can finish those that they have.',
  }),
  string('rocketmq.consume.mode', 'pull', 'low', {
    check: oneOf('pull', 'pop'),
    effective: "How RocketMQ's remoting consumers with clientRebalance=false get their messages.",
  }),
  string('share.record.lock.mode', 'timed', 'medium', {
    check: oneOf('timed', 'connection'),
    effective:
      "How a lock ends: timed locks expire, and connection locks last as long as the consumer's " +
      'connection.',
  }),
  flag('share.delivery.count.limit.enable', true, 'medium', {
    effective:
      'Whether share.delivery.count.limit applies. If false, a record can be delivered any ' +
      'number of times.',
  }),
  flag('share.partition.max.record.locks.enable', true, 'medium', {
    effective:
      'Whether share.partition.max.record.locks applies. If false, the limit is 250,000 records ' +
      'per partition.',
  }),
  string('share.filter', '', 'medium', {
    check: headerFilter,
    effective:
      'Filter on headers that selects the records for this share group, in topics with ' +
      'queue.enable.',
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
