// How long the caller of `add` waits: until its signal aborts, or its timeout has passed.

import { setTimeout } from '@samsa/base/timers'
import { type Checks, checkSignal, checkTimeout } from '../arguments.ts'
import { SamsaError } from '../errors.ts'

export interface WaitOptions {
  /** Fails the call when it aborts. */
  readonly signal?: AbortSignal | undefined
  /** Milliseconds after which the call fails. Default: the client tries for two minutes. */
  readonly timeout?: number | undefined
}

export const waitChecks: Checks<WaitOptions> = { signal: checkSignal, timeout: checkTimeout }

export class Patience {
  #error: SamsaError | null = null
  /** Of the waits that are open. */
  readonly #rejections = new Set<(error: SamsaError) => void>()

  /** `work` gets no patience if the caller waits for any time. */
  static async during<T>(
    { signal, timeout }: WaitOptions,
    work: (patience?: Patience) => Promise<T>,
  ): Promise<T> {
    if (signal === undefined && timeout === undefined) return work()
    if (signal?.aborted === true) {
      throw new SamsaError('REQUEST_ABORTED', 'nothing was added', { cause: signal.reason })
    }
    const patience = new Patience()
    const abort = () => patience.#end('REQUEST_ABORTED', 'the signal has aborted', signal?.reason)
    const expire = () => patience.#end('REQUEST_TIMED_OUT', `no answer within ${timeout} ms`)
    signal?.addEventListener('abort', abort)
    const timer = timeout === undefined ? undefined : setTimeout(expire, timeout)
    try {
      return await work(patience)
    } finally {
      clearTimeout(timer)
      signal?.removeEventListener('abort', abort)
    }
  }

  get aborted(): boolean {
    return this.#error !== null
  }

  /** Rejects when the caller stops waiting; the work then goes on. */
  limit<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#error === null) this.#rejections.add(reject)
      else reject(this.#error)
      void work.then(resolve, reject).finally(() => this.#rejections.delete(reject))
    })
  }

  #end(code: string, why: string, cause?: unknown): void {
    const text = `${why}: the job may be stored or not. To add it again safely, give it an id`
    this.#error ??= new SamsaError(code, text, { retriable: true, isAmbiguous: true, cause })
    for (const reject of this.#rejections) reject(this.#error)
  }
}
