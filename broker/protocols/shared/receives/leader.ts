// Works the share partitions that this node leads for the receives of any node. Their clients have
// neither sessions nor connections: each receive is an owner of its own, whose locks end only by an
// outcome or by time. Owns what keeps their groups loaded.

import { randomInt } from 'node:crypto'
import { withTimeout } from '@samsa/base/with-timeout'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { fetchRecords } from '../../../queues/share-partition/fetch-records.ts'
import type { KeepTerms } from '../../../queues/share-partition/load.ts'
import type {
  AcquiredRecords,
  SharePartition,
} from '../../../queues/share-partition/share-partition.ts'
import { assert } from '../../../runtime/assert.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { pause } from '../../../runtime/pause.ts'
import type { BrokerServices } from '../services.ts'
import { batchOf, takenRecords } from '../taken-records.ts'
import { groupKeptMs, leaderWaitMs, retryMs, takeMsMax } from './limits.ts'
import type { QueueId, TakeCall, Taken, TakeTerms, WaitCall } from './shapes.ts'

type Services = Pick<
  BrokerServices,
  'metadata' | 'sharePartitions' | 'metrics' | 'clock' | 'timers'
>

interface KeptGroup {
  readonly release: () => void
  readonly partitions: Set<SharePartition>
  readonly rotation: { next: number }
  timer?: { cancel(): void }
  wasUsed: boolean
}

/** The records that a take has locked in one partition. */
export interface LockedPart {
  readonly partition: SharePartition
  readonly records: readonly DecodedRecord[]
  readonly deliveryCounts: number[]
}

export class QueueLeader {
  readonly #services: Services
  readonly #groups = new Map<string, KeptGroup>()
  readonly #terms: KeepTerms | undefined
  #isClosed = false

  /** With `terms`, the caller of `lock` stores the locks. */
  constructor(services: Services, terms?: KeepTerms) {
    this.#services = services
    this.#terms = terms
  }

  async take(call: TakeCall): Promise<Taken> {
    const { locked, ...taken } = await this.lock(call)
    return { ...taken, ...this.packed(locked) }
  }

  /** Waits for no new records, but for those that are there. */
  async lock(
    call: TakeCall & TakeTerms,
  ): Promise<Omit<Taken, 'parts' | 'bytes'> & { locked: LockedPart[] }> {
    const { clock } = this.#services
    // Small enough for V8 to keep it in the run itself.
    const owner = -randomInt(10, 2 ** 30)
    const endMs = clock.monotonicMs() + takeMsMax
    for (let waitMaxMs = 0; ; waitMaxMs = retryMs) {
      const partitions = this.#find(call, call.partitions)
      // A group without members can be reset or deleted at any time.
      for (const partition of partitions) partition.checkStore()
      const taken = await this.#fetch(call, partitions, { owner, waitMaxMs })
      const isPending = partitions.some((one) => one.isPaused || one.reads.hasDeliverable)
      const error = partitions.find((one) => one.error === 'UNKNOWN_SERVER_ERROR')?.error
      if (error && taken.size === 0)
        throw new BrokerError(error, "the group's state cannot be used: see the node's log")
      if (taken.size > 0 || !isPending || clock.monotonicMs() >= endMs) {
        const isComplete = !isPending && partitions.length === call.partitions.length
        const isAtLimit = partitions.some((one) => one.reads.isAtLimit)
        const room = { records: call.recordsMax, bytes: call.bytesMax }
        const locked: LockedPart[] = []
        for (const [partition, acquired] of taken) {
          locked.push({ partition, ...(await takenRecords(partition, owner, acquired, room)) })
        }
        // What it has locked may have been offsets without a record, or be filtered out.
        return { owner, isComplete: isComplete && taken.size === 0, isAtLimit, locked }
      }
    }
  }

  async #fetch(
    call: TakeCall & TakeTerms,
    partitions: SharePartition[],
    own: { owner: number; waitMaxMs: number },
  ) {
    const { groupId, memberId, recordsMax, bytesMax: maxBytes } = call
    const request = {
      ...own,
      partitions,
      memberId,
      recordsMax,
      maxBytes,
      rotation: this.#keep(groupId).rotation,
      batchSize: recordsMax,
      isRecordLimited: true,
      storesLocks: this.#terms !== undefined,
      takesBatches: call.takesBatches,
      minBytes: 1,
      sendsFiles: false,
      isDecoded: true,
      allocate: (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes),
      allocatableBytes: () => maxBytes,
      release: () => undefined,
      isNeeded: () => !this.#isClosed,
      signal: new AbortController().signal,
    }
    const taken = await fetchRecords(request, this.#services)
    for (const partition of partitions) partition.reads.forget(own.owner)
    for (const [partition, { ranges }] of taken) lockFor(partition, own.owner, ranges, call.lockMs)
    return taken
  }

  /** Only the acquired records go to the other node, and not the batches around them. */
  packed(locked: readonly LockedPart[]) {
    const parts: { partition: number; deliveryCounts: number[] }[] = []
    const bytes: Buffer[] = []
    for (const { partition, records, deliveryCounts } of locked) {
      if (records[0] === undefined) continue
      const batch = encodeBatch(records, { baseOffset: records[0].offset })
      this.#services.metrics.onFetched(partition.topic, batch.length, records.length)
      parts.push({ partition: partition.key.partition, deliveryCounts })
      bytes.push(batch)
    }
    return { parts, bytes }
  }

  /** Until a take may find records. It locks none, so a client can wait at several leaders. */
  async wait(call: WaitCall) {
    const partitions = this.#find(call, call.partitions)
    const isReady = () =>
      partitions.length < call.partitions.length ||
      partitions.some((one) => one.hasEnded || one.reads.hasDeliverable)
    const wakers = new Set<() => void>()
    const listener = () => {
      if (isReady()) for (const wake of wakers) wake()
    }
    for (const { listeners } of partitions) listeners.add(listener)
    if (!isReady()) await pause(this.#services.timers, leaderWaitMs, undefined, wakers)
    for (const { listeners } of partitions) listeners.delete(listener)
    return { isReady: isReady() }
  }

  async partitionOf(call: QueueId & { readonly partition: number }): Promise<SharePartition> {
    const [partition] = this.#find(call, [call.partition])
    assert(partition !== undefined, 'a partition that is not found is an error')
    // A new leader may have reserved the records for their workers.
    if (partition.deliveries === null) {
      await withTimeout(partition.loaded, takeMsMax, this.#services.timers)
    }
    return partition
  }

  /** Those that this node leads. Throws if it leads none. */
  #find({ groupId, topicId }: QueueId, indexes: readonly number[]): SharePartition[] {
    const { sharePartitions, metadata } = this.#services
    const kept = this.#keep(groupId)
    const topic = metadata().topicsById.get(topicId)
    const found = indexes.map((index) => sharePartitions.find(groupId, topic, index))
    const partitions = found.filter((one) => typeof one !== 'string')
    for (const partition of partitions) kept.partitions.add(partition)
    const error = found.find((one) => typeof one === 'string')
    if (partitions.length > 0 || error === undefined) return partitions
    throw new BrokerError(error, 'this node does not serve the partition')
  }

  #keep(groupId: string): KeptGroup {
    if (this.#isClosed) {
      throw new BrokerError('BROKER_NOT_AVAILABLE', 'the node is stopping')
    }
    const known = this.#groups.get(groupId)
    if (known !== undefined) return Object.assign(known, { wasUsed: true })
    const release = this.#services.sharePartitions.keep(groupId, this.#terms)
    const kept: KeptGroup = { release, partitions: new Set(), rotation: { next: 0 }, wasUsed: true }
    this.#groups.set(groupId, kept)
    this.#checkUse(groupId, kept)
    return kept
  }

  /** Locks and most pauses before a retry are not stored, so the group stays until they end. */
  #checkUse(groupId: string, kept: KeptGroup): void {
    let isNeeded = kept.wasUsed
    for (const partition of kept.partitions) {
      const { hasEnded, deliveries } = partition
      if (hasEnded) kept.partitions.delete(partition)
      else isNeeded ||= deliveries !== null && deliveries.locked + deliveries.delayed > 0
    }
    kept.wasUsed = false
    if (isNeeded) {
      kept.timer = this.#services.timers.schedule(groupKeptMs, () => this.#checkUse(groupId, kept))
      return
    }
    this.#groups.delete(groupId)
    kept.release()
  }

  close(): void {
    this.#isClosed = true
    for (const { timer } of this.#groups.values()) timer?.cancel()
  }
}

/** Also in a group whose locks last as long as a connection. Returns whether they were held. */
export function lockFor(
  partition: SharePartition,
  owner: number,
  ranges: AcquiredRecords['ranges'],
  lockMs: number,
): boolean {
  const batches = ranges.map(({ firstOffset, lastOffset, deliveryCount }) => {
    return { ...batchOf('renew', firstOffset, lastOffset), deliveryCount }
  })
  const timed = { hasConnectionLocks: false, mayRenew: true, recordLockDurationMs: lockMs }
  const renewed = partition.change((core, settings, nowMs) =>
    core.acknowledge(owner, batches, nowMs, { ...settings, ...timed }),
  )
  return renewed?.error === null
}
