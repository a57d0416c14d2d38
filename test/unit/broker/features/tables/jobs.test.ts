// What the jobs make of a table: the faults that users report of other writers, and the rules of
// outside catalogs.

import { type Snapshot, schemaOf, snapshotOf } from '@samsa/broker/features/tables/iceberg/metadata'
import { snapshotsMax } from '@samsa/broker/features/tables/limits'
import { isTableKey } from '@samsa/broker/features/tables/writer/context'
import { expiredSnapshots } from '@samsa/broker/features/tables/writer/expiry'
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
      '10 record_key_text string',
      '11 record_value string',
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

  it('goes on in the same round where a new leader has cut the log', async () => {
    const table = new MemoryTable()
    await table.append(['a', 'b'])
    table.log.elect(1)
    await table.append(['c', 'd'])
    expect((await valuesOf(table)).map(String).sort()).toEqual(['a', 'b', 'c', 'd'])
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

describe('a row', () => {
  const named = (name: string, field = 'n') =>
    JSON.stringify({ type: 'record', name, fields: [{ name: field, type: 'int' }] })

  it('names the type of its record', async () => {
    const table = new MemoryTable()
    await table.append(
      ['shop.Paid', 'shop.Gone'].map((one) => table.encoded('AVRO', named(one), 2)),
    )
    expect(await table.rows()).toMatchObject([
      { record_type: 'shop.Paid', n: 1 },
      { record_type: 'shop.Gone', n: 1 },
    ])
  })

  it("leaves a column to the schema's field that had its name first", async () => {
    const table = new MemoryTable()
    const untitled = '{"properties": {"record_type": {"type": "string"}}}'
    await table.append([table.encoded('JSON', untitled, ...Buffer.from('{"record_type":"a"}'))])
    await table.append([table.encoded('AVRO', named('Paid'), 2)])
    expect(await table.rows()).toMatchObject([
      { record_type: 'a', record_type_2: null },
      { record_type: null, record_type_2: 'Paid' },
    ])
  })

  it('has the fields of a key, unless that only seems to name a schema or does not fit', async () => {
    const table = new MemoryTable()
    const key = table.encoded('AVRO', named('Key', 'id'), 14)
    const number = table.encoded('AVRO', named('Value'), 2)
    table.keySchemaIds.add(1)
    for (const one of [key, number, key.subarray(0, 5), 'é']) await table.append(['v'], 0, one)
    expect(await table.rows()).toMatchObject([
      { record_key_fields: { id: 7 }, record_key_text: null, record_value: 'v' },
      { record_key_fields: null, record_key_text: null, record_value: 'v' },
      { record_key_fields: null, record_key_text: null, record_value: 'v' },
      { record_key_fields: null, record_key_text: 'é', record_value: 'v' },
    ])
  })

  it('keeps the sign of zero', async () => {
    const table = new MemoryTable()
    const schema = '{"properties": {"n": {"type": "number"}, "l": {"items": {"type": "number"}}}}'
    const [minus, plus] = ['-0.0', '0.0'].map((zero) =>
      table.encoded('JSON', schema, ...Buffer.from(`{"n": ${zero}, "l": [${zero}]}`)),
    )
    await table.append([...Array(50).fill(plus), minus])
    expect((await table.rows()).slice(-2)).toMatchObject([
      { n: 0, l: [0] },
      { n: -0, l: [-0] },
    ])
  })
})

describe("what a table's owner keeps", () => {
  /** Returns the snapshots and files that are gone after long enough. */
  async function lostWith(changes: (table: MemoryTable) => object) {
    const table = new MemoryTable()
    await table.append(['a'])
    table.change(changes(table))
    for (let count = 0; count < 5; count++) await table.append(['b'])
    const [{ snapshots = [] }, files] = [table.metadata, [...table.files.keys()]]
    for (const kind of ['merge', 'sweep', 'sweep', 'sweep', 'sweep'] as const) {
      table.nowMs += 30 * hourMs
      await table.run(kind)
    }
    return {
      snapshots: snapshots.filter((one) => !table.metadata.snapshots?.includes(one)).length,
      files: files.filter((key) => !table.files.has(key)).length,
      had: snapshots.length,
    }
  }

  it('goes by default', async () => {
    const { snapshots, files, had } = await lostWith(() => ({}))
    expect([snapshots, files > 0]).toEqual([had, true])
  })

  it.each([
    ['gc.enabled', 'false'],
    ['history.expire.min-snapshots-to-keep', '1000'],
    ['history.expire.max-snapshot-age-ms', String(1000 * hourMs)],
  ])('stays with %s=%s, also beyond the limit of snapshots', async (name, value) => {
    const lost = await lostWith(() => ({ properties: { [name]: value } }))
    expect(lost).toEqual({ snapshots: 0, files: 0, had: 7 })
    const snapshots = Array.from({ length: 2 * snapshotsMax }, (_, at) => ({
      'snapshot-id': at + 1,
      'parent-snapshot-id': at,
      'sequence-number': at,
      'timestamp-ms': at,
    }))
    const refs = { main: { type: 'branch', 'snapshot-id': snapshots.length } }
    const expired = (properties: object) =>
      expiredSnapshots({ snapshots, refs, properties } as never, 1000, hourMs).length
    expect([expired({}), expired({ [name]: value })]).toEqual([snapshotsMax + 1, 0])
  })

  it('stays with the retention of the main branch', async () => {
    const lost = await lostWith(({ metadata }) => ({
      refs: { main: { ...metadata.refs?.['main'], 'min-snapshots-to-keep': 100 } },
    }))
    expect(lost).toMatchObject({ snapshots: 0, files: 0 })
  })

  it.each([
    ['renamed', (table: MemoryTable) => table.outside.tables.delete('rows')],
    ['cloned', (table: MemoryTable) => table.change({ properties: { 'gc.enabled': 'false' } })],
  ])('stays at the drop of a table that was %s', async (_, change) => {
    const table = new MemoryTable()
    await table.append(['a'])
    const files = [...table.files.keys()]
    change(table)
    expect(await table.drop()).toMatchObject({ keptUrls: ['s3://b/a/rows'] })
    expect([...table.files.keys()]).toEqual(files)
  })

  it('goes at a drop that is repeated after the catalog has forgotten the table', async () => {
    const table = new MemoryTable()
    await table.append(['a'])
    vi.spyOn(table.files, 'delete').mockThrowOnce(new Error('the store is down'))
    await expect(table.drop()).rejects.toThrow('the store is down')
    await table.drop()
    expect([table.files.size, table.outside.tables.size]).toEqual([0, 0])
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
