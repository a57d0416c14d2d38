// `npm run bench -- mirror`: how fast a mirror catches up with Apache Kafka, beside a consumer that
// reads the same records, and its processor time beside MirrorMaker 2's into the same kind of node.
// Each copy is timed from its first tenth on, so that no start counts.

import { parseArgs } from 'node:util'
import { parseAddresses } from '../kafka-client/addresses.ts'
import { Cluster as Client } from '../kafka-client/cluster.ts'
import { latestTimestamp, listOffsets } from '../kafka-client/records/offsets.ts'
import { samsaOutput } from '../test/support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../test/support/conformance/cluster.ts'
import { startMirror } from '../test/support/conformance/connect-worker.ts'
import { waitFor } from '../test/support/conformance/wait.ts'
import { brokerHeap, requireJars } from './java.ts'
import { consume, produce } from './perf-tools.ts'
import { cpuTime, sumCpu } from './process-stats.ts'
import { createTopic } from './topics.ts'

const { values } = parseArgs({
  options: { records: { type: 'string', default: '2000000' }, help: { type: 'boolean' } },
})
const records = Number(values.records)
const recordBytes = 1024
const partitions = 6
const topic = 'mirrored'

async function copyingInto({ bootstrap }: Cluster, name: string, pids: readonly number[]) {
  const { signal } = new AbortController()
  const client = new Client({
    bootstrap: parseAddresses(bootstrap),
    requestTimeoutMs: 5_000,
    signal,
  })
  const queries = Array.from({ length: partitions }, (_, partition) => ({
    topic: name,
    partition,
    timestamp: latestTimestamp,
  }))
  const reaches = (wanted: number) => {
    const probe = async () => {
      const ends = await listOffsets(client, queries).catch(() => [])
      const count = ends.reduce((sum, { offset }) => sum + offset, 0)
      const { userSeconds, systemSeconds } = sumCpu(pids.map(cpuTime))
      return count >= wanted && { count, atMs: performance.now(), cpu: userSeconds + systemSeconds }
    }
    return waitFor(probe, { what: `${wanted} records`, timeoutMs: 900_000, everyMs: 100 })
  }
  const [first, last] = [await reaches(records / 10), await reaches(records)]
  client.close()
  const count = last.count - first.count
  const rate = (1000 * count) / (last.atMs - first.atMs)
  return { rate, cpuPerGb: (last.cpu - first.cpu) / ((count * recordBytes) / 1e9) }
}

async function withNode<T>(
  kind: 'kafka' | 'samsa',
  work: (node: Cluster) => Promise<T>,
): Promise<T> {
  const node = await startCluster({ kind, nodes: 1 })
  try {
    return await work(node)
  } finally {
    await node.close()
  }
}

async function measure(source: Cluster): Promise<void> {
  const { port, bootstrap, first } = source
  const place = await createTopic(port, topic, { partitions, replicas: 1 })
  const load = { port, topic, place, records, recordBytes, dir: first.dir }
  console.error(`writing and reading ${records} records of ${recordBytes} bytes`)
  await produce(load)
  const { recordsPerSecond: consumed = Number.NaN } = await consume(load)
  console.log(`Kafka's consumer: ${Math.round(consumed)} records/s`)
  const print = (name: string, { rate, cpuPerGb }: { rate: number; cpuPerGb: number }) => {
    const ratio = (rate / consumed).toFixed(2)
    console.log(
      `${name}: ${Math.round(rate)} records/s (${ratio} times), ${cpuPerGb.toFixed(2)} CPU-s/GB`,
    )
  }
  await withNode('samsa', async (target) => {
    await samsaOutput(target.port, [
      'mirror',
      'create',
      'bench',
      '--source',
      bootstrap,
      '--execute',
    ])
    print('a mirror', await copyingInto(target, topic, [target.pid]))
  })
  await withNode('samsa', async (target) => {
    const maker = startMirror({
      dir: first.dir,
      source: { alias: 'east', bootstrap },
      target: { alias: 'west', bootstrap: target.bootstrap },
      flags: brokerHeap,
      settings: { 'offset.lag.max': '100' },
    })
    const copying = copyingInto(target, `east.${topic}`, [target.pid, maker.pid])
    try {
      print('MirrorMaker 2 and its target', await copying)
    } finally {
      await maker.kill9()
    }
  })
}

if (values.help) console.log('Usage: npm run bench -- mirror [--records 2000000]')
else {
  requireJars()
  await withNode('kafka', measure)
}
