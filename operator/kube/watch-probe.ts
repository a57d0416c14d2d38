// Detects dead watches. A silent watch is usually healthy: nothing has changed, and servers need
// not send bookmarks. So after a while the objects are listed: if the list has changes that the
// watch did not report, or the server does not answer, the watch is dead. Broken connections are
// detected by TCP keep-alive (node-transport.ts).

import type { Timers } from '../timers.ts'
import { KubeUnreachableError } from './errors.ts'

/** Longer than the interval of bookmarks, about a minute: with them there is no probe. */
const quietMs = 150_000
/** Time for the changes in the list to arrive on the watch. */
const graceMs = 10_000

export interface WatchProbeOptions {
  readonly timers: Timers
  /** Lists the objects; true if the watch has missed a change. */
  readonly hasMissedChanges: () => Promise<boolean>
  readonly onDead: (error: Error) => void
}

export class WatchProbe {
  readonly #options: WatchProbeOptions
  #timer: { cancel(): void } | null = null
  #heardCount = 0
  #isStopped = false

  constructor(options: WatchProbeOptions) {
    this.#options = options
    this.#wait()
  }

  /** Call when the watch has received something. */
  heard(): void {
    this.#heardCount++
    this.#wait()
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  #wait(): void {
    this.#after(quietMs, () => void this.#probe())
  }

  #after(delayMs: number, action: () => void): void {
    this.#timer?.cancel()
    if (!this.#isStopped) this.#timer = this.#options.timers.schedule(delayMs, action)
  }

  /** Never rejects. */
  async #probe(): Promise<void> {
    const { hasMissedChanges, onDead } = this.#options
    const heardBefore = this.#heardCount
    const isOver = () => this.#isStopped || this.#heardCount !== heardBefore
    try {
      const isBehind = await hasMissedChanges()
      if (isOver()) return
      if (!isBehind) return this.#wait()
      this.#after(graceMs, () => onDead(new Error('the watch has stopped reporting changes')))
    } catch (error) {
      if (isOver()) return
      if (error instanceof KubeUnreachableError) onDead(error)
      else this.#wait()
    }
  }
}
