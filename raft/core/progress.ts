// A leader's view of one follower, and how much it may send: one append at a time while looking for
// the point where the logs agree (probe), then a bounded stream (replicate), or a snapshot.

import { assertNever } from './assert.ts'
import type { RaftOptions } from './options.ts'
import type { LogIndex, SnapshotDescriptor } from './types.ts'

/** Appends sent and not yet answered, oldest first. */
class Inflight {
  readonly #appends: { readonly lastIndex: LogIndex; readonly bytes: number }[] = []
  #bytes = 0

  get isEmpty(): boolean {
    return this.#appends.length === 0
  }

  isFull(options: RaftOptions): boolean {
    const { inflightAppendsMax, inflightBytesMax } = options
    return this.#appends.length >= inflightAppendsMax || this.#bytes >= inflightBytesMax
  }

  add(lastIndex: LogIndex, bytes: number): void {
    this.#appends.push({ lastIndex, bytes })
    this.#bytes += bytes
  }

  acknowledgedThrough(index: LogIndex): void {
    let count = 0
    for (const append of this.#appends) {
      if (append.lastIndex > index) break
      this.#bytes -= append.bytes
      count++
    }
    this.#appends.splice(0, count)
  }

  clear(): void {
    this.#appends.length = 0
    this.#bytes = 0
  }
}

export interface SnapshotTransfer {
  readonly snapshot: SnapshotDescriptor
  ackedBytes: number
  sentAtMs: number
}

export class Progress {
  /** The logs agree, and the follower's is durable, up to this index. */
  match: LogIndex = 0
  /** Index of the next entry to send; ahead of `match` while replicating. */
  next: LogIndex
  state: 'probe' | 'replicate' | 'snapshot' = 'probe'
  /**
   * While probing: the heartbeat round in which the unanswered append was sent; null when there is
   * none.
   */
  #probedInRound: number | null = null
  /** The highest commit index sent to the follower. */
  sentCommit: LogIndex = 0
  /** The last heartbeat round that the follower answered. */
  ackedRound = 0
  transfer: SnapshotTransfer | null = null
  readonly inflight = new Inflight()
  #hasResponded = false
  #lastContactMs: number
  #silentFromMs: number
  #caughtUpMs: number | null = null
  #matchAtLastHeartbeat: LogIndex = -1

  constructor(next: LogIndex, nowMs: number) {
    this.next = next
    this.#lastContactMs = nowMs
    this.#silentFromMs = nowMs
  }

  get hasResponded(): boolean {
    return this.#hasResponded
  }

  /** Until its first response: when this leader began to replicate to it. */
  get lastContactMs(): number {
    return this.#lastContactMs
  }

  heard(nowMs: number): void {
    this.#hasResponded = true
    this.#lastContactMs = nowMs
    this.#silentFromMs = nowMs
  }

  /** Time of the last contact, moved forward by the leader's own stalls. */
  get silentFromMs(): number {
    return this.#silentFromMs
  }

  discountStall(stalledMs: number): void {
    this.#silentFromMs += stalledMs
  }

  /** When the follower last had the leader's whole log; null if never. */
  get caughtUpMs(): number | null {
    return this.#caughtUpMs
  }

  caughtUp(nowMs: number): void {
    this.#caughtUpMs = nowMs
  }

  probe(): void {
    this.state = 'probe'
    this.next = this.match + 1
    this.#probedInRound = null
    this.transfer = null
    this.inflight.clear()
  }

  sendSnapshot(snapshot: SnapshotDescriptor, nowMs: number): void {
    this.probe()
    this.state = 'snapshot'
    this.transfer = { snapshot, ackedBytes: 0, sentAtMs: nowMs }
  }

  /** Whether another append may be sent now. */
  mayAppend(options: RaftOptions): boolean {
    switch (this.state) {
      case 'probe':
        return this.#probedInRound === null
      case 'replicate':
        return !this.inflight.isFull(options)
      case 'snapshot':
        return false
      default:
        return assertNever(this.state)
    }
  }

  sentThrough(lastIndex: LogIndex, bytes: number, round: number): void {
    if (this.state === 'probe') this.#probedInRound = round
    else if (lastIndex >= this.next) {
      this.next = lastIndex + 1
      this.inflight.add(lastIndex, bytes)
    }
  }

  /** The follower acknowledged entries up to `index`. */
  matched(index: LogIndex): void {
    if (index > this.match) this.match = index
    this.next = Math.max(this.next, this.match + 1)
    this.inflight.acknowledgedThrough(index)
    const isOverSnapshot = this.transfer !== null && this.match >= this.transfer.snapshot.index
    if (this.state === 'probe' || isOverSnapshot) {
      this.probe()
      this.state = 'replicate'
    }
  }

  /**
   * The follower refused the append at `rejected`; the logs may agree up to `hint`. Returns false
   * for an outdated refusal.
   */
  rejected(rejected: LogIndex, hint: LogIndex): boolean {
    if (this.state === 'snapshot' || rejected <= this.match) return false
    if (this.state === 'replicate') {
      this.probe()
      return true
    }
    if (rejected !== this.next - 1) return false
    this.next = Math.max(this.match + 1, Math.min(rejected, hint + 1))
    this.#probedInRound = null
    return true
  }

  /**
   * A heartbeat was answered. Returns true when the follower should be asked for its position: the
   * probe sent before that heartbeat must be lost, or no append was answered since the last
   * heartbeat.
   */
  heartbeatAcknowledged(round: number): boolean {
    this.ackedRound = Math.max(this.ackedRound, round)
    const isStalled = this.#matchAtLastHeartbeat === this.match && !this.inflight.isEmpty
    this.#matchAtLastHeartbeat = this.match
    if (this.state === 'replicate') return isStalled
    if (this.state !== 'probe' || this.#probedInRound === null) return false
    const isLost = round > this.#probedInRound
    if (isLost) this.#probedInRound = null
    return isLost
  }
}
