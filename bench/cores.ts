// `npm run bench -- cores`: whether more brokers in each node carry more. Each broker's main thread
// is held to the same fraction of a core, so that a small machine can stand for a large one.

import { mkdirSync, mkdtempSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Cluster } from '@samsa/kafka-client/cluster'
import { startCluster } from '../test/support/conformance/cluster.ts'
import { certificatePath } from '../test/support/tls/certificates.ts'
import { createTopicAt } from '../test/support/topics.ts'
import { printMachine } from './micro.ts'
import { cpuSeconds, mainThreadSeconds } from './process-stats.ts'
import { produceFrame, ReadyConnection } from './ready-requests.ts'
import { samsaNodeSettings } from './tls-setup.ts'

const help = `Three nodes with one broker each, and then with more. Producers send records of 1 KiB
over TLS to 18 partitions with three replicas. Needs root, and the cpu controller of cgroups v1.

Usage: npm run bench -- cores [options]

  --brokers N,...     in each node (default 1,3)
  --core-percent N    of a core, for each main thread (default 8)
  --batch N           records in a request (default 120)
  --warm-mb N         that each broker leads before the limit is set (default 1000)
  --seconds N         of the measurement (default 20)`

const { values: options } = parseArgs({
  options: {
    brokers: { type: 'string', default: '1,3' },
    'core-percent': { type: 'string', default: '8' },
    batch: { type: 'string', default: '120' },
    'warm-mb': { type: 'string', default: '1000' },
    seconds: { type: 'string', default: '20' },
    help: { type: 'boolean', default: false },
  },
})
const [partitions, recordBytes, inFlight] = [18, 1024, 5]
const count = Number(options.batch)
const quota = Number(options['core-percent']) / 100
/** Short, or the replicas of a batch would wait for each other's next turn. */
const periodUs = 25_000

/** Returns the function that lifts the limit. */
function limit(pid: number): () => void {
  const [root, group] = ['/sys/fs/cgroup/cpu', `/sys/fs/cgroup/cpu/samsa-cores-${pid}`]
  mkdirSync(group)
  writeFileSync(join(group, 'cpu.cfs_period_us'), String(periodUs))
  writeFileSync(join(group, 'cpu.cfs_quota_us'), String(Math.round(quota * periodUs)))
  writeFileSync(join(group, 'tasks'), String(pid))
  return () => {
    // With the threads that it has started meanwhile.
    for (const thread of readFileSync(join(group, 'tasks'), 'utf8').split('\n').filter(Boolean)) {
      writeFileSync(join(root, 'tasks'), thread)
    }
    rmdirSync(group)
  }
}

async function startNodes(brokers: number, dir: string) {
  const keys = await samsaNodeSettings(dir, [1, 2, 3], brokers)
  return await startCluster({
    kind: 'samsa',
    nodes: 3,
    brokers,
    listeners: { SSL: 'SSL', CONTROLLER: 'SSL' },
    configs: {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': certificatePath('server'),
      'samsa.balance.mode': 'off',
      // A thread that waits for its turn is not dead.
      'broker.session.timeout.ms': '9000',
    },
    place: (id) => ({
      configs: Object.fromEntries((keys[id - 1] ?? []).map((line) => line.split('='))),
    }),
  })
}

async function measure(brokers: number) {
  await using stack = new AsyncDisposableStack()
  const dir = stack.adopt(mkdtempSync(join(tmpdir(), 'cores-')), (one) =>
    rmSync(one, { recursive: true }),
  )
  const nodes = stack.adopt(await startNodes(brokers, dir), (one) => one.close())
  const { signal } = new AbortController()
  const client = new Cluster({ bootstrap: nodes.nodes, requestTimeoutMs: 30_000, signal })
  stack.defer(() => client.close())
  await createTopicAt(nodes.port, 'cores', { partitions, replicationFactor: 3 })
  const topic = await client.topic('cores')
  let bytes = 0
  for (const { index, leader } of topic.partitions) {
    const frame = produceFrame(topic.id, index, recordBytes, { count })
    const onResponse = (connection: ReadyConnection) => {
      bytes += count * recordBytes
      connection.send(frame)
    }
    const onError = (error: Error) => {
      throw error
    }
    const node = nodes.nodeOf(leader)
    const step = (node.brokers.find(({ id }) => id === leader)?.port ?? 0) - node.port
    const port = Number(node.bootstrapOf('SSL').split(':')[1]) + step
    const ca = readFileSync(certificatePath('ca'))
    const connection = await ReadyConnection.open(port, { onResponse, onError }, ca)
    stack.defer(() => connection.close())
    while (connection.underWay < inFlight) connection.send(frame)
  }
  const pids = nodes.all.flatMap((one) => (brokers === 1 ? one.pid : [...one.brokerPids.values()]))
  const isWarm = () => bytes >= pids.length * Number(options['warm-mb']) * 1e6
  while (!isWarm()) await delay(100)
  for (const pid of pids) stack.defer(limit(pid))
  await delay(3_000)
  const sample = () => {
    const all = pids.reduce((sum, pid) => sum + cpuSeconds(pid), 0)
    return { bytes, all, main: pids.map(mainThreadSeconds), atMs: performance.now() }
  }
  const before = sample()
  await delay(1_000 * Number(options.seconds))
  const after = sample()
  const [seconds, gigabytes] = [(after.atMs - before.atMs) / 1e3, (bytes - before.bytes) / 1e9]
  const used = after.main.map((one, at) => (one - (before.main[at] ?? 0)) / seconds / quota)
  return { rate: gigabytes / seconds, cost: (after.all - before.all) / gigabytes, used }
}

if (options.help) console.log(help)
else {
  printMachine()
  let first: Awaited<ReturnType<typeof measure>> | undefined
  for (const brokers of options.brokers.split(',').map(Number)) {
    const result = await measure(brokers)
    const { rate, cost, used } = result
    first ??= result
    const percent = (fraction: number) => Math.round(100 * fraction)
    console.log(
      `${brokers} in each node: ${(1e3 * rate).toFixed(1)} MB/s (${(rate / first.rate).toFixed(2)} ` +
        `times), ${cost.toFixed(1)} CPU-s per GB (${(cost / first.cost).toFixed(2)} times); the ` +
        `threads used ${percent(Math.min(...used))} to ${percent(Math.max(...used))} % of their time`,
    )
  }
}
