// Tables on a real node, with a folder as the bucket.

import { cpSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { snapshotOf } from '@samsa/broker/features/tables/iceberg/metadata'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { framed } from '@samsa/proto/schema/framed'
import avro from 'avsc'
import { Kafka, logLevel } from 'kafkajs'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startTestNode } from '../../../../support/node.ts'
import { dataFilesOf, readFile } from '../../../../support/tables/stored-rows.ts'
import { startTableNode, withTable } from '../../../../support/tables/table-node.ts'
import {
  eventually,
  keysIn,
  makeBucket,
  remoteOnly,
} from '../../../../support/tiering/tiered-node.ts'
import { askForTopic } from '../../../../support/topics.ts'

type TableNode = Awaited<ReturnType<typeof startTableNode>>

const valuesOf = async (node: TableNode, topic: string) => {
  await node.caughtUp(topic)
  return (await node.rows(topic)).map((row) => row['record_value'] as string)
}
const tableKeys = (bucket: string) => keysIn(bucket).filter((key) => key.startsWith('tables/'))
const deleteTopic = (node: TableNode, name: string) =>
  node.client.send('deleteTopics', 5, { topicNames: [name], timeoutMs: 10_000 })

async function registered(node: TableNode, topic: string, fields: object[]) {
  const schema = { type: 'record', name: 'Order', fields }
  const id = await node.register(`${topic}-value`, schema)
  const type = avro.Type.forSchema(schema as avro.Schema)
  return (value: object) => ({ value: framed(id, type.toBuffer(value)) })
}

describe('the table of a topic', () => {
  it('has its records as they are, also those from before table.enable', async () => {
    const node = await startTableNode(makeBucket())
    await node.create('a.b', { 'table.enable': 'false' }, 2)
    const headers = [
      { key: 'h', value: Buffer.from('1') },
      { key: 'h', value: null },
    ]
    const [key, timestampMs] = [Buffer.from('k'), 86_400_123]
    await node.send('a.b', [{ key, value: Buffer.from('{"é":1}'), headers, timestampMs }, { key }])
    await node.alter('a.b', withTable)
    await node.send('a.b', [{ value: Buffer.of(65, 255) }], 1)
    expect(await node.caughtUp('a.b')).toMatchObject({ rows: 3, errorRows: 0, lagOffsets: 0 })
    expect(await node.rows('a.b')).toMatchObject([
      {
        record_partition: 0,
        record_offset: 0n,
        record_time: 86_400_123_000n,
        record_key: 'k',
        record_is_tombstone: false,
        record_headers: [
          { key: 'h', value: '1' },
          { key: 'h', value: null },
        ],
        record_value: '{"é":1}',
        record_bytes: null,
      },
      { record_offset: 1n, record_is_tombstone: true, record_value: null, record_headers: [] },
      { record_partition: 1, record_key: null, record_value: null, record_bytes: 'A\uFFFD' },
    ])
    const days = dataFilesOf(readFile, snapshotOf(await node.metadata('a.b'))).map(
      (one) => one.partition.record_day,
    )
    expect(new Set(days)).toEqual(new Set([1, Math.floor(Date.now() / 86_400_000)]))
  })

  it('follows the schemas, and puts what they cannot decode into the table of errors', async () => {
    const node = await startTableNode(makeBucket())
    await node.create('orders', { 'table.value.format': 'schema' })
    const first = await registered(node, 'orders', [{ name: 'n', type: 'int' }])
    await node.send('orders', [first({ n: 1 }), { value: Buffer.from('plain') }])
    await node.caughtUp('orders')
    const renamed = { name: 'count', type: 'long', aliases: ['n'] }
    const second = await registered(node, 'orders', [
      renamed,
      { name: 'note', type: 'string', default: '' },
    ])
    const bad = [{ value: framed(1, Buffer.of()) }, { value: framed(99, Buffer.of(2)) }]
    await node.send('orders', [second({ count: 2 ** 40, note: 'x' }), ...bad, first({ n: 3 })])
    expect(await node.caughtUp('orders')).toMatchObject({ rows: 3, errorRows: 3 })
    expect(await node.rows('orders')).toMatchObject([
      { count: 1n, note: null },
      { count: 2n ** 40n, note: 'x' },
      { count: 3n, note: null },
    ])
    expect(await node.rows('orders', 'topics_errors')).toMatchObject([
      { record_offset: 1n, record_bytes: 'plain', record_error: 'it names no schema' },
      { record_offset: 3n, record_error: expect.stringContaining('ends too early') },
      { record_offset: 4n, record_error: expect.stringContaining('no schema with the id 99') },
    ])
  })

  it('stops no producer whose schema changes a type', async () => {
    const node = await startTableNode(makeBucket())
    await node.create('t')
    for (const [type, n] of Object.entries({ int: 1, double: 1.5 })) {
      await node.send('t', [(await registered(node, 't', [{ name: 'n', type }]))({ n })])
    }
    await node.caughtUp('t')
    expect(await node.rows('t')).toMatchObject([{ n: 1 }, { n_double: 1.5 }])
  })

  it('has only committed transactions, and delayed records once they are due', async () => {
    const node = await startTableNode(makeBucket(), [
      'transaction.state.log.replication.factor=1',
      'transaction.state.log.min.isr=1',
      'transaction.state.log.num.partitions=1',
    ])
    await node.create('t', { 'queue.enable': 'true' })
    const kafka = new Kafka({
      brokers: [`127.0.0.1:${node.node.port}`],
      logLevel: logLevel.NOTHING,
    })
    const producer = kafka.producer({ transactionalId: 'x' })
    await producer.connect()
    onTestFinished(() => producer.disconnect())
    for (const end of ['abort', 'commit'] as const) {
      const transaction = await producer.transaction()
      await transaction.send({ topic: 't', messages: [{ value: end }], compression: 1 })
      await transaction[end]()
    }
    const delayed = (value: string, ms: string) => ({
      value: Buffer.from(value),
      headers: [{ key: 'x-delay-ms', value: Buffer.from(ms) }],
    })
    await node.send('t', [
      delayed('soon', '300'),
      delayed('late', '3600000'),
      { value: Buffer.from('now') },
    ])
    await eventually(async () =>
      expect(await valuesOf(node, 't')).toEqual(['commit', 'now', 'soon']),
    )
  })

  it('is filled from the tier', async () => {
    const node = await startTableNode(makeBucket())
    await node.create('t', { ...remoteOnly, 'table.enable': 'false' })
    await node.produce('t', ['a', 'b'])
    await node.offDisk('t')
    await node.alter('t', withTable)
    expect(await valuesOf(node, 't')).toEqual(['a', 'b'])
  })

  it('merges small files, expires snapshots and deletes unused files', async () => {
    const bucket = makeBucket()
    const node = await startTableNode(bucket, ['samsa.table.sweep.interval.ms=300'])
    await node.create('t', { 'table.snapshot.retention.ms': '0' })
    const values = Array.from({ length: 5 }, (_, at) => String(at))
    for (const value of values) {
      await node.produce('t', [value], 1000)
      await node.caughtUp('t')
    }
    await eventually(() =>
      expect(tableKeys(bucket).filter((key) => key.endsWith('.parquet'))).toHaveLength(1),
    )
    expect(await valuesOf(node, 't')).toEqual(values)
    expect((await node.metadata('t')).snapshots?.length).toBeLessThan(3)
    expect(await node.status('t')).toMatchObject({ rows: 5, files: 1 })
  })

  it('makes retention wait while the store is down, and reports what it lost beyond the limit', async () => {
    const bucket = makeBucket()
    const node = await startTableNode(bucket, ['samsa.backup.all.topics.enable=false'])
    for (const [topic, bytes] of [
      ['kept', '1000000'],
      ['cut', '0'],
    ] as const) {
      await node.create(topic, { 'table.wait.max.bytes': bytes, 'retention.ms': '1' })
      await node.caughtUp(topic)
      await eventually(() =>
        node.metadata(topic).then((one) => expect(one.snapshots).not.toEqual([])),
      )
    }
    renameSync(bucket, `${bucket}-away`)
    try {
      for (const topic of ['kept', 'cut']) await node.produce(topic, ['old'], 1000)
      await eventually(async () => expect(await node.offsetOf('cut', -2)).toBe(1))
      await eventually(async () =>
        expect(await node.status('kept')).toMatchObject({
          state: 'failing',
          lagOffsets: 1,
          message: expect.stringContaining('there is no folder'),
        }),
      )
      expect(await node.offsetOf('kept', -2)).toBe(0)
    } finally {
      renameSync(`${bucket}-away`, bucket)
    }
    await node.alter('cut', { 'table.wait.max.bytes': '1000000' })
    await node.produce('cut', ['new'])
    expect([await valuesOf(node, 'kept'), await valuesOf(node, 'cut')]).toEqual([['old'], ['new']])
    expect(await node.status('cut')).toMatchObject({ skippedOffsets: 1 })
    await eventually(async () => expect(await node.offsetOf('kept', -2)).toBe(1))
  })

  it('outlasts its topic, goes on with a restored one but not with a new one, and ends by a drop', async () => {
    const bucket = makeBucket()
    const node = await startTableNode(bucket)
    const { topicId } = await node.create('t')
    await node.produce('t', ['a'])
    await node.caughtUp('t')
    await node.backUp()
    await expect(node.call('drop', 't')).rejects.toThrow('table.enable=false')
    await deleteTopic(node, 't')
    expect(await node.status('t')).toMatchObject({ state: 'stopped', rows: 1, lagOffsets: null })
    await eventually(() => node.act({ action: 'restore-topic', topicId, name: 't' }))
    await eventually(() => node.produce('t', ['b']))
    expect(await valuesOf(node, 't')).toEqual(['a', 'b'])
    await deleteTopic(node, 't')
    await node.create('t')
    await node.produce('t', ['c'])
    expect(await valuesOf(node, 't')).toEqual(['c'])
    const former = (await node.call('describe'))[0]?.topic ?? ''
    expect(former).toMatch(/^_deleted_t_/)
    expect(await node.status(former)).toMatchObject({ state: 'stopped' })
    expect(await node.rows(former)).toMatchObject([{ record_value: 'a' }, { record_value: 'b' }])
    await node.alter('t', { 'table.enable': 'false' })
    for (const name of [former, 't']) await node.call('drop', name)
    await eventually(async () => expect(await node.call('describe')).toEqual([]))
    expect(tableKeys(bucket)).toEqual([])
    await node.alter('t', withTable)
    expect(await valuesOf(node, 't')).toEqual(['c'])
  })

  const trim = (node: TableNode, name: string) =>
    node.client.send('deleteRecords', 2, {
      topics: [{ name, partitions: [{ partitionIndex: 0, offset: -1 }] }],
      timeoutMs: 20_000,
    })
  const hourly = { 'table.commit.interval.ms': '3600000' }

  it('gets what is pending before a deletion, a trim and the end of table.enable', async () => {
    const node = await startTableNode(makeBucket())
    const turnOff = (_: TableNode, name: string) => node.alter(name, { 'table.enable': 'false' })
    for (const [name, end] of Object.entries({ deleteTopic, trim, turnOff })) {
      await node.create(name, hourly)
      await node.caughtUp(name)
      await eventually(() => node.metadata(name))
      await node.produce(name, ['a', 'b'])
      await end(node, name)
      expect(await node.status(name), name).toMatchObject({ rows: 2, skippedOffsets: 0 })
    }
  })

  it('keeps its topic from losing records while it fails, until it is turned off', async () => {
    const bucket = makeBucket()
    const node = await startTableNode(bucket, ['samsa.backup.all.topics.enable=false'])
    await node.create('t', hourly)
    await node.produce('t', ['a'])
    await node.call('flush', 't')
    await node.caughtUp('t')
    renameSync(bucket, `${bucket}-away`)
    onTestFinished(() => rmSync(`${bucket}-away`, { recursive: true }))
    await node.produce('t', ['b'])
    const errorCode = errorCodes.POLICY_VIOLATION
    expect(await deleteTopic(node, 't')).toMatchObject({
      responses: [{ errorCode, errorMessage: expect.stringMatching(/no folder.*enable=false/) }],
    })
    expect(await trim(node, 't')).toMatchObject({ topics: [{ partitions: [{ errorCode }] }] })
    await node.alter('t', { 'table.enable': 'false' })
    expect(await deleteTopic(node, 't')).toMatchObject({ responses: [{ errorCode: 0 }] })
  })

  it('is copied by a restored cluster, with the records that its log has lost', async () => {
    const bucket = makeBucket()
    const origin = await startTableNode(bucket)
    await origin.create('t')
    await origin.produce('t', ['a'])
    await origin.caughtUp('t')
    await origin.backUp()
    await origin.produce('t', ['b', 'c'])
    await origin.caughtUp('t')
    const restored = await startTableNode(bucket, ['samsa.restore.from=latest'])
    await eventually(() => restored.produce('t', ['d', 'e', 'f']))
    expect(await restored.values('t')).toEqual(['a', 'd', 'e', 'f'])
    expect((await valuesOf(restored, 't')).sort()).toEqual(['a', 'b', 'c', 'd', 'e', 'f'])
    await origin.produce('t', ['g'])
    expect(await valuesOf(origin, 't')).toEqual(['a', 'b', 'c', 'g'])
    await origin.alter('t', { 'table.enable': 'false' })
    await origin.call('drop', 't')
    await eventually(async () => expect(await origin.call('describe')).toEqual([]))
    expect(await restored.rows('t')).toHaveLength(6)
  })

  it('gets new manifests when its bucket has moved', async () => {
    const [bucket, moved] = [makeBucket(), join(makeBucket(), 'neu ü')]
    const first = await startTableNode(bucket)
    await first.create('t')
    await first.produce('t', ['a'])
    await first.caughtUp('t')
    const data = join(makeBucket(), 'data')
    await first.node.restart(() => {
      cpSync(first.node.dataDir, data, { recursive: true })
      cpSync(bucket, moved, { recursive: true })
    })
    await first.close()
    rmSync(bucket, { recursive: true })
    const node = await startTableNode(moved, [`log.dirs=${data}`])
    await eventually(() => node.produce('t', ['b']))
    expect(await valuesOf(node, 't')).toEqual(['a', 'b'])
  })

  it('is refused without a bucket, and without maintenance', async () => {
    const plain = await startTestNode()
    onTestFinished(() => plain.close())
    const { errorMessage } = await askForTopic(await plain.connect(), 't', { configs: withTable })
    expect(errorMessage).toContain('set samsa.bucket')
    const node = await startTableNode(makeBucket())
    await expect(node.create('t', { 'table.maintenance.enable': 'false' })).rejects.toThrow(
      'catalog.url',
    )
  })
})
