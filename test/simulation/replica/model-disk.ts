// The parts of a broker's disk that replication depends on. Written data is in the page cache and
// survives a process kill. Flushed data, and some of the rest, survives a power loss. A truncation
// is durable once it completes.

import type { PartitionIdentity } from '@samsa/broker/partition/replica/partition'
import type { Random } from '../shared/random.ts'
import { indexOf, type LoggedBatch } from './batches.ts'

export interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}

/** One partition's folder. */
export class StoredReplica {
  readonly identity: PartitionIdentity
  batches: LoggedBatch[] = []
  logStartOffset = 0
  /** One past the last batch; where the next one goes in an empty log. */
  endOffset = 0
  flushedEnd = 0
  /** The leader epoch file; lacks epochs that began after it was written. */
  epochs: readonly EpochStart[] = []
  /** The checkpointed high watermark. */
  highWatermark = 0
  /** It lost records in a power loss, and the controller does not know yet. */
  isDamaged = false
  /** Numbers of the batches lost in power losses. */
  readonly lost = new Set<number>()

  constructor(identity: PartitionIdentity) {
    this.identity = identity
  }

  write(batch: LoggedBatch): void {
    this.batches.push(batch)
    this.endOffset = batch.lastOffset + 1
  }

  cut(offset: number): void {
    this.batches.length = indexOf(this.batches, offset)
    this.endOffset = offset
    this.flushedEnd = Math.min(this.flushedEnd, offset)
    this.logStartOffset = Math.min(this.logStartOffset, offset)
    this.epochs = this.epochs.filter(({ startOffset }) => startOffset < offset)
  }

  restart(offset: number): void {
    this.batches = []
    this.epochs = []
    this.endOffset = offset
    this.flushedEnd = offset
    this.logStartOffset = offset
  }

  deleteBefore(offset: number): void {
    this.logStartOffset = offset
    this.batches.splice(0, indexOf(this.batches, offset))
  }

  /** Keeps a random prefix of the unflushed batches. */
  cutPower(random: Random): void {
    const unflushed = this.batches.slice(indexOf(this.batches, this.flushedEnd))
    const lost = unflushed[random.integer(0, unflushed.length)]
    if (lost !== undefined) {
      for (const { number } of unflushed.slice(unflushed.indexOf(lost))) this.lost.add(number)
      this.cut(Math.max(lost.baseOffset, this.logStartOffset))
      this.isDamaged = true
    }
    // Recovery rebuilds a damaged epoch file from the batches.
    if (random.chance(0.5)) this.epochs = []
    this.flushedEnd = this.endOffset
  }
}

export class ModelDisk {
  readonly replicas = new Map<string, StoredReplica>()
  /** Broker epoch of the last clean shutdown; -1 while running or after an unclean one. */
  cleanBrokerEpoch = -1

  replica(topicId: string, partition: number): StoredReplica | undefined {
    return this.replicas.get(replicaKey(topicId, partition))
  }

  get isDamaged(): boolean {
    return [...this.replicas.values()].some((replica) => replica.isDamaged)
  }

  cutPower(random: Random): void {
    for (const replica of this.replicas.values()) replica.cutPower(random)
  }
}

export function replicaKey(topicId: string, partition: number): string {
  return `${topicId}-${partition}`
}
