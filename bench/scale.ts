// `npm run bench -- scale`: what one node costs with many partitions, consumers or groups, idle or
// active, with a consumer that is far behind, after a crash, and with many commits to load.
// Prints figures, and fails only if the node refuses a request.

import { execFileSync } from 'node:child_process'
import { appendFileSync, globSync, mkdirSync, rmSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { KafkaClient } from '../test/support/kafka-client.ts'
import { bystanderTimes } from './bystander.ts'
import { firstResponse } from './first-response.ts'
import { cpuSince, cpuTime, memory } from './process-stats.ts'
import type { Server } from './processes.ts'
import { quantile } from './ready-requests.ts'
import { measureChanges } from './scale-changes.ts'
import {
  catchUp,
  consumer,
  fillBytes,
  fillOffsets,
  fillPartitions,
  member,
  type Step,
  untilServed,
  writeAndRead,
} from './scale-clients.ts'
import { measureSaturated } from './scale-saturated.ts'
import { samsaConfig, systems } from './systems.ts'
import { createTopic, deleteTopic } from './topics.ts'

const help = `usage: npm run bench -- scale [options]

Measures one node, built from this checkout. A count of 0 skips its rows.
The scrubber is off: its hourly round would begin with the idle measurement.

  --consumers N    consumers of one partition each, in long polls of 500 ms (2000)
  --groups N       classic groups of one member; a heartbeat and a commit every 3 s (1000)
  --partitions N   partitions of one record each: shutdown, the next start, idle cost, and
                   one consumer of half of them, with a fetch session (10000)
  --topics N       topics of one partition that are created, get a new default config, and have
                   their records deleted: the time of each, and a producer's longest wait (5000)
  --active N       partitions that get records of 100 B in turn, each read at once, 100 partitions
                   a request: CPU time per record, also with a tenth and a hundredth of them (5000)
  --saturated N    partitions in a Fetch and in a Metadata response while 100 producers saturate
                   the node: the time of each, and a producer's wait (2000)
  --behind-gb X    a consumer that begins X GB behind in one partition, after a restart of the
                   node, beside one that begins a tenth of that behind, at most 1 GB: CPU-s per GB
                   and time to the first record. Needs X GB of disk; the page cache is left as it
                   is (10)
  --crash-gb X     a start after kill -9 with X GB in the active segments of 100 partitions, without
                   and with recovery snapshots; the segments are dropped from the page cache (10)
  --offsets N      offsets that 200 groups have committed, which the node loads after a restart as
                   after an election: the time that takes, and a producer's waits (5000000)
  --seconds N      length of each other measurement, and of the warm-up before it (10)
  --port P         also uses P+100 and P+300 (12000)
  --data-dir DIR   (bench/data)`

const { values: options } = parseArgs({
  options: {
    consumers: { type: 'string', default: '2000' },
    groups: { type: 'string', default: '1000' },
    partitions: { type: 'string', default: '10000' },
    topics: { type: 'string', default: '5000' },
    active: { type: 'string', default: '5000' },
    saturated: { type: 'string', default: '2000' },
    'behind-gb': { type: 'string', default: '10' },
    'crash-gb': { type: 'string', default: '10' },
    offsets: { type: 'string', default: '5000000' },
    seconds: { type: 'string', default: '10' },
    port: { type: 'string', default: '12000' },
    'data-dir': { type: 'string', default: 'bench/data' },
    help: { type: 'boolean', default: false },
  },
})
const consumerCount = numberOf('consumers')
const groupCount = numberOf('groups')
const partitionCount = numberOf('partitions')
const topicCount = numberOf('topics')
const activeCount = numberOf('active')
const saturatedCount = numberOf('saturated')
const behindBytes = numberOf('behind-gb', { isWhole: false }) * 1e9
const crashBytes = numberOf('crash-gb', { isWhole: false }) * 1e9
const offsetCount = numberOf('offsets')
const measuredMs = numberOf('seconds') * 1000
const port = numberOf('port')
const paths = { port, dir: join(options['data-dir'], 'scale'), nodeFlags: [] }
const sharedPartitions = 6
const crashedPartitions = 100
const committingGroups = 200

function numberOf(name: keyof typeof options, { isWhole = true } = {}): number {
  const value = Number(options[name])
  if ((isWhole ? Number.isInteger(value) : Number.isFinite(value)) && value >= 0) return value
  console.error(`--${name} takes a ${isWhole ? 'whole number' : 'number'}, 0 or more\n\n${help}`)
  return process.exit(2)
}

async function main(): Promise<void> {
  try {
    await prepareEmptyNode()
    await withNode(measureClients)
    // Before the many partitions, which would slow its restarts.
    if (behindBytes > 0) await measureBehind()
    if (partitionCount > 0) await measurePartitions()
    if (topicCount > 0) await onEmptyNode(() => measureChanges(port, topicCount))
    if (saturatedCount > 0) await onEmptyNode(() => measureSaturated(port, saturatedCount))
    if (activeCount > 0) await measureActive()
    if (crashBytes > 0) await measureCrash()
    // Last, because every later start would load these offsets, too.
    if (offsetCount > 0) await measureLoading()
    console.log(`${systems.samsa.title}, load average ${loadavg()[0]?.toFixed(1)}`)
  } finally {
    rmSync(paths.dir, { recursive: true, force: true })
  }
}

async function prepareEmptyNode(): Promise<void> {
  rmSync(paths.dir, { recursive: true, force: true })
  mkdirSync(paths.dir, { recursive: true })
  await systems.samsa.prepare(paths)
  appendFileSync(samsaConfig(paths, 1), 'samsa.log.scrub.bytes.per.second=0\n')
}

async function withNode<T>(use: (server: Server) => Promise<T>): Promise<T> {
  const [server] = systems.samsa.start(paths)
  try {
    await firstResponse(port, server.assertRuns)
    return await use(server)
  } finally {
    await server.stop()
  }
}

async function filledTopic(name: string, partitions: number): Promise<string> {
  const { topicId } = await createTopic(port, name, { partitions, replicas: 1 })
  const client = await KafkaClient.connect({ port })
  await fillPartitions(client, name, partitions)
  await client.close()
  return topicId
}

async function measureClients(server: Server): Promise<void> {
  const topicId = await filledTopic('shared', sharedPartitions)
  await withClients(
    consumerCount,
    (client, index) => consumer(client, topicId, [index % sharedPartitions]),
    () => report(server, `${consumerCount} consumers in long polls`),
  )
  await withClients(
    groupCount,
    (client, index) => member(client, { groupId: `group-${index}`, topic: 'shared' }),
    () => report(server, `${groupCount} groups`),
  )
}

/** Each consumer gets a node that has just started, so that neither finds it warmer. */
async function measureBehind(): Promise<void> {
  const name = 'behind'
  const { topicId, endOffset } = await withNode(async () => {
    const { topicId } = await createTopic(port, name, { partitions: 1, replicas: 1 })
    const client = await KafkaClient.connect({ port })
    const endOffset = await fillBytes(client, name, behindBytes)
    await client.close()
    return { topicId, endOffset }
  })
  for (const share of [Math.min(0.1, 1e9 / behindBytes), 1]) {
    await withNode(async ({ pid }) => {
      const client = await KafkaClient.connect({ port })
      const offsets = { from: Math.floor(endOffset * (1 - share)), to: endOffset }
      const before = cpuTime(pid)
      const { bytes, firstRecordMs } = await catchUp(client, topicId, offsets)
      const { userSeconds, systemSeconds } = cpuSince(pid, before)
      await client.close()
      const gb = bytes / 1e9
      const cost = `${(userSeconds / gb).toFixed(2)} + ${(systemSeconds / gb).toFixed(2)}`
      const first = `first record after ${firstRecordMs.toFixed(0)} ms`
      console.log(`a consumer ${gb.toFixed(2)} GB behind: ${cost} CPU-s per GB, ${first}`)
    })
  }
  await withNode(() => deleteTopic(port, name))
}

async function measureCrash(): Promise<void> {
  await prepareEmptyNode()
  const name = 'crashed'
  const filesOf = (pattern: string) => globSync(`${paths.dir}/**/${name}-*/${pattern}`)
  const configure = (line: string) =>
    appendFileSync(samsaConfig(paths, 1), `samsa.log.recovery.snapshot.${line}\n`)
  configure('interval.ms=86400000')
  await withNode(async (server) => {
    await createTopic(port, name, { partitions: crashedPartitions, replicas: 1 })
    const client = await KafkaClient.connect({ port })
    for (let index = 0; index < crashedPartitions; index++) {
      await fillBytes(client, name, crashBytes / crashedPartitions, index)
    }
    await client.close()
    await server.kill()
  })
  configure('interval.ms=1000')
  configure('min.bytes=1')
  for (const title of ['without', 'with']) {
    for (const path of filesOf('*.{log,index,timeindex}')) {
      execFileSync('dd', [
        `of=${path}`,
        'oflag=nocache',
        'conv=notrunc,fdatasync',
        'count=0',
        'status=none',
      ])
    }
    await withNode(async (server) => {
      console.log(
        `${crashBytes / 1e9} GB, start after kill -9 ${title} snapshots: ${startOf(server)}`,
      )
      while (filesOf('recovery-snapshot').length < crashedPartitions) {
        server.assertRuns()
        await delay(100)
      }
      await server.kill()
    })
  }
}

function startOf(server: Server): string {
  const seconds = ((performance.now() - server.startedAtMs) / 1000).toFixed(1)
  const { userSeconds, systemSeconds } = cpuTime(server.pid)
  return `${seconds} s, ${userSeconds} + ${systemSeconds} CPU-s`
}

async function measureLoading(): Promise<void> {
  await prepareEmptyNode()
  const [topic, partitions] = ['committed', 20]
  const groupIds = Array.from({ length: committingGroups }, (_, index) => `committing-${index}`)
  const place = await withNode(async () => {
    const created = await createTopic(port, topic, { partitions, replicas: 1 })
    const client = await KafkaClient.connect({ port })
    await fillOffsets(client, groupIds, { topic, partitions, count: offsetCount })
    await client.close()
    return created
  })
  await withNode(async () => {
    const beganMs = performance.now()
    const client = await KafkaClient.connect({ port })
    const waitsMs = await bystanderTimes(place, () => untilServed(client, groupIds))
    const seconds = ((performance.now() - beganMs) / 1000).toFixed(1)
    await client.close()
    const [median, p99, longest] = [0.5, 0.99, 1].map((at) => quantile(waitsMs, at).toFixed(0))
    const waits = `a producer waits ${median} ms (median), ${p99} (p99), ${longest} (longest)`
    console.log(`${offsetCount} committed offsets: all groups served after ${seconds} s; ${waits}`)
  })
}

async function measurePartitions(): Promise<void> {
  const half = Array.from({ length: Math.ceil(partitionCount / 2) }, (_, index) => index)
  const { topicId, filledMs } = await withNode(async () => {
    if (partitionCount > 1) await filledTopic('unread', partitionCount - half.length)
    return { topicId: await filledTopic('read', half.length), filledMs: performance.now() }
  })
  const stopSeconds = ((performance.now() - filledMs) / 1000).toFixed(1)
  console.log(`${partitionCount} partitions with unflushed records, shutdown: ${stopSeconds} s`)
  await withNode(async (server) => {
    console.log(`${partitionCount} partitions, start to first answer: ${startOf(server)}`)
    await report(server, `${partitionCount} partitions, idle`)
    await withClients(
      1,
      (client) => consumer(client, topicId, half),
      () => report(server, `the same with a consumer of ${half.length}`),
    )
  })
}

async function onEmptyNode(measure: () => Promise<void>): Promise<void> {
  await prepareEmptyNode()
  await withNode(measure)
}

async function measureActive(): Promise<void> {
  for (const divisor of [100, 10, 1]) {
    const [name, count] = ['active', Math.ceil(activeCount / divisor)]
    await prepareEmptyNode()
    await withNode(async ({ pid }) => {
      const topic = { name, count, topicId: await filledTopic(name, count) }
      const client = await KafkaClient.connect({ port })
      let offset = 1
      const run = async () => {
        const endMs = performance.now() + measuredMs
        do await writeAndRead(client, topic, offset++)
        while (performance.now() < endMs)
      }
      await run()
      const [from, before] = [offset, cpuTime(pid)]
      await run()
      const { userSeconds, systemSeconds } = cpuSince(pid, before)
      await client.close()
      const each = (seconds: number) => ((seconds * 1e6) / ((offset - from) * count)).toFixed(0)
      const cost = `${each(userSeconds)} + ${each(systemSeconds)} CPU-µs per record`
      console.log(`${count} active partitions: ${cost}, ${memory(pid).residentMb.toFixed(0)} MB`)
    })
  }
}

/** Each client has its own connection, and repeats its step until `during` has ended. */
async function withClients(
  count: number,
  begin: (client: KafkaClient, index: number) => Promise<Step>,
  during: () => Promise<void>,
): Promise<void> {
  if (count === 0) return
  const end = new AbortController()
  const repeat = async (client: KafkaClient, step: Step) => {
    while (!end.signal.aborted) await step()
    await client.close()
  }
  const running: Promise<void>[] = []
  for (let index = 0; index < count; index++) {
    const client = await KafkaClient.connect({ port })
    running.push(repeat(client, await begin(client, index)))
  }
  await Promise.all([during().finally(() => end.abort()), ...running])
}

async function report({ pid }: Server, title: string): Promise<void> {
  await delay(measuredMs)
  const before = cpuTime(pid)
  const fromMs = performance.now()
  await delay(measuredMs)
  const { userSeconds, systemSeconds } = cpuSince(pid, before)
  const cost = ((userSeconds + systemSeconds) * 1e6) / (performance.now() - fromMs)
  const { residentMb } = memory(pid)
  console.log(`${title}: ${cost.toFixed(0)} ms of CPU a second, ${residentMb.toFixed(0)} MB`)
}

if (options.help) console.log(help)
else await main()
