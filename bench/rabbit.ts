// `npm run bench -- rabbit`: RabbitMQ's PerfTest on Samsa and on quorum queues, and the memory that
// a backlog takes. Both sync a message before its confirm.

import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { connect } from 'amqplib'
import { Admin } from '../test/support/chaos/admin.ts'
import { quantile } from '../test/support/chaos/check-progress.ts'
import { installed, isInstalled } from '../test/support/conformance/installed.ts'
import { waitFor } from '../test/support/conformance/wait.ts'
import { startMessagingCluster } from '../test/support/messaging-nodes.ts'
import {
  amqpUrl,
  type Broker,
  type BrokerNode,
  manage,
  nodeAt,
} from '../test/support/rabbit/broker.ts'
import { startRabbitMq } from '../test/support/rabbit/rabbitmq.ts'
import { asBroker } from '../test/support/rabbit/start-broker.ts'
import { chosen, printMachine } from './micro.ts'
import { cpuTime, memory, sumCpu } from './process-stats.ts'
import { run, startDialog } from './processes.ts'
import { printMedians, spread } from './rounds.ts'

const help = `Samsa and RabbitMQ 4.2.5 side by side, with confirms and acks.

Usage: npm run bench -- rabbit [options]

  --rows NAME,...     by default all but the first:
    confirms          three nodes at full speed; fails unless Samsa confirms twice as much
    one               one node: at full speed, then at a fixed rate for the latency
    three             the same on three, with the clients at the leader, then at a follower
    burst             Samsa's memory before full speed, during it, and two minutes later
    backlog           Samsa's memory with a tenth of the backlog, and with all (11 GB of disk)
  --systems NAME,...  samsa, rabbitmq (default both)
  --seconds N         of each measurement, after as many to warm up (default 10)
  --rounds N          measurements of one load, whose medians are shown (default 3)
  --rate N            the fixed rate, in messages a second (default 2000)
  --bytes N           size of a message (default 1024)
  --backlog N         messages (default 10000000)

A p99 is the median of those of each second. Data goes to TMPDIR, which should be on a disk.`

const { values: options } = parseArgs({
  options: {
    rows: { type: 'string', default: 'one,three,burst,backlog' },
    systems: { type: 'string', default: 'samsa,rabbitmq' },
    seconds: { type: 'string', default: '10' },
    rounds: { type: 'string', default: '3' },
    rate: { type: 'string', default: '2000' },
    bytes: { type: 'string', default: '1024' },
    backlog: { type: 'string', default: '10000000' },
    help: { type: 'boolean', default: false },
  },
})

interface System extends Broker {
  /** The index of its node. */
  leaderOf(queue: string): Promise<number>
}

const systems = {
  async samsa(nodes: number): Promise<System> {
    const cluster = await startMessagingCluster({ nodes })
    const leaderOf = async (queue: string) => {
      const [partition] = await new Admin(cluster.nodes).partitions(queue)
      return cluster.nodes.findIndex(({ id }) => id === partition?.leader)
    }
    return { ...asBroker(cluster), leaderOf }
  },
  async rabbitmq(nodes: number): Promise<System> {
    const broker = await startRabbitMq(nodes)
    const leaderOf = async (queue: string) => {
      const { body } = await manage(nodeAt(broker, 0), `GET queues/%2F/${queue}`)
      const { leader, members = [] } = body as { leader: string; members?: string[] }
      return members.length === nodes && members.toSorted().indexOf(leader)
    }
    const waiting = { what: `${nodes} replicas`, timeoutMs: 60_000, everyMs: 500 }
    return { ...broker, leaderOf: (queue) => waitFor(() => leaderOf(queue), waiting) }
  },
}

/** Returns the number of its messages. */
async function declare(broker: Broker, queue: string): Promise<number> {
  const connection = await connect(amqpUrl(nodeAt(broker, 0).amqp))
  const channel = await connection.createChannel()
  const declared = await channel.assertQueue(queue, { arguments: { 'x-queue-type': 'quorum' } })
  await connection.close()
  return declared.messageCount
}

function perfTest(node: BrokerNode, queue: string, more: readonly string[]): string[] {
  return [
    ['-XX:+UseSerialGC', '-Duser.language=en', '-cp', installed('perf-test', '*')],
    ['com.rabbitmq.perf.PerfTest', '--uri', amqpUrl(node.amqp), '--predeclared'],
    ['--queue', queue, '--flag', 'persistent', '--size', options.bytes],
    ['--confirm', '500', '--qos', '500', ...more],
  ].flat()
}

function cpuOf({ nodes }: Broker): number {
  const { userSeconds, systemSeconds } = sumCpu(nodes.map(({ pid }) => cpuTime(pid)))
  return userSeconds + systemSeconds
}

/** Reads the line that PerfTest prints each second. */
function sampleOf(line: string) {
  const number = (pattern: RegExp) => Number(pattern.exec(line)?.[1])
  if (number(/nacked: ([\d.]+)/) > 0) throw new Error(`messages were refused: ${line}`)
  return {
    seconds: number(/time ([\d.]+) s/),
    confirmed: number(/confirmed: ([\d.]+)/),
    received: number(/received: ([\d.]+)/),
    deliveryMs: number(/consumer latency: (?:\d+\/){4}(\d+)/) / 1000,
    confirmMs: number(/confirm latency: (?:\d+\/){4}(\d+)/) / 1000,
  }
}

async function measure(broker: Broker, args: readonly string[]) {
  const tool = startDialog('java', args)
  const next = async () => sampleOf(await tool.waitFor(/ time [\d.]+ s, /))
  let first = await next()
  while (first.seconds < Number(options.seconds)) first = await next()
  const rounds = []
  while (rounds.length < Number(options.rounds)) {
    const round = await measureRound(broker, first, next)
    rounds.push(round)
    first = round.last
  }
  tool.kill()
  return {
    lines: rounds.map(({ text }) => text),
    rate: spread(rounds.map(({ rate }) => rate)).median,
  }
}

type Sample = ReturnType<typeof sampleOf>

async function measureRound(broker: Broker, first: Sample, next: () => Promise<Sample>) {
  const cpuBefore = cpuOf(broker)
  const samples: Sample[] = []
  let [seconds, confirmed, received] = [0, 0, 0]
  while (seconds < Number(options.seconds)) {
    const sample = await next()
    const span = sample.seconds - first.seconds - seconds
    seconds += span
    confirmed += sample.confirmed * span
    received += sample.received * span
    samples.push(sample)
  }
  const cpu = cpuOf(broker) - cpuBefore
  const p99 = (of: 'deliveryMs' | 'confirmMs') =>
    quantile(
      samples.map((one) => one[of]),
      0.5,
    ).toFixed(1)
  const residentMb = Math.max(...broker.nodes.map(({ pid }) => memory(pid).residentMb))
  const text = [
    `${Math.round(confirmed / seconds)} confirmed and ${Math.round(received / seconds)} received/s`,
    `${((1e6 * cpu) / Math.min(confirmed, received)).toFixed(1)} CPU-µs each`,
    `p99 ${p99('confirmMs')} ms to the confirm and ${p99('deliveryMs')} ms to the consumer`,
    `${Math.round(residentMb)} MB a node`,
  ].join(', ')
  return { text, rate: confirmed / seconds, last: samples.at(-1) ?? first }
}

/** Resolves with the rate of each system, at full speed and at the leader. */
async function compare(nodes: number, { isShort = false } = {}) {
  const places = ['leader', 'follower'].slice(0, isShort ? 1 : nodes)
  const paces = { full: [], ...(!isShort && { fixed: ['--rate', options.rate] }) }
  const rates = new Map<string, number>()
  for (const name of options.systems.split(',')) {
    const system = await chosen(systems, name)(nodes)
    try {
      for (const [distance, place] of places.entries()) {
        for (const [pace, more] of Object.entries(paces)) {
          const queue = `${place}-${pace}`
          await declare(system, queue)
          const node = nodeAt(system, (await system.leaderOf(queue)) + distance)
          const { lines, rate } = await measure(system, perfTest(node, queue, more))
          printMedians(`${name} at the ${place}, ${pace} rate`, lines)
          if (!rates.has(name)) rates.set(name, rate)
        }
      }
    } finally {
      await system.close()
    }
  }
  return rates
}

async function compareConfirms(): Promise<void> {
  const rates = await compare(3, { isShort: true })
  const [ours, theirs] = [rates.get('samsa'), rates.get('rabbitmq')]
  if (ours === undefined || theirs === undefined) return
  console.log(`  samsa confirms ${(ours / theirs).toFixed(2)} times as much; the goal is 2`)
  if (ours < 2 * theirs) process.exitCode = 1
}

async function measureBacklog(): Promise<void> {
  const [system, queue] = [await systems.samsa(1), 'backlog']
  const node = nodeAt(system, 0)
  const resident = () => `${Math.round(memory(node.pid).residentMb)} MB`
  try {
    for (const share of [0.1, 1]) {
      const missing = Math.ceil(share * Number(options.backlog)) - (await declare(system, queue))
      await run('java', perfTest(node, queue, ['--consumers', '0', '--pmessages', `${missing}`]))
      const filled = `${await declare(system, queue)} wait: ${resident()}`
      const taken = Math.ceil(Number(options.backlog) / 100)
      await run('java', perfTest(node, queue, ['--producers', '0', '--cmessages', `${taken}`]))
      console.log(`  ${filled}, and ${resident()} after ${taken} were consumed`)
    }
  } finally {
    await system.close()
  }
}

async function measureBurst(): Promise<void> {
  const [system, queue] = [await systems.samsa(1), 'burst']
  const node = nodeAt(system, 0)
  const residentAfter = async (seconds: number) => {
    await delay(1_000 * seconds)
    return `${Math.round(memory(node.pid).residentMb)} MB`
  }
  try {
    await declare(system, queue)
    // The node loads its code for queues.
    await run('java', perfTest(node, queue, ['--pmessages', '10', '--cmessages', '10']))
    console.log(`  idle: ${await residentAfter(30)}`)
    printMedians('at full speed', (await measure(system, perfTest(node, queue, []))).lines)
    console.log(`  two minutes later: ${await residentAfter(120)}`)
  } finally {
    await system.close()
  }
}

const rows = {
  confirms: compareConfirms,
  one: () => compare(1),
  three: () => compare(3),
  burst: measureBurst,
  backlog: measureBacklog,
}

if (options.help) console.log(help)
else {
  if (!isInstalled('perf-test')) throw new Error('PerfTest is missing: npm run setup -- rabbit')
  printMachine()
  for (const name of options.rows.split(',')) {
    console.log(name)
    await chosen(rows, name)()
  }
}
