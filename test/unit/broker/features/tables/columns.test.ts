// How the columns of a table follow the schemas of its records.

import { ParquetFile, readParquet } from '@samsa/broker/features/tables/iceberg/parquet'
import { type Columns, fit } from '@samsa/broker/features/tables/writer/columns'
import { newTable, ownTypes } from '@samsa/broker/features/tables/writer/layout'
import type { RowField } from '@samsa/proto/schema/rows'
import { describe, expect, it } from 'vitest'

const empty: Columns = { fields: [], lastId: 0, origins: {} }
const field = (name: string, type: RowField['type'], rest = {}): RowField => ({
  name,
  type,
  ...rest,
})
const fitted = (columns: Columns, order: number, ...fields: RowField[]) =>
  fit(columns, { type: 'struct', fields }, order)

/** The schemas in the order in which the table meets them, each with its id. */
function after(...schemas: [order: number, ...RowField[]][]): string[] {
  const { fields } = schemas.reduce((columns, one) => fitted(columns, ...one).columns, empty)
  return fields.map(
    ({ id, name, type }) => `${id} ${name} ${typeof type === 'string' ? type : type.type}`,
  )
}

describe('the columns of a table', () => {
  it('are added and widened, and stay when their field is removed', () => {
    expect(
      after(
        [1, field('a', 'int'), field('b', 'float'), field('c', 'decimal(4,2)')],
        [2, field('d', 'string'), field('c', 'decimal(20,2)'), field('a', 'long')],
        [3, field('a', 'int'), field('b', 'double')],
      ),
    ).toEqual(['1 a long', '2 b double', '3 c decimal(20,2)', '4 d string'])
  })

  it.each([
    ['an alias', field('old', 'int'), field('new', 'int', { aliases: ['old'] })],
    ['a number', field('old', 'int', { number: 'M#1' }), field('new', 'int', { number: 'M#1' })],
  ])('are renamed by %s, whichever schema comes first', (_, first, second) => {
    expect(after([1, first], [2, second], [1, first])).toEqual(['1 new int'])
    expect(after([2, second], [1, first])).toEqual(['1 new int'])
  })

  it('take a former name in a later schema for another field', () => {
    const renamed = field('new', 'int', { aliases: ['old'] })
    const columns = after([1, field('old', 'int')], [2, renamed], [3, field('old', 'int')])
    expect(columns).toEqual(['1 new int', '2 old int'])
  })

  it('get a second one for a type that the first cannot hold', () => {
    const [int, double] = [field('a', 'int'), field('a', 'double')]
    expect(after([1, int], [2, double], [1, int], [2, double])).toEqual([
      '1 a int',
      '2 a_double double',
    ])
  })

  it('have names that differ in more than case, and no dots', () => {
    const fields = ['id', 'ID', 'a.b', 'a_b', '', '__proto__'].map((name) => field(name, 'int'))
    const names = after([1, ...fields], [1, ...fields]).map((column) => column.split(' ')[1])
    expect(names).toEqual(['id', 'ID_2', 'a_b', 'a_b_2', '_', '__proto___2'])
  })

  it("leave a record's own columns alone", () => {
    const base = { ...empty, fields: [...newTable('', '').schema.fields], lastId: 9 }
    const own = fit(base, ownTypes.text, 0).columns
    const users = [field('record_offset', 'long'), field('record_value', 'string')]
    const { columns } = fitted(fitted(own, 1, ...users).columns, 1, ...users)
    const names = columns.fields.slice(6).map(({ name }) => name)
    expect(names).toEqual(['record_value', 'record_offset_2', 'record_value_2'])
  })

  it('refuse a schema that would make too many, and a row with too many values', () => {
    const wide = Array.from({ length: 600 }, (_, at) => field(`f${at}`, 'int'))
    const list = field('list', { type: 'list', element: { type: 'struct', fields: wide } })
    const { columns, project } = fitted(empty, 1, list)
    expect(() => fitted(columns, 2, ...wide)).toThrow('more than 1000 columns')
    const items = Array.from({ length: 2000 }, () => wide.map(() => null))
    expect(() => project([items], { cells: 0 })).toThrow('more than 1000000 values')
  })

  it('read the values of a file from before they were renamed and widened', async () => {
    const old = fitted(empty, 1, field('a', 'int'), field('d', 'decimal(4,2)'))
    const file = new ParquetFile(old.columns.fields)
    for (const values of [
      [7, -1234n],
      [-9, 5n],
    ])
      file.add(old.project(values, { cells: 0 }))
    const { bytes, stats } = file.finish()
    const later = [
      field('x', 'int'),
      field('b', 'long', { aliases: ['a'] }),
      field('d', 'decimal(30,2)'),
    ]
    const [group] = await Array.fromAsync(
      readParquet(bytes, fitted(old.columns, 2, ...later).columns.fields),
    )
    expect(group?.rows).toEqual([
      [7n, -1234n, null],
      [-9n, 5n, null],
    ])
    const hex = (bounds: typeof stats.lower_bounds) =>
      bounds.map(({ value }) => value.toString('hex'))
    expect([hex(stats.lower_bounds), hex(stats.upper_bounds)]).toEqual([
      ['f7ffffff', 'fb2e'],
      ['07000000', '05'],
    ])
  })
})
