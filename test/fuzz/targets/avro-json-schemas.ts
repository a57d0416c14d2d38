// Avro and JSON Schemas. An input has three lines: a reader, a writer, and a record.

import { parseSchema } from '@samsa/proto/schema/parse'
import type { SchemaType } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import type { Random } from '../../simulation/shared/random.ts'
import { randomAvro } from '../../support/schemas/avro.ts'
import { randomJsonSchema, randomValue } from '../../support/schemas/json.ts'
import { similar } from '../../support/schemas/similar.ts'
import { mutate } from '../engine/mutate.ts'
import { BrokenPromiseError, mayRefuse, mayRefuseLater, type Target } from '../engine/target.ts'

export const avroSchemas = target('AVRO', randomAvro)
export const jsonSchemas = target('JSON', (random) => JSON.stringify(randomJsonSchema(random)))

function target(type: SchemaType, generate: (random: Random) => string): Target {
  const parse = (text = '') => parseSchema({ type, text, references: [] })

  function make(random: Random): Buffer {
    const text = [...similar(random, generate), JSON.stringify(randomValue(random))].join('\n')
    if (random.chance(0.3)) return mutate(random, Buffer.from(text), [Buffer.from(text)])
    // Swapping words keeps the JSON valid, and so reaches further.
    const word = /"[^"\\,: ]*"/g
    const words = [...(text.match(word) ?? []), '"__proto__"', '"$ref"', '"$id"', '"oneOf"', '""']
    return Buffer.from(
      text.replace(word, (one) => (random.chance(0.03) ? random.pick(words) : one)),
    )
  }

  async function run(input: Buffer): Promise<void> {
    const [first, second, record = ''] = input.toString().split('\n')
    const reader = await parse(first)
    const printed = reader.print()
    if ((await parse(printed).catch(() => undefined))?.print() !== printed) {
      throw new BrokenPromiseError('the printed schema does not parse to itself')
    }
    reader.normalize()
    for (const bytes of [
      Buffer.from(record),
      Buffer.from(input.subarray(-30).map((one) => one & 2)),
    ]) {
      mayRefuse([SchemaError], () => reader.check(bytes))
      mayRefuse([SchemaError], () => reader.row(bytes))
      mayRefuse([SchemaError], () => JSON.parse(reader.decode(bytes)))
    }
    mayRefuse([SchemaError], () => reader.encode(record))
    reader.incompatibilities(await parse(second))
  }

  return {
    name: `${type.toLowerCase()}-schemas`,
    shortRuns: 200,
    open: async () => ({
      make,
      run: (input) => mayRefuseLater([SchemaError], () => run(input)),
      close: () => Promise.resolve(),
    }),
  }
}
