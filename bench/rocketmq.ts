// `npm run bench -- rocketmq`: Samsa beside RocketMQ, under RocketMQ's own benchmark classes. Rates
// are read from the brokers' offsets, and latencies from the reports of the load.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { samsaOutput } from '../test/support/cli/run-cli.ts'
import { repositoryDir } from '../test/support/conformance/target.ts'
import { waitFor } from '../test/support/conformance/wait.ts'
import type { Broker } from '../test/support/rocketmq/broker.ts'
import { jvmArguments, temporaryHome } from '../test/support/rocketmq/programs.ts'
import { startRocketMq } from '../test/support/rocketmq/rocketmq.ts'
import { asBroker, startRocketMqCluster } from '../test/support/rocketmq/start-broker.ts'
import { WireClient } from '../test/support/rocketmq/wire-client.ts'
import { chosen, printMachine } from './micro.ts'
import { cpuTime, memory, sumCpu } from './process-stats.ts'
import { type Server, startServer } from './processes.ts'
import { printMedians } from './rounds.ts'

const help = `Samsa and RocketMQ 5.5.1 side by side, one node each. Each row gets a new broker.

Usage: npm run bench -- rocketmq [options]

  --rows NAME,...     by default all:
    send              RocketMQ's benchmark producer, as fast as it can
    both              that producer, and RocketMQ's benchmark consumer
    steady            a producer at a fixed rate, and that consumer
    idle              no clients
  --systems NAME,...  samsa, rocketmq (default both)
  --seconds N         of each measurement, after as many to warm up (default 10)
  --rounds N          measurements of one load, whose medians are shown (default 3)
  --threads N         of the producer, each with one send at a time (default 64)
  --rate N            the fixed rate, in messages a second (default 2000)
  --bytes N           size of a body (default 1024)
  --queues N          of the topic (default 8)
  --sync              both sync the disk before they acknowledge; by default neither does
  --heap SIZE         the largest heap of RocketMQ (default 2g; its own script takes 8g at once)

RocketMQ's name server and broker share a process. Memory is what is resident without mapped files,
and then with them: RocketMQ maps its logs. A broker that uses much less than a core was not the
limit. Needs npm run setup -- rocketmq server. Data goes to TMPDIR.`

const { values: options } = parseArgs({
  options: {
    rows: { type: 'string', default: 'send,both,steady,idle' },
    systems: { type: 'string', default: 'samsa,rocketmq' },
    seconds: { type: 'string', default: '10' },
    rounds: { type: 'string', default: '3' },
    threads: { type: 'string', default: '64' },
    rate: { type: 'string', default: '2000' },
    bytes: { type: 'string', default: '1024' },
    queues: { type: 'string', default: '8' },
    sync: { type: 'boolean', default: false },
    heap: { type: 'string', default: '2g' },
    help: { type: 'boolean', default: false },
  },
})
const topic = 'benchmark'
const group = 'benchmark_consumer'
const benchmark = 'org.apache.rocketmq.example.benchmark'

const systems = {
  async samsa(): Promise<Broker> {
    const cluster = await startRocketMqCluster({ nodes: 1 })
    // mqadmin would create a topic that syncs each message, because it has a single replica.
    const flush = options.sync ? ['--config', 'flush.messages=1'] : []
    const create = ['topic', 'create', topic, '--partitions', options.queues, ...flush]
    await samsaOutput(cluster.bootstrap, [...create, '--config', 'queue.enable=true'])
    return asBroker(cluster)
  },
  rocketmq: () =>
    startRocketMq(
      {
        flushDiskType: options.sync ? 'SYNC_FLUSH' : 'ASYNC_FLUSH',
        // After a refusal the benchmark producer pauses for three seconds.
        brokerFastFailureEnable: 'false',
      },
      ['-XX:+UseG1GC', `-Xmx${options.heap}`],
    ),
}

type Program = (nameServer: string) => string[]

const producer: Program = (nameServer) => [
  `${benchmark}.Producer`,
  ...`-n ${nameServer} -t ${topic} -s ${options.bytes} -w ${options.threads}`.split(' '),
]
const steadyProducer: Program = (nameServer) => [
  join(repositoryDir, 'bench/SteadySender.java'),
  nameServer,
  topic,
  options.rate,
  options.bytes,
]
const consumer: Program = (nameServer) => [
  `${benchmark}.Consumer`,
  ...`-n ${nameServer} -t ${topic} -g ${group}`.split(' '),
]

const rows: Record<string, readonly Program[]> = {
  send: [producer],
  both: [consumer, producer],
  steady: [consumer, steadyProducer],
  idle: [],
}

function cpuOf(pids: readonly number[]): number {
  const { userSeconds, systemSeconds } = sumCpu(pids.map(cpuTime))
  return userSeconds + systemSeconds
}

async function sumOfOffsets(client: WireClient, name: 'GET_MAX_OFFSET' | 'QUERY_CONSUMER_OFFSET') {
  let sum = 0
  for (let queueId = 0; queueId < Number(options.queues); queueId++) {
    const { fields } = await client.request(name, { topic, queueId, consumerGroup: group })
    sum += Number(fields.offset ?? 0)
  }
  return sum
}

/** From the last reports of the load, each of which covers ten seconds. */
function reported(output: string): string[] {
  const last = (pattern: RegExp) => [...output.matchAll(pattern)].at(-1)?.slice(1).map(Number) ?? []
  const [sendMs, failed = 0, refused = 0] = last(
    /Average RT\(ms\): +(\S+) \| Send Failed: (\d+) \| Response Failed: (\d+)/g,
  )
  const [deliveryMs] = last(/AVG\(B2C\) RT\(ms\): +(\S+)/g)
  return [
    ...(sendMs === undefined ? [] : [`a send ${sendMs.toFixed(1)} ms, ${failed + refused} failed`]),
    ...(deliveryMs === undefined ? [] : [`a delivery ${deliveryMs.toFixed(1)} ms`]),
  ]
}

async function* measure(broker: Broker, programs: readonly Program[], home: string) {
  const client = await WireClient.connect(broker.brokers[0] ?? '')
  const load: Server[] = []
  const log = join(home, 'output')
  const sample = async () => {
    await delay(1_000 * Number(options.seconds))
    for (const one of load) one.assertRuns()
    return {
      sent: await sumOfOffsets(client, 'GET_MAX_OFFSET'),
      consumed: await sumOfOffsets(client, 'QUERY_CONSUMER_OFFSET'),
      cpu: cpuOf(broker.pids()),
      loadCpu: cpuOf(load.map(({ pid }) => pid)),
      seconds: performance.now() / 1_000,
    }
  }
  try {
    await createTopic(broker, client)
    const java = jvmArguments('server', home, ['-XX:+UseSerialGC', '-Xmx1g'])
    for (const one of programs)
      load.push(startServer('java', [...java, ...one(broker.nameServer)], log))
    const hasBegun = async () =>
      load.length === 0 || (await sumOfOffsets(client, 'GET_MAX_OFFSET')) > 0
    await waitFor(hasBegun, { what: 'the first message', timeoutMs: 120_000 })
    let before = await sample()
    for (let round = 0; round < Number(options.rounds); round++) {
      const now = await sample()
      const rate = (of: keyof typeof now) => (now[of] - before[of]) / (now.seconds - before.seconds)
      const { anonymousMb, residentMb } = memory(broker.pids()[0] ?? 0)
      const cores = `${rate('cpu').toFixed(3)} cores`
      const flow = () => [
        `${Math.round(rate('sent'))} sent/s`,
        ...(programs.includes(consumer) ? [`${Math.round(rate('consumed'))} consumed/s`] : []),
        `${((1e6 * rate('cpu')) / rate('sent')).toFixed(1)} CPU-µs each`,
        `${cores} (the load ${rate('loadCpu').toFixed(2)})`,
        ...reported(readFileSync(log, 'utf8')),
      ]
      const size = `${Math.round(anonymousMb)} MB (${Math.round(residentMb)} with files)`
      yield [...(load.length === 0 ? [cores] : flow()), size].join(', ')
      before = now
    }
  } finally {
    await Promise.all(load.map((one) => one.kill()))
    client.close()
  }
}

async function createTopic(broker: Broker, client: WireClient): Promise<void> {
  await client.call('UPDATE_AND_CREATE_TOPIC', {
    topic,
    defaultTopic: 'TBW102',
    readQueueNums: options.queues,
    writeQueueNums: options.queues,
    perm: 6,
    topicFilterType: 'SINGLE_TAG',
    order: 'false',
  })
  const nameServer = await WireClient.connect(broker.nameServer)
  const route = () => nameServer.request('GET_ROUTEINFO_BY_TOPIC', { topic })
  await waitFor(async () => (await route()).code === 'SUCCESS', {
    what: 'a route',
    timeoutMs: 60_000,
  }).finally(() => nameServer.close())
}

if (options.help) console.log(help)
else {
  printMachine()
  for (const row of options.rows.split(',')) {
    const programs = chosen(rows, row)
    console.log(row)
    for (const system of options.systems.split(',')) {
      using home = temporaryHome()
      const broker = await chosen(systems, system)()
      try {
        printMedians(system, await Array.fromAsync(measure(broker, programs, home.path)))
      } finally {
        await broker.close()
      }
    }
  }
}
