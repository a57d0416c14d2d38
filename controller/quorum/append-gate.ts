// Keeps appends in the order of their decisions, as each decision builds on the earlier ones. When
// an append is refused although this node leads, later ones must not reach the log either: the gate
// shuts, and opens again when no append is in progress and the controller has gone back to the
// committed state.

import { defaultRaftOptions } from '@samsa/raft/core/options'
import type { RaftClock } from '@samsa/raft/driver/clock'
import {
  LostLeadershipError,
  NotLeaderError as RaftNotLeaderError,
  RefusedError,
} from '@samsa/raft/driver/errors'
import {
  LeavingError,
  LostLeadershipError as LostMetadataLeadershipError,
  NotLeaderError,
} from '../metadata-log.ts'

/**
 * Bytes appended and not yet committed; less than the quorum's own limit (raft/core/options.ts).
 */
const inFlightBytesMax = 24 * 1024 * 1024

/** Delay before reopening during a leadership transfer; usually there is a new leader by then. */
const transferRetryMs = 50

interface Term {
  readonly epoch: number
  inFlight: number
  bytes: number
  isShut: boolean
  /** Shut because of a leadership transfer. */
  isLeaving: boolean
}

export class AppendGate {
  readonly #reopened: (epoch: number) => void
  readonly #clock: Pick<RaftClock, 'after' | 'soon'>
  #term: Term | null = null

  constructor(reopened: (epoch: number) => void, clock: Pick<RaftClock, 'after' | 'soon'>) {
    this.#reopened = reopened
    this.#clock = clock
  }

  open(epoch: number): void {
    this.#term = { epoch, inFlight: 0, bytes: 0, isShut: false, isLeaving: false }
  }

  close(): void {
    this.#term = null
  }

  /** Calls `propose` synchronously, or throws without calling it. */
  async append<T>(epoch: number, bytes: number, propose: () => Promise<T>): Promise<T> {
    const term = this.#term
    if (term?.epoch === epoch && term.isShut && term.isLeaving) throw transferringError()
    if (term === null || term.epoch !== epoch || term.isShut) {
      throw new NotLeaderError(`this node cannot append in epoch ${epoch}`)
    }
    // Checked here: Raft would refuse the batch only in its next step, and would accept the later
    // appends of this event loop turn.
    if (bytes > defaultRaftOptions.entryBytesMax) {
      this.#shut(term)
      throw new NotLeaderError(`a batch of ${bytes} bytes is too large for the metadata log`)
    }
    if (term.bytes + bytes > inFlightBytesMax) {
      this.#shut(term)
      throw new NotLeaderError('too much is waiting to be committed')
    }
    term.inFlight++
    term.bytes += bytes
    try {
      return await propose()
    } catch (error) {
      if (error instanceof RefusedError) {
        term.isLeaving = isTransferring(error)
        this.#shut(term)
      }
      throw asMetadataLogError(error)
    } finally {
      term.inFlight--
      term.bytes -= bytes
      if (term.isShut) this.#reopenSoon(term)
    }
  }

  #shut(term: Term): void {
    term.isShut = true
    this.#reopenSoon(term)
  }

  /**
   * Reopens after the refused callers were notified; during a leadership transfer later, as appends
   * would still be refused.
   */
  #reopenSoon(term: Term): void {
    const reopen = () => {
      if (this.#term !== term || !term.isShut || term.inFlight > 0) return
      term.isShut = false
      term.isLeaving = false
      this.#reopened(term.epoch)
    }
    if (term.isLeaving) this.#clock.after(transferRetryMs, reopen)
    else this.#clock.soon(reopen)
  }
}

function isTransferring(error: unknown): boolean {
  return error instanceof RefusedError && error.reason === 'transferring'
}

function transferringError(cause?: unknown): LeavingError {
  return new LeavingError('this node is handing over its leadership', { cause })
}

function asMetadataLogError(cause: unknown): Error {
  if (isTransferring(cause)) return transferringError(cause)
  if (cause instanceof RaftNotLeaderError || cause instanceof RefusedError) {
    return new NotLeaderError(cause.message, { cause })
  }
  if (cause instanceof LostLeadershipError) {
    return new LostMetadataLeadershipError(cause.message, { cause })
  }
  return cause instanceof Error ? cause : new Error(String(cause))
}
