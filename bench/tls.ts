// `npm run bench -- tls`: what TLS costs a node. The same requests go to a plain and to an
// encrypted listener of one node in short alternating slices, so that other load affects both. They
// are those of Kafka's producer under load, then those of a consumer that reads the slice back.

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Connection } from '@samsa/kafka-client/connection'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { certificatePath } from '../test/support/tls/certificates.ts'
import { firstResponse } from './first-response.ts'
import { builtMain } from './options.ts'
import { warmPageCache } from './page-cache.ts'
import { cpuSeconds } from './process-stats.ts'
import { type Server, startServer } from './processes.ts'
import { nodeFlags, node as nodeProgram, samsaMain } from './systems.ts'

const ratioMax = 1.6
const help = `What TLS costs a node, as a ratio to plaintext.
Exits with 1 if that of producing is above ${ratioMax}.

Usage: npm run bench -- tls [options]

  --gigabytes N       produced to each listener in a round (default 2)
  --rounds N          measured rounds, after one to warm up; their mean counts (default 5)
  --baseline DIR      another checkout of Samsa, built, that is measured in the same run.
                      Then also exits with 1 above that one's ratio
  --port P            first of the ports used (default 12000)
  --data-dir DIR      where the node keeps its data (default bench/data)
  --node-flags="..."  more flags of Node for Samsa`

const { values: options } = parseArgs({
  options: {
    gigabytes: { type: 'string', default: '2' },
    rounds: { type: 'string', default: '5' },
    baseline: { type: 'string' },
    port: { type: 'string', default: '12000' },
    'data-dir': { type: 'string', default: 'bench/data' },
    'node-flags': { type: 'string', default: '' },
    help: { type: 'boolean', default: false },
  },
})
const dir = join(options['data-dir'], 'tls')

// The defaults of Kafka's producer: batches of 16 KiB, five requests in flight.
const partitions = 6
const recordsPerBatch = 15
const recordBytes = 1024
const inFlight = 5
const timeoutMs = 60_000
/** Some 100 MB, or a quarter of a second. */
const requestsPerSlice = 1_000
/** The default of Kafka's consumer. */
const partitionMaxBytes = 1024 * 1024

const batch = encodeBatch(
  Array.from({ length: recordsPerBatch }, () => ({
    key: null,
    value: Buffer.alloc(recordBytes, 'samsa '),
    headers: [],
  })),
)
const partitionData = Array.from({ length: partitions }, (_, index) => ({ index, records: batch }))
const sliceGigabytes = (requestsPerSlice * partitions * batch.length) / 1e9

const loads = { produce, consume }
type Load = keyof typeof loads
const loadNames = Object.keys(loads) as Load[]

const names = ['plain', 'tls'] as const
type Name = (typeof names)[number]

/** Distance between the first ports of two nodes. */
const portStep = 10

interface RunningNode {
  readonly title: string
  readonly port: number
  readonly server: Server
  /** CPU seconds per gigabyte of each slice. */
  readonly slices: Record<Load, Record<Name, number[]>>
}

interface Listener {
  readonly node: RunningNode
  readonly name: Name
  readonly connection: Connection
  /** The next offset to read, in each partition. */
  offset: number
}

async function main(): Promise<void> {
  const baselineMain = options.baseline === undefined ? null : builtMain(options.baseline)
  const port = Number(options.port)
  rmSync(dir, { recursive: true, force: true })
  const samsa = start('samsa', samsaMain(), port)
  const baseline = baselineMain === null ? null : start('baseline', baselineMain, port + portStep)
  const nodes = baseline === null ? [samsa] : [samsa, baseline]
  try {
    const listeners: Listener[] = []
    for (const each of nodes) listeners.push(...(await connect(each)))
    for (let round = 0; round <= Number(options.rounds); round++) {
      await measureRound(listeners)
      console.log(`${round === 0 ? 'warm-up' : `round ${round}`}, load ${loadavg()[0]?.toFixed(1)}`)
      for (const each of nodes) print(each, round)
    }
    for (const { connection } of listeners) connection.close()
    report(samsa, baseline)
  } finally {
    for (const { server } of nodes) await server.stop()
    rmSync(dir, { recursive: true, force: true })
  }
}

function start(title: string, mainFile: string, port: number): RunningNode {
  const nodeDir = join(dir, title)
  mkdirSync(nodeDir, { recursive: true })
  const config = join(nodeDir, 'server.properties')
  writeFileSync(config, configLines(nodeDir, port).join('\n'))
  const flags = options['node-flags'].split(' ').filter((flag) => flag !== '')
  const args = [...nodeFlags, ...flags, mainFile, 'node', '--config', config]
  const server = startServer(nodeProgram, args, join(nodeDir, 'samsa.log'))
  const slices = { produce: { plain: [], tls: [] }, consume: { plain: [], tls: [] } }
  return { title, port, server, slices }
}

async function connect(node: RunningNode): Promise<Listener[]> {
  await firstResponse(node.port, node.server.assertRuns)
  const connections = { plain: await open('plain', node.port), tls: await open('tls', node.port) }
  await createTopics(connections.plain)
  return names.map((name) => ({ node, name, connection: connections[name], offset: 0 }))
}

const slicesPerRound = Math.ceil(Number(options.gigabytes) / sliceGigabytes)

async function measureRound(listeners: readonly Listener[]): Promise<void> {
  for (let slice = 0; slice < slicesPerRound; slice++) {
    await warmPageCache(dir, 2e9 * sliceGigabytes * listeners.length)
    for (const load of loadNames) {
      // No listener is always first.
      for (const listener of slice % 2 === 0 ? listeners : listeners.toReversed()) {
        const { server, slices } = listener.node
        const before = cpuSeconds(server.pid)
        await loads[load](listener)
        slices[load][listener.name].push((cpuSeconds(server.pid) - before) / sliceGigabytes)
      }
    }
  }
}

/** The means of the slices from the given round on. */
function costOf(node: RunningNode, load: Load, firstRound: number) {
  const mean = (name: Name) => {
    const slices = node.slices[load][name].slice(firstRound * slicesPerRound)
    return slices.reduce((sum, each) => sum + each, 0) / slices.length
  }
  return { plain: mean('plain'), tls: mean('tls'), ratio: mean('tls') / mean('plain') }
}

function print(node: RunningNode, firstRound: number): void {
  for (const load of loadNames) {
    const { plain, tls, ratio } = costOf(node, load, firstRound)
    const figures = `${plain.toFixed(2)} plain, ${tls.toFixed(2)} TLS, CPU-s/GB`
    console.log(`  ${node.title.padEnd(8)} ${load}: ${figures}: ${ratio.toFixed(2)} times`)
  }
}

function report(samsa: RunningNode, baseline: RunningNode | null): void {
  const ratioOf = (node: RunningNode) => costOf(node, 'produce', 1).ratio
  console.log('all measured rounds')
  print(samsa, 1)
  if (!(ratioOf(samsa) <= ratioMax)) process.exitCode = 1
  if (baseline === null) return
  print(baseline, 1)
  if (!(ratioOf(samsa) <= ratioOf(baseline))) process.exitCode = 1
}

async function open(name: Name, port: number): Promise<Connection> {
  const tls = name === 'tls' ? { ca: readFileSync(certificatePath('ca')) } : null
  const address = { host: 'localhost', port: name === 'tls' ? port + 1 : port }
  return await Connection.open(address, { security: { tls, logIn: null } })
}

/** One topic per listener, so that both have similar logs. */
async function createTopics(connection: Connection): Promise<void> {
  const topic = { numPartitions: partitions, replicationFactor: 1, assignments: [], configs: [] }
  const topics = names.map((name) => ({ ...topic, name }))
  const { response } = await connection.request(
    'createTopics',
    { topics, timeoutMs },
    { timeoutMs, versionMax: 6 },
  )
  const failed = response.topics.find(({ errorCode }) => errorCode !== 0)
  if (failed !== undefined) throw new Error(`${failed.name} was not made: ${failed.errorMessage}`)
}

async function produce({ name, connection }: Listener): Promise<void> {
  // Until version 12 a topic goes by its name.
  const body = { acks: -1, timeoutMs, topicData: [{ name, partitionData }] }
  const send = async () => {
    const { response } = await connection.request('produce', body, { timeoutMs, versionMax: 12 })
    const codes = response.responses.flatMap((one) =>
      one.partitionResponses.map(({ errorCode }) => errorCode),
    )
    if (codes.length !== partitions || codes.some((code) => code !== 0)) {
      throw new Error(`produce was answered with ${codes.join()}`)
    }
  }
  let left = requestsPerSlice
  const lane = async () => {
    while (left-- > 0) await send()
  }
  await Promise.all(Array.from({ length: inFlight }, lane))
}

/** Reads what `produce` has written. All partitions have the same batches. */
async function consume(listener: Listener): Promise<void> {
  const end = listener.offset + requestsPerSlice * recordsPerBatch
  while (listener.offset < end) {
    const fetchOffset = listener.offset
    const wanted = partitionData.map(({ index }) => ({
      partition: index,
      fetchOffset,
      partitionMaxBytes,
    }))
    const topics = [{ topic: listener.name, partitions: wanted }]
    const body = { maxWaitMs: 0, minBytes: 1, topics }
    const { response } = await listener.connection.request('fetch', body, {
      timeoutMs,
      versionMax: 12,
    })
    const counts = response.responses.flatMap((one) =>
      one.partitions.map(({ records }) => Math.floor((records?.length ?? 0) / batch.length)),
    )
    const [count = 0] = counts
    if (count === 0 || counts.some((other) => other !== count)) {
      throw new Error(`a fetch was answered with ${counts.join()} batches`)
    }
    listener.offset += count * recordsPerBatch
  }
}

function configLines(nodeDir: string, port: number): string[] {
  return [
    'node.id=1',
    'process.roles=broker,controller',
    `listeners=PLAINTEXT://127.0.0.1:${port},SSL://127.0.0.1:${port + 1}`,
    `log.dirs=${join(nodeDir, 'logs')}`,
    'log.retention.bytes=200000000',
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${certificatePath('server')}`,
  ]
}

try {
  if (options.help) console.log(help)
  else await main()
} catch (error) {
  console.error(`bench: ${error instanceof Error ? error.message : String(error)}`)
  process.exitCode = 1
}
