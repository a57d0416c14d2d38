// Reads Avro records as rows of a table. Pure.

import {
  type ConnectType,
  decimalType,
  integerTypes,
  precisionMax,
  textTypes,
  variableDecimalName,
} from '../connect-types.ts'
import { decimalDigitsMax, depthMax } from '../limits.ts'
import { textAt } from '../ordered-json.ts'
import {
  type ColumnPath,
  compiledOnce,
  notUtf8,
  placeholderField,
  unusedName,
  ValueBudget,
  Variants,
  valueStruct,
} from '../row-reading.ts'
import type { Primitive, Row, RowType, StructType } from '../rows.ts'
import type { RowOptions } from '../schema.ts'
import { Decoder } from './decode.ts'
import { decimalText, type Logical, numberIn } from './logical.ts'
import { AvroReader } from './reader.ts'
import { nameOf, type RecordType, shortName, type Type, type UnionType } from './types.ts'

interface Column<Of = RowType, Value = unknown> {
  readonly type: Of
  readonly read: (decoder: Decoder) => Value
}
type Struct = Column<StructType, unknown[]>

const dayMicros = 86_400_000_000n

export class AvroRows {
  readonly #root: Type
  /** Empty unless the root is a union of records, and perhaps null. */
  readonly #records: readonly Type[]
  readonly #variantsOf = compiledOnce(
    (root: Type) => new Variants((path) => rootStruct(root, path)),
  )

  constructor(root: Type) {
    const branches = root.kind === 'union' ? root.branches.filter(isNotNull) : []
    this.#root = root
    this.#records = branches.every(({ kind }) => kind === 'record') ? branches : []
  }

  read(payload: Buffer, options?: RowOptions): Row {
    const [root, first] = [this.#root, this.#records[0]]
    const branches = first && root.kind === 'union' ? root.branches : null
    const branch = branches ? new AvroReader(payload).oneOf(branches) : root
    const isNull = first !== undefined && branch.kind === 'null'
    return this.#variantsOf(isNull ? first : branch).read(({ type, read }) => {
      const decoder = new Decoder(payload, new ValueBudget(options?.valuesMax))
      if (branches) decoder.reader.oneOf(branches)
      const values = isNull ? type.fields.map(() => null) : read(decoder)
      decoder.end()
      return { type, values }
    })
  }
}

const isNotNull = ({ kind }: Type) => kind !== 'null'

function rootStruct(root: Type, path: ColumnPath): Struct {
  if (root.kind === 'record') return recordOf(root, path)
  const { type, read } = columnOf(root, path.ofValue())
  return { type: valueStruct(type), read: (decoder) => [read(decoder)] }
}

function columnOf(type: Type, path: ColumnPath): Column {
  if (path.depth > depthMax || (type.kind === 'record' && path.isWithin(type))) {
    return { type: path.column('string'), read: (decoder) => decoder.json(type, path.depth) }
  }
  const [primitive, read] = logicalLeaf(type, path) ?? connectLeaf(type, path) ?? []
  if (primitive && read) return { type: path.column(primitive), read }
  switch (type.kind) {
    case 'record':
      return recordOf(type, path)
    case 'union':
      return unionOf(type, path)
    case 'array':
      return listOf(columnOf(type.items, path.below(type)))
    case 'map':
      return mapOf(columnOf(type.items, path.below(type)), path)
    default: {
      const [plain, readPlain] = plainLeaf(type, path)
      return { type: path.column(plain), read: readPlain }
    }
  }
}

function recordOf(record: RecordType, path: ColumnPath): Struct {
  if (record.fields.length === 0) {
    return { type: { type: 'struct', fields: [placeholderField(path)] }, read: () => [true] }
  }
  const reads: Column['read'][] = []
  const fields = record.fields.map(({ name, type, aliases }) => {
    const column = columnOf(type, path.below(record, name))
    reads.push(column.read)
    return { name, type: column.type, ...(aliases.length > 0 && { aliases }) }
  })
  return {
    type: { type: 'struct', fields },
    read: (decoder) => {
      decoder.spend(reads.length)
      return reads.map((read) => read(decoder))
    },
  }
}

function unionOf(union: UnionType, path: ColumnPath): Column {
  const filled = union.branches.filter(isNotNull)
  if (filled.length <= 1) {
    const only = columnOf(filled[0] ?? { ...union, kind: 'null' }, path.below(union, ''))
    const reads = union.branches.map((one) => (isNotNull(one) ? only.read : readNull))
    return { type: only.type, read: (decoder) => decoder.reader.oneOf(reads)(decoder) }
  }
  const fields = new Map<string, RowType>()
  const reads = union.branches.map((branch): Column['read'] => {
    if (!isNotNull(branch)) return readNull
    const [full, index] = [nameOf(branch), fields.size]
    const isTaken = fields.has(shortName(full))
    const name = isTaken ? unusedName(full.replaceAll('.', '_'), fields) : shortName(full)
    const { type, read } = columnOf(branch, path.below(union, name))
    fields.set(name, type)
    return (decoder) => {
      decoder.budget?.spend(filled.length)
      return filled.map((_, at) => (at === index ? read(decoder) : null))
    }
  })
  return {
    type: { type: 'struct', fields: Array.from(fields, ([name, type]) => ({ name, type })) },
    read: (decoder) => decoder.reader.oneOf(reads)(decoder),
  }
}

const readNull = () => null

function listOf({ type, read }: Column): Column {
  return {
    type: { type: 'list', element: type },
    read: (decoder) => {
      const items: unknown[] = []
      decoder.eachItem(() => {
        decoder.spend(1)
        items.push(read(decoder))
      })
      return items
    },
  }
}

/** Of equal keys the last one counts, as readers of tables refuse a map that repeats one. */
function mapOf({ type, read }: Column, path: ColumnPath): Column {
  return {
    type: { type: 'map', key: path.column('string'), value: type },
    read: (decoder) => {
      const entries = new Map<string, unknown>()
      decoder.eachItem(() => {
        decoder.spend(2)
        entries.set(decoder.reader.text() ?? path.refuse(notUtf8), read(decoder))
      })
      return [...entries]
    },
  }
}

type Leaf = [type: Primitive, read: Column['read']]

function plainLeaf(type: Type, path: ColumnPath): Leaf {
  switch (type.kind) {
    case 'boolean':
      return ['boolean', ({ reader }) => reader.boolean()]
    case 'int':
      return ['int', ({ reader }) => intOf(reader, path)]
    case 'long':
      return ['long', ({ reader }) => BigInt(reader.long())]
    case 'float':
      return ['float', ({ reader }) => reader.float()]
    case 'double':
      return ['double', ({ reader }) => reader.double()]
    case 'string':
      return ['string', ({ reader }) => reader.text() ?? path.refuse(notUtf8)]
    case 'enum':
      return ['string', ({ reader }) => reader.oneOf(type.symbols)]
    case 'bytes':
    case 'fixed':
      return ['binary', ({ reader }) => bytesOf(type, reader)]
    default:
      return ['string', readNull]
  }
}

function logicalLeaf(type: Type, path: ColumnPath): Leaf | undefined {
  const name = textAt(type.properties, 'logicalType')
  if (name === 'uuid' && type.kind === 'fixed' && type.size === 16) {
    const groups = /^(.{8})(.{4})(.{4})(.{4})/
    return [
      'string',
      ({ reader }) => reader.fixed(16).toString('hex').replace(groups, '$1-$2-$3-$4-'),
    ]
  }
  if (type.logical === undefined) return undefined
  if (name === 'decimal') return decimalLeaf(type, type.logical, path)
  if (name === 'date') return ['date', ({ reader }) => intOf(reader, path)]
  const [, kind, unit] = /^(.+)-(millis|micros)$/.exec(name ?? '') ?? []
  if (kind === undefined) return undefined
  const factor = unit === 'millis' ? 1000n : 1n
  const micros = ({ reader }: Decoder) => path.int64(BigInt(reader.long()) * factor)
  if (kind !== 'time') return [kind === 'timestamp' ? 'timestamptz' : 'timestamp', micros]
  return [
    'time',
    (decoder) => {
      const time = micros(decoder)
      return time >= 0n && time < dayMicros ? time : path.refuse('the time is not within a day')
    },
  ]
}

function connectLeaf(type: Type, path: ColumnPath): Leaf | undefined {
  const converted = <Plain>(
    as: ConnectType<Plain> | undefined,
    second: Primitive,
    read: (reader: AvroReader) => Plain,
  ): Leaf | undefined => {
    if (as === undefined) return undefined
    if (path.isSecond) return [second, ({ reader }) => read(reader)]
    return [as.type, ({ reader }) => as.convert(read(reader)) ?? path.misfit()]
  }
  const name = textAt(type.properties, 'connect.name')
  if (type.kind === 'int' || type.kind === 'long') {
    return converted(integerTypes.get(name), 'long', (reader) => BigInt(reader.long()))
  }
  if (type.kind === 'string') {
    return converted(textTypes.get(name), 'string', (one) => one.text() ?? path.refuse(notUtf8))
  }
  if (type.kind !== 'record' || type.name !== variableDecimalName) return undefined
  if (type.fields.map((one) => one.type.kind).join() !== 'int,bytes') return undefined
  return converted(decimalType(), 'string', (reader) => {
    const scale = intOf(reader, path)
    return decimalText(reader.sized(), scale) ?? path.refuse('the decimal has too many digits')
  })
}

function decimalLeaf(type: Type, { digits, show }: Logical, path: ColumnPath): Leaf {
  const { precision = Infinity, scale = 0 } = digits ?? {}
  const refuse = () => path.refuse('the decimal has too many digits')
  if (precision > precisionMax || precision < Math.max(scale, 1)) {
    return ['string', ({ reader }) => show(bytesOf(type, reader)) ?? refuse()]
  }
  const [low, high] = [-(10n ** BigInt(precision)), 10n ** BigInt(precision)]
  return [
    `decimal(${precision},${scale})`,
    ({ reader }) => {
      const bytes = bytesOf(type, reader)
      const number = bytes.length > decimalDigitsMax ? high : numberIn(bytes)
      return number > low && number < high ? number : refuse()
    },
  ]
}

function intOf(reader: AvroReader, path: ColumnPath): number {
  const value = reader.long()
  return typeof value === 'number' && value === (value | 0)
    ? value
    : path.refuse(`${value} is out of range for an int`)
}

function bytesOf(type: Type, reader: AvroReader): Buffer {
  return type.kind === 'fixed' ? reader.fixed(type.size) : reader.sized()
}
