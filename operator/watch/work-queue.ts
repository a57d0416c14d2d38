// The queue of resources to reconcile, by key: one pass per key at a time, repeated after failures
// with growing delays, and at once when a newer change arrives. A pass that exceeds its time limit
// is aborted and counts as failed, so nothing hangs forever.

import { backoffMs, jittered } from '@samsa/base/backoff'
import type { Timers } from '../timers.ts'

export interface WorkQueueOptions {
  /** Number of keys processed at the same time; slow keys have a separate limit of this size. */
  readonly concurrency: number
  /** Whether its pass will probably wait for a timeout. Other keys do not queue behind those. */
  readonly isSlow?: (key: string) => boolean
  readonly passTimeoutMs: number
  /** Every key is reconciled again after this time, even without a change. */
  readonly resyncMs: number
  readonly retryMinMs: number
  readonly retryMaxMs: number
  readonly timers: Timers
  readonly random: () => number
  /**
   * Runs one pass. Resolves with the delay until the next one (null: after a change or `resyncMs`).
   * Must stop soon after `signal` aborts.
   */
  readonly work: (key: string, signal: AbortSignal) => Promise<number | null>
  readonly onFailure: (key: string, error: unknown, attempts: number) => void
}

export class PassTimeoutError extends Error {
  override readonly name = 'PassTimeoutError'
}

export class PreemptedError extends Error {
  override readonly name = 'PreemptedError'
}

interface Item {
  readonly key: string
  state: 'waiting' | 'queued' | 'running'
  /** Changed again during its pass. */
  isDirty: boolean
  failures: number
  timer: { cancel(): void } | null
  abort: AbortController | null
}

interface Lane {
  readonly queue: Item[]
  readonly passes: Set<Promise<void>>
}

export class WorkQueue {
  readonly #options: WorkQueueOptions
  readonly #items = new Map<string, Item>()
  readonly #usual: Lane = { queue: [], passes: new Set() }
  readonly #slow: Lane = { queue: [], passes: new Set() }
  #closed = false

  constructor(options: WorkQueueOptions) {
    this.#options = options
  }

  /** Numbers of known, queued and running keys, for the metrics. */
  get counts(): { known: number; queued: number; running: number } {
    return {
      known: this.#items.size,
      queued: this.#usual.queue.length + this.#slow.queue.length,
      running: this.#usual.passes.size + this.#slow.passes.size,
    }
  }

  /** Queues a key. `preempt` aborts the current pass, because its data is outdated. */
  add(key: string, { preempt = false } = {}): void {
    if (this.#closed) return
    const item = this.#items.get(key) ?? this.#newItem(key)
    if (item.state === 'running') {
      item.isDirty = true
      if (preempt) item.abort?.abort(new PreemptedError(`${key} has changed`))
      return
    }
    if (item.state === 'queued') return
    item.timer?.cancel()
    item.timer = null
    this.#enqueue(item)
  }

  /** Removes the key of a deleted resource, and aborts its pass: another may take its name. */
  forget(key: string): void {
    const item = this.#items.get(key)
    if (item === undefined) return
    item.timer?.cancel()
    item.abort?.abort(new PreemptedError(`${key} is deleted`))
    this.#items.delete(key)
    for (const { queue } of [this.#usual, this.#slow]) {
      const position = queue.indexOf(item)
      if (position >= 0) queue.splice(position, 1)
    }
  }

  /** Aborts the running passes; does not wait for their `work` to return. */
  async close(): Promise<void> {
    this.#closed = true
    this.#usual.queue.length = 0
    this.#slow.queue.length = 0
    for (const item of this.#items.values()) {
      item.timer?.cancel()
      item.abort?.abort(new PreemptedError('the operator is stopping'))
    }
    await Promise.all([...this.#usual.passes, ...this.#slow.passes])
  }

  #newItem(key: string): Item {
    const item: Item = {
      key,
      state: 'waiting',
      isDirty: false,
      failures: 0,
      timer: null,
      abort: null,
    }
    this.#items.set(key, item)
    return item
  }

  #enqueue(item: Item): void {
    item.state = 'queued'
    this.#usual.queue.push(item)
    this.#startPasses()
  }

  #startPasses(): void {
    const { concurrency, isSlow } = this.#options
    for (const lane of [this.#usual, this.#slow]) {
      while (!this.#closed && lane.passes.size < concurrency) {
        const item = lane.queue.shift()
        if (item === undefined) break
        // Checked on dequeue, as the key may have become slow while it was queued.
        if (lane === this.#usual && isSlow?.(item.key) === true) this.#slow.queue.push(item)
        else this.#start(item, lane)
      }
    }
  }

  #start(item: Item, { passes }: Lane): void {
    const pass = this.#pass(item).finally(() => {
      passes.delete(pass)
      this.#startPasses()
    })
    passes.add(pass)
  }

  /** Never rejects. */
  async #pass(item: Item): Promise<void> {
    const { work, passTimeoutMs, timers, onFailure } = this.#options
    const abort = new AbortController()
    item.state = 'running'
    item.isDirty = false
    item.abort = abort
    const deadline = timers.schedule(passTimeoutMs, () =>
      abort.abort(new PassTimeoutError(`${item.key}: no end after ${passTimeoutMs} ms`)),
    )
    let requeueAfterMs: number | null = null
    try {
      requeueAfterMs = await untilAborted(work(item.key, abort.signal), abort.signal)
      item.failures = 0
    } catch (error) {
      if (error instanceof PreemptedError) requeueAfterMs = 0
      else {
        item.failures++
        onFailure(item.key, error, item.failures)
        requeueAfterMs = this.#retryDelayMs(item.failures)
      }
    } finally {
      deadline.cancel()
      item.abort = null
    }
    this.#after(item, requeueAfterMs)
  }

  #after(item: Item, requeueAfterMs: number | null): void {
    item.state = 'waiting'
    if (this.#closed || this.#items.get(item.key) !== item) return
    if (item.isDirty) return this.#enqueue(item)
    const { resyncMs, timers } = this.#options
    const delayMs = Math.min(requeueAfterMs ?? resyncMs, resyncMs)
    item.timer = timers.schedule(delayMs, () => {
      item.timer = null
      this.#enqueue(item)
    })
  }

  #retryDelayMs(failures: number): number {
    const { retryMinMs, retryMaxMs, random } = this.#options
    return jittered(backoffMs(failures - 1, [retryMinMs, retryMaxMs]), random)
  }
}

/** Rejects as soon as the signal aborts, so that the queue continues even if `work` ignores it. */
function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason as Error)
    signal.addEventListener('abort', onAbort, { once: true })
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort))
  })
}
