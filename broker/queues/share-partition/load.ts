// Loads the stored state of a share partition for a new leader, and checks it against the log.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { ShareGroupSettings, ShareOffsetReset } from '../../config/share-groups.ts'
import type {
  Persister,
  SharePartitionKey,
  SharePartitionState,
} from '../../coordinator/share/persister.ts'
import { wholeLog } from '../../log/partition-log.ts'
import type { LookUps } from '../../partition/io/look-up.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import type { Clock } from '../../runtime/clock.ts'
import { Deliveries } from './deliveries.ts'

/** What a protocol with stored locks (stored-locks.ts) needs of the groups that it keeps loaded. */
export interface KeepTerms {
  readonly lockMsMax: number
  /** Where a group without a state starts. */
  offsetReset(
    key: SharePartitionKey,
    log: { startOffset: number; sizeBytes: number },
  ): ShareOffsetReset
}

export interface LoadOptions {
  readonly terms?: KeepTerms | undefined
  readonly key: SharePartitionKey
  readonly partition: Pick<Partition, 'lead'>
  readonly leading: Leading
  readonly persister: Persister
  readonly lookUps: Pick<LookUps, 'find'>
  readonly settings: () => ShareGroupSettings
  readonly clock: Clock
  /** See holders.ts. */
  readonly storesHolders?: (() => boolean) | undefined
  /** Whether the state must exist without members. It then starts at the earliest offset. */
  readonly isKept: boolean
  /** Has the group's coordinator create the state, and the group if necessary. */
  readonly createState: (key: SharePartitionKey) => Promise<KafkaErrorName | null>
}

export interface LoadedDeliveries {
  readonly deliveries: Deliveries
  readonly stateEpoch: number
  /** The stored start offset; the window may begin later. */
  readonly startOffset: number
}

export async function loadDeliveries(
  options: LoadOptions,
): Promise<LoadedDeliveries | KafkaErrorName> {
  const { leading, settings, clock, storesHolders } = options
  // The high watermark, and so the end of the log for consumers, is only known after this.
  const ended = await leading.whenCaughtUp()
  if (ended !== null) return ended
  const state = await readState(options)
  if (typeof state === 'string') return state
  const { stateEpoch } = state
  const error = await begin(state, options)
  if (typeof error === 'string') return error
  const stored = error ?? state
  const takeover = { nowMs: clock.monotonicMs(), logEnd: leading.log.highWatermark, storesHolders }
  const lockMsMax = options.terms?.lockMsMax
  const deliveries = Deliveries.load(stored, { ...takeover, settings: settings(), lockMsMax })
  return { deliveries, stateEpoch, startOffset: stored.startOffset }
}

async function readState(options: LoadOptions): Promise<SharePartitionState | KafkaErrorName> {
  const { key, leading, persister, isKept, createState } = options
  const state = await persister.read(key, leading.leaderEpoch)
  // The group may not have recorded a state without a start yet, and would create it again.
  const isNew = typeof state === 'string' ? state === 'INVALID_REQUEST' : state.startOffset < 0
  if (!isNew || !isKept) return state
  return (await createState(key)) ?? persister.read(key, leading.leaderEpoch)
}

/**
 * Stores and returns a new state if the loaded one has no start offset or exceeds the log. Returns
 * null if the loaded state can be used.
 */
async function begin(
  state: SharePartitionState,
  options: LoadOptions,
): Promise<SharePartitionState | KafkaErrorName | null> {
  const { key, leading, persister } = options
  const { leaderEpoch, log } = leading
  const { stateEpoch, startOffset, batches } = state
  if (startOffset < 0) {
    // Store the start offset now. Otherwise `latest` could mean another offset to the next leader,
    // and the group would miss the records in between.
    const start = { startOffset: await resetOffset(options), deliveryCompleteCount: 0, batches: [] }
    const error = await persister.write(key, { ...start, stateEpoch, leaderEpoch })
    return error ?? { ...start, stateEpoch }
  }
  const knownEnd = Math.max(startOffset, (batches.at(-1)?.lastOffset ?? -1) + 1)
  if (knownEnd <= log.logEndOffset) return null
  // An unclean election has truncated the log: other records will get these offsets.
  const start = Math.min(startOffset, log.logEndOffset)
  const error = await persister.initialize(key, { stateEpoch, startOffset: start })
  return error ?? { stateEpoch, startOffset: start, deliveryCompleteCount: 0, batches: [] }
}

async function resetOffset(options: LoadOptions): Promise<number> {
  const { key, partition, leading, lookUps, settings, clock, terms } = options
  const { log } = leading
  const startOffset = wholeLog(log).logStartOffset
  // What the topic has kept for the group must not be skipped.
  const isNamed = log.config.backlog?.groups.includes(key.groupId) === true
  if ((options.isKept && terms === undefined) || isNamed) return startOffset
  const offsetReset =
    terms?.offsetReset(key, { startOffset, sizeBytes: log.sizeBytes }) ?? settings().offsetReset
  if (offsetReset.type !== 'duration') {
    return offsetReset.type === 'earliest' ? startOffset : log.highWatermark
  }
  const found = await lookUps.find(partition, clock.nowMs() - offsetReset.agoMs, false)
  return found?.offset ?? leading.log.highWatermark
}
