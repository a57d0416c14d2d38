// `npm run bench -- balance`: how well three nodes spread a skewed load by themselves. A tenth of
// the partitions, all led by one broker, get nine tenths of the requests, at a fixed rate. The
// processor time of the main threads comes from the kernel, not from the brokers.

import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Cluster } from '@samsa/kafka-client/cluster'
import { describeLoad } from '@samsa/kafka-client/nodes/load'
import { changeConfigs } from '@samsa/kafka-client/topics/configs'
import { startCluster } from '../test/support/conformance/cluster.ts'
import { createTopicAt } from '../test/support/topics.ts'
import { mainThreadSeconds } from './process-stats.ts'
import { produceFrame, ReadyConnection } from './ready-requests.ts'

const skewMax = 1.2
const help = `The busiest broker's processor time against the mean, before and after the cluster has
spread its load. Needs Linux. Exits with 1 if it ends above ${skewMax}.

Usage: npm run bench -- balance [options]

  --rate N            requests per second, each with one record (default 4000)
  --record-bytes N    (default 1024)
  --busy-percent N    samsa.balance.busy.percent; 80 needs four cores, and a rate that fills one
                      (default 25)
  --seconds N         of each phase: warming up, before, spreading, after (default 30)`

const { values: options } = parseArgs({
  options: {
    rate: { type: 'string', default: '4000' },
    'record-bytes': { type: 'string', default: '1024' },
    'busy-percent': { type: 'string', default: '25' },
    seconds: { type: 'string', default: '30' },
    help: { type: 'boolean', default: false },
  },
})
if (options.help) {
  console.log(help)
  process.exit(0)
}

const partitions = 120
const phaseMs = Number(options.seconds) * 1000
/** A broker that falls behind gets no more than this on a connection. */
const underWayMax = 100

const configs = {
  'samsa.balance.mode': 'off',
  'samsa.balance.busy.percent': options['busy-percent'],
  // Four steps fit into a phase.
  'samsa.balance.interval.ms': String(Math.round(phaseMs / 36)),
}
const nodes = await startCluster({ kind: 'samsa', nodes: 3, configs })
const { signal } = new AbortController()
const client = new Cluster({ bootstrap: nodes.nodes, requestTimeoutMs: 30_000, signal })
const connections = new Map<number, ReadyConnection>()
let responses = 0
const stopping = new AbortController()

/** Connects to the partition's leader, and again whenever that changes. */
async function connect(index: number): Promise<void> {
  connections.delete(index)
  if (stopping.signal.aborted) return
  const [topic] = await client.refresh(['skewed'])
  const { port } = nodes.node(topic?.partitions[index]?.leader ?? 1)
  // A failure to connect ends the bench.
  const handlers = { onResponse: () => responses++, onError: () => void connect(index) }
  connections.set(index, await ReadyConnection.open(port, handlers))
}

async function generate(): Promise<void> {
  const topic = await client.topic('skewed')
  const frames = topic.partitions.map(({ index }) =>
    produceFrame(topic.id, index, Number(options['record-bytes'])),
  )
  const indexes = topic.partitions.map(({ index }) => index)
  const ofFirst = indexes.filter((index) => topic.partitions[index]?.leader === 1)
  const hot = ofFirst.slice(0, partitions / 10)
  const cold = indexes.filter((index) => !hot.includes(index))
  for (const index of indexes) await connect(index)
  const beganMs = performance.now()
  for (let sent = 0; !stopping.signal.aborted; await delay(1)) {
    for (; sent < ((performance.now() - beganMs) / 1000) * Number(options.rate); sent++) {
      const among = sent % 10 === 0 ? cold : hot
      const index = among[Math.floor(Math.random() * among.length)] ?? 0
      const [connection, frame] = [connections.get(index), frames[index]]
      if (connection && frame && connection.underWay < underWayMax) connection.send(frame)
    }
  }
}

const mainThreadMs = ({ pid }: { pid: number }) => 1000 * mainThreadSeconds(pid)

async function measure(phase: string): Promise<number> {
  const [before, responsesBefore] = [nodes.nodes.map(mainThreadMs), responses]
  await delay(phaseMs)
  const cpu = nodes.nodes.map((node, at) => (mainThreadMs(node) - (before[at] ?? 0)) / phaseMs)
  const skew = Math.max(...cpu) / (cpu.reduce((a, b) => a + b) / cpu.length)
  const cores = cpu.map((one) => one.toFixed(3)).join(' ')
  const rate = Math.round((responses - responsesBefore) / (phaseMs / 1000))
  console.log(`${phase}: ${cores} cores, ${skew.toFixed(2)} times the mean, ${rate} requests/s`)
  return skew
}

try {
  await createTopicAt(nodes.port, 'skewed', { partitions, replicationFactor: 3 })
  const generating = generate()
  await delay(phaseMs)
  await measure('before')
  const mode = [{ name: 'samsa.balance.mode', value: 'leaders' }]
  await changeConfigs(client, { type: 'broker', name: '' }, mode)
  await delay(phaseMs)
  if ((await measure('after')) > skewMax) process.exitCode = 1
  console.log((await describeLoad(client))?.status?.message)
  stopping.abort()
  await generating
} finally {
  stopping.abort()
  for (const connection of connections.values()) connection.close()
  client.close()
  await nodes.close()
}
