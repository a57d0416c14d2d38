// Reads Protobuf messages as rows of a table. A message that occurs several times in one field is
// merged, so its parts are collected, and read when the message around it has ended. Pure.

import { depthMax } from '../limits.ts'
import { ColumnPath, compiledOnce, notUtf8, placeholderField, ValueBudget } from '../row-reading.ts'
import type { Primitive, Row, RowField, RowType, StructType } from '../rows.ts'
import type { RowOptions } from '../schema.ts'
import type { Enum, Field, File, Message } from './model.ts'
import { isMapEntry, isNumeric, nameOf, scalarOf, wireTypeOf } from './model.ts'
import { checkMessage, openRecord } from './record.ts'
import { int32Of, scalarColumns } from './row-scalars.ts'
import { FieldCursor, wireTypes } from './wire.ts'

/** The JSON text of a message, as `decode` has it. */
type ToJson = (type: Message, body: Buffer) => string

interface MessageColumn<Of = RowType, Value = unknown> {
  readonly type: Of
  readonly read: (parts: readonly Buffer[], budget: ValueBudget) => Value
}
type Struct = MessageColumn<StructType, unknown[]>

interface ScalarColumn {
  readonly type: Primitive
  readonly zero: unknown
  readonly read: (cursor: FieldCursor) => unknown
}

/** A field's state is null at first. Each occurrence changes it, and `finish` makes it a value. */
interface FieldColumn {
  readonly type: RowType
  readonly add: (state: unknown, cursor: FieldCursor, budget: ValueBudget) => unknown
  readonly finish: (state: unknown, budget: ValueBudget) => unknown
}

const jsonTypes = /^\.google\.protobuf\.(Struct|Value|ListValue)$/
const wrapperTypes = /^\.google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/

export class ProtobufRows {
  readonly #file: File
  readonly #toJson: ToJson
  readonly #rootOf = compiledOnce((message: Message) => this.#struct(message, new ColumnPath()))

  constructor(file: File, toJson: ToJson) {
    this.#file = file
    this.#toJson = toJson
  }

  read(payload: Buffer, options?: RowOptions): Row {
    const { type: message, body } = openRecord(this.#file, payload)
    const { type, read } = this.#rootOf(message)
    return { type, values: read([body], new ValueBudget(options?.valuesMax)) }
  }

  #struct(message: Message, path: ColumnPath, members = message.field): Struct {
    const isEntry = isMapEntry(message)
    const columns = members.map((field) =>
      this.#field(field, path.below(message, field.name), isEntry),
    )
    const fields = members.map(
      ({ name, number }, at): RowField => ({
        name,
        type: (columns[at] as FieldColumn).type,
        number: `${nameOf(message)}#${number}`,
      }),
    )
    if (fields.length === 0) fields.push(placeholderField(path))
    return { type: { type: 'struct', fields }, read: structReader(members, columns, path) }
  }

  #field(field: Field, path: ColumnPath, isInEntry: boolean): FieldColumn {
    const { message, label } = field
    if (message === undefined) {
      const scalar = field.enum ? enumOf(field.enum, path) : scalarColumnOf(field, path)
      if (label === 'repeated') return scalarList(scalar, field)
      const absent = field.hasPresence && !isInEntry ? null : scalar.zero
      const finish = (state: unknown) => state ?? absent
      return { type: scalar.type, add: (_, cursor) => scalar.read(cursor), finish }
    }
    if (label !== 'repeated') return merged(this.#message(message, path))
    const members = path.depth > depthMax ? undefined : keyAndValueOf(message)
    return members
      ? mapOf(this.#struct(message, path, members))
      : messageList(this.#message(message, path))
  }

  #message(message: Message, path: ColumnPath): MessageColumn {
    const { fullName = '', field: members } = message
    if (jsonTypes.test(fullName) || path.isWithin(message) || path.depth > depthMax) {
      return {
        type: path.column('string'),
        read: (parts, budget) => {
          for (const part of parts) checkMessage(message, part, path.depth, budget)
          return this.#toJson(message, Buffer.concat(parts))
        },
      }
    }
    // A schema may bring its own definitions of these names.
    const shape = members.map(({ label, type, number }) => `${label} ${type} ${number}`).join()
    if (fullName === '.google.protobuf.Timestamp' && shape === timestampShape) {
      return timestampOf(this.#struct(message, new ColumnPath(path.text)), path)
    }
    const struct = this.#struct(message, path)
    const [only] = struct.type.fields
    if (!only || !wrapperTypes.test(fullName) || members.length !== 1) return struct
    return { type: only.type, read: (parts, budget) => struct.read(parts, budget)[0] }
  }
}

const timestampShape = 'optional int64 1,optional int32 2'

function structReader(
  members: readonly Field[],
  columns: readonly FieldColumn[],
  path: ColumnPath,
): Struct['read'] {
  const slots = new Map(
    members.map((field, index) => {
      const { add } = columns[index] as FieldColumn
      const isPackable = field.label === 'repeated' && isNumeric(field)
      const oneof = field.proto3Optional ? undefined : field.oneofIndex
      return [field.number, { field, index, add, wireType: wireTypeOf(field), isPackable, oneof }]
    }),
  )
  const nulls: unknown[] = columns.map(() => null)
  return (parts, budget) => {
    budget.spend(columns.length)
    const values = nulls.slice()
    /** For each oneof, the index of the member that is set. */
    let chosen: number[] | undefined
    for (const part of parts) {
      for (const cursor = new FieldCursor(part); cursor.next();) {
        const slot = slots.get(cursor.number)
        if (slot === undefined) continue
        const { field, index, oneof } = slot
        const isPacked = slot.isPackable && cursor.wireType === wireTypes.len
        if (cursor.wireType !== slot.wireType && !isPacked) {
          path.below(null, field.name).refuse(`the value is not of the type ${field.type}`)
        }
        if (oneof !== undefined) {
          chosen ??= []
          const earlier = chosen[oneof] ?? index
          if (earlier !== index) values[earlier] = null
          chosen[oneof] = index
        }
        values[index] = slot.add(values[index], cursor, budget)
      }
    }
    let index = 0
    for (const { finish } of columns) {
      values[index] = finish(values[index], budget)
      index++
    }
    return index === 0 ? [true] : values
  }
}

function scalarColumnOf(field: Field, path: ColumnPath): ScalarColumn {
  const [type, zero, read] = scalarColumns[scalarOf(field)]
  const checked = (cursor: FieldCursor) => read(cursor) ?? path.refuse(notUtf8)
  return { type: path.column(type), zero, read: type === 'string' ? checked : read }
}

function enumOf({ value: symbols }: Enum, path: ColumnPath): ScalarColumn {
  // Of aliases, the first one counts.
  const names = new Map(symbols.toReversed().map(({ number, name }) => [number, name]))
  return {
    type: path.column('string'),
    zero: symbols[0]?.name,
    read: (cursor) => {
      const number = int32Of(cursor)
      return names.get(number) ?? String(number)
    },
  }
}

function timestampOf({ read }: Struct, path: ColumnPath): MessageColumn {
  return {
    type: path.column('timestamptz'),
    read: (parts, budget) => {
      const values = read(parts, budget) as [bigint | null, number | null]
      const [seconds, nanos] = [values[0] ?? 0n, values[1] ?? 0]
      if (nanos < 0 || nanos >= 1e9) path.refuse('its nanos are not within a second')
      return path.int64(seconds * 1_000_000n + BigInt(Math.floor(nanos / 1000)))
    },
  }
}

function appended(state: unknown, item: unknown, budget: ValueBudget): unknown[] {
  budget.spend(1)
  const items = (state ?? []) as unknown[]
  items.push(item)
  return items
}

const orEmpty = (state: unknown) => state ?? []

function merged({ type, read }: MessageColumn): FieldColumn {
  return {
    type,
    add: (state, cursor, budget) => {
      return state === null ? [cursor.value()] : appended(state, cursor.value(), budget)
    },
    finish: (state, budget) => (state === null ? null : read(state as Buffer[], budget)),
  }
}

function scalarList({ type, read }: ScalarColumn, field: Field): FieldColumn {
  const wireType = wireTypeOf(field)
  return {
    type: { type: 'list', element: type },
    add: (state, cursor, budget) => {
      if (cursor.wireType === wireType) return appended(state, read(cursor), budget)
      let items = state
      for (const packed = new FieldCursor(cursor.value()); packed.nextValue(wireType);) {
        items = appended(items, read(packed), budget)
      }
      return items
    },
    finish: orEmpty,
  }
}

function messageList({ type, read }: MessageColumn): FieldColumn {
  return {
    type: { type: 'list', element: type },
    add: (state, cursor, budget) => appended(state, read([cursor.value()], budget), budget),
    finish: orEmpty,
  }
}

/** Undefined for a message that is no entry of a map. A declared one may have any fields. */
function keyAndValueOf(message: Message): Field[] | undefined {
  const [key, value] = [message.byNumber?.get(1), message.byNumber?.get(2)]
  if (!isMapEntry(message) || !value || key?.label !== 'optional') return undefined
  return /^(string|bool|\w+\d)$/.test(key.type) ? [key, value] : undefined
}

function mapOf(entry: Struct): FieldColumn {
  const [key, value] = entry.type.fields.map(({ type }) => type) as [Primitive, RowType]
  return {
    type: { type: 'map', key, value },
    add: messageList(entry).add,
    finish: (state) => [...new Map(state as [unknown, unknown][] | null)],
  }
}
