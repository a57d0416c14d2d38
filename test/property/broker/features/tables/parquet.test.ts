// Rows of any type come back from a Parquet file as they went in, also when the file is merged.

import type { Field } from '@samsa/broker/features/tables/iceberg/metadata'
import { ParquetFile, readParquet } from '@samsa/broker/features/tables/iceberg/parquet'
import { fit } from '@samsa/broker/features/tables/writer/columns'
import { digitsOf, type Primitive, type RowType, type StructType } from '@samsa/proto/schema/rows'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const int64 = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })
const primitives: Record<string, fc.Arbitrary<unknown>> = {
  boolean: fc.boolean(),
  int: fc.integer(),
  long: int64,
  float: fc.float(),
  double: fc.double(),
  string: fc.string({ unit: 'grapheme', maxLength: 30 }),
  binary: fc.uint8Array({ maxLength: 30 }).map((bytes) => Buffer.from(bytes)),
  date: fc.integer(),
  time: fc.bigInt({ min: 0n, max: 86_399_999_999n }),
  timestamp: int64,
  timestamptz: int64,
}
const decimal = fc.integer({ min: 1, max: 38 }).map((digits) => `decimal(${digits},1)`)
const primitive = fc.oneof(
  fc.constantFrom(...Object.keys(primitives)),
  decimal,
) as fc.Arbitrary<Primitive>
const name = fc.oneof(
  fc.string({ maxLength: 4 }),
  fc.constantFrom('__proto__', 'a.b', 'key', 'list', 'A', 'a'),
)

const { struct } = fc.letrec<{ type: RowType; struct: StructType }>((tie) => ({
  type: fc.oneof(
    { maxDepth: 3 },
    primitive,
    tie('struct'),
    tie('type').map((element) => ({ type: 'list' as const, element })),
    fc.record({
      type: fc.constant('map' as const),
      key: fc.constantFrom('string', 'long'),
      value: tie('type'),
    }),
  ),
  struct: fc
    .uniqueArray(fc.record({ name, type: tie('type') }), {
      minLength: 1,
      maxLength: 3,
      selector: (one) => one.name,
    })
    .map((fields) => ({ type: 'struct', fields })),
}))

function valueOf(type: RowType): fc.Arbitrary<unknown> {
  if (typeof type === 'string') {
    const limit = 10n ** BigInt(digitsOf(type)?.[0] ?? 0) - 1n
    return primitives[type] ?? fc.bigInt({ min: -limit, max: limit })
  }
  const orNull = (part: RowType) => fc.option(valueOf(part), { freq: 3 })
  if (type.type === 'struct') return fc.tuple(...type.fields.map((field) => orNull(field.type)))
  const item =
    type.type === 'list' ? orNull(type.element) : fc.tuple(valueOf(type.key), orNull(type.value))
  return fc.array(item, { maxLength: 3 })
}

/** Strings are read as their bytes, and the entries of maps as pairs. */
function plain(value: unknown): unknown {
  if (typeof value === 'string' || value instanceof Uint8Array)
    return Buffer.from(value).toString('hex')
  if (value === null || typeof value !== 'object') return value
  return Object.values(value).map(plain)
}

async function stored(fields: readonly Field[], groups: readonly unknown[][][]) {
  const file = new ParquetFile(fields)
  for (const rows of groups) {
    for (const row of rows) file.add(row)
    file.flush()
  }
  const read = await Array.fromAsync(readParquet(file.finish().bytes, fields))
  return read.map(({ rows }) => rows)
}

it('keeps the values of any type', async () => {
  const groupsOf = (type: StructType) =>
    fc.array(fc.array(valueOf(type), { minLength: 1, maxLength: 12 }), {
      minLength: 1,
      maxLength: 2,
    })
  const typed = struct.chain((type) => fc.tuple(fc.constant(type), groupsOf(type)))
  await fc.assert(
    fc.asyncProperty(typed, async ([type, groups]) => {
      const { columns, project } = fit({ fields: [], lastId: 0, origins: {} }, type, 1)
      expect(fit(columns, type, 1).columns).toEqual(columns)
      // Twice, so that dictionaries are used.
      const rows = groups.map((group) =>
        [...group, ...group].map((one) => project(one as unknown[], { cells: 0 })),
      )
      const once = await stored(columns.fields, rows)
      expect(plain(once)).toEqual(plain(rows))
      expect(plain(await stored(columns.fields, once))).toEqual(plain(rows))
    }),
    { numRuns: 200 },
  )
})
