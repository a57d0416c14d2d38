// `npm run bench:tls`: what TLS costs a node. The same requests go to a plain and to an encrypted
// listener of one node in turn, as Kafka's producer sends them under load; the node's lowest CPU
// time for each listener counts. Requests are built once, so that a busy machine changes none of
// them.

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Connection } from '@samsa/kafka-client/connection'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { certificatePath } from '../test/support/tls/certificates.ts'
import { firstAnswer } from './first-answer.ts'
import { builtMain } from './options.ts'
import { warmPageCache } from './page-cache.ts'
import { cpuSince, cpuTime } from './process-stats.ts'
import { type Server, startServer } from './processes.ts'
import { nodeFlags, node as nodeProgram, samsaMain } from './systems.ts'

const ratioMax = 1.6
const help = `What TLS costs a node, as a ratio to plaintext. Exits with 1 above ${ratioMax}.

Usage: npm run bench:tls -- [options]

  --gigabytes N       produced in each run (default 2)
  --rounds N          measured runs of each listener, in turn; the best counts (default 5)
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

const names = ['plain', 'tls'] as const
type Name = (typeof names)[number]

/** Distance between the first ports of two nodes. */
const portStep = 10

interface RunningNode {
  readonly title: string
  readonly port: number
  readonly server: Server
  /** The lowest CPU seconds per gigabyte so far. */
  readonly best: Record<Name, number>
}

interface Listener {
  readonly node: RunningNode
  readonly name: Name
  readonly connection: Connection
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
    await measureInTurn(listeners)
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
  const best = { plain: Number.POSITIVE_INFINITY, tls: Number.POSITIVE_INFINITY }
  return { title, port, server, best }
}

async function connect(node: RunningNode): Promise<Listener[]> {
  await firstAnswer(node.port, node.server.assertRuns)
  const connections = { plain: await open('plain', node.port), tls: await open('tls', node.port) }
  await createTopics(connections.plain)
  return names.map((name) => ({ node, name, connection: connections[name] }))
}

async function measureInTurn(listeners: readonly Listener[]): Promise<void> {
  for (let round = 0; round <= Number(options.rounds); round++) {
    // No listener is always first.
    for (const listener of round % 2 === 0 ? listeners : listeners.toReversed()) {
      await warmPageCache(dir, 2e9 * Number(options.gigabytes))
      const used = await measure(listener)
      const { node, name } = listener
      // The first round warms all up.
      if (round > 0) node.best[name] = Math.min(node.best[name], used)
    }
  }
}

function report(samsa: RunningNode, baseline: RunningNode | null): void {
  const ratioOf = ({ best }: RunningNode) => best.tls / best.plain
  const print = (label: string, node: RunningNode) => {
    const [plain, tls] = names.map((name) => node.best[name].toFixed(2))
    console.log(`${label}: ${plain} plain, ${tls} TLS, CPU-s/GB: ${ratioOf(node).toFixed(2)} times`)
  }
  print('best', samsa)
  if (!(ratioOf(samsa) <= ratioMax)) process.exitCode = 1
  if (baseline === null) return
  print("baseline's best", baseline)
  const [plain, tls] = names.map((name) => (samsa.best[name] / baseline.best[name]).toFixed(2))
  console.log(`ratio to the baseline: ${plain} plain, ${tls} TLS`)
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

/** CPU seconds of the node for each gigabyte. */
async function measure({ node, name, connection }: Listener): Promise<number> {
  const { pid } = node.server
  const records = Array.from({ length: recordsPerBatch }, () => ({
    key: null,
    value: Buffer.alloc(recordBytes, 'samsa '),
    headers: [],
  }))
  const batch = encodeBatch(records)
  const partitionData = Array.from({ length: partitions }, (_, index) => ({
    index,
    records: batch,
  }))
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
  const gigabytes = Number(options.gigabytes)
  let left = Math.ceil((gigabytes * 1e9) / (partitions * batch.length))
  const startedMs = performance.now()
  const before = cpuTime(pid)
  const lane = async () => {
    while (left-- > 0) await send()
  }
  await Promise.all(Array.from({ length: inFlight }, lane))
  const { userSeconds, systemSeconds } = cpuSince(pid, before)
  const [user, system] = [userSeconds / gigabytes, systemSeconds / gigabytes]
  const rate = (gigabytes * 1e6) / (performance.now() - startedMs)
  console.log(
    `${node.title.padEnd(8)} ${name.padEnd(5)} ` +
      `${user.toFixed(2)} user + ${system.toFixed(2)} system CPU-s/GB, ` +
      `${rate.toFixed(0)} MB/s, load ${loadavg()[0]?.toFixed(1)}`,
  )
  return user + system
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
