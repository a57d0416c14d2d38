// `npm run bench -- limits`: whether a node reaches its documented limits within its memory limit,
// refuses more, and starts again with all of that.

import { parseArgs } from 'node:util'
import { waitFor } from '../test/support/conformance/wait.ts'
import { type BrokerNode, manage } from '../test/support/rabbit/broker.ts'
import { checked, kinds as growthKinds, type Kind, overAmqp, overKafka } from './growth-kinds.ts'
import { restart, startNode } from './growth-node.ts'
import { chosen, printMachine } from './micro.ts'
import { memory } from './process-stats.ts'

interface Limited extends Pick<Kind, 'connect'> {
  /** The things belong to a connection, which a refusal may close. */
  readonly hasOneClient?: boolean
}

const kinds: Readonly<Record<string, Limited>> = {
  queues: chosen(growthKinds, 'queues'),
  'memory-queues': {
    connect: overAmqp((channel, index) =>
      channel.assertQueue(`queue-${index}`, { durable: false, expires: 86_400_000 }),
    ),
  },
  exchanges: {
    connect: overAmqp((channel, index) => channel.assertExchange(`exchange-${index}`, 'topic')),
  },
  bindings: chosen(growthKinds, 'bindings'),
  'direct-bindings': {
    connect: overAmqp((channel, index) =>
      channel.bindQueue('shared', 'amq.direct', `key-${index}`),
    ),
  },
  consumers: {
    connect: overAmqp((channel) => channel.consume('shared', () => undefined)),
    hasOneClient: true,
  },
  vhosts: {
    connect: async (node) => ({
      async create(index) {
        const api = { management: node.bootstrapOf('MANAGEMENT') } as BrokerNode
        const { status, body } = await manage(api, `PUT vhosts/tenant-${index}`)
        if (status >= 300) throw new Error(JSON.stringify(body))
      },
      close: () => Promise.resolve(),
    }),
  },
  sessions: chosen(growthKinds, 'sessions'),
  subscriptions: { ...chosen(growthKinds, 'subscriptions'), hasOneClient: true },
  schemas: chosen(growthKinds, 'schemas'),
  groups: chosen(growthKinds, 'groups'),
  'transactional-ids': {
    connect: overKafka(async (client, index) => {
      const request = { transactionalId: `producer-${index}`, transactionTimeoutMs: 60_000 }
      const init = async () => checked(await client.send('initProducerId', 1, request))
      // The coordinator may still be loading.
      await init().catch(async () => {
        await client.send('findCoordinator', 3, { key: request.transactionalId, keyType: 1 })
        await init()
      })
    }),
  },
}

const help = `Creates things on a single node until the node refuses one, then kills and starts it.
Each kind gets a new node, whose coordinators have one partition.

Usage: npm run bench -- limits [options]

  --kinds NAME,...  by default all:
${Object.keys(kinds)
  .map((name) => `    ${name}`)
  .join('\n')}
  --memory SIZE     the node's SAMSA_MEMORY_LIMIT (default 768MiB)
  --seconds N       after which it gives up a kind (default 600)

Prints the number reached, the peak of resident memory until then and after the start, the time
of the start, and the refusal. Only the node enforces the memory limit, not the system.`

const { values: options } = parseArgs({
  options: {
    kinds: { type: 'string', default: Object.keys(kinds).join() },
    memory: { type: 'string', default: '768MiB' },
    seconds: { type: 'string', default: '600' },
    help: { type: 'boolean', default: false },
  },
})
const clientCount = 32

async function measure(name: string, kind: Limited): Promise<void> {
  const node = await startNode({
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
  })
  const peak = () => `${Math.round(memory(node.pid).peakMb)} MB`
  try {
    const first = await kind.connect(node.first)
    const createFirst = () =>
      first
        .create(0)
        .then(() => true)
        .catch(() => false)
    await waitFor(createFirst, { what: `the first of the ${name}`, timeoutMs: 30_000 })
    const clients = [first]
    while (!kind.hasOneClient && clients.length < clientCount) {
      clients.push(await kind.connect(node.first))
    }
    const untilMs = performance.now() + 1_000 * Number(options.seconds)
    let [next, created, refusal] = [1, 1, 'none within the time']
    await Promise.all(
      clients.map(async (client) => {
        try {
          for (; performance.now() < untilMs; created++) await client.create(next++)
        } catch (error) {
          refusal = String(error)
        }
      }),
    )
    const filled = peak()
    const [seconds] = await restart(node, kind, 0)
    console.log(`${name}: ${created}, ${filled}; started in ${seconds.toFixed(1)} s, ${peak()}`)
    console.log(`  refusal: ${refusal}`)
  } finally {
    await node.close()
  }
}

if (options.help) console.log(help)
else {
  process.env['SAMSA_MEMORY_LIMIT'] = options.memory
  printMachine()
  for (const name of options.kinds.split(',')) await measure(name, chosen(kinds, name))
}
