// A write of a log, shared by all appends that are written together. Waiters are called in the
// order in which they were added, or at once if the write has ended. The order matters: the leader
// waits first, so that the high watermark is current when the others run. Promises are created only
// on request.

export interface WriteWaiter {
  /** `failure`: null if the bytes are written, and flushed if the topic requires it. */
  onWriteEnd(failure: Error | null): void
}

export class PendingWrite {
  /** Undefined while in progress; null after a success. */
  #failure: Error | null | undefined = undefined
  #waiters: WriteWaiter[] = []
  #promise: Promise<void> | null = null

  get isWritten(): boolean {
    return this.#failure === null
  }

  /** Resolves once written, rejects with the failure. A rejection may be left unhandled. */
  get promise(): Promise<void> {
    if (this.#promise !== null) return this.#promise
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    promise.catch(() => undefined)
    this.#promise = promise
    this.wait({ onWriteEnd: (failure) => (failure === null ? resolve() : reject(failure)) })
    return promise
  }

  wait(waiter: WriteWaiter): void {
    if (this.#failure === undefined) this.#waiters.push(waiter)
    else waiter.onWriteEnd(this.#failure)
  }

  /** Called once, by the writer. */
  end(failure: Error | null): void {
    this.#failure = failure
    const waiters = this.#waiters
    this.#waiters = []
    for (const waiter of waiters) {
      try {
        waiter.onWriteEnd(failure)
      } catch (error) {
        // A bug in the waiter. Rethrown outside, to end the process without skipping the other
        // waiters.
        queueMicrotask(() => {
          throw error
        })
      }
    }
  }
}

/** For appends whose batch is in the log already. */
export const alreadyWritten = new PendingWrite()
alreadyWritten.end(null)
