// Protobuf schemas as text and as descriptors, and their records. An input's first byte says which.

import { SchemaError } from '@samsa/proto/schema/schema-error'
import type { Random } from '../../simulation/shared/random.ts'
import { parseProto, protoSamples } from '../../support/protobuf-samples.ts'
import { mutate } from '../engine/mutate.ts'
import { BrokenPromiseError, mayRefuse, type Target } from '../engine/target.ts'

const kinds = { text: 0, descriptor: 1, record: 2 }
const texts = Object.values(protoSamples)
const records = ['0008011202080122020001320161', '000801330a010134', '00080113080214', '0400000801']

export const protobufSchemas: Target = {
  name: 'protobuf-schemas',
  shortRuns: 200,
  async open() {
    const schemas = texts.map((text) => parseProto(text))
    const seeds = [
      texts.map((text) => Buffer.from(text)),
      schemas.map((schema) => Buffer.from(schema.serialize(), 'base64')),
      records.map((hex) => Buffer.from(hex, 'hex')),
    ]
    return {
      make(random) {
        const [kind, samples] = random.pick([...seeds.entries()])
        const change = random.pick([mutate, kind === kinds.text ? swapWord : swapByte])
        return Buffer.concat([Buffer.of(kind), change(random, random.pick(samples), samples)])
      },
      run(input) {
        const rest = input.subarray(1)
        if (input[0] !== kinds.record) {
          return readSchema(rest.toString(input[0] === kinds.text ? 'utf8' : 'base64'))
        }
        for (const schema of schemas) {
          mayRefuse([SchemaError], () => schema.check(rest))
          mayRefuse([SchemaError], () => schema.row(rest))
          mayRefuse([SchemaError], () => schema.decode(rest))
        }
      },
      close: () => Promise.resolve(),
    }
  },
}

/** Small changes, which often leave a valid schema. */
function swapOne<T>(random: Random, parts: T[]): T[] {
  return parts.with(random.pick([...parts.keys()]), random.pick(parts))
}

function swapWord(random: Random, sample: Buffer): Buffer {
  return Buffer.from(swapOne(random, sample.toString().split(/\b/)).join(''))
}

function swapByte(random: Random, sample: Buffer): Buffer {
  return Buffer.from(swapOne(random, [...sample]))
}

/** Whatever is accepted can be read again from each of its forms, and means the same. */
function readSchema(text: string): void {
  let schema: ReturnType<typeof parseProto> | undefined
  mayRefuse([SchemaError], () => {
    schema = parseProto(text)
  })
  if (schema === undefined) return
  mayRefuse([SchemaError], () => schema?.row(Buffer.of(0)))
  const isStable =
    parseProto(schema.print()).print() === schema.print() &&
    parseProto(schema.normalize()).normalize() === schema.normalize() &&
    parseProto(schema.normalize()).indexes().counted === schema.indexes().counted &&
    parseProto(schema.serialize()).incompatibilities(schema).length === 0
  if (!isStable) throw new BrokenPromiseError('the schema changes when it is printed and read')
}
