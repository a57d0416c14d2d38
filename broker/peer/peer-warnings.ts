// Warns of other nodes that cannot be reached: once that has lasted, which a restart or an election
// does not, and then once a minute. Owns since when each has failed; the callers do the retrying.

import type { Logger } from '@samsa/base/logger'
import type { Clock } from '../runtime/clock.ts'

const firstWarningAfterMs = 5_000
const repeatMs = 60_000
/** Callers retry within seconds: after this long without a failure, they had stopped trying. */
const forgetMs = 30_000
/** Peers that name themselves, as refused ones do, can be any number. */
const peersMax = 1_000

export interface PeerWarningsOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly logger: Logger
  /** The messages for a peer that fails, and for one that works again after a warning. */
  readonly failing: string
  readonly working: string
}

interface Outage {
  readonly sinceMs: number
  lastMs: number
  warnedMs: number | null
}

export class PeerWarnings {
  readonly #options: PeerWarningsOptions
  readonly #outages = new Map<string | number, Outage>()

  constructor(options: PeerWarningsOptions) {
    this.#options = options
  }

  failed(peer: string | number, fields: { readonly reason: string; readonly address?: string }) {
    const { clock, logger, failing } = this.#options
    const nowMs = clock.monotonicMs()
    let outage = this.#outages.get(peer)
    if (outage === undefined || nowMs - outage.lastMs > forgetMs) {
      if (this.#outages.size >= peersMax) this.#outages.clear()
      outage = { sinceMs: nowMs, lastMs: nowMs, warnedMs: null }
      this.#outages.set(peer, outage)
    }
    outage.lastMs = nowMs
    const { sinceMs, warnedMs } = outage
    const isDue = nowMs >= (warnedMs === null ? sinceMs + firstWarningAfterMs : warnedMs + repeatMs)
    if (isDue) outage.warnedMs = nowMs
    logger[isDue ? 'warn' : 'debug'](
      { peer, ...fields, forMs: Math.round(nowMs - sinceMs) },
      failing,
    )
  }

  worked(peer: string | number): void {
    if (this.#outages.size === 0) return
    const warnedMs = this.#outages.get(peer)?.warnedMs ?? null
    this.#outages.delete(peer)
    if (warnedMs !== null) this.#options.logger.info({ peer }, this.#options.working)
  }
}
