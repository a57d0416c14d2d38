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
import { warmPageCache } from './page-cache.ts'
import { cpuSince, cpuTime } from './process-stats.ts'
import { startServer } from './processes.ts'
import { node, nodeFlags, samsaMain } from './systems.ts'

const ratioMax = 1.6
const help = `What TLS costs a node, as a ratio to plaintext. Exits with 1 above ${ratioMax}.

Usage: npm run bench:tls -- [options]

  --gigabytes N       produced in each run (default 2)
  --rounds N          measured runs of each listener, in turn; the best counts (default 5)
  --port P            first of the ports used (default 12000)
  --data-dir DIR      where the node keeps its data (default bench/data)
  --node-flags="..."  more flags of Node for Samsa`

const { values: options } = parseArgs({
  options: {
    gigabytes: { type: 'string', default: '2' },
    rounds: { type: 'string', default: '5' },
    port: { type: 'string', default: '12000' },
    'data-dir': { type: 'string', default: 'bench/data' },
    'node-flags': { type: 'string', default: '' },
    help: { type: 'boolean', default: false },
  },
})
const port = Number(options.port)
const dir = join(options['data-dir'], 'tls')

// The defaults of Kafka's producer: batches of 16 KiB, five requests in flight.
const partitions = 6
const recordsPerBatch = 15
const recordBytes = 1024
const inFlight = 5
const timeoutMs = 60_000

const names = ['plain', 'tls'] as const
type Name = (typeof names)[number]

async function main(): Promise<void> {
  rmSync(dir, { recursive: true, force: true })
  mkdirSync(dir, { recursive: true })
  const config = join(dir, 'server.properties')
  writeFileSync(config, configLines().join('\n'))
  const flags = options['node-flags'].split(' ').filter((flag) => flag !== '')
  const args = [...nodeFlags, ...flags, samsaMain(), 'node', '--config', config]
  const server = startServer(node, args, join(dir, 'samsa.log'))
  try {
    await firstAnswer(port, server.assertRuns)
    const connections = { plain: await open('plain'), tls: await open('tls') }
    await createTopics(connections.plain)
    const best = { plain: Number.POSITIVE_INFINITY, tls: Number.POSITIVE_INFINITY }
    for (let round = 0; round <= Number(options.rounds); round++) {
      // Neither listener is always first.
      for (const name of round % 2 === 0 ? names : names.toReversed()) {
        await warmPageCache(dir, 2e9 * Number(options.gigabytes))
        const used = await measure(name, connections[name], server.pid)
        // The first round warms both up.
        if (round > 0) best[name] = Math.min(best[name], used)
      }
    }
    for (const name of names) connections[name].close()
    const ratio = best.tls / best.plain
    const [plain, tls] = names.map((name) => best[name].toFixed(2))
    console.log(`best: ${plain} plain, ${tls} TLS, CPU-s/GB: ${ratio.toFixed(2)} times`)
    if (!(ratio <= ratioMax)) process.exitCode = 1
  } finally {
    await server.stop()
    rmSync(dir, { recursive: true, force: true })
  }
}

async function open(name: Name): Promise<Connection> {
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
async function measure(name: Name, connection: Connection, pid: number): Promise<number> {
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
    `${name.padEnd(5)} ${user.toFixed(2)} user + ${system.toFixed(2)} system CPU-s/GB, ` +
      `${rate.toFixed(0)} MB/s, load ${loadavg()[0]?.toFixed(1)}`,
  )
  return user + system
}

function configLines(): string[] {
  return [
    'node.id=1',
    'process.roles=broker,controller',
    `listeners=PLAINTEXT://127.0.0.1:${port},SSL://127.0.0.1:${port + 1}`,
    `log.dirs=${join(dir, 'logs')}`,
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
