// The typed settings of share groups (KIP-932): broker-wide settings, per-group settings, and those
// of the share coordinator, which stores their state.

import { parseFilter } from './filter/parse.ts'
import type { FilterSyntax } from './filter/syntax.ts'
import { type BrokerDefaults, groupValue } from './group-configs.ts'
import type { BrokerValues, Overrides } from './layers.ts'
import { retryDelaysMs } from './retry-delays.ts'
import type { ConfigValue } from './value.ts'

/** Locks of a partition without share.partition.max.record.locks: its state must stay storable. */
export const recordLocksHardMax = 250_000

/** Where a share group starts in a partition for which it has no state. */
export type ShareOffsetReset =
  { readonly type: 'latest' | 'earliest' } | { readonly type: 'duration'; readonly agoMs: number }

/** errors.deadletterqueue.* of a group with a dead-letter topic (KIP-1191). */
export interface DeadLetterSettings {
  readonly topic: string
  readonly copiesRecords: boolean
  readonly takesExpired: boolean
  /**
   * on.failure=archive, as in Kafka: after some failures a record is archived without its dead
   * letter.
   */
  readonly archivesOnFailure: boolean
}

/** share.release.backoff.* of a group that has backoff enabled (KIP-1395). */
export interface ReleaseBackoff {
  readonly isExponential: boolean
  readonly firstMs: number
  readonly maxMs: number
}

/** share.rate.* */
export interface DeliveryRate {
  readonly max: number
  readonly windowMs: number
}

/** What holds back the deliveries of a group from one topic, or from one partition. */
export interface DeliveryLimits {
  /** share.paused */
  readonly isPaused: boolean
  /** share.concurrency.max; infinite if there is none. */
  readonly concurrencyMax: number
  readonly rate: DeliveryRate | null
}

/** The partitions of a topic have equal parts of its limits, and each has at least 1. */
export function partOfLimits(
  { isPaused, concurrencyMax, rate }: DeliveryLimits,
  { index, count }: { readonly index: number; readonly count: number },
): DeliveryLimits {
  const partOf = (limit: number) => Math.max(1, Math.ceil((limit - index) / count))
  const ownRate = rate && { ...rate, max: partOf(rate.max) }
  return { isPaused, concurrencyMax: partOf(concurrencyMax), rate: ownRate }
}

/** Settings that each share group can override. */
export interface ShareGroupSettings {
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly assignmentIntervalMs: number
  readonly recordLockDurationMs: number
  readonly deliveryCountLimit: number
  /** share.partition.max.record.locks */
  readonly recordLocksMax: number
  readonly offsetReset: ShareOffsetReset
  /** share.isolation.level=read_committed */
  readonly isReadCommitted: boolean
  /** share.renew.acknowledge.enable */
  readonly mayRenew: boolean
  readonly releaseBackoff: ReleaseBackoff | null
  readonly deadLetters: DeadLetterSettings | null
  /** share.filter; null for all records. */
  readonly filter: FilterSyntax | null
  /** share.priority.enable */
  readonly hasPriorities: boolean
  /** The group itself sets that config to true, which also counts in a queue without priorities. */
  readonly asksForPriorities: boolean
  /** A queue's highest priority, if none may be overtaken; otherwise 0. */
  readonly strictPriorityMax: number
  /** Set for a quorum queue, which knows only high and normal priority. */
  readonly highPriorityFrom?: number | undefined
  /** share.retry.delays; the last one repeats. They replace `releaseBackoff`. */
  readonly retryDelaysMs: readonly number[] | null
  /** Only the `keyConcurrency` oldest unfinished records of each key are delivered. */
  readonly isOrdered: boolean
  /** share.key.concurrency.max; 1 for share.delivery.order=key. */
  readonly keyConcurrency: number
  /** Null if there are none. */
  readonly limits: DeliveryLimits | null
  /** share.record.lock.mode=connection */
  readonly hasConnectionLocks: boolean
  /** A new leader keeps what members may have for them, for `recordLockDurationMs`. */
  readonly hasHandover: boolean
  /** See share-partition/delivery-mark.ts. */
  readonly marksDeliveries: boolean
  /** See share-partition/run-budget.ts. */
  readonly hasLargeWindow: boolean
}

export function shareGroupSettings(
  broker: BrokerDefaults,
  overrides: Overrides,
): ShareGroupSettings {
  const value = (name: string) => groupValue(broker, overrides, `share.${name}`)
  const number = (name: string) => Number(value(name))
  const filter = String(value('filter'))
  const delays = retryDelaysMs(value('retry.delays'))
  const isOrdered = value('delivery.order') === 'key' || number('key.concurrency.max') > 0
  const hasConnectionLocks = value('record.lock.mode') === 'connection'
  const hasManyLocks = value('partition.max.record.locks.enable') === false
  const followsDelays = delays.length > 0 && !overrides.has('share.delivery.count.limit')
  const limit = followsDelays ? delays.length + 1 : number('delivery.count.limit')
  return {
    sessionTimeoutMs: number('session.timeout.ms'),
    heartbeatIntervalMs: number('heartbeat.interval.ms'),
    assignmentIntervalMs: number('assignment.interval.ms'),
    recordLockDurationMs: number('record.lock.duration.ms'),
    deliveryCountLimit: value('delivery.count.limit.enable') === true ? limit : Infinity,
    recordLocksMax: hasManyLocks ? recordLocksHardMax : number('partition.max.record.locks'),
    offsetReset: shareOffsetReset(String(value('auto.offset.reset'))),
    isReadCommitted: value('isolation.level') === 'read_committed',
    mayRenew: value('renew.acknowledge.enable') === true,
    releaseBackoff: releaseBackoff(broker, value),
    deadLetters: deadLetterSettings(broker, overrides),
    hasPriorities: value('priority.enable') === true && !isOrdered,
    asksForPriorities: overrides.has('share.priority.enable') && value('priority.enable') === true,
    strictPriorityMax: 0,
    retryDelaysMs: delays.length > 0 ? delays : null,
    isOrdered,
    keyConcurrency: Math.max(1, number('key.concurrency.max')),
    limits: deliveryLimits(value),
    hasConnectionLocks,
    hasHandover: isOrdered || hasConnectionLocks,
    marksDeliveries: isOrdered || hasConnectionLocks,
    hasLargeWindow: isOrdered || hasManyLocks || delays.length > 0,
    filter: filter === '' ? null : parseFilter(filter),
  }
}

function deliveryLimits(value: (name: string) => ConfigValue): DeliveryLimits | null {
  const [isPaused, max] = [value('paused') === true, Number(value('rate.max'))]
  const concurrencyMax = Number(value('concurrency.max')) || Infinity
  const rate = max === 0 ? null : { max, windowMs: Number(value('rate.window.ms')) }
  return isPaused || rate || concurrencyMax < Infinity ? { isPaused, concurrencyMax, rate } : null
}

function releaseBackoff(
  { values }: BrokerDefaults,
  value: (name: string) => ConfigValue,
): ReleaseBackoff | null {
  const mode = value('release.backoff.mode')
  if (mode === 'off') return null
  return {
    isExponential: mode === 'exponential',
    firstMs: Number(value('release.backoff.ms')),
    maxMs: Math.min(
      Number(value('release.backoff.max.ms')),
      values.number('group.share.max.release.backoff.ms'),
    ),
  }
}

function deadLetterSettings(
  broker: BrokerDefaults,
  overrides: Overrides,
): DeadLetterSettings | null {
  const value = (rest: string) => {
    return groupValue(broker, overrides, `errors.deadletterqueue.${rest}`)
  }
  const topic = String(value('topic.name'))
  if (topic === '') return null
  return {
    topic,
    copiesRecords: value('copy.record.enable') === true,
    takesExpired: value('expired.enable') === true,
    archivesOnFailure: value('on.failure') === 'archive',
  }
}

const msPerSecond = 1000
const msPerMinute = 60 * msPerSecond
const msPerHour = 60 * msPerMinute
const msPerDay = 24 * msPerHour

/** Parses a validated value: latest, earliest, or by_duration:PnDTnHnMn.nS. */
function shareOffsetReset(text: string): ShareOffsetReset {
  if (text === 'latest' || text === 'earliest') return { type: text }
  const parts = /:P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?$/i.exec(text)
  const [days, hours, minutes, seconds] = (parts ?? []).slice(1).map((part) => Number(part ?? 0))
  const agoMs =
    (days ?? 0) * msPerDay +
    (hours ?? 0) * msPerHour +
    (minutes ?? 0) * msPerMinute +
    (seconds ?? 0) * msPerSecond
  return { type: 'duration', agoMs: Math.floor(agoMs) }
}

/** group.share.*, except the defaults of the per-group settings above. */
export function shareGroupFields(values: BrokerValues) {
  const bounds = (rest: string) => ({
    default: values.number(`group.share.${rest}`),
    min: values.number(`group.share.min.${rest}`),
    max: values.number(`group.share.max.${rest}`),
  })
  const maxSize = values.number('group.share.max.size')
  return {
    maxSize,
    /** Per broker; raised to the maximum group size, where Kafka would refuse to start. */
    maxShareSessions: Math.max(values.number('group.share.max.share.sessions'), maxSize),
    initializeRetryIntervalMs: values.number('group.share.initialize.retry.interval.ms'),
    sessionTimeoutMs: bounds('session.timeout.ms'),
    heartbeatIntervalMs: bounds('heartbeat.interval.ms'),
    assignmentIntervalMs: bounds('assignment.interval.ms'),
    recordLockDurationMs: bounds('record.lock.duration.ms'),
    deliveryCountLimit: bounds('delivery.count.limit'),
    recordLocksMax: bounds('partition.max.record.locks'),
    releaseBackoffMaxMs: values.number('group.share.max.release.backoff.ms'),
    deadLetters: {
      topicPrefix: String(values.get('errors.deadletterqueue.topic.name.prefix') ?? ''),
      createsTopics: values.get('errors.deadletterqueue.auto.create.topics.enable') === true,
    },
  }
}

/** share.coordinator.* */
export function shareCoordinatorFields(values: BrokerValues) {
  const number = (rest: string) => values.number(`share.coordinator.${rest}`)
  return {
    stateTopicNumPartitions: number('state.topic.num.partitions'),
    stateTopicReplicationFactor: number('state.topic.replication.factor'),
    stateTopicMinIsr: number('state.topic.min.isr'),
    stateTopicSegmentBytes: number('state.topic.segment.bytes'),
    pruneIntervalMs: number('state.topic.prune.interval.ms'),
    coldPartitionSnapshotIntervalMs: number('cold.partition.snapshot.interval.ms'),
    /** Updates of a share partition before its whole state is written again. */
    updatesPerSnapshot: number('snapshot.update.records.per.snapshot'),
  }
}
