// `npm run bench -- held`: what delayed records cost, and how punctual they are.

import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { delayHeaders } from '@samsa/proto/record/delay'
import { TestBed } from '../test/support/chaos/test-bed.ts'
import { bystanderTimes, javaBystander } from './bystander.ts'
import { firstResponse } from './first-response.ts'
import { type Arrivals, HeldLoad, laterTopic } from './held-load.ts'
import { warmPageCache } from './page-cache.ts'
import { cpuSince, cpuTime, memory } from './process-stats.ts'
import type { Server } from './processes.ts'
import { quantile } from './ready-requests.ts'
import { systems } from './systems.ts'
import { createTopic } from './topics.ts'

const help = `What delayed records cost, and how punctual they are. Nothing fails by its figures.

Usage: npm run bench -- held [options]

  --rows NAME,...  by default all:
    memory         10 million wait: memory, and the time of a restart (12 GB of disk)
    steady         5,000 fall due each second, in the order in which they were sent
    shuffled       the same in random order
    burst          a million fall due within a second, beside a minimal producer
    burst-java     the same beside Kafka's producer (needs \`npm run setup -- java\`)
    cancel         200,000 are cancelled by name
    faults         a million of 100 bytes on three nodes; the leader's clock is 5 s ahead, and the
                   leader is killed while they fall due
  --scale X        share of these numbers of records (default 1)
  --bytes N        size of a value (default 1024)
  --linger-ms N    of Kafka's producer (default 5, as its own)
  --port P         first of the ports used (default 12000)
  --data-dir DIR   where the node keeps its data (default bench/data)`

const { values: options } = parseArgs({
  options: {
    rows: { type: 'string', default: 'memory,steady,shuffled,burst,burst-java,cancel,faults' },
    scale: { type: 'string', default: '1' },
    bytes: { type: 'string', default: '1024' },
    'linger-ms': { type: 'string', default: '5' },
    port: { type: 'string', default: '12000' },
    'data-dir': { type: 'string', default: 'bench/data' },
    help: { type: 'boolean', default: false },
  },
})
const port = Number(options.port)
const paths = { port, dir: join(options['data-dir'], 'held-records'), nodeFlags: [] }
const { deliverAt, delayMs, id, cancel } = delayHeaders
const hourMs = 3_600_000
/** Time before a burst, in which the bystander's latency is measured without load. */
const quietMs = 10_000
const javaWarmUpMs = 15_000
/** Longer than a burst takes. */
const javaBesideMs = 25_000

function sized(records: number, bytes = Number(options.bytes)) {
  return { records: Math.ceil(records * Number(options.scale)), bytes }
}

/** A time by which this many records will have been sent and indexed. */
function afterSending(records: number): number {
  return Date.now() + 3_000 + records / 40
}

function until(wallMs: number): Promise<void> {
  if (Date.now() > wallMs) console.log('  the machine is too slow: records were due when sent')
  return delay(Math.max(0, wallMs - Date.now()))
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return (performance.now() - startMs) / 1000
}

interface Node {
  server: Server
  readonly load: HeldLoad
}

async function onNode(measure: (node: Node) => Promise<void>): Promise<void> {
  rmSync(paths.dir, { recursive: true, force: true })
  mkdirSync(paths.dir, { recursive: true })
  await systems.samsa.prepare(paths)
  const node = { server: systems.samsa.start(paths)[0], load: new HeldLoad(`127.0.0.1:${port}`) }
  try {
    await firstResponse(port, node.server.assertRuns)
    await node.load.createTopics()
    await measure(node)
  } finally {
    node.load.close()
    await node.server.stop()
    rmSync(paths.dir, { recursive: true, force: true })
  }
}

async function measureMemory(node: Node): Promise<void> {
  const { load } = node
  const resident = () => memory(node.server.pid).residentMb.toFixed(0)
  let held = 0
  for (const size of [{ records: 1, bytes: 1 }, sized(10_000_000)]) {
    await load.send(size, () => ({ [delayMs]: hourMs + Math.random() * 23 * hourMs }))
    held += size.records
    await load.untilHeld(held)
    console.log(`  ${held} held: ${resident()} MB right after sending`)
    await node.server.stop()
    const seconds = await secondsOf(async () => {
      node.server = systems.samsa.start(paths)[0]
      await firstResponse(port, node.server.assertRuns)
      await load.untilHeld(held)
    })
    console.log(`  ${held} held: a start takes ${seconds.toFixed(2)} s, then ${resident()} MB`)
  }
}

async function measureSteady({ load, server }: Node, isShuffled: boolean): Promise<void> {
  const size = sized(100_000)
  const fromMs = afterSending(size.records)
  await load.send(size, (number) => ({
    [deliverAt]: fromMs + (isShuffled ? Math.random() * size.records : number) / 5,
  }))
  const before = cpuTime(server.pid)
  const [arrivals] = await Promise.all([load.receive(size.records), until(fromMs)])
  report(arrivals)
  const { userSeconds, systemSeconds } = cpuSince(server.pid, before)
  console.log(`  ${(((userSeconds + systemSeconds) / size.records) * 1e6).toFixed(0)} CPU-µs each`)
}

async function measureBurst({ load }: Node, isJava: boolean): Promise<void> {
  const size = sized(1_000_000)
  const other = await createTopic(port, 'other', { partitions: 1, replicas: 1 })
  await warmPageCache(paths.dir, 5 * size.records * size.bytes)
  const fromMs = afterSending(size.records) + quietMs + (isJava ? javaWarmUpMs : 0)
  const times = { endMs: fromMs + javaBesideMs, lingerMs: Number(options['linger-ms']) }
  const byJava = isJava ? javaBystander(port, 'other', times) : null
  await load.send(size, (number) => ({ [deliverAt]: fromMs + (1_000 * number) / size.records }))
  await until(fromMs - quietMs)
  let endMs = 0
  const delivered = async () => {
    await load.untilHeld(0)
    endMs = Date.now()
  }
  let alone: Float64Array
  let beside: Float64Array
  if (byJava === null) {
    alone = await bystanderTimes(other, () => until(fromMs))
    beside = await bystanderTimes(other, delivered)
  } else {
    const [timesIn] = await Promise.all([byJava, until(fromMs).then(delivered)])
    alone = timesIn(fromMs - quietMs, fromMs)
    beside = timesIn(fromMs, endMs)
  }
  const p99 = (times: Float64Array) => quantile(times, 0.99).toFixed(2)
  console.log(`  ${size.records} delivered in ${((endMs - fromMs) / 1000).toFixed(1)} s`)
  console.log(`  another producer's p99: ${p99(alone)} ms before, ${p99(beside)} ms meanwhile`)
}

async function measureCancels({ load }: Node): Promise<void> {
  const size = sized(200_000)
  await load.send(size, (number) => ({ [delayMs]: hourMs, [id]: number }))
  await load.untilHeld(size.records)
  const seconds = await secondsOf(async () => {
    await load.send({ ...size, bytes: 0 }, (number) => ({ [cancel]: 1, [id]: number }))
    await load.untilHeld(0)
  })
  console.log(`  ${(size.records / seconds).toFixed(0)} cancels a second`)
}

async function measureFaults(): Promise<void> {
  const size = sized(1_000_000, 100)
  const spanMs = size.records / 25
  const bed = await TestBed.start({ nodes: 3 })
  const load = new HeldLoad(bed.cluster.bootstrap)
  try {
    await load.createTopics()
    const [partition] = await bed.admin.partitions(laterTopic)
    const leader = bed.cluster.node(partition?.leader ?? -1)
    bed.shiftClock(leader.id, 5_000)
    const fromMs = afterSending(size.records)
    await load.send(size, (number) => ({ [deliverAt]: fromMs + (spanMs * number) / size.records }))
    const killed = until(fromMs + spanMs / 2).then(() => leader.kill9())
    const [arrivals] = await Promise.all([load.receive(size.records), killed])
    report(arrivals)
  } finally {
    load.close()
    await bed.close()
  }
}

function report({ lateMs, lost, twice }: Arrivals): void {
  const early = lateMs.filter((ms) => ms < 0).length
  const [p50, p99] = [quantile(lateMs, 0.5), quantile(lateMs, 0.99)]
  console.log(`  ${lateMs.length} arrived: ${early} early, ${lost} lost, ${twice} twice`)
  console.log(`  late by p50 ${p50} ms, p99 ${p99} ms, at most ${lateMs.at(-1)} ms`)
}

const rows: Record<string, () => Promise<void>> = {
  memory: () => onNode(measureMemory),
  steady: () => onNode((node) => measureSteady(node, false)),
  shuffled: () => onNode((node) => measureSteady(node, true)),
  burst: () => onNode((node) => measureBurst(node, false)),
  'burst-java': () => onNode((node) => measureBurst(node, true)),
  cancel: () => onNode(measureCancels),
  faults: measureFaults,
}

if (options.help) console.log(help)
for (const name of options.help ? [] : options.rows.split(',')) {
  const measure = rows[name]
  if (measure === undefined) throw new Error(`there is no row '${name}': --help lists them`)
  console.log(name)
  await measure()
}
