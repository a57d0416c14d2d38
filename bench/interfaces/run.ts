// `npm run bench -- interfaces`: writes, reads and works a queue through every interface that users
// call, and prints the processor time for a record. See --help.

import { mkdtempSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { connect } from '@samsa/client/client'
import { bundleClient } from '../../scripts/bundle-client.ts'
import { quantile } from '../../test/support/chaos/check-progress.ts'
import { startCluster } from '../../test/support/conformance/cluster.ts'
import { samsaGrpcPort } from '../../test/support/conformance/samsa-server.ts'
import { KafkaClient } from '../../test/support/kafka-client.ts'
import { printMachine } from '../micro.ts'
import { childrenSeconds, cpuSeconds, memory } from '../process-stats.ts'
import { httpRows } from './http.ts'
import { Load, randomValues } from './load.ts'
import { messagingRows } from './messaging.ts'
import { streamRows } from './streams.ts'

const rows = { ...streamRows, ...httpRows, ...messagingRows }

const help = `Writes, reads and works a queue through each protocol, @samsa/client, the commands and
the console. Each cell has the processor time for a record in µs, of the nodes + of the client, and
the records in a second: the medians of the rounds, after one round to warm up.

Usage: npm run bench -- interfaces [options]

  --rows PATTERN      a regular expression, such as 'http|client write' (default: all)
  --bytes N,...       sizes of the values, which are random JSON (default 100,1024,200000)
  --nodes N           with 3, topics have three replicas, and clients that can use any node use
                      one that does not lead (default 1)
  --seconds N         the longest time of a round (default 2)
  --rounds N          with more than one, a cell ends with the spread of the nodes' time (default 1)

Rows: ${Object.keys(rows).join(', ')}

A single call waits for the one before it. Topics have one partition. Data goes to TMPDIR.
Needs: kcat (npm run setup -- clients)`

const { values: options } = parseArgs({
  options: {
    rows: { type: 'string', default: '' },
    bytes: { type: 'string', default: '100,1024,200000' },
    nodes: { type: 'string', default: '1' },
    seconds: { type: 'string', default: '2' },
    rounds: { type: 'string', default: '1' },
    help: { type: 'boolean', default: false },
  },
})

interface Sample {
  readonly nodesUs: number
  readonly clientUs: number
  readonly perSecond: number
}

const listeners = ['REST', 'AMQP', 'STOMP', 'MQTT', 'ROCKETMQ']
const configs = {
  'samsa.listener.protocol.map': listeners.map((name) => `${name}:${name.toLowerCase()}`).join(),
  'samsa.guest.enable': 'true',
  'samsa.mqtt.anonymous.listeners': 'MQTT',
  'default.replication.factor': String(Math.min(3, Number(options.nodes))),
}

/** As applications get it: without the native modules of a checkout. */
async function packedClient(folder: string): Promise<{ connect: typeof connect }> {
  await bundleClient({ input: { client: 'client/client.ts' }, folder })
  return createRequire(import.meta.url)(join(folder, 'client.js')) as { connect: typeof connect }
}

function cell(samples: readonly Sample[]): string {
  const of = (field: keyof Sample) => samples.map((sample) => sample[field])
  const shown = (field: keyof Sample) =>
    quantile(of(field), 0.5).toLocaleString('en', { maximumSignificantDigits: 3 })
  const nodes = of('nodesUs')
  const spread = (50 * (Math.max(...nodes) - Math.min(...nodes))) / quantile(nodes, 0.5)
  const noise = samples.length > 1 ? ` ±${spread.toFixed(0)} %` : ''
  return `${shown('nodesUs')} + ${shown('clientUs')} (${shown('perSecond')}/s)${noise}`
}

async function main(dir: string): Promise<void> {
  const chosen = Object.entries(rows).filter(([name]) => new RegExp(options.rows).test(name))
  if (chosen.length === 0) throw new Error(`no row matches '${options.rows}': see --help`)
  const { connect } = await packedClient(join(dir, 'client'))
  const cluster = await startCluster({
    kind: 'samsa',
    nodes: Number(options.nodes),
    listeners: Object.fromEntries(listeners.map((name) => [name, 'PLAINTEXT'])),
    configs,
  })
  await using stack = new AsyncDisposableStack()
  stack.defer(() => cluster.close())
  const client = await connect({ bootstrap: `127.0.0.1:${samsaGrpcPort(cluster.port)}` })
  stack.defer(() => client.close({ timeout: 5_000 }))
  const admin = stack.adopt(await KafkaClient.connect({ port: cluster.port }), (one) => one.close())
  const sum = (pids: readonly number[]) => pids.reduce((all, pid) => all + cpuSeconds(pid), 0)
  let topics = 0

  async function sample(row: (load: Load) => Promise<void>, values: readonly Buffer[]) {
    const { promise, resolve } = Promise.withResolvers<Sample>()
    const measure = async (work: () => Promise<number>, ...pids: number[]) => {
      const nodesUs = () => 1e6 * sum(cluster.nodes.map(({ pid }) => pid))
      const clientUs = () => 1e6 * (sum([process.pid, ...pids]) + childrenSeconds())
      const before = { nodesUs: nodesUs(), clientUs: clientUs(), atMs: performance.now() }
      const count = await work()
      resolve({
        perSecond: (1_000 * count) / (performance.now() - before.atMs),
        nodesUs: (nodesUs() - before.nodesUs) / count,
        clientUs: (clientUs() - before.clientUs) / count,
      })
    }
    const [topic, durationMs] = [`bench-${topics++}`, 1_000 * Number(options.seconds)]
    await row(new Load({ cluster, client, topic, dir, values, durationMs, measure }))
    // Or the disk would fill, and the kernel would write this row's records during the next.
    await admin.send('deleteTopics', 4, { topicNames: [topic], timeoutMs: 30_000 })
    return promise
  }

  const sizes = options.bytes.split(',').map(Number)
  const allValues = sizes.map(randomValues)
  console.log(`| Row | ${sizes.map((size) => `${size.toLocaleString('en')} bytes`).join(' | ')} |`)
  console.log(`|--|${'--|'.repeat(sizes.length)}`)
  for (const [name, row] of chosen) {
    process.stdout.write(`| ${name} |`)
    await sample(row, allValues[0] ?? [])
    for (const values of allValues) {
      const samples: Sample[] = []
      while (samples.length < Number(options.rounds)) samples.push(await sample(row, values))
      process.stdout.write(` ${cell(samples)} |`)
    }
    console.log()
  }
  const peaksMb = cluster.nodes.map(({ pid }) => memory(pid).peakMb)
  console.log(`\nThe largest node has peaked at ${Math.round(Math.max(...peaksMb))} MB.`)
}

if (options.help) console.log(help)
else {
  const dir = mkdtempSync(join(tmpdir(), 'interfaces-'))
  printMachine()
  await main(dir).finally(() => rmSync(dir, { recursive: true }))
}
