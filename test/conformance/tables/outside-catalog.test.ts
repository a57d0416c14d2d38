// Tables in an outside REST catalog, whose requests Iceberg's own code checks, while another engine
// changes them between the brokers' commits.

import { framed } from '@samsa/proto/schema/framed'
import { expect, it } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { startEngines, startStage, storeKinds, toolsFor } from '../../support/tables/table-stage.ts'
import { eventually, makeBucket } from '../../support/tiering/tiered-node.ts'

const dayMs = 86_400_000
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at)

async function startOutside(kind: (typeof storeKinds)[number]) {
  const started = await startEngines(kind)
  const { java, store } = started
  const uri = `http://127.0.0.1:${await java.call<number>('serve', { folder: makeBucket() })}`
  const stage = await startStage(started, [
    `samsa.table.catalog.url=${uri}`,
    'samsa.table.catalog.client.id=samsa',
    'samsa.table.catalog.client.secret=secret',
  ])
  const catalog = { uri, credential: 'engine:secret', 's3.path-style-access': 'true' }
  const address = (table = 'topics.t') => ({ catalog, table })
  const other = <Result>(verb: string, more: object = {}) =>
    java.call<Result>(verb, { ...address(), ...more })
  let count = 0
  /** Two records, each with its offset as its value. */
  const produce = (encode = (n: number): Buffer => Buffer.from(String(n)), day = 5) =>
    stage.send(
      't',
      [count++, count++].map((n) => ({ value: encode(n), timestampMs: day * dayMs })),
    )
  return {
    ...stage,
    store,
    address,
    other,
    produce,
    append: async (...args: Parameters<typeof produce>) => {
      await produce(...args)
      await stage.caughtUp('t')
    },
    expectValues: async (column: string, expected: readonly number[], table?: string) => {
      for (const engine of stage.engines) {
        const values = (await engine.read(address(table))).map((row) => Number(row[column]))
        expect(values, engine.name).toEqual(expected)
      }
    },
    expectFailure: (text: string) =>
      eventually(async () => {
        const [status] = await stage.call('flush', 't')
        expect(status).toMatchObject({ state: 'failing', message: expect.stringContaining(text) })
      }),
    ownDataFiles: async () =>
      (await stage.filesOf('t')).filter((key) => /\/samsa-.*\.parquet$/.test(key)),
  }
}

for (const kind of storeKinds) {
  conformanceSuite(`an outside catalog with ${kind}`, toolsFor(kind), () => {
    it('takes new columns, errors and maintenance, and gives the table up for a drop', async () => {
      const stage = await startOutside(kind)
      await stage.create('t')
      // The column gets its first name back, so the table has had that schema before.
      for (const [name, type, aliases] of [
        ['a', 'int', []],
        ['a', 'long', []],
        ['b', 'long', ['a']],
        ['a', 'long', ['b']],
      ] as const) {
        const price = { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }
        const fields = [
          { name, type, aliases },
          { name: 'price', type: price },
        ]
        const encode = await stage.registerAvro('t', fields)
        await stage.append((n) => encode({ [name]: n, price: Buffer.of(n) }))
      }
      // Only the numbers of the fields are new.
      const proto = 'syntax = "proto3"; message M { int64 a = 1; }'
      const id = await stage.register('t', 'PROTOBUF', proto)
      await stage.append((n) => framed(id, Buffer.of(0, 8, n)))
      for (const _ of range(0, 2)) await stage.append(() => framed(9999, Buffer.of(1)))
      const check = async () => {
        await stage.expectValues('a', range(0, 10))
        await stage.expectValues('price', [...range(0, 8), 0, 0])
        await stage.expectValues('record_offset', range(10, 14), 'topics_errors.t')
        expect(await stage.other('history')).toContain(10)
      }
      await check()
      await stage.maintainUntil(async () => expect(await stage.ownDataFiles()).toHaveLength(1))
      await check()
      await stage.alter('t', { 'table.enable': 'false' })
      await stage.call('drop', 't')
      await eventually(async () => expect(await stage.call('describe')).toEqual([]))
      for (const table of ['topics.t', 'topics_errors.t']) {
        expect(await stage.other('exists', { table })).toBe(false)
      }
      expect((await stage.store.keys()).filter((key) => key.includes('tables/'))).toEqual([])
    })

    it('has each record once while another engine compacts, expires and deletes', async () => {
      const stage = await startOutside(kind)
      const { append, other, expectValues } = stage
      const without = (end: number, ...deleted: number[]) =>
        range(0, end).filter((n) => !deleted.includes(n))
      await stage.create('t')
      await append()
      await other('tag')
      await append()
      await other('compact')
      await other('expire')
      await append()
      await append(undefined, 6)
      await other('rewrite-manifests')
      await append()
      await append()
      await other('delete-position', { offset: 9 })
      const condition = { column: 'record_time', type: 'timestamptz', test: '>' }
      await other('delete-files', { condition: { ...condition, value: `${6 * dayMs * 1000 - 1}` } })
      await append()
      // The tag keeps one file, and the deleted row keeps three from being merged.
      await stage.maintainUntil(async () => expect(await stage.ownDataFiles()).toHaveLength(5))
      await expectValues('record_value', without(14, 6, 7, 9))
      await other('compact')
      await other('add-columns')
      await append()
      await append()
      await stage.maintainUntil(async () => expect(await stage.ownDataFiles()).toHaveLength(2))
      await expectValues('record_value', without(18, 6, 7, 9))
      expect(await other('read-tag')).toHaveLength(2)
      expect(await other('history')).toContain(15)
    })
  })
}

conformanceSuite('an outside catalog', toolsFor('a folder'), () => {
  it('has each record once if another engine and the brokers commit at the same time', async () => {
    const stage = await startOutside('a folder')
    await stage.create('t')
    await stage.append()
    await stage.alter('t', {
      'table.commit.interval.ms': '100',
      'table.snapshot.retention.ms': String(dayMs),
    })
    const [deleted, verbs] = [new Set<number>(), new Set<string>()]
    let count = 2
    for (let round = 0; round < 8 || verbs.size < 4; round++) {
      for (const verb of ['delete-position', 'compact', 'rewrite-manifests', 'expire']) {
        const offset = count - 1
        // The other engine may lose a conflict.
        const changing = stage.other(verb, { offset }).catch(() => false)
        await stage.append()
        await stage.append()
        count += 4
        if (!(await changing)) continue
        verbs.add(verb)
        if (verb === 'delete-position') deleted.add(offset)
      }
    }
    await stage.alter('t', { 'table.commit.interval.ms': String(dayMs) })
    await stage.expectValues(
      'record_value',
      range(0, count).filter((n) => !deleted.has(n)),
    )
  })

  it('goes on after pyiceberg and DuckDB have deleted rows', async () => {
    const stage = await startOutside('a folder')
    const [pyiceberg, duckdb] = stage.engines
    await stage.create('t')
    await stage.append()
    await stage.append()
    await pyiceberg?.call('delete', { ...stage.address(), where: 'record_offset < 2' })
    await stage.append()
    await duckdb?.call('delete', { ...stage.address(), where: 'record_offset = 4' })
    await stage.append()
    await stage.maintainUntil(async () => expect(await stage.ownDataFiles()).toHaveLength(3))
    await stage.expectValues('record_value', [2, 3, 5, 6, 7])
  })

  it('is waited for while it is down or refuses the secret, and may lose responses', async () => {
    const stage = await startOutside('a folder')
    await stage.create('t')
    await stage.append()
    for (const [settings, text] of [
      [{ isDown: true }, 'the catalog cannot be reached'],
      [{ secret: 'other' }, 'Bad credentials (status 401); check samsa.table.catalog.client.id'],
    ] as const) {
      await stage.other('set', settings)
      await stage.produce()
      await stage.expectFailure(text)
      await stage.other('set')
      await stage.caughtUp('t')
    }
    await stage.other('set', { lostResponses: 1 })
    await stage.append()
    expect(await stage.other('set')).toBe(0)
    // Only the token has expired.
    await stage.append()
    await stage.expectValues('record_value', range(0, 10))
  })

  it('keeps a table of that name that the brokers have not created', async () => {
    const stage = await startOutside('a folder')
    await stage.other('create')
    await stage.create('t')
    await stage.produce()
    await stage.expectFailure('the catalog has another table with the name topics.t')
    await stage.alter('t', { 'table.enable': 'false' })
    await stage.call('drop', 't')
    await eventually(async () => expect(await stage.call('describe')).toEqual([]))
    expect(await stage.other('history')).toEqual([])
    await stage.alter('t', { 'table.enable': 'true' })
    await stage.expectFailure('remove it there')
    await stage.other('drop')
    await stage.caughtUp('t')
    await stage.expectValues('record_value', [0, 1])
  })
})
