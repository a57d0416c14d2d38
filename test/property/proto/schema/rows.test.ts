// Rows of generated schemas and records, which avsc, protobufjs and JSON.stringify have encoded.

import { parseSchema } from '@samsa/proto/schema/parse'
import { digitsOf, type RowType } from '@samsa/proto/schema/rows'
import { type ParsedSchema, schemaTypes } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Random } from '../../../simulation/shared/random.ts'
import { freshSeed } from '../../../support/fresh-seed.ts'
import { jsonSchema, randomJsonSchema, randomValue } from '../../../support/schemas/json.ts'
import { generatedVersions } from '../../../support/tables/generated-rows.ts'

const randoms = fc.noShrink(fc.noBias(fc.nat())).map((seed) => new Random(seed))

/** Whether Parquet can take the value. */
function fits(type: RowType, value: unknown): boolean {
  if (value === null) return true
  if (typeof type === 'string') return fitsPrimitive(type, value)
  if (!Array.isArray(value)) return false
  if (type.type === 'list') return value.every((one) => fits(type.element, one))
  if (type.type === 'map') {
    const pairs = value as [unknown, unknown][]
    const fitsPair = ([key, one]: unknown[]) =>
      fitsPrimitive(type.key, key) && fits(type.value, one)
    return new Map(pairs).size === pairs.length && pairs.every(fitsPair)
  }
  const { fields } = type
  return value.length === fields.length && fields.every((one, at) => fits(one.type, value[at]))
}

function fitsPrimitive(type: string, value: unknown): boolean {
  if (type === 'boolean') return typeof value === 'boolean'
  if (type === 'string') return typeof value === 'string' && value.isWellFormed()
  if (type === 'binary') return Buffer.isBuffer(value)
  if (type === 'float' || type === 'double') return typeof value === 'number'
  if (type === 'int' || type === 'date') return typeof value === 'number' && value === (value | 0)
  if (typeof value !== 'bigint') return false
  if (type === 'time') return value >= 0n && value < 86_400_000_000n
  const [precision] = digitsOf(type) ?? []
  if (precision === undefined) return BigInt.asIntN(64, value) === value
  return String(value).replace('-', '').length <= precision
}

function isWritableOrRefused(schema: ParsedSchema, payload: Buffer): boolean {
  try {
    const { type, values } = schema.row(payload)
    return fits(type, values)
  } catch (error) {
    if (error instanceof SchemaError) return true
    throw error
  }
}

describe.each(schemaTypes)('%s', (format) => {
  it('has the values that were encoded', async () => {
    const property = fc.asyncProperty(randoms, async (random) => {
      for (const { schema, type, records } of generatedVersions(format, random)) {
        const parsed = await parseSchema(schema)
        const [own] = records.map(({ payload }) => parsed.row(payload).type)
        expect(own, schema.text).toEqual(type)
        for (const { payload, values } of records) {
          const row = parsed.row(payload)
          expect(row.type).toBe(own)
          expect(row.values, schema.text).toEqual(values)
        }
      }
    })
    await fc.assert(property, { seed: freshSeed, numRuns: 50 })
  })

  it('gives a writable row or a SchemaError for any bytes', async () => {
    const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 20, maxLength: 40 })
    const property = fc.asyncProperty(
      randoms,
      changes,
      fc.uint8Array(),
      async (random, all, noise) => {
        for (const { schema, records } of generatedVersions(format, random, { versionCount: 1 })) {
          const parsed = await parseSchema(schema)
          const damaged = all.flatMap(([at, byte]) => {
            const { payload } = random.pick(records)
            const index = at % Math.max(1, payload.length)
            return [
              Buffer.from(payload).fill(byte, index, Math.min(payload.length, index + 1)),
              payload.subarray(0, index),
            ]
          })
          for (const payload of [Buffer.from(noise), Buffer.from([0, ...noise]), ...damaged]) {
            expect(isWritableOrRefused(parsed, payload), payload.toString('hex')).toBe(true)
          }
        }
      },
    )
    await fc.assert(property, { seed: freshSeed, numRuns: 50 })
  })
})

it('gives a writable row or a SchemaError for JSON Schemas with any keywords', async () => {
  const property = fc.property(randoms, (random) => {
    const schema = jsonSchema(randomJsonSchema(random))
    const payloads = Array.from({ length: 10 }, () => JSON.stringify(randomValue(random)))
    return payloads.every((one) => isWritableOrRefused(schema, Buffer.from(one)))
  })
  await fc.assert(property, { seed: freshSeed, numRuns: 300 })
})
