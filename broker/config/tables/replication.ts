// Broker configs: Followers, in-sync replicas and preferred leaders.

import { atLeast } from '../checks.ts'
import { type ConfigDefinition, flag, int, long, longMax, string } from '../definition.ts'

export const replicationConfigs: readonly ConfigDefinition[] = [
  long('replica.lag.time.max.ms', 30_000, 'high', {
    effective: 'A follower that has not caught up for this long leaves the in-sync replicas.',
  }),
  long('replica.high.watermark.checkpoint.interval.ms', 5000, 'high', {
    effective: 'Time between two writes of the high watermarks.',
  }),
  int('replica.fetch.max.bytes', 1_048_576, 'medium', {
    check: atLeast(0),
    accepted: 'Fetch size of a follower per partition.',
  }),
  int('replica.fetch.response.max.bytes', 10_485_760, 'medium', {
    check: atLeast(0),
    accepted: 'Fetch size of a follower for all partitions.',
  }),
  int('replica.fetch.min.bytes', 1, 'high', {
    accepted: 'Minimum bytes that a leader collects before it responds to a follower.',
  }),
  int('replica.fetch.wait.max.ms', 500, 'high', {
    accepted: "Maximum time that a follower's fetch waits at the leader.",
  }),
  int('replica.fetch.backoff.ms', 1000, 'medium', {
    check: atLeast(0),
    accepted: 'Pause of a follower after a failed fetch.',
  }),
  int('replica.socket.timeout.ms', 30_000, 'high', {
    accepted: 'How long a follower waits for an answer.',
  }),
  int('replica.socket.receive.buffer.bytes', 65_536, 'high', {
    accepted: "Receive buffer of a follower's socket.",
  }),
  string('replica.selector.class', null, 'medium', {
    effective:
      'Chooses the replica that a consumer reads from. RackAwareReplicaSelector prefers the ' +
      "consumer's rack.",
  }),
  int('num.replica.fetchers', 1, 'high', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    accepted: 'Fetcher threads for each leader. In Samsa, a single stream carries all partitions.',
  }),
  flag('auto.leader.rebalance.enable', true, 'high', {
    effective: 'Whether leadership returns to the preferred replicas automatically.',
  }),
  long('leader.imbalance.check.interval.seconds', 300, 'high', {
    check: atLeast(1),
    effective: 'Interval between checks for leaders that are not the preferred replica.',
  }),
  long('unclean.leader.election.interval.ms', 300_000, 'medium', {
    check: atLeast(1),
    internal: true,
    accepted: 'Interval between checks for unclean elections; here they happen at once.',
  }),
  int('fetch.purgatory.purge.interval.requests', 1000, 'medium', {
    accepted: "Number of requests between purges of Kafka's purgatory for Fetch.",
  }),
  int('producer.purgatory.purge.interval.requests', 1000, 'medium', {
    accepted: "Number of requests between purges of Kafka's purgatory for Produce.",
  }),
  int('delete.records.purgatory.purge.interval.requests', 1, 'medium', {
    accepted: "Number of requests between purges of Kafka's purgatory for DeleteRecords.",
  }),
  flag('follower.fetch.last.tiered.offset.enable', false, 'medium', {
    dynamic: 'cluster-wide',
    effective:
      'Whether new followers of tiered topics start where the uploads end. Samsa treats this as ' +
      'true unless it is set.',
  }),
  int('controller.socket.timeout.ms', 30_000, 'medium', {
    accepted: "How long a broker waits for the controller's answer.",
  }),
  long('leader.replication.throttled.rate', longMax, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: 'Bytes per second that a leader sends to throttled replicas that are not in sync.',
  }),
  long('follower.replication.throttled.rate', longMax, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: 'Bytes per second that a follower fetches from each leader for throttled replicas.',
  }),
  long('replica.alter.log.dirs.io.max.bytes.per.second', longMax, 'medium', {
    check: atLeast(0),
    dynamic: 'cluster-wide',
    effective: 'Maximum total bytes per second for moving replicas between log directories.',
  }),
]
