// The thread that writes tables, as the broker uses it. It starts with the first call, and again
// after it has died or was stopped.

import { Worker } from 'node:worker_threads'
import { systemTimers } from '@samsa/base/timers'
import { withTimeout } from '@samsa/base/with-timeout'
import type { Table } from '@samsa/controller/tables/fields'
import { threadEntry } from '../../../runtime/thread-entry.ts'
import type { BucketAccess } from '../../tiering/config.ts'
import type { OutsideCatalog } from '../config.ts'
import type { Host, Job, JobResult, LoadedTable, Work } from '../types.ts'
import { Channel } from './channel.ts'

const entry = threadEntry(import.meta.url, 'iceberg-thread')
/** For a row group, and the largest record. The files of a round are outside of the heap. */
const resourceLimits = { maxYoungGenerationSizeMb: 24, maxOldGenerationSizeMb: 128 }
/** A call to a file system cannot be broken off. */
const closeMsMax = 2000

export interface ThreadData {
  readonly bucket: BucketAccess
  readonly catalog: OutsideCatalog | null
}

export class TableThread implements Work {
  readonly #host: Host
  readonly #data: () => ThreadData
  #running: { readonly worker: Worker; readonly channel: Channel<Work> } | null = null

  constructor(host: Host, data: () => ThreadData) {
    this.#host = host
    this.#data = data
  }

  async run(job: Job): Promise<JobResult> {
    return this.#channel().call('run', job)
  }

  async load(table: Table, metadataLocation: string): Promise<LoadedTable> {
    return this.#channel().call('load', table, metadataLocation)
  }

  /** Pending calls fail. */
  async stop(): Promise<void> {
    const running = this.#running
    this.#running = null
    if (running === null) return
    running.channel.failAll("the tables' thread has stopped")
    await withTimeout(running.worker.terminate(), closeMsMax, systemTimers)
  }

  #channel(): Channel<Work> {
    if (this.#running !== null) return this.#running.channel
    const worker = new Worker(entry, { name: 'tables', workerData: this.#data(), resourceLimits })
    const channel = new Channel<Work>(worker, () => this.#host)
    let reason = ''
    worker.on('error', (error) => {
      reason = `: ${(error as Error).message}`
    })
    worker.on('exit', () => {
      if (this.#running?.worker === worker) this.#running = null
      channel.failAll(`the tables' thread broke off${reason}`)
    })
    worker.unref()
    this.#running = { worker, channel }
    return channel
  }
}
