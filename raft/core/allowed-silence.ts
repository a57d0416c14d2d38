// How long a peer may be silent before it counts as failed. The usual time applies until a peer
// that was given up turns out to be alive; then it grows, to a limit, and shrinks again by itself.
// Only liveness depends on it, never safety.

/** The allowed silence is this many times the one that was seen. */
const margin = 2
/** With the margin, a silence that was seen once is tolerated for this long. */
const halfLifeMs = 600_000

export class AllowedSilence {
  readonly #usualMs: number
  readonly #maxMs: number
  #peak = { ms: 0, atMs: 0 }

  /** A usual time that is configured to be long can still double. */
  constructor({ usualMs, maxMs }: { readonly usualMs: number; readonly maxMs: number }) {
    this.#usualMs = usualMs
    this.#maxMs = Math.max(maxMs, margin * usualMs)
  }

  ms(nowMs: number): number {
    return Math.max(this.#usualMs, this.grownMs(nowMs))
  }

  /** 0 while the usual time applies. It has no other state, so another node can `adopt` it. */
  grownMs(nowMs: number): number {
    const { ms, atMs } = this.#peak
    if (ms === 0) return 0
    const leftMs = Math.floor(ms * 0.5 ** ((nowMs - atMs) / halfLifeMs))
    return leftMs > this.#usualMs ? leftMs : 0
  }

  /**
   * A peer that was given up is heard again after this silence. One beyond the limit was an outage,
   * which no timeout would have covered, and changes nothing: the result is false.
   */
  recordFalseSuspicion(nowMs: number, silentMs: number): boolean {
    if (silentMs > this.#maxMs) return false
    this.adopt(nowMs, margin * silentMs)
    return true
  }

  /** A silence ended in time. Keeps a grown time up, without a new mistake, while peers are slow. */
  silenceEnded(nowMs: number, silentMs: number): void {
    if (this.grownMs(nowMs) > 0) this.recordFalseSuspicion(nowMs, silentMs)
  }

  adopt(nowMs: number, grownMs: number): void {
    const ms = Math.min(grownMs, this.#maxMs)
    if (ms > this.ms(nowMs)) this.#peak = { ms, atMs: nowMs }
  }
}
