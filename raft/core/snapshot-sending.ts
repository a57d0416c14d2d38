// Sends a leader's snapshots to the followers that need them: one chunk at a time to each, resent
// when unanswered, and stopped when the follower is out of contact.

import { known } from './assert.ts'
import type { VoterParts } from './parts.ts'
import type { Progress } from './progress.ts'
import type { LogIndex, Term, VoterId } from './types.ts'

export class SnapshotSending {
  readonly #parts: VoterParts
  readonly #term: Term

  constructor(parts: VoterParts, term: Term) {
    this.#parts = parts
    this.#term = term
  }

  /**
   * Returns false when the follower is out of contact: a transfer would only cost disk space and
   * time.
   */
  begin(to: VoterId, progress: Progress, nowMs: number): boolean {
    if (!this.#isInTouch(progress, nowMs)) return false
    const snapshot = known(this.#parts.log.snapshot, 'a snapshot of the compacted log')
    progress.sendSnapshot(snapshot, nowMs)
    this.#sendNext(to, progress, nowMs)
    return true
  }

  #isInTouch(progress: Progress, nowMs: number): boolean {
    return nowMs - progress.lastContactMs < this.#parts.options.electionTimeoutMinMs
  }

  #sendNext(to: VoterId, progress: Progress, nowMs: number): void {
    const transfer = known(progress.transfer, 'a transfer')
    transfer.sentAtMs = nowMs
    const { snapshot, ackedBytes } = transfer
    const maxBytes = this.#parts.options.snapshotChunkBytes
    // When all bytes are acknowledged and only the installation is unconfirmed, the last byte is
    // sent again to ask for it.
    const position = Math.max(0, Math.min(ackedBytes, snapshot.sizeBytes - 1))
    const term = this.#term
    this.#parts.outbox.emit({ type: 'sendSnapshotChunk', to, term, snapshot, position, maxBytes })
  }

  acked(
    from: VoterId,
    progress: Progress,
    at: { readonly index: LogIndex; readonly receivedBytes: number; readonly nowMs: number },
  ): void {
    const { transfer } = progress
    if (transfer === null || transfer.snapshot.index !== at.index) return
    if (transfer.ackedBytes === at.receivedBytes) return
    transfer.ackedBytes = at.receivedBytes
    if (at.receivedBytes < transfer.snapshot.sizeBytes) this.#sendNext(from, progress, at.nowMs)
  }

  retry(all: ReadonlyMap<VoterId, Progress>, nowMs: number): void {
    for (const [to, progress] of all) {
      if (progress.transfer === null) continue
      if (!this.#isInTouch(progress, nowMs)) progress.probe()
      else if (nowMs - progress.transfer.sentAtMs >= this.#parts.options.snapshotRetryMs) {
        this.#sendNext(to, progress, nowMs)
      }
    }
  }

  oldestIndex(all: ReadonlyMap<VoterId, Progress>): LogIndex {
    let oldest = Number.POSITIVE_INFINITY
    for (const { transfer } of all.values()) {
      if (transfer !== null) oldest = Math.min(oldest, transfer.snapshot.index)
    }
    return oldest
  }
}
