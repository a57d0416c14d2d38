// A chaos run: a cluster with clients and a random sequence of faults, recorded in a history file.
// The same seed causes the same faults; their effects depend on the machine.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { setTimeout as delay } from 'node:timers/promises'
import type { Cluster } from '../conformance/cluster.ts'
import { SeededRandom } from '../conformance/random.ts'
import { pythonPath, type TargetKind } from '../conformance/target.ts'
import { AmqpWorkload, amqpNodeConfigs } from './amqp-workload.ts'
import { progressLimitMs } from './check-progress.ts'
import { ClusterView } from './cluster-view.ts'
import { type FaultName, faults } from './faults.ts'
import { readFiles, readLeaders } from './final-copies.ts'
import { compareTable, enableTable } from './final-tables.ts'
import { GroupWorkload } from './group-workload.ts'
import type { History } from './history.ts'
import { FileHistory } from './history-file.ts'
import { MqttWorkload } from './mqtt-workload.ts'
import { QueueWorkload, queueNodeConfigs } from './queue-workload.ts'
import { clock } from './report.ts'
import { promote, startStandby } from './standby.ts'
import { TestBed } from './test-bed.ts'
import { TransactionalWorkload } from './transactional-workload.ts'
import { WorkWorkload } from './work-workload.ts'
import { Workload } from './workload.ts'

export interface ChaosOptions {
  readonly kind: TargetKind
  readonly seed: number
  readonly durationMs: number
  readonly nodes: number
  /** In each node. */
  readonly brokers: number
  readonly faults: readonly FaultName[]
  readonly partitions: number
  readonly historyPath: string
  /** See check-calm.ts. */
  readonly isCalm: boolean
  readonly isTiered: boolean
  /** Every write waits for its sync. */
  readonly isDurable: boolean
  readonly log: (line: string) => void
}

const topic = 'chaos'
const transactionsTopic = 'chaos-transactions'
const listeners = ['amqp', 'mqtt', 'stomp', 'rest', 'rocketmq'].map(
  (protocol) => [protocol.toUpperCase(), protocol] as const,
)
const inSyncPatienceMs = 60_000
// Maximum pause between faults. Some pauses are zero, so that a fault starts during the recovery
// from the last one.
const quietMsMax = 4_000

export async function runChaos(options: ChaosOptions): Promise<void> {
  const { log, seed } = options
  const history = new FileHistory(options.historyPath)
  const isSamsa = options.kind === 'samsa'
  const nodeOptions = nodeOptionsOf(options)
  const { kind, nodes, brokers, isTiered, partitions } = options
  const bed = await TestBed.start({ kind, nodes, brokers, isTiered, ...nodeOptions })
  let standby: Cluster | null = null
  try {
    standby = isSamsa ? await startStandby(bed.cluster, nodeOptions) : null
    const amqp = isSamsa ? await AmqpWorkload.start(history, bed.cluster, seed) : null
    const mqtt = isSamsa ? await MqttWorkload.start(history, bed.cluster, seed) : null
    const workload = await Workload.start(history, bed, {
      topic,
      partitions,
      producers: 2,
      dropsRefused: true,
    })
    const transactions = await TransactionalWorkload.start(history, bed, {
      topic: transactionsTopic,
      partitions: 4,
      producers: 3,
      seed,
    })
    for (const name of tabledTopics(options)) await enableTable(bed, name)
    // Apache Kafka has no delays and no dead letters.
    const queues = isSamsa ? await QueueWorkload.start(history, bed, seed) : null
    const work = isSamsa ? await WorkWorkload.start(history, bed.cluster, seed, options) : null
    const groups = groupWorkloads(history, bed, seed)
    if (groups.length === 0) log('warning: no consumer groups take part: npm run setup -- clients')
    log(`${options.nodes} nodes serve; ${partitions} partitions; seed ${seed}`)
    const run = { bed, history, workload, transactions, queues, amqp, mqtt, work, standby, groups }
    await doFaults(options, run)
    await finish(options, run)
  } finally {
    for (const one of [standby, bed]) {
      await one?.close().catch((error: unknown) => log(`closing: ${String(error)}`))
    }
    await history.close()
  }
}

const tabledTopics = ({ isTiered, kind }: ChaosOptions) =>
  isTiered && kind === 'samsa' ? [topic, transactionsTopic] : []

export function nodeOptionsOf(options: Pick<ChaosOptions, 'kind' | 'isDurable'>) {
  const isSamsa = options.kind === 'samsa'
  return {
    listeners: isSamsa ? Object.fromEntries(listeners.map(([name]) => [name, 'PLAINTEXT'])) : {},
    // Small segments, so that faults also occur while a new one is started.
    configs: {
      'log.segment.bytes': '1048576',
      'samsa.log.recovery.snapshot.interval.ms': '5000',
      'samsa.log.recovery.snapshot.min.bytes': '16384',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
      // Few enough to be kept busy by the clients.
      'transaction.state.log.num.partitions': '6',
      'offsets.topic.num.partitions': '6',
      ...queueNodeConfigs,
      ...(isSamsa && {
        ...amqpNodeConfigs,
        'samsa.listener.protocol.map': listeners.map((pair) => pair.join(':')).join(),
        'samsa.mqtt.anonymous.listeners': 'MQTT',
      }),
      ...(options.isDurable && { 'log.flush.interval.messages': '1' }),
    },
  }
}

/** Empty if confluent-kafka is not installed. */
function groupWorkloads(history: History, bed: TestBed, seed: number): GroupWorkload[] {
  if (!existsSync(pythonPath)) return []
  const { bootstrap } = bed.cluster
  const protocols = ['classic', 'consumer'] as const
  return protocols.map(
    (protocol) => new GroupWorkload(history, { bootstrap, topic, protocol, seed }),
  )
}

interface Run {
  readonly bed: TestBed
  readonly history: History
  readonly workload: Workload
  readonly transactions: TransactionalWorkload
  readonly queues: QueueWorkload | null
  readonly amqp: AmqpWorkload | null
  readonly mqtt: MqttWorkload | null
  readonly work: WorkWorkload | null
  readonly standby: Cluster | null
  readonly groups: readonly GroupWorkload[]
}

async function doFaults(options: ChaosOptions, run: Run): Promise<void> {
  const { bed, history, workload } = run
  const random = new SeededRandom(options.seed)
  const endMs = performance.now() + options.durationMs
  const stalls = monitorEventLoopDelay()
  stalls.enable()
  let slowestProgressMs = 0
  const noteElections = options.isCalm ? await watchElections(run) : null
  const sinceMs = history.nowMs()
  while (performance.now() < endMs) {
    const fault = random.pick(options.faults)
    const [min, max] = faults[fault].durationMs
    const lastsMs = min + random.below(max - min + 1)
    const quietMs = Math.max(0, random.below(quietMsMax + 2_000) - 2_000)
    await delay(quietMs)
    // Replication cannot repair two damaged replicas of three.
    if (fault === 'bit-flip' || fault === 'kill-all') await inSync(bed)
    const active = await faults[fault].begin({ bed, random, topic })
    const { detail } = active
    history.add({ type: 'fault', fault, phase: 'begins', detail })
    await delay(lastsMs)
    await active.heal()
    history.add({ type: 'fault', fault, phase: 'healed', detail })
    const healedMs = history.nowMs()
    const goesOn = await workload.progresses(progressLimitMs + 1_000)
    const tookMs = Math.round(history.nowMs() - healedMs)
    slowestProgressMs = Math.max(slowestProgressMs, tookMs)
    const election = (await noteElections?.()) === true ? 'an election; ' : ''
    const outcome = election + (goesOn ? `goes on after ${tookMs} ms` : 'DOES NOT GO ON')
    options.log(
      `${clock(history.nowMs())} ${fault}: ${detail}, ${(lastsMs / 1_000).toFixed(1)} s; ${outcome}`,
    )
    if (!goesOn) await workload.progresses(inSyncPatienceMs)
  }
  if (options.isCalm) history.add({ type: 'calm', sinceMs })
  stalls.disable()
  options.log(
    `at most ${slowestProgressMs} ms from a heal to progress; ` +
      `the clients themselves stalled for at most ${Math.round(stalls.max / 1e6)} ms`,
  )
}

/** The returned function notes whether there was an election or a fencing since its last call. */
async function watchElections({ bed, history }: Run): Promise<() => Promise<boolean>> {
  const look = async () => {
    const atMs = history.nowMs()
    const logs = bed.cluster.nodes.map(({ dir }) => readFileSync(join(dir, 'samsa.log'), 'utf8'))
    const fencings = logs.join().split('fencing a broker').length
    return { atMs, count: fencings + (await bed.admin.leaderEpochSum()) }
  }
  let last = await look()
  return async () => {
    const before = last
    last = await look()
    if (last.count !== before.count) history.add({ type: 'elected', sinceMs: before.atMs })
    return last.count !== before.count
  }
}

function inSync(bed: TestBed) {
  return bed.admin.partitionsWhere(topic, inSyncPatienceMs, (all) =>
    all.every(({ leader, isr, replicas }) => leader >= 0 && isr.length === replicas.length),
  )
}

/** Stops the clients and reads all replicas. */
async function finish(options: ChaosOptions, run: Run): Promise<void> {
  const { bed, history, workload, transactions, queues, amqp, mqtt, groups } = run
  options.log('the end: all replicas must come in sync, and then agree')
  // So that the replicas have files to compare.
  if (options.isTiered) await bed.admin.configure(topic, 'local.retention.ms', '-2')
  await workload.stop()
  await transactions.stop()
  for (const group of groups) await group.stop()
  await Promise.all([queues?.stop(), amqp?.stop(), mqtt?.stop(), run.work?.stop()])
  const partitions = await inSync(bed)
  const named = [...(workload.confluent === undefined ? [] : [workload.confluent]), ...groups]
  for (const { group } of named) {
    const committed = await bed.admin.committed(group, topic, workload.partitions)
    for (const [partition, offset] of committed) {
      history.add({ type: 'committed', group, partition, offset, how: 'fetched' })
    }
  }
  await readLeaders(history, workload.view, workload.partitions)
  for (const name of tabledTopics(options)) {
    options.log(`the table ${name} has ${await compareTable(history, bed, name)} rows`)
  }
  await moveToStandby(options, run)
  await bed.cluster.stop()
  const replicas = new Map(partitions.map((one) => [one.partition, one.replicas]))
  readFiles(history, bed.cluster.brokers, topic, replicas)
  history.add({ type: 'finished', partitions: workload.partitions })
}

/** The promoted mirror is one more copy of the log, and has the tasks that are left. */
async function moveToStandby({ log }: ChaosOptions, { history, workload, work, standby }: Run) {
  if (standby === null) return
  log('the mirror is promoted, and the workers go on there')
  const obstacle = await promote(standby)
  if (obstacle !== null) {
    return history.add({ type: 'complaint', partition: -1, detail: `no promotion: ${obstacle}` })
  }
  await readLeaders(history, new ClusterView(topic, standby.all), workload.partitions, 'the mirror')
  await work?.finishAt(standby)
}
