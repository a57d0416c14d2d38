// The time that one client takes to declare and bind durable queues, one after the other, on three
// nodes of Samsa and of RabbitMQ. See --help.

import { parseArgs } from 'node:util'
import { connect } from 'amqplib'
import { quantile } from '../test/support/chaos/check-progress.ts'
import { startMessagingCluster } from '../test/support/messaging-nodes.ts'
import { amqpUrl, type Broker, nodeAt } from '../test/support/rabbit/broker.ts'
import { startRabbitMq } from '../test/support/rabbit/rabbitmq.ts'
import { asBroker } from '../test/support/rabbit/start-broker.ts'
import { chosen, printMachine } from './micro.ts'
import { cpuTime, sumCpu } from './process-stats.ts'

const help = `Declares quorum queues and binds each to one exchange, on Samsa and on RabbitMQ 4.2.5.
The time ends when every queue has delivered a confirmed message, so no work is left for later.

Usage: npm run bench -- declarations [options]

  --queues N          (default 300)
  --nodes N           (default 3)
  --systems NAME,...  samsa, rabbitmq (default both)
  --check             fails if Samsa takes more than twice as long

Data goes to TMPDIR, which should be on a disk.`

const { values: options } = parseArgs({
  options: {
    queues: { type: 'string', default: '300' },
    nodes: { type: 'string', default: '3' },
    systems: { type: 'string', default: 'samsa,rabbitmq' },
    check: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
})

const ratioMax = 2
const quorum = { arguments: { 'x-queue-type': 'quorum' } }

const systems = {
  samsa: async (nodes: number) => asBroker(await startMessagingCluster({ nodes })),
  rabbitmq: startRabbitMq,
}

function cpuSecondsOf({ nodes }: Broker): number {
  const { userSeconds, systemSeconds } = sumCpu(nodes.map(({ pid }) => cpuTime(pid)))
  return userSeconds + systemSeconds
}

async function measure(broker: Broker, exchange: string, count: number) {
  const connection = await connect(amqpUrl(nodeAt(broker, 0).amqp), { noDelay: true })
  const channel = await connection.createConfirmChannel()
  await channel.assertExchange(exchange, 'fanout')
  const queues = Array.from({ length: count }, (_, index) => `${exchange}-${index}`)
  const [declareMs, bindMs]: [number[], number[]] = [[], []]
  const [cpuBefore, startMs] = [cpuSecondsOf(broker), performance.now()]
  for (const queue of queues) {
    const requestedAtMs = performance.now()
    await channel.assertQueue(queue, quorum)
    const declaredMs = performance.now()
    await channel.bindQueue(queue, exchange, '')
    declareMs.push(declaredMs - requestedAtMs)
    bindMs.push(performance.now() - declaredMs)
  }
  const boundMs = performance.now() - startMs
  channel.publish(exchange, '', Buffer.from('x'), { persistent: true })
  await channel.waitForConfirms()
  for (const queue of queues) {
    if (!(await channel.get(queue, { noAck: true }))) throw new Error(`${queue} has no message`)
  }
  const [usedMs, cpuSeconds] = [performance.now() - startMs, cpuSecondsOf(broker) - cpuBefore]
  await connection.close()
  return { boundMs, usedMs, cpuSeconds, declareMs, bindMs }
}

async function run(name: string) {
  const broker = await chosen(systems, name)(Number(options.nodes))
  try {
    // Not counted: it creates Samsa's internal topics, and both load their code.
    await measure(broker, 'first', 3)
    const figures = await measure(broker, 'tenant', Number(options.queues))
    const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`
    const median = (all: number[]) => `${quantile(all, 0.5).toFixed(1)} ms`
    console.log(
      `${name}: ${options.queues} queues declared and bound in ${seconds(figures.boundMs)}, ` +
        `all used after ${seconds(figures.usedMs)}, ${figures.cpuSeconds.toFixed(1)} CPU-s; ` +
        `medians: declare ${median(figures.declareMs)}, bind ${median(figures.bindMs)}`,
    )
    return figures
  } finally {
    await broker.close()
  }
}

async function compare(): Promise<void> {
  const all = new Map<string, Awaited<ReturnType<typeof run>>>()
  for (const name of options.systems.split(',')) all.set(name, await run(name))
  const [ours, theirs] = [all.get('samsa'), all.get('rabbitmq')]
  if (ours === undefined || theirs === undefined) {
    if (options.check) throw new Error('--check needs both systems')
    return
  }
  const [bound, used] = [ours.boundMs / theirs.boundMs, ours.usedMs / theirs.usedMs]
  console.log(`Samsa takes ${bound.toFixed(2)} times as long, and ${used.toFixed(2)} until used`)
  if (options.check && Math.max(bound, used) > ratioMax) process.exitCode = 1
}

if (options.help) console.log(help)
else {
  printMachine()
  await compare()
}
