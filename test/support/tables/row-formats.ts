// Writes generated records and their schemas in each format, by encoders that are not Samsa's.

import avsc from 'avsc'
import protobuf from 'protobufjs'
import {
  between,
  drawn,
  draws,
  type Format,
  type Leaf,
  leaf,
  type Member,
  type Shape,
  type Struct,
  secondsAndMicros,
} from './row-model.ts'

const identifiers = ['__proto__', 'constructor', 'toString', 'value', 'Type', 'select', '_', 'a_b']
const logical = (type: string, logicalType: string) => ({ type, logicalType })
const asMicros = (millis: bigint | number) => BigInt(millis) * 1000n

function avroDecimal(precision: number, wider?: Leaf): Leaf {
  const limit = 10n ** BigInt(precision) - 1n
  const bytesOf = (number: bigint) => {
    const length = Math.ceil((number.toString(2).length + 1) / 8)
    const digits = BigInt.asUintN(length * 8, number).toString(16)
    return Buffer.from(digits.padStart(length * 2, '0'), 'hex')
  }
  const schema = { ...logical('bytes', 'decimal'), precision, scale: 2 }
  return leaf(schema, `decimal(${precision},2)`, drawn(between(-limit, limit), bytesOf), wider)
}

const avroLong = leaf('long', 'long', drawn(draws.long))
const avroDouble = leaf('double', 'double', drawn(draws.double))
const exactLong = avsc.types.LongType.__with({
  fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
  toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
  fromJSON: BigInt,
  toJSON: String,
  isValid: (value: unknown) => typeof value === 'bigint',
  compare: (one: bigint, other: bigint) => Number(one - other),
})

function avroSchemaOf(shape: Shape): unknown {
  if (shape.kind === 'leaf') return shape.schema
  if (shape.kind !== 'struct') {
    const of = avroSchemaOf(shape.of)
    return shape.kind === 'list' ? { type: 'array', items: of } : { type: 'map', values: of }
  }
  const fields = shape.members.map(({ name, earlierNames, isOptional, shape: inner }) => ({
    name,
    aliases: earlierNames,
    type: isOptional ? ['null', avroSchemaOf(inner)] : avroSchemaOf(inner),
    ...(isOptional && { default: null }),
  }))
  return { type: 'record', name: shape.name, fields }
}

function branchOf(shape: Shape): string {
  const schema = avroSchemaOf(shape) as string | { name?: string; type: string }
  return typeof schema === 'string' ? schema : (schema.name ?? schema.type)
}

export const avroFormat: Format = {
  leaves: [
    leaf('boolean', 'boolean', drawn(draws.boolean)),
    leaf('int', 'int', drawn(draws.int), avroLong),
    avroLong,
    leaf('float', 'float', drawn(draws.float), avroDouble),
    avroDouble,
    leaf('string', 'string', drawn(draws.string)),
    leaf('bytes', 'binary', drawn(draws.binary)),
    leaf(logical('int', 'date'), 'date', drawn(draws.days)),
    leaf(logical('int', 'time-millis'), 'time', drawn(between(0n, 86_399_999n), Number, asMicros)),
    leaf(logical('long', 'time-micros'), 'time', drawn(between(0n, 86_399_999_999n))),
    leaf(logical('long', 'timestamp-millis'), 'timestamptz', drawn(draws.millis, BigInt, asMicros)),
    leaf(logical('long', 'timestamp-micros'), 'timestamptz', drawn(draws.micros)),
    leaf(logical('long', 'local-timestamp-micros'), 'timestamp', drawn(draws.micros)),
    leaf(logical('long', 'timestamp-nanos'), 'long', drawn(draws.long)),
    avroDecimal(9, avroDecimal(18, avroDecimal(38))),
    avroDecimal(38),
  ],
  oddNames: identifiers,
  identity: 'aliases',
  text: (root) => JSON.stringify(avroSchemaOf(root)),
  entry: ({ name, isOptional, shape }, input) => [
    name,
    isOptional && input !== null ? { [branchOf(shape)]: input } : input,
  ],
  encoder(root) {
    const typeHook = (schema: unknown) =>
      schema === 'long' || (schema as { type?: unknown }).type === 'long' ? exactLong : undefined
    const type = avsc.Type.forSchema(avroSchemaOf(root) as avsc.Schema, {
      wrapUnions: true,
      typeHook,
    })
    return (input) => type.toBuffer(input)
  },
}

const halves = (value: bigint) => ({
  low: Number(BigInt.asUintN(32, value)),
  high: Number(BigInt.asUintN(32, value >> 32n)),
})
const [uint32, uint64] = [between(0n, 2n ** 32n - 1n), between(0n, 2n ** 64n - 1n)]
const protoLong = (name: string) => leaf(name, 'long', drawn(draws.long, halves))
const colours = ['NONE', 'RED', 'BLUE']
const wellKnown = `syntax = "proto3"; package google.protobuf;
  message Timestamp { int64 seconds = 1; int32 nanos = 2; }
  message StringValue { string value = 1; }`

function protoText(root: Struct, nameOf: (member: Member) => string): string {
  const structs = new Set([root])
  const typeOf = (shape: Shape): string => {
    if (shape.kind === 'leaf') return shape.schema as string
    if (shape.kind === 'struct') return structs.add(shape) && shape.name
    return shape.kind === 'list'
      ? `repeated ${typeOf(shape.of)}`
      : `map<string, ${typeOf(shape.of)}>`
  }
  const lines = [
    'syntax = "proto3"; package gen;',
    'import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";',
  ]
  for (const { name, members } of structs) {
    const fields = members.map((one) => {
      const label = one.isOptional && one.shape.kind === 'leaf' ? 'optional ' : ''
      return `${label}${typeOf(one.shape)} ${nameOf(one)} = ${one.number};`
    })
    lines.push(`message ${name} { ${fields.join(' ')} }`)
  }
  lines.push(`enum Colour { ${colours.map((one, at) => `${one} = ${at};`).join(' ')} }`)
  return lines.join('\n')
}

/** Names are not on the wire, and protobufjs cannot take all of them. */
const plainName = ({ number }: Member) => `f${number}`

export const protobufFormat: Format = {
  leaves: [
    leaf('bool', 'boolean', drawn(draws.boolean)),
    leaf('int32', 'int', drawn(draws.int), protoLong('int64')),
    leaf('sint32', 'int', drawn(draws.int), protoLong('sint64')),
    leaf('sfixed32', 'int', drawn(draws.int)),
    ...['int64', 'sint64', 'sfixed64'].map(protoLong),
    ...['uint32', 'fixed32'].map((name) => leaf(name, 'long', drawn(uint32, Number))),
    ...['uint64', 'fixed64'].map((name) => leaf(name, 'decimal(20,0)', drawn(uint64, halves))),
    leaf('float', 'float', drawn(draws.float)),
    leaf('double', 'double', drawn(draws.double)),
    leaf('string', 'string', drawn(draws.string)),
    leaf('bytes', 'binary', drawn(draws.binary)),
    leaf('Colour', 'string', (random) => {
      const number = random.integer(-1, 3)
      return [number, colours[number] ?? String(number)]
    }),
    leaf(
      'google.protobuf.StringValue',
      'string',
      drawn(draws.string, (value) => ({ value })),
    ),
    leaf('google.protobuf.Timestamp', 'timestamptz', (random) => {
      const time = draws.micros(random)
      const [seconds, micros] = secondsAndMicros(time)
      return [{ seconds: halves(seconds), nanos: micros * 1000 + random.integer(0, 999) }, time]
    }),
  ],
  oddNames: identifiers,
  identity: 'number',
  text: (root) => protoText(root, ({ name }) => name),
  entry: (member, input) => [plainName(member), input],
  encoder(root) {
    const types = protobuf.parse(wellKnown).root
    protobuf.parse(protoText(root, plainName), types)
    const type = types.lookupType(`gen.${root.name}`)
    return (input) => Buffer.concat([Buffer.of(0), type.encode(input).finish()])
  },
}

function jsonSchemaOf(shape: Shape): object {
  if (shape.kind === 'leaf') return shape.schema as object
  if (shape.kind === 'list') return { type: 'array', items: jsonSchemaOf(shape.of) }
  if (shape.kind !== 'struct') {
    return { type: 'object', additionalProperties: jsonSchemaOf(shape.of) }
  }
  const properties = shape.members.map(({ name, isOptional, shape: inner }) => [
    name,
    isOptional ? { oneOf: [{ type: 'null' }, jsonSchemaOf(inner)] } : jsonSchemaOf(inner),
  ])
  return { type: 'object', properties: Object.fromEntries(properties), additionalProperties: false }
}

const exactly = (number: bigint) => JSON.rawJSON(String(number))
const isoOf = (ms: number) => new Date(ms).toISOString()

export const jsonFormat: Format = {
  leaves: [
    leaf({ type: 'boolean' }, 'boolean', drawn(draws.boolean)),
    leaf({ type: 'integer' }, 'long', drawn(draws.long, exactly)),
    leaf({ type: 'number' }, 'double', drawn(draws.double)),
    leaf({ type: 'string' }, 'string', drawn(draws.string)),
    leaf(
      { enum: colours },
      'string',
      drawn((random) => random.pick(colours)),
    ),
    leaf(
      { type: 'string', format: 'date' },
      'date',
      drawn(draws.days, (days) => isoOf(days * 86_400_000).slice(0, 10)),
    ),
    leaf({ type: 'string', format: 'date-time' }, 'timestamptz', (random) => {
      const time = draws.micros(random)
      const [seconds, micros] = secondsAndMicros(time)
      const clock = isoOf(Number(seconds) * 1000).slice(0, 19)
      return [`${clock}.${String(micros).padStart(6, '0')}Z`, time]
    }),
    leaf({ type: ['array', 'string'] }, 'string', (random) => {
      const number = draws.long(random) * 1000n
      return [[exactly(number)], `[${number}]`]
    }),
  ],
  oddNames: [...identifiers, 'a b', 'a.b', 'größe', 'a-b', '$ref', 'other_properties'],
  text: (root) => JSON.stringify(jsonSchemaOf(root)),
  entry: ({ name, number }, input) => [name, input ?? (number % 2 === 0 ? null : undefined)],
  encoder: () => (input) => Buffer.from(JSON.stringify(input)),
}
