// Sends committed metadata to the brokers that follow it. Keeps a bounded buffer of the latest
// batches, each encoded once for all followers. A follower that falls behind the buffer starts
// again from a snapshot, so no batches pile up for slow followers.

import { MetadataUpdate, type QuorumLeaderInit } from '@samsa/proto/grpc/gen/controller'
import { encodedSnapshot } from '../image/snapshot.ts'
import type { MetadataImage } from '../image.ts'
import type { CommittedBatch } from '../metadata-log.ts'

/** Sends an encoded MetadataUpdate; returns false while the stream's buffer is full. */
export type SendUpdate = (update: Buffer) => boolean

export interface FeedOptions {
  readonly image: () => MetadataImage
  /** The current leader and its address; called at each change and for each new follower. */
  readonly leader: () => Omit<QuorumLeaderInit, 'committedOffset'>
  /** Size of the buffer of latest batches. */
  readonly recentBytesMax?: number
}

/** Enough for the creation of 10,000 partitions; the latest batch is kept whatever its size. */
const recentBytesMaxDefault = 1024 * 1024
/** Size of a snapshot part; a larger record is sent alone. */
const snapshotPartBytes = 64 * 1024

interface EncodedBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly update: Buffer
}

interface SnapshotInSending {
  readonly offset: number
  readonly records: Iterator<Buffer, undefined>
  isFirst: boolean
}

interface Follower {
  readonly send: SendUpdate
  nextOffset: number
  leaderIsSent: boolean
  snapshot: SnapshotInSending | null
  blocked: boolean
}

export interface Following {
  /** The stream's buffer was sent: it accepts more. */
  drained(): void
  stop(): void
}

export class MetadataFeed {
  readonly #options: FeedOptions
  readonly #followers = new Set<Follower>()
  #recent: EncodedBatch[] = []
  #recentBytes = 0

  constructor(options: FeedOptions) {
    this.#options = options
  }

  get followerCount(): number {
    return this.#followers.size
  }

  /** Sends everything from `nextOffset` on, now and as it is committed. */
  follow(nextOffset: number, send: SendUpdate): Following {
    const follower: Follower = {
      send,
      nextOffset,
      leaderIsSent: false,
      snapshot: null,
      blocked: false,
    }
    this.#followers.add(follower)
    this.#sendPending(follower)
    return {
      drained: () => {
        follower.blocked = false
        if (this.#followers.has(follower)) this.#sendPending(follower)
      },
      stop: () => void this.#followers.delete(follower),
    }
  }

  /** The batch was committed, and the image includes it. */
  committed({ baseOffset, epoch, records }: CommittedBatch): void {
    const encoded = MetadataUpdate.encode({ batch: { baseOffset, epoch, records } }).finish()
    const update = encoded as Buffer
    this.#recent.push({ baseOffset, lastOffset: baseOffset + records.length - 1, update })
    this.#recentBytes += update.length
    this.#forget()
    for (const follower of this.#followers) this.#sendPending(follower)
  }

  /** The whole image was replaced by a snapshot. */
  replaced(): void {
    this.#recent = []
    this.#recentBytes = 0
    for (const follower of this.#followers) this.#sendPending(follower)
  }

  leaderChanged(): void {
    for (const follower of this.#followers) {
      follower.leaderIsSent = false
      this.#sendPending(follower)
    }
  }

  /** Sends the leader and committed offset periodically, as a sign of life. */
  tick(): void {
    this.leaderChanged()
  }

  #forget(): void {
    const bytesMax = this.#options.recentBytesMax ?? recentBytesMaxDefault
    while (this.#recentBytes > bytesMax && this.#recent.length > 1) {
      this.#recentBytes -= this.#recent.shift()?.update.length ?? 0
    }
  }

  #sendPending(follower: Follower): void {
    while (!follower.blocked) {
      const update = this.#nextFor(follower)
      if (update === null) return
      follower.blocked = !follower.send(update)
    }
  }

  /** The next update for the follower; null when it has everything. */
  #nextFor(follower: Follower): Buffer | null {
    if (!follower.leaderIsSent) {
      follower.leaderIsSent = true
      const leader = { ...this.#options.leader(), committedOffset: this.#options.image().offset }
      return MetadataUpdate.encode({ leader }).finish() as Buffer
    }
    if (follower.snapshot === null) {
      const image = this.#options.image()
      if (follower.nextOffset > image.offset) return null
      const batch = this.#batchFrom(follower.nextOffset)
      if (batch !== null) {
        follower.nextOffset = batch.lastOffset + 1
        return batch.update
      }
      const records = encodedSnapshot(image)
      follower.snapshot = { offset: image.offset, records, isFirst: true }
    }
    return nextPart(follower, follower.snapshot)
  }

  /** The batch that contains that offset; null when it is not buffered. */
  #batchFrom(nextOffset: number): EncodedBatch | null {
    // Search from the end, as it is almost always the last one.
    for (let index = this.#recent.length - 1; index >= 0; index--) {
      const batch = this.#recent[index]
      if (batch !== undefined && batch.baseOffset <= nextOffset) {
        return batch.lastOffset >= nextOffset ? batch : null
      }
    }
    return null
  }
}

function nextPart(follower: Follower, snapshot: SnapshotInSending): Buffer {
  const records: Buffer[] = []
  let bytes = 0
  let isLast = false
  while (bytes < snapshotPartBytes && !isLast) {
    const next = snapshot.records.next()
    if (next.value === undefined) {
      isLast = true
    } else {
      records.push(next.value)
      bytes += next.value.length
    }
  }
  const { offset, isFirst } = snapshot
  snapshot.isFirst = false
  if (isLast) {
    follower.snapshot = null
    follower.nextOffset = offset + 1
  }
  const part = { offset, records, isFirst, isLast }
  return MetadataUpdate.encode({ snapshot: part }).finish() as Buffer
}
