// `npm run bench -- schemas`: what the schema registry costs a node, as ratios within one run:
// memory before it is asked, a producer's waits while it loads, look-ups by id, and topics that
// validate.

import { randomInt } from 'node:crypto'
import { resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { keylessBatch } from '../test/support/batches.ts'
import { type Cluster, startCluster } from '../test/support/conformance/cluster.ts'
import { produceRaw } from '../test/support/conformance/raw-produce.ts'
import { KafkaClient } from '../test/support/kafka-client.ts'
import { call, optional, record, startRegistry } from '../test/support/schemas/rest.ts'
import { besideBystander } from './bystander.ts'
import { printMachine } from './micro.ts'
import { cpuSince, cpuTime, memory } from './process-stats.ts'
import { quantile } from './ready-requests.ts'
import { createTopic } from './topics.ts'

const help = `Usage: npm run bench -- schemas [options]

  --versions N     in the large registry; the small one has 500 (default 50000)
  --seconds N      of each round (default 1.5)
  --baseline DIR   another checkout, for the memory of a node without a registry`

const { values: options } = parseArgs({
  options: {
    versions: { type: 'string', default: '50000' },
    seconds: { type: 'string', default: '1.5' },
    baseline: { type: 'string' },
    help: { type: 'boolean' },
  },
})
const [few, many] = [500, Number(options.versions)]
const roundMs = 1_000 * Number(options.seconds)
const batchRecords = 100
const shape = { partitions: 1, replicas: 1 }

const names = 'abcdefgh'.split('')
const protoFields = names.map((name, at) => `string ${name} = ${at + 1};`).join('')
const word = 'ten bytes.'
/** A schema of eight strings, and a record of it, in each format. */
const samples = {
  AVRO: [
    record('Row', ...names.map((name) => ({ name, type: 'string' }))).schema,
    `\x14${word}`.repeat(8),
  ],
  PROTOBUF: [
    `syntax = "proto3"; message Row { ${protoFields} }`,
    `\0${names.map((_, at) => String.fromCharCode(8 * at + 10, word.length) + word).join('')}`,
  ],
  JSON: [
    `{"properties":{${names.map((name) => `"${name}":{"type":"string"}`).join()}}}`,
    `{${names.map((name) => `"${name}":"${word}"`).join()}}`,
  ],
} as const

/** Each row with its ratio to the first. */
function print(title: string, rows: readonly (readonly [string, number])[]): void {
  console.log(title)
  for (const [name, value] of rows) {
    const columns = [value, value / Number(rows[0]?.[1])].map((one) => one.toFixed(2).padStart(9))
    console.log(`  ${name.padEnd(36)}${columns.join('')} x`)
  }
}

type Load = readonly [name: string, node: Cluster, request: () => Promise<unknown>]

/** The median of the node's CPU time for a request. Loads take turns, after a round to warm up. */
async function compare(title: string, loads: readonly Load[]): Promise<void> {
  const rows = loads.map((load) => ({ load, costs: [] as number[] }))
  for (let round = 0; round < 4; round++) {
    for (const { load, costs } of rows) {
      const [, { pid }, request] = load
      const before = cpuTime(pid)
      let count = 0
      for (const endMs = performance.now() + roundMs; performance.now() < endMs; count += 5) {
        await Promise.all(Array.from({ length: 5 }, request))
      }
      const { userSeconds, systemSeconds } = cpuSince(pid, before)
      if (round > 0) costs.push((1e6 * (userSeconds + systemSeconds)) / count)
    }
  }
  print(
    title,
    rows.map(({ load, costs }) => [load[0], quantile(Float64Array.from(costs).sort(), 0.5)]),
  )
}

async function produce(client: KafkaClient, topic: string, records: Buffer): Promise<void> {
  const { error } = await produceRaw(client, { topic, records })
  if (error !== 'NONE') throw new Error(`${topic} answers ${error}`)
}

/** Writes `_schemas` as another registry would have: ten versions a subject, 700 bytes each. */
async function fill(node: Cluster, count: number): Promise<void> {
  await createTopic(node.port, '_schemas', { ...shape, configs: { 'cleanup.policy': 'compact' } })
  const client = await KafkaClient.connect({ port: node.port })
  const json = (value: object) => Buffer.from(JSON.stringify(value))
  const records = Array.from({ length: count }, (_, at) => {
    const place = { subject: `topic${Math.floor(at / 10)}-value`, version: 1 + (at % 10) }
    const fields = Array.from({ length: 12 }, (_, field) => optional(`field_${at}_${field}`))
    return {
      key: json({ keytype: 'SCHEMA', ...place, magic: 1 }),
      value: json({ ...place, id: at + 1, ...record('Row', ...fields), deleted: false }),
      timestampMs: Date.now(),
    }
  })
  while (records.length > 0) await produce(client, '_schemas', encodeBatch(records.splice(0, few)))
  await client.close()
  await node.restart()
}

async function loading(node: Cluster): Promise<void> {
  const place = await createTopic(node.port, 'bystander', shape)
  const longest = async (work: () => Promise<unknown>) =>
    (await besideBystander(place, work)).bystanderLongestMs
  await longest(() => delay(roundMs))
  const before = await longest(() => delay(roundMs))
  const startMs = performance.now()
  const during = await longest(() => call(node.first, `GET /schemas/ids/${many}`))
  print("A producer's longest wait, ms", [
    ['before', before],
    [`while ${many} versions load (${Math.round(performance.now() - startMs)} ms)`, during],
  ])
}

function lookUps(node: Cluster, count: number): Load {
  const request = () => call(node.first, `GET /schemas/ids/${randomInt(1, count + 1)}`)
  return [`among ${count} versions`, node, request]
}

async function validation(node: Cluster): Promise<void> {
  const client = await KafkaClient.connect({ port: node.port })
  const loads: Load[] = []
  for (const [mode, schemaType] of [
    ['none', 'AVRO'],
    ['id', 'AVRO'],
    ['full', 'AVRO'],
    ['full', 'PROTOBUF'],
    ['full', 'JSON'],
  ] as const) {
    const topic = `${mode}-${schemaType}`
    const configs = {
      'confluent.value.schema.validation': 'true',
      'samsa.schema.validation.mode': mode,
    }
    await createTopic(node.port, topic, mode === 'none' ? shape : { ...shape, configs })
    const [schema, payload] = samples[schemaType]
    const { id } = await call(node.first, `POST /subjects/${topic}-value/versions`, {
      schemaType,
      schema,
    })
    const value = Buffer.from(`\0\0\0\0\0${payload}`)
    value.writeInt32BE(id, 1)
    const batch = keylessBatch(Array(batchRecords).fill(value))
    loads.push([`validation ${mode}, ${schemaType}`, node, () => produce(client, topic, batch)])
  }
  await compare(`A batch of ${batchRecords} records of about 100 bytes, CPU-µs`, loads)
  await client.close()
}

async function measure(nodes: Cluster[]): Promise<void> {
  const filled = async (node: Cluster, count: number) => {
    nodes.push(node)
    await fill(node, count)
    return node
  }
  const { baseline } = options
  const place = () =>
    baseline === undefined ? {} : { main: resolve(baseline, 'cli/from-source.js') }
  // With a config it is not `samsa dev`, which serves a registry.
  const configs = { 'offsets.topic.num.partitions': '1' }
  const plain = await filled(await startCluster({ kind: 'samsa', nodes: 1, configs, place }), many)
  const large = await filled(await startRegistry({ nodes: 1 }), many)
  const small = await filled(await startRegistry({ nodes: 1 }), few)
  await call(small.first, 'GET /schemas/ids/1')
  await delay(10 * roundMs)
  const unasked = [
    [baseline ?? 'without a listener', memory(plain.pid).residentMb],
    ['with a listener, never asked', memory(large.pid).residentMb],
  ] as const
  await loading(large)
  await validation(small)
  print('Resident memory, MB', [
    ...unasked,
    [`${many} versions loaded`, memory(large.pid).residentMb],
  ])
  await compare('A look-up by id, CPU-µs', [lookUps(small, few), lookUps(large, many)])
}

if (options.help) console.log(help)
else {
  printMachine()
  const nodes: Cluster[] = []
  try {
    await measure(nodes)
  } finally {
    await Promise.all(nodes.map((node) => node.close()))
  }
}
