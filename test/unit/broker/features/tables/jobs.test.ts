// What the jobs make of a table: the faults that users report of other writers, and the rules of
// outside catalogs.

import { type Snapshot, schemaOf, snapshotOf } from '@samsa/broker/features/tables/iceberg/metadata'
import { snapshotsMax } from '@samsa/broker/features/tables/limits'
import { isTableKey } from '@samsa/broker/features/tables/writer/context'
import { describe, expect, it, vi } from 'vitest'
import { MemoryTable } from '../../../../support/tables/memory-table.ts'
import { dataFilesOf } from '../../../../support/tables/stored-rows.ts'

const hourMs = 3_600_000
const avro = (field: object) => JSON.stringify({ type: 'record', name: 'R', fields: [field] })
const filesOf = (table: MemoryTable) => dataFilesOf(table.read, snapshotOf(table.metadata))
const valuesOf = async (table: MemoryTable) =>
  (await table.rows()).map((row) => row['record_value'])

describe('a table', () => {
  it('keeps the layout that queries and later releases rely on', async () => {
    const table = new MemoryTable()
    await table.append(['a'])
    const { metadata } = table
    const columns = schemaOf(metadata).fields.map(
      ({ id, name, type }) => `${id} ${name} ${typeof type === 'string' ? type : type.type}`,
    )
    expect(columns).toEqual([
      '1 record_partition int',
      '2 record_offset long',
      '3 record_time timestamptz',
      '4 record_key binary',
      '5 record_is_tombstone boolean',
      '6 record_headers list',
      '10 record_value string',
    ])
    expect(metadata.properties).toMatchObject({
      'samsa.table.id': 'id',
      'samsa.positions.topic.0': '[[1,0]]',
    })
  })

  it('is partitioned by a column that is not nested, as Glue demands (redpanda#26650)', async () => {
    const table = new MemoryTable()
    await table.append(['a'])
    const time = schemaOf(table.metadata).fields.find(({ name }) => name === 'record_time')
    expect(table.metadata['partition-specs']).toMatchObject([
      { fields: [{ 'source-id': time?.id, transform: 'day' }] },
    ])
  })

  it.each([
    ['no timestamp', -1, -1],
    ['a timestamp after the year 9999', 2 ** 52, 2_932_896],
  ])('has a day for a record with %s (automq#2669)', async (_, timestampMs, day) => {
    const table = new MemoryTable()
    await table.append(['a'], timestampMs)
    expect(filesOf(table)).toMatchObject([{ partition: { record_day: day }, record_count: 1n }])
  })

  it('goes on after changes of type that Avro allows and Iceberg does not (automq#3006)', async () => {
    const table = new MemoryTable()
    const value = (type: string, ...bytes: number[]) =>
      table.encoded('AVRO', avro({ name: 'n', type }), ...bytes)
    await table.append([value('int', 2), value('float', 0, 0, 0, 64)])
    await table.append([value('string', 2, 97), value('bytes', 2, 98)])
    expect(await table.rows()).toMatchObject([
      { n: 1 },
      { n_float: 2 },
      { n_string: 'a' },
      { n_binary: 'b' },
    ])
  })

  it('keeps snapshots for as long as its topic says (automq#2972)', async () => {
    const table = new MemoryTable()
    table.config = { ...table.config, snapshotRetentionMs: 100 * hourMs }
    await table.append(['a'])
    const first = snapshotOf(table.metadata)
    table.nowMs += 99 * hourMs
    await table.append(['b'])
    expect(table.metadata.snapshots).toContain(first)
    table.nowMs += 2 * hourMs
    await table.append(['c'])
    expect(table.metadata.snapshots).not.toContain(first)
  })

  it('gets one snapshot and one file for many batches', async () => {
    const table = new MemoryTable()
    await table.append(['a'])
    const before = table.metadata['last-sequence-number']
    await table.append(Array.from({ length: 100 }, () => 'b'))
    expect(table.metadata['last-sequence-number']).toBe(before + 1)
    expect(filesOf(table)).toHaveLength(2)
  })

  it('has a limited number of snapshots, and loses no row with them', async () => {
    const table = new MemoryTable()
    await table.append(['a'])
    const snapshots = Array.from({ length: 1000 }, (_, at) => ({
      ...(snapshotOf(table.metadata) as Snapshot),
      ...(at > 0 && { 'snapshot-id': at, 'sequence-number': 1 }),
    }))
    table.outside.tables.set('rows', { ...table.metadata, snapshots })
    await table.append(['b'])
    expect(table.metadata.snapshots).toHaveLength(snapshotsMax)
    expect(await valuesOf(table)).toEqual(['a', 'b'])
  })

  it('stays the same table when the format of values changes', async () => {
    const table = new MemoryTable()
    await table.append(['a'])
    table.config = { ...table.config, valueFormat: 'bytes' }
    await table.append(['b'])
    expect(await table.rows()).toMatchObject([{ record_value: 'a' }, { record_bytes: 'b' }])
  })
})

describe('in an outside catalog', () => {
  it("a drop finds other engines' files with their checksums, but nothing above", () => {
    const theirs = ['data/record_day=1970-01-06/0.parquet', 'metadata/.0.metadata.json.crc']
    const others = ['a/../b', 'a/./b', 'a//b', '/a', '../a.crc', '.samsa-upload-1']
    expect([...theirs, ...others].filter(isTableKey)).toEqual(theirs)
  })

  // Iceberg's Java library gives such a schema its former id, and then refuses the commit.
  it('a table gets no schema that it has already', async () => {
    const table = new MemoryTable()
    const named = (name: string, alias: string) =>
      table.encoded('AVRO', avro({ name, type: 'int', aliases: [alias] }), 2)
    const proto = 'syntax = "proto3"; message M { int32 a = 1; }'
    await table.append([named('a', 'x'), named('b', 'a'), named('a', 'b')])
    await table.append([table.encoded('PROTOBUF', proto, 0, 8, 1)])
    const { schemas, snapshots = [] } = table.metadata
    expect(schemas.map(({ fields }) => fields.at(-1)?.name)).toEqual(['record_headers', 'a', 'b'])
    expect(snapshots.map((one) => one['schema-id'])).toEqual([1, 2, 1, 1, 1, 1])
    expect(await table.rows()).toMatchObject([{ a: 1 }, { a: 1 }, { a: 1 }, { a: 1 }])
  })

  it('a new schema keeps the identifier fields that another engine has set', async () => {
    const table = new MemoryTable()
    await table.append(['a'])
    const identifiers = { 'identifier-field-ids': [1, 2] }
    Object.assign(schemaOf(table.metadata), identifiers)
    await table.append([Buffer.of(65, 255)])
    expect(schemaOf(table.metadata)).toMatchObject({ 'schema-id': 2, ...identifiers })
  })

  it('a round goes on if another engine expires the snapshot that it began with', async () => {
    const table = new MemoryTable()
    await table.append(['a'])
    const stale = table.metadata
    await table.run('sweep')
    await table.run('sweep')
    table.files.delete(table.keyOf(snapshotOf(stale)?.['manifest-list'] ?? ''))
    vi.spyOn(table.outside, 'load').mockResolvedValueOnce(stale)
    await table.append(['b'])
    expect(await valuesOf(table)).toEqual(['a', 'b'])
  })
})
