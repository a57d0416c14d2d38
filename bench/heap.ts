// `npm run bench -- heap`: how much of a broker's heap each thing in the metadata takes. The
// figures in controller/room.ts come from it.

import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type { Cluster } from '../test/support/conformance/cluster.ts'
import { freePort } from '../test/support/conformance/ports.ts'
import { createTopic } from '../test/support/topics.ts'
import { checked, kinds as growthKinds, type Kind, overKafka } from './growth-kinds.ts'
import { restart, startNode } from './growth-node.ts'
import { chosen } from './micro.ts'

const partitions = Array.from({ length: 100 }, (_, index) => index)

const kinds: Readonly<Record<string, Pick<Kind, 'connect'> & { readonly perCall?: number }>> = {
  'empty-partitions': {
    perCall: partitions.length,
    connect: overKafka((client, index) =>
      createTopic(client, `topic-${index}`, { partitions: partitions.length }),
    ),
  },
  partitions: {
    perCall: partitions.length,
    connect: overKafka(async (client, index) => {
      const { name } = await createTopic(client, `topic-${index}`, {
        partitions: partitions.length,
      })
      const records = encodeBatch([{ key: null, value: Buffer.from('x'), timestampMs: Date.now() }])
      const topicData = [{ name, partitionData: partitions.map((index) => ({ index, records })) }]
      const request = { acks: -1, timeoutMs: 30_000, topicData }
      checked((await client.send('produce', 9, request)).responses[0]?.partitionResponses[0])
    }),
  },
  ...growthKinds,
}

const help = `Creates things on a single node, and prints the heap of its broker for each of them:
after their creation, and after kill -9 and a start.

Usage: npm run bench -- heap [options]

  --kinds NAME,...  of ${Object.keys(kinds).join(', ')}
  --count N         (default 5000)`

const { values: options } = parseArgs({
  options: {
    kinds: { type: 'string', default: 'empty-partitions,partitions,topics,users,acls' },
    count: { type: 'string', default: '5000' },
    help: { type: 'boolean', default: false },
  },
})
/** Forces a collection, so that garbage does not count. */
const collectOnSignal = "process.on('SIGUSR2',()=>gc({type:'major',flavor:'last-resort'}))"

async function heapBytes(node: Cluster, httpPort: number): Promise<number> {
  await delay(2_000)
  process.kill(node.pid, 'SIGUSR2')
  await delay(1_000)
  const metrics = await (await fetch(`http://127.0.0.1:${httpPort}/metrics`)).text()
  return Number(/^process_heap_bytes (.+)$/m.exec(metrics)?.[1])
}

async function measure(name: string): Promise<void> {
  const kind = chosen(kinds, name)
  const httpPort = await freePort()
  const node = await startNode({ 'samsa.http.listener': `127.0.0.1:${httpPort}` })
  try {
    const client = await kind.connect(node.first)
    await client.create(0)
    const before = await heapBytes(node, httpPort)
    const count = Number(options.count)
    const calls = count / (kind.perCall ?? 1)
    for (let index = 1; index <= calls; index++) await client.create(index)
    const each = async () => Math.round(((await heapBytes(node, httpPort)) - before) / count)
    const created = await each()
    await restart(node, kind, calls + 1)
    console.log(`${name}: ${created} bytes each; ${await each()} after a start`)
  } finally {
    await node.close()
  }
}

if (options.help) console.log(help)
else {
  process.env['NODE_OPTIONS'] = `--import=data:text/javascript,${collectOnSignal}`
  for (const name of options.kinds.split(',')) await measure(name)
}
