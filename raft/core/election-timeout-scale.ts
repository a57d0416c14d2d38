// Scales election timeouts by how late the leader's messages have recently been: on an overloaded
// machine heartbeats come late though no voter has failed. Only liveness depends on it, never
// safety.

import type { RaftOptions } from './options.ts'

/** A long silence has an effect for one to two windows. */
const windowMs = 15_000
/** Timeouts are at least this many times the longest recent silence. */
const margin = 3
/** Limits the factor, so that a failed machine is still noticed in time. */
const factorMax = 2

export class ElectionTimeoutScale {
  readonly #options: RaftOptions
  #windowEndsMs = Number.NEGATIVE_INFINITY
  #longestMs = 0
  #longestBeforeMs = 0

  constructor(options: RaftOptions) {
    this.#options = options
  }

  /** The leader was heard again after this silence. */
  silenceEnded(nowMs: number, silentMs: number): void {
    this.#rotate(nowMs)
    this.#longestMs = Math.max(this.#longestMs, silentMs)
  }

  #rotate(nowMs: number): void {
    if (nowMs < this.#windowEndsMs) return
    const isNext = nowMs < this.#windowEndsMs + windowMs
    this.#longestBeforeMs = isNext ? this.#longestMs : 0
    this.#longestMs = 0
    this.#windowEndsMs = nowMs + windowMs
  }

  /** Factor for the election timeouts, from 1 to 2. */
  factor(nowMs: number): number {
    this.#rotate(nowMs)
    const longestMs = Math.max(this.#longestMs, this.#longestBeforeMs)
    const factor = (margin * longestMs) / this.#options.electionTimeoutMinMs
    return Math.min(Math.max(factor, 1), factorMax)
  }
}
