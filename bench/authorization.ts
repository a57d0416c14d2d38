// `npm run bench -- authorization`: the CPU time that an authorizer adds to produce requests. Two
// nodes, one with a thousand ACLs and one without an authorizer, get the same requests in short
// alternating slices, so that other load affects both. Even two equal nodes can differ by more than
// the limit for as long as they run, so several pairs are measured. Exits with 1 above the limit.

import { appendFileSync, mkdirSync, rmSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { KafkaClient } from '../test/support/kafka-client.ts'
import { firstResponse } from './first-response.ts'
import { cpuSeconds } from './process-stats.ts'
import type { Server } from './processes.ts'
import { systems } from './systems.ts'

const help = `The CPU time that 1,000 ACLs add to Produce requests. Exits with 1 above the limit.

Usage: npm run bench -- authorization [options]

  --rounds N        pairs of nodes, one with an authorizer and one without (default 10)
  --pairs N         slices of requests to each node of a pair, in turn (default 50)
  --batch-bytes N   size of a batch (default 16384, which Kafka's producer fills under load)
  --port P          first of the ports used (default 12000)
  --data-dir DIR    where the data is kept (default bench/data)`

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '10' },
    pairs: { type: 'string', default: '50' },
    'batch-bytes': { type: 'string', default: '16384' },
    port: { type: 'string', default: '12000' },
    'data-dir': { type: 'string', default: 'bench/data' },
    help: { type: 'boolean', default: false },
  },
})
const rounds = Number(options.rounds)
const pairs = Number(options.pairs)
const batchBytes = Number(options['batch-bytes'])
const dir = join(options['data-dir'], 'authorization')

const addedPercentMax = 3
const topic = 'orders'
const partitions = 6
const recordBytes = 1024
const requestsPerSlice = 200
const requestsInFlight = 5
const warmUpSlices = 30
const entries = 1000
const deadlineMs = 120_000

const authorized = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  // Lets the bench create the first ACLs without rights of its own.
  'allow.everyone.if.no.acl.found=true',
]

interface Node {
  readonly server: Server
  readonly client: KafkaClient
}

/** CPU seconds of each slice: of the node without an authorizer, and of the node with one. */
type Spent = readonly [number[], number[]]

async function main(): Promise<void> {
  const spent: Spent = [[], []]
  const added: number[] = []
  for (let round = 0; round < rounds; round++) {
    const ofRound = await measureRound(round)
    for (const index of [0, 1] as const) spent[index].push(...ofRound[index])
    const addedPercent = median(addedPercents(ofRound))
    added.push(addedPercent)
    console.log(`round ${round + 1} of ${rounds}: authorization adds ${addedPercent.toFixed(1)} %`)
  }
  process.exitCode = report(spent, added) ? 0 : 1
}

async function measureRound(round: number): Promise<Spent> {
  rmSync(dir, { recursive: true, force: true })
  const nodes: (Node | undefined)[] = []
  const lines = [[], authorized]
  try {
    // The node that starts second uses some 2 % more, with an authorizer or without.
    for (const index of round % 2 === 0 ? [0, 1] : [1, 0]) {
      nodes[index] = await startNode(
        `node-${index}`,
        Number(options.port) + index,
        lines[index] ?? [],
      )
    }
    const [open, guarded] = nodes
    if (open === undefined || guarded === undefined) throw new Error('a node did not start')
    return await compare([open, guarded])
  } finally {
    for (const node of nodes) {
      await node?.client.close()
      await node?.server.stop()
    }
    rmSync(dir, { recursive: true, force: true })
  }
}

async function startNode(name: string, port: number, lines: readonly string[]): Promise<Node> {
  const paths = { port, dir: join(dir, name), nodeFlags: [] }
  mkdirSync(paths.dir, { recursive: true })
  await systems.samsa.prepare(paths)
  appendFileSync(join(paths.dir, 'node-1/server.properties'), `\n${lines.join('\n')}\n`)
  const [server] = systems.samsa.start(paths)
  await firstResponse(port, server.assertRuns)
  const client = await KafkaClient.connect({ port })
  await until('the topic is not there', () => hasTopic(client))
  if (lines.length > 0) await giveRights(client)
  return { server, client }
}

/**
 * Creates the topic; true once it has leaders. A node that has just started may refuse at first.
 */
async function hasTopic(client: KafkaClient): Promise<boolean> {
  const sizes = { numPartitions: partitions, replicationFactor: 1 }
  await client.send('createTopics', 7, {
    topics: [{ name: topic, ...sizes, assignments: [], configs: [] }],
    timeoutMs: deadlineMs,
  })
  const { topics } = await client.send('metadata', 12, {
    topics: [{ name: topic }],
    allowAutoTopicCreation: false,
  })
  const led = topics[0]?.partitions.filter(({ errorCode }) => errorCode === 0) ?? []
  return led.length === partitions
}

async function until(problem: string, isDone: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + deadlineMs
  while (!(await isDone())) {
    if (performance.now() > endMs) throw new Error(problem)
    await delay(100)
  }
}

/** Creates ACLs for many users; one of them may write to the topic by a prefix. */
async function giveRights(client: KafkaClient): Promise<void> {
  const common = { host: '*', resourceType: 2, operation: 4, permissionType: 3 }
  const others = Array.from({ length: entries }, (_, index) => ({
    ...common,
    principal: `User:${index % 100}`,
    resourceName: `topic-${index}`,
    resourcePatternType: 3,
  }))
  const own = { ...common, principal: 'User:ANONYMOUS', resourceName: 'or', resourcePatternType: 4 }
  const { results } = await client.send('createAcls', 3, { creations: [...others, own] })
  if (results.some(({ errorCode }) => errorCode !== 0)) throw new Error('an entry was refused')
}

async function compare(nodes: readonly [Node, Node]): Promise<Spent> {
  for (let slice = 0; slice < warmUpSlices; slice++) for (const node of nodes) await produce(node)
  const seconds: Spent = [[], []]
  for (let pair = 0; pair < pairs; pair++) {
    const spent: [number, number] = [Number.NaN, Number.NaN]
    // Alternate the order: the second node finds the caches as the first left them.
    const order = pair % 2 === 0 ? ([0, 1] as const) : ([1, 0] as const)
    for (const index of order) spent[index] = await produce(nodes[index])
    // NaN: the machine stalled for so long that the node lost its leaderships.
    if (spent.every(Number.isFinite)) for (const index of order) seconds[index].push(spent[index])
  }
  return seconds
}

function addedPercents([open, guarded]: Spent): number[] {
  return open.map((value, index) => 100 * ((guarded[index] ?? Number.NaN) / value - 1))
}

function report([open, guarded]: Spent, ofRounds: readonly number[]): boolean {
  const gigabytes = (requestsPerSlice * partitions * batchBytes) / 1e9
  const perGb = (all: readonly number[]) => (median(all) / gigabytes).toFixed(3)
  const addedPercent = median(ofRounds)
  console.log(`without an authorizer ${perGb(open)} CPU-s/GB, with one ${perGb(guarded)}`)
  console.log(`authorization adds ${addedPercent.toFixed(1)} % (at most ${addedPercentMax} %)`)
  const [low, high] = [0.25, 0.75].map((part) => quantile(ofRounds, part).toFixed(1))
  console.log(`half of the rounds lie between ${low} and ${high} %`)
  console.log(`load average ${loadavg()[0]?.toFixed(1)}, ${open.length} pairs of slices`)
  return addedPercent <= addedPercentMax
}

/** CPU seconds of the node for one slice. */
async function produce({ server, client }: Node): Promise<number> {
  const before = cpuSeconds(server.pid)
  let left = requestsPerSlice
  let isWhole = true
  const sendAll = async () => {
    while (left-- > 0) {
      const { responses } = await client.send('produce', 12, {
        acks: -1,
        timeoutMs: 30_000,
        topicData: [{ name: topic, partitionData }],
      })
      const codes = responses[0]?.partitionResponses.map(({ errorCode }) => errorCode) ?? []
      if (codes.some((code) => !expected.has(errorByCode(code).name))) {
        throw new Error(`a produce request was answered with ${codes.join(', ')}`)
      }
      if (codes.some((code) => code !== 0)) isWhole = false
    }
  }
  await Promise.all(Array.from({ length: requestsInFlight }, sendAll))
  return isWhole ? cpuSeconds(server.pid) - before : Number.NaN
}

const expected: ReadonlySet<string> = new Set(['NONE', 'NOT_LEADER_OR_FOLLOWER'])

const records = encodeBatch(
  Array.from({ length: Math.max(1, Math.floor(batchBytes / recordBytes)) }, () => ({
    key: null,
    value: Buffer.alloc(Math.min(recordBytes, batchBytes)),
  })),
)
const partitionData = Array.from({ length: partitions }, (_, index) => ({ index, records }))

/** For an even count, the mean of the middle two. */
function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const at = (index: number) => sorted[index] ?? Number.NaN
  return (at(Math.floor((sorted.length - 1) / 2)) + at(Math.floor(sorted.length / 2))) / 2
}

function quantile(values: readonly number[], part: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * part)] ?? Number.NaN
}

if (options.help) console.log(help)
else await main()
