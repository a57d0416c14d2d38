// Generates the versions of a schema, records of each, and the rows that those must become. Between
// versions, fields are added, removed, moved, renamed and widened, all of which a table can follow.
// The registry's other rules are not kept, so register them with the compatibility NONE.

import type { RowField, RowType, StructType } from '@samsa/proto/schema/rows'
import type { Schema, SchemaType } from '@samsa/proto/schema/schema'
import type { Random } from '../../simulation/shared/random.ts'
import { avroFormat, jsonFormat, protobufFormat } from './row-formats.ts'
import {
  draws,
  type Format,
  type Member,
  type Sample,
  type Shape,
  type Struct,
} from './row-model.ts'

export interface GeneratedVersion {
  readonly schema: Schema
  readonly type: StructType
  /** A payload is what follows the schema id. */
  readonly records: readonly { readonly payload: Buffer; readonly values: readonly unknown[] }[]
}

const formats: Readonly<Record<SchemaType, Format>> = {
  AVRO: avroFormat,
  PROTOBUF: protobufFormat,
  JSON: jsonFormat,
}

export function generatedVersions(
  type: SchemaType,
  random: Random,
  { versionCount = 3, recordsPerVersion = 5 } = {},
): GeneratedVersion[] {
  const format = formats[type]
  const generator = new Generator(format, random)
  let root: Struct | undefined
  return Array.from({ length: versionCount }, () => {
    const shape = root ? generator.evolved(root, 0) : generator.struct(0)
    root = shape
    const encode = format.encoder(shape)
    const records = Array.from({ length: recordsPerVersion }, () => {
      const [input, values] = generator.sample(shape)
      return { payload: encode(input as object), values: values as unknown[] }
    })
    const schema = { type, text: format.text(shape), references: [] }
    return { schema, type: generator.typeOf(shape) as StructType, records }
  })
}

class Generator {
  readonly #format: Format
  readonly #random: Random
  /** No name and no number is used twice. */
  readonly #oddNames: Set<string>
  #count = 0

  constructor(format: Format, random: Random) {
    this.#format = format
    this.#random = random
    this.#oddNames = new Set(format.oddNames)
  }

  get #isProtobuf(): boolean {
    return this.#format === protobufFormat
  }

  struct(depth: number): Struct {
    const length = depth === 0 ? this.#random.integer(3, 8) : this.#random.integer(0, 3)
    const name = `T${++this.#count}`
    return { kind: 'struct', name, members: Array.from({ length }, () => this.#member(depth)) }
  }

  evolved(struct: Struct, depth: number): Struct {
    const random = this.#random
    const members = random.some(struct.members, 0.85).map((member) => {
      const { name, earlierNames } = member
      const shape = this.#changed(member.shape, depth + 1)
      if (!this.#format.identity || random.chance(0.8)) return { ...member, shape }
      return { ...member, shape, name: this.#name(), earlierNames: [name, ...earlierNames] }
    })
    while (random.chance(0.4)) members.push(this.#member(depth))
    return { ...struct, members: random.chance(0.3) ? members.toReversed() : members }
  }

  typeOf(shape: Shape): RowType {
    if (shape.kind === 'leaf') return shape.type
    if (shape.kind === 'list') return { type: 'list', element: this.typeOf(shape.of) }
    if (shape.kind !== 'struct') return { type: 'map', key: 'string', value: this.typeOf(shape.of) }
    const { identity } = this.#format
    const fields = shape.members.map(
      ({ name, earlierNames, number, shape: inner }): RowField => ({
        name,
        type: this.typeOf(inner),
        ...(identity === 'number' && { number: `gen.${shape.name}#${number}` }),
        ...(identity === 'aliases' && earlierNames.length > 0 && { aliases: earlierNames }),
      }),
    )
    if (fields.length === 0) fields.push({ name: 'is_set', type: 'boolean' })
    return { type: 'struct', fields }
  }

  sample(shape: Shape): Sample {
    const random = this.#random
    if (shape.kind === 'leaf') return shape.sample(random)
    if (shape.kind === 'struct') {
      const samples = shape.members.map((member): Sample => {
        const isAbsent = member.isOptional && random.chance(0.3)
        const [input, expected] = isAbsent ? [null, null] : this.sample(member.shape)
        return [this.#format.entry(member, input), expected]
      })
      const [entries, values] = unzipped(samples)
      return [
        Object.fromEntries(entries as [string, unknown][]),
        values.length > 0 ? values : [true],
      ]
    }
    const keys = [...new Set(random.some(['__proto__', 'constructor', draws.string(random)]))]
    const [inputs, values] = unzipped(keys.map(() => this.sample(shape.of)))
    if (shape.kind === 'list') return [inputs, values]
    const paired = (all: unknown[]) => keys.map((key, at) => [key, all[at]])
    return [Object.fromEntries(paired(inputs)), paired(values)]
  }

  #member(depth: number): Member {
    const shape = this.#shape(depth + 1)
    const mayBeAbsent = !this.#isProtobuf || shape.kind === 'leaf' || shape.kind === 'struct'
    const isOptional = mayBeAbsent && this.#random.chance(0.5)
    return { name: this.#name(), earlierNames: [], number: ++this.#count, isOptional, shape }
  }

  #shape(depth: number, outer?: 'list' | 'map'): Shape {
    const random = this.#random
    if (depth > 3 || random.chance(0.6)) {
      // In JSON Schema, a map of mixed values is JSON text as a whole.
      const isMixed = (schema: unknown) => Array.isArray((schema as { type?: unknown }).type)
      return random.pick(
        this.#format.leaves.filter((one) => outer !== 'map' || !isMixed(one.schema)),
      )
    }
    // Protobuf has no list or map directly within another.
    const kind =
      outer && this.#isProtobuf ? 'struct' : random.pick(['struct', 'list', 'map'] as const)
    return kind === 'struct' ? this.struct(depth) : { kind, of: this.#shape(depth + 1, kind) }
  }

  #changed(shape: Shape, depth: number): Shape {
    if (shape.kind === 'leaf') return shape.wider && this.#random.chance(0.5) ? shape.wider : shape
    if (shape.kind === 'struct') return this.evolved(shape, depth)
    return { ...shape, of: this.#changed(shape.of, depth + 1) }
  }

  #name(): string {
    const odd = this.#random.pick(this.#format.oddNames)
    return this.#random.chance(0.3) && this.#oddNames.delete(odd) ? odd : `field${++this.#count}`
  }
}

function unzipped(samples: readonly Sample[]): [unknown[], unknown[]] {
  return [samples.map(([input]) => input), samples.map(([, expected]) => expected)]
}
