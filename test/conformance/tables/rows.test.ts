// Three readers find in a table what a read_committed consumer finds in its topic, before and after
// the brokers have merged its files. SAMSA_TABLE_SCHEMAS sets the schemas of each format.

import { isDeepStrictEqual } from 'node:util'
import { framed } from '@samsa/proto/schema/framed'
import { parseSchema } from '@samsa/proto/schema/parse'
import { type SchemaType, schemaTypes } from '@samsa/proto/schema/schema'
import { Kafka, logLevel, type Producer } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { Random } from '../../simulation/shared/random.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { inLogOrder, type PlainRow, plainValue } from '../../support/tables/engines.ts'
import { ExpectedColumns } from '../../support/tables/expected-columns.ts'
import { generatedVersions } from '../../support/tables/generated-rows.ts'
import {
  type Stage,
  startEngines,
  startStage,
  storeKinds,
  toolsFor,
} from '../../support/tables/table-stage.ts'
import { eventually } from '../../support/tiering/tiered-node.ts'

const schemasPerFormat = Number(process.env['SAMSA_TABLE_SCHEMAS'] ?? 3)
/** A past day is merged as soon as it has two files. */
const timestamp = String(Date.UTC(2024, 1, 29, 12))

/** The columns that a value must fill. */
type ColumnsOf = (value: Buffer | null) => PlainRow | undefined

/** Each partition gets the values in a transaction that aborts, and in one that commits. */
async function send(producer: Producer, topic: string, values: (Buffer | null)[]) {
  const messages = [0, 1].flatMap((partition) =>
    values.map((value, at) => {
      const [key, headers] = at % 2 === 0 ? [null, {}] : [`k${at}`, { é: `${at}`, empty: '' }]
      return { partition, timestamp, key, headers, value }
    }),
  )
  for (const end of ['abort', 'commit'] as const) {
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages })
    await transaction[end]()
  }
  return messages.length
}

async function fillGenerated(
  stage: Stage,
  write: (values: Buffer[]) => Promise<void>,
  { topic, format, seed }: { topic: string; format: SchemaType; seed: number },
): Promise<ColumnsOf> {
  const columns = new ExpectedColumns()
  const rows = new Map<string, () => PlainRow>()
  const versions = generatedVersions(format, new Random(seed), { recordsPerVersion: 10 })
  for (const { schema, type, records } of versions) {
    const id = await stage.register(topic, format, schema.text)
    columns.add(type)
    const parsed = await parseSchema(schema)
    for (const { payload, values } of records) {
      const record_type = parsed.recordName(payload)
      const row = () => ({ ...columns.rowOf(type, values), ...(record_type && { record_type }) })
      rows.set(framed(id, payload).toString('hex'), row)
    }
    await write(records.map(({ payload }) => framed(id, payload)))
  }
  return (value) => rows.get(value?.toString('hex') ?? '')?.()
}

const [text, bytes, undecodable] = [
  Buffer.from('{"é": [1, "😀"]}'),
  Buffer.of(65, 255),
  framed(9999, Buffer.of(1)),
]

function plainColumns(value: Buffer | null): PlainRow | undefined {
  if (value?.equals(undecodable)) return undefined
  const isBytes = value?.equals(bytes)
  return {
    record_value: isBytes ? null : (value?.toString() ?? null),
    record_bytes: isBytes ? '41ff' : null,
  }
}

function errorColumns(value: Buffer | null): PlainRow | undefined {
  const record_error = expect.stringContaining('no schema with the id 9999')
  return value?.equals(undecodable)
    ? { record_error, record_bytes: value.toString('hex') }
    : undefined
}

async function consume(kafka: Kafka, topics: string[], count: number) {
  const consumer = kafka.consumer({ groupId: 'g', readUncommitted: false, maxWaitTimeInMs: 100 })
  const records: { topic: string; key: Buffer | null; value: Buffer | null; own: PlainRow }[] = []
  await consumer.subscribe({ topics, fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ topic, partition, message: { key, value, headers = {}, ...rest } }) => {
      const own = {
        record_partition: String(partition),
        record_offset: rest.offset,
        record_time: `${rest.timestamp}000`,
        record_key: plainValue('binary', key),
        record_is_tombstone: value === null,
        record_headers: Object.entries(headers).map(([name, one]) => ({
          key: name,
          value: plainValue('binary', one),
        })),
      }
      records.push({ topic, key, value, own })
    },
  })
  await eventually(() => expect(records.length).toBe(count)).finally(() => consumer.disconnect())
  return records
}

/** Resolves with the expected rows of each table. */
async function fill(stage: Stage): Promise<Map<string, PlainRow[]>> {
  const kafka = new Kafka({ brokers: [`127.0.0.1:${stage.node.port}`], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ transactionalId: 'x' })
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  const counts = new Map<string, number>()
  const writerOf = async (topic: string) => {
    await stage.create(topic, 2)
    return async (values: (Buffer | null)[]) => {
      counts.set(topic, (counts.get(topic) ?? 0) + (await send(producer, topic, values)))
      await eventually(async () => {
        const { rows, errorRows } = await stage.caughtUp(topic)
        expect(rows + errorRows).toBe(counts.get(topic))
      })
    }
  }
  const tables = new Map<string, ColumnsOf>()
  for (const format of schemaTypes) {
    for (let seed = freshSeed; seed < freshSeed + schemasPerFormat; seed++) {
      const topic = `${format.toLowerCase()}-${seed}`
      const options = { topic, format, seed }
      tables.set(`topics.${topic}`, await fillGenerated(stage, await writerOf(topic), options))
    }
  }
  const write = await writerOf('plain')
  await write([text, undecodable, null])
  await write([bytes, undecodable, Buffer.alloc(0)])
  tables.set('topics.plain', plainColumns).set('topics_errors.plain', errorColumns)
  const total = counts.values().reduce((sum, count) => sum + count)
  const records = await consume(kafka, [...counts.keys()], total)
  const rowsOf = (table: string, columnsOf: ColumnsOf) =>
    records.flatMap(({ topic, key, value, own }) => {
      const columns = table.endsWith(`.${topic}`) ? columnsOf(value) : undefined
      const text = table.startsWith('topics.') && { record_key_text: key?.toString() ?? null }
      return columns ? [{ ...own, ...text, ...columns }] : []
    })
  return new Map(tables.entries().map(([table, of]) => [table, inLogOrder(rowsOf(table, of))]))
}

/** pyiceberg 0.12 reads a null list or map of structs as an empty one, whoever has written it. */
function emptyAsNull(value: unknown): unknown {
  if (Array.isArray(value)) return value.length === 0 ? null : value.map(emptyAsNull)
  if (value === null || Object.getPrototypeOf(value) !== Object.prototype) return value
  const entries = Object.entries(value as object)
  return Object.fromEntries(entries.map(([name, one]) => [name, emptyAsNull(one)]))
}

for (const kind of storeKinds) {
  conformanceSuite(`tables on ${kind}`, toolsFor(kind), () => {
    it('have the committed records for every reader, also after maintenance', async () => {
      const stage = await startStage(await startEngines(kind))
      const tables = await fill(stage)
      const topics = (await stage.call('describe')).map(({ topic }) => topic)
      await stage.create('Empty.v1')
      await stage.caughtUp('Empty.v1')
      tables.set('topics.Empty.v1', [])
      const compare = (when: string) =>
        Promise.all(
          stage.engines.map(async (engine) => {
            for (const [table, rows] of tables) {
              const found = await engine.read(stage.addressOf(table)).catch(String)
              const seen = engine.name === 'pyiceberg' ? emptyAsNull : (same: unknown) => same
              expect.soft(seen(found), `${table} in ${engine.name} ${when}`).toEqual(seen(rows))
            }
          }),
        )
      await compare('as written')
      await stage.maintainUntil(async () => {
        for (const topic of topics) {
          const files = await stage.filesOf(topic)
          expect(files.filter((key) => key.endsWith('.parquet'))).toHaveLength(1)
        }
      })
      await compare('after maintenance')
    })
  })
}

conformanceSuite('a large file', toolsFor('a folder'), () => {
  it('has the same rows for every reader in all its row groups and pages', async () => {
    const stage = await startStage(await startEngines('a folder'))
    await stage.create('t')
    const array = (items: unknown) => ({ type: 'array', items })
    const encode = await stage.registerAvro('t', [
      { name: 'flags', type: array(['null', 'boolean']) },
      { name: 'texts', type: array('string') },
      { name: 'colour', type: ['null', 'string'] },
    ])
    const values = Array.from({ length: 6000 }, (_, at) => ({
      flags: Array.from({ length: at % 70 }, (__, index) => [true, false, null][(at >> index) % 3]),
      texts: Array.from({ length: at % 3 }, (__, index) => `${at} ${index} `.repeat(50)),
      colour: at % 7 === 0 ? null : `colour ${at % 300}`,
    }))
    for (let round = 0; round < 2; round++) {
      for (let at = 0; at < values.length; at += 500) {
        const batch = values.slice(at, at + 500)
        await stage.send(
          't',
          batch.map((one) => ({ value: encode(one), timestampMs: 0 })),
        )
      }
      await stage.caughtUp('t')
    }
    await stage.maintainUntil(async () => expect((await stage.status('t')).files).toBe(1))
    for (const engine of stage.engines) {
      const rows = await engine.read(stage.addressOf('topics.t'))
      const wrong = rows.find(
        ({ flags, texts, colour }, at) =>
          !isDeepStrictEqual({ flags, texts, colour }, values[at % values.length]),
      )
      expect([rows.length, wrong], engine.name).toEqual([2 * values.length, undefined])
    }
  })
})
