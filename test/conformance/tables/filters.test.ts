// Readers skip files by their days and the bounds of their columns, so a wrong bound loses rows.
// Each file here has two rows, and each of their values is looked for.

import { expect, it } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { type Condition, plainValue } from '../../support/tables/engines.ts'
import { startEngines, startStage, toolsFor } from '../../support/tables/table-stage.ts'

type Value = string | number | boolean | Buffer | null

interface Column {
  readonly type: string
  readonly avro: unknown
  /** In the schema of the first half of the rows. Null if that lacks the column. */
  readonly before?: unknown
  readonly values: readonly Value[]
}

const logical = (type: string, logicalType: string) => ({ type, logicalType })
const decimal = (precision: number) => ({ ...logical('bytes', 'decimal'), precision, scale: 2 })
const [nan, infinity, dayMs] = [Number.NaN, Number.POSITIVE_INFINITY, 86_400_000]
const [long, highest] = ['x'.repeat(15), '\u{10ffff}']
const texts = ['', 'é', '\uffee', '😀', `${long}漢a`, `${long}漢b`, highest.repeat(9), 'a']
const bytes = ['00', '7f', '80', 'ff'.repeat(20), 'ff'.repeat(40), '01', null, 'fe'.repeat(17)]
const signed = [-129, -1, 0, 128, -70_000, -256, null, 255]
const micros = [-1, -86_400_000_001, 0, 1, -(2 ** 52), 2 ** 52, null, null]

const columns: Record<string, Column> = {
  text: { type: 'string', avro: 'string', values: texts },
  blob: {
    type: 'binary',
    avro: 'bytes',
    values: bytes.map((one) => one && Buffer.from(one, 'hex')),
  },
  flag: { type: 'boolean', avro: 'boolean', values: [true, true, false, false, true, false, null] },
  amount: { type: 'long', avro: 'long', before: 'int', values: signed },
  small: { type: 'decimal(9,2)', avro: decimal(9), values: signed },
  medium: { type: 'decimal(18,2)', avro: decimal(18), values: signed },
  large: { type: 'decimal(38,2)', avro: decimal(38), before: decimal(9), values: signed },
  ratio: { type: 'double', avro: 'double', values: [nan, nan, nan, 1.5, -infinity, -2, null, 7] },
  part: { type: 'double', avro: 'double', before: 'float', values: [-0.5, 2, 0.25, nan, 0.1, 3] },
  born: { type: 'date', avro: logical('int', 'date'), values: signed },
  seen: { type: 'timestamptz', avro: logical('long', 'timestamp-micros'), values: micros },
  wall: { type: 'timestamp', avro: logical('long', 'local-timestamp-micros'), values: micros },
  clock: { type: 'time', avro: logical('long', 'time-micros'), values: [0, 1, 86_399_999_999] },
  later: {
    type: 'int',
    avro: 'int',
    before: null,
    values: [null, null, null, null, 1, 2, null, 3],
  },
}
/** The struct is null in the last row. */
const nested = [-5, 5, null, null, 6, null, 7, null]
const timesMs = [-dayMs - 1, -dayMs - 2, -2, -dayMs, -3, 0, dayMs - 1, dayMs]

function avroValue(type: string, value: Value) {
  if (value === null || !type.startsWith('decimal')) return value
  const encoded = Buffer.alloc(4)
  encoded.writeInt32BE(value as number)
  return encoded
}

function fieldsOf(isFirst: boolean): object[] {
  const own = Object.entries(columns).flatMap(([name, { avro, before = avro }]) => {
    const type = isFirst ? before : avro
    return type === null ? [] : [{ name, type: ['null', type] }]
  })
  const inner = { type: 'record', name: 'Inner', fields: [{ name: 'n', type: ['null', 'int'] }] }
  return [...own, { name: 'nest', type: ['null', inner] }]
}

function rowAt(at: number): object {
  const own = Object.entries(columns).map(([name, { type, values }]) => [
    name,
    avroValue(type, values[at] ?? null),
  ])
  return { ...Object.fromEntries(own), nest: at === 7 ? null : { n: nested[at] } }
}

function compare(a: Value, b: Value): number {
  if (typeof a === 'string' || Buffer.isBuffer(a)) {
    return Buffer.compare(Buffer.from(a), Buffer.from(b as string))
  }
  return Number(Number(a) > Number(b)) - Number(Number(a) < Number(b))
}

function casesOf(column: string, type: string, values: readonly Value[]) {
  const where = (matches: (value: Value) => boolean) =>
    [...timesMs.keys()].filter((at) => matches(values[at] ?? null))
  const isOrdered = (value: Value) => value !== null && !Number.isNaN(value)
  const nans = where(Number.isNaN)
  const caseOf = (test: Condition['test'], offsets: number[], value?: unknown) => ({
    condition: { column, type, test, value },
    offsets,
    // Engines differ on whether NaN is above all numbers.
    ignored: test === '>' ? nans : [],
  })
  const tests = type === 'boolean' ? (['='] as const) : (['<', '=', '>'] as const)
  return [
    caseOf(
      'null',
      where((one) => one === null),
    ),
    caseOf(
      'not null',
      where((one) => one !== null),
    ),
    ...(nans.length > 0 ? [caseOf('nan', nans)] : []),
    ...[...new Set(values.filter(isOrdered))].flatMap((value) =>
      tests.map((test) => {
        const sign = ['<', '=', '>'].indexOf(test) - 1
        const offsets = where((one) => isOrdered(one) && compare(one, value) === sign)
        return caseOf(test, offsets, plainValue(type, value))
      }),
    ),
  ]
}

const cases = [
  ...Object.entries(columns).flatMap(([name, { type, values }]) => casesOf(name, type, values)),
  ...casesOf('nest.n', 'int', nested),
  ...casesOf(
    'record_time',
    'timestamptz',
    timesMs.map((ms) => ms * 1000),
  ),
]

conformanceSuite('filters', toolsFor('a folder'), () => {
  it('select the right rows in every reader, also of merged files', async () => {
    const stage = await startStage(await startEngines('a folder'))
    await stage.create('t')
    for (let at = 0; at < timesMs.length; at += 2) {
      const encode = await stage.registerAvro('t', fieldsOf(at < timesMs.length / 2))
      const recordAt = (one: number) => ({
        value: encode(rowAt(one)),
        timestampMs: timesMs[one] ?? 0,
      })
      await stage.send('t', [recordAt(at), recordAt(at + 1)])
      await stage.caughtUp('t')
    }
    const conditions = cases.map(({ condition }) => condition)
    const check = (when: string) =>
      Promise.all(
        stage.engines.map(async (engine) => {
          const results = await engine.select(stage.addressOf('topics.t'), conditions)
          const wrong = cases.flatMap(({ condition, offsets, ignored }, at) => {
            const result = results[at] ?? []
            const found = Array.isArray(result)
              ? result.filter((one) => !ignored.includes(one))
              : result
            const isRight = String(found) === String(offsets)
            return isRight
              ? []
              : `${JSON.stringify(condition)}: ${String(found)} for ${offsets.join()}`
          })
          expect.soft(wrong, `${engine.name} ${when}`).toEqual([])
        }),
      )
    await check('as written')
    await stage.maintainUntil(async () => expect((await stage.status('t')).files).toBe(4))
    await check('after merging')
  })
})
