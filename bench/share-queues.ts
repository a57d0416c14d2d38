// Two figures of share groups on one node: the memory of thousands of share partitions, and how
// soon an urgent record behind many ordinary ones reaches a worker. See --help.

import { mkdirSync, rmSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { connect, type SamsaClient } from '@samsa/client/client'
import type { WorkRecord } from '@samsa/client/worker'
import { firstResponse } from './first-response.ts'
import { memory } from './process-stats.ts'
import { beginWithFirst, setConfig, topicResource } from './share-consumer.ts'
import { otherPorts, systems } from './systems.ts'
import { createTopic } from './topics.ts'

const help = `Usage: node bench/share-queues.ts [options]

  --only memory|urgent   one of the two; both by default
  --groups N             memory: share groups, with one worker each (50)
  --partitions N         memory: partitions that each of them reads (100)
  --records N            urgent: ordinary records in the queue (1000000)
  --record-bytes N       urgent: their size (100)
  --port P               the node's Kafka port; it also uses P+100, P+200 and P+300 (12000)
  --data-dir DIR         (bench/data)`

const { values: options } = parseArgs({
  options: {
    help: { type: 'boolean', default: false },
    only: { type: 'string' },
    groups: { type: 'string', default: '50' },
    partitions: { type: 'string', default: '100' },
    records: { type: 'string', default: '1000000' },
    'record-bytes': { type: 'string', default: '100' },
    port: { type: 'string', default: '12000' },
    'data-dir': { type: 'string', default: 'bench/data' },
  },
})
const port = Number(options.port)
/** Forces a collection, so that garbage does not count as memory of the share partitions. */
const collectOnSignal = "process.on('SIGUSR2', () => gc({ type: 'major', flavor: 'last-resort' }))"
/** The collection is over by then. */
const settleMs = 2_000
const sentAtOnce = 5_000
const urgentRecords = 100

type Measure = (client: SamsaClient, pid: number) => Promise<void>
type Records = AsyncGenerator<WorkRecord, void>

async function onNewNode(measure: Measure): Promise<void> {
  const dir = join(options['data-dir'], 'share-queues')
  rmSync(dir, { recursive: true, force: true })
  mkdirSync(dir, { recursive: true })
  const paths = { port, dir, nodeFlags: ['--import', `data:text/javascript,${collectOnSignal}`] }
  await systems.samsa.prepare(paths)
  const [server] = systems.samsa.start(paths)
  let client: SamsaClient | undefined
  try {
    await firstResponse(port, server.assertRuns)
    client = await connect({ bootstrap: `127.0.0.1:${otherPorts(port).grpc}` })
    await measure(client, server.pid)
  } finally {
    await client?.close()
    await server.stop()
    rmSync(dir, { recursive: true, force: true })
  }
}

async function work(client: SamsaClient, group: string, topic: string, prefetch: number) {
  await beginWithFirst(port, group)
  return client.worker({ group, topics: [topic], prefetch })[Symbol.asyncIterator]()
}

async function next(records: Records): Promise<WorkRecord> {
  const { done, value } = await records.next()
  if (done === true) throw new Error('the worker has ended')
  return value
}

/** Each share partition has delivered a record and stored its acknowledgement. */
const measureMemory: Measure = async (client, pid) => {
  const [topic, groups, partitions] = ['wide', Number(options.groups), Number(options.partitions)]
  await createTopic(port, topic, { partitions, replicas: 1 })
  const producer = client.producer()
  await Promise.all(
    Array.from({ length: partitions }, (_, partition) =>
      producer.send({ topic, partition, value: 'a' }),
    ),
  )
  const addGroup = async (group: string) => {
    const records = await work(client, group, topic, partitions)
    for (let count = 0; count < partitions; count++) await (await next(records)).acknowledge()
  }
  // The first group is not measured: it creates the internal topics and loads the code.
  await addGroup('first')
  const before = await collected(pid)
  for (let index = 0; index < groups; index++) await addGroup(`group-${index}`)
  const after = await collected(pid)
  const count = after.sharePartitions - before.sharePartitions
  const eachKb = (after.heapBytes - before.heapBytes) / 1024 / count
  console.log(`${count} share partitions: ${eachKb.toFixed(1)} KB of heap each`)
  for (const [name, { residentMb, peakMb }] of Object.entries({ before, after })) {
    console.log(`  ${name}: resident ${residentMb.toFixed(0)} MB, peak ${peakMb.toFixed(0)} MB`)
  }
}

/** The node's memory after a full garbage collection. */
async function collected(pid: number) {
  process.kill(pid, 'SIGUSR2')
  await delay(settleMs)
  const metrics = await (await fetch(`http://127.0.0.1:${otherPorts(port).http}/metrics`)).text()
  const gauge = (name: string) => Number(new RegExp(`^${name} (.+)$`, 'm').exec(metrics)?.[1])
  return {
    ...memory(pid),
    heapBytes: gauge('process_heap_bytes'),
    sharePartitions: gauge('samsa_share_partitions'),
  }
}

/** Time from the urgent record's send() to its arrival at a worker that polls single records. */
const measureUrgent: Measure = async (client) => {
  const [topic, backlog] = ['long', Number(options.records)]
  await createTopic(port, topic, { partitions: 1, replicas: 1 })
  await setConfig(
    port,
    { resourceType: topicResource, resourceName: topic },
    'queue.enable',
    'true',
  )
  const producer = client.producer()
  const value = Buffer.alloc(Number(options['record-bytes']), 'ordinary ')
  const sendUrgent = async (records: Records) => {
    const sinceMs = performance.now()
    const { offset } = await producer.send({ topic, value, headers: { 'x-priority': '9' } })
    for (let before = 0; ; before++) {
      const record = await next(records)
      const ms = performance.now() - sinceMs
      await record.acknowledge()
      if (record.offset === offset) return { ms, before }
    }
  }
  const show = (what: string, { ms, before }: { ms: number; before: number }) =>
    console.log(`${what}: ${ms.toFixed(1)} ms, after ${before} other records`)
  const idle = await work(client, 'idle', topic, 1)
  await sendUrgent(idle)
  for (let sent = 0; sent < backlog; sent += sentAtOnce) {
    const length = Math.min(sentAtOnce, backlog - sent)
    await Promise.all(Array.from({ length }, () => producer.send({ topic, value })))
  }
  show(`first urgent record behind ${backlog}`, await sendUrgent(idle))
  // A new group, like a new leader, has yet to search the log for urgent records.
  const late = await work(client, 'late', topic, 1)
  await (await next(late)).acknowledge()
  show('for a group that has just begun', await sendUrgent(late))
  await late.return()
  const times: number[] = []
  for (let count = 0; count < urgentRecords; count++) times.push((await sendUrgent(idle)).ms)
  times.sort((a, b) => a - b)
  const [median, longest] = [times[urgentRecords / 2], times.at(-1)]
  console.log(`${urgentRecords} more: p50 ${median?.toFixed(1)} ms, max ${longest?.toFixed(1)} ms`)
}

const chosen = Object.entries({ memory: measureMemory, urgent: measureUrgent }).filter(
  ([name]) => name === (options.only ?? name),
)
if (options.help || chosen.length === 0) {
  console.log(help)
  process.exitCode = options.help ? 0 : 2
} else {
  for (const [, measure] of chosen) await onNewNode(measure)
  console.log(`load average ${loadavg()[0]?.toFixed(1)}`)
}
