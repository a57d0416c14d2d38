// The entry of the tables' thread, which has the store, the real clock and the budget of processor
// time. Tables are plain files that other programs read, so it uses no envelope.

import { randomUUID } from 'node:crypto'
import { parentPort, workerData } from 'node:worker_threads'
import { systemTimers } from '@samsa/base/timers'
import { assert } from '../../../runtime/assert.ts'
import { pause } from '../../../runtime/pause.ts'
import { lowerThreadPriority } from '../../../runtime/thread-priority.ts'
import { addressOf, openStore } from '../../tiering/bucket/open-store.ts'
import type { Host, Work } from '../types.ts'
import { Folder, isTableKey } from '../writer/context.ts'
import { Jobs } from '../writer/jobs.ts'
import { RestCatalog } from '../writer/rest-catalog.ts'
import { Channel } from './channel.ts'
import type { ThreadData } from './table-thread.ts'

/** The processor time after which the thread reports, and pauses for what it owes. */
const sliceCpuMs = 20
/** It also reports after this time, to show that it does not hang. */
const beatEveryMs = 1000

const { bucket, catalog } = workerData as ThreadData
const outside = catalog && new RestCatalog(catalog)
let work: Promise<Work> | undefined

assert(parentPort !== null, 'this file runs in a thread')
const channel = new Channel<Host>(parentPort, () => (work ??= openWork()))
const host: Host = {
  read: (...args) => channel.call('read', ...args),
  schema: (...args) => channel.call('schema', ...args),
  swap: (...args) => channel.call('swap', ...args),
  beat: (...args) => channel.call('beat', ...args),
}

const sleep = (durationMs: number) => pause(systemTimers, durationMs)

function usage() {
  const { user, system } = process.threadCpuUsage()
  return { cpuMs: (user + system) / 1000, atMs: performance.now() }
}

let slice = usage()

async function pace(): Promise<void> {
  const now = usage()
  const [cpuMs, elapsedMs] = [now.cpuMs - slice.cpuMs, now.atMs - slice.atMs]
  if (cpuMs < sliceCpuMs && elapsedMs < beatEveryMs) return
  await sleep(cpuMs / (await host.beat(cpuMs)) - elapsedMs)
  slice = { cpuMs: now.cpuMs, atMs: performance.now() }
}

async function openWork(): Promise<Work> {
  const store = await openStore(bucket, isTableKey)
  const environment = {
    host,
    store,
    pace,
    sleep,
    nowMs: Date.now,
    random: Math.random,
    newId: randomUUID,
  }
  const jobs = new Jobs(environment, (table) => {
    if (outside !== null) return outside.of(table)
    throw new Error(`the catalog ${table.catalog} owns the table: set samsa.table.catalog.url`)
  })
  return {
    run: (job) => jobs.run(job),
    load: async (table, metadataLocation) => ({
      metadataLocation,
      metadata: (await new Folder(store, table).get(metadataLocation)).toString(),
      config: readerConfig(),
    }),
  }
}

/** Without an endpoint, a reader would take its request and its credentials to Amazon. */
function readerConfig(): Record<string, string> {
  const { endpoint, region, isPathStyle } = addressOf(bucket) ?? {}
  return {
    ...(endpoint && { 's3.endpoint': URL.parse(endpoint)?.origin ?? '' }),
    ...(isPathStyle && { 's3.path-style-access': 'true' }),
    ...(region && { 's3.region': region, 'client.region': region }),
  }
}

lowerThreadPriority()
