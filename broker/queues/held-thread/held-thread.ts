// Keeps the SQLite indexes of undelivered records (held/hold-index.ts) in a worker thread, which
// runs from the first request until close.

import type { Timers } from '../../runtime/clock.ts'
import { OnDemandThread } from '../../runtime/on-demand-thread.ts'
import { threadEntry } from '../../runtime/thread-entry.ts'
import type { IndexRequest, IndexResponse } from '../held/hold-indexes.ts'
import { bytesOf, type FromHeldThread, movable, packed } from './messages.ts'

const entry = threadEntry(import.meta.url, 'held-thread')

export class HeldThread {
  readonly #thread: OnDemandThread<IndexRequest, FromHeldThread>

  /** `connectedMax`: see held/open-indexes.ts. */
  constructor(timers: Timers, connectedMax: number) {
    // node:sqlite is experimental, and Node would print a warning about that.
    const execArgv = ['--disable-warning=ExperimentalWarning']
    const idleMsMax = Number.POSITIVE_INFINITY
    const moved = (request: IndexRequest) => movable(bytesOf(request))
    const options = { execArgv, idleMsMax, moved, workerData: connectedMax }
    this.#thread = new OnDemandThread({ entry, name: 'held', timers, ...options })
  }

  /** Rejects if the request fails or the thread has ended; the index must then be reopened. */
  async call<Type extends IndexRequest['type']>(
    request: IndexRequest & { readonly type: Type },
  ): Promise<IndexResponse<Type>> {
    const response = await this.#thread.call(() => packed(request))
    if (response.type === 'failed') throw new Error(response.message)
    return response.response as IndexResponse<Type>
  }

  close(): Promise<void> {
    return this.#thread.close()
  }
}
