// Keeps the indexes of hold logs in a thread of its own, which runs as long as one of them is open.

import type { Timers } from '../clock.ts'
import type { IndexAnswer, IndexRequest } from '../held/hold-indexes.ts'
import { OnDemandThread } from '../on-demand-thread.ts'
import { threadEntry } from '../thread-entry.ts'
import { bytesOf, type FromHeldThread, movable } from './messages.ts'

const entry = threadEntry(import.meta.url, 'held-thread')

export class HeldThread {
  readonly #thread: OnDemandThread<IndexRequest, FromHeldThread>

  constructor(timers: Timers) {
    // SQLite's types are not final yet, which Node says once a process.
    const execArgv = ['--disable-warning=ExperimentalWarning']
    const idleMsMax = Number.POSITIVE_INFINITY
    const moved = (request: IndexRequest) => movable(bytesOf(request))
    this.#thread = new OnDemandThread({ entry, name: 'held', timers, execArgv, idleMsMax, moved })
  }

  /** Rejects if the index cannot do it, or the thread has ended: open the index again then. */
  async ask<Type extends IndexRequest['type']>(
    request: IndexRequest & { readonly type: Type },
  ): Promise<IndexAnswer<Type>> {
    const answer = await this.#thread.ask(() => request)
    if (answer.type === 'failed') throw new Error(answer.message)
    return answer.answer as IndexAnswer<Type>
  }

  close(): Promise<void> {
    return this.#thread.close()
  }
}
