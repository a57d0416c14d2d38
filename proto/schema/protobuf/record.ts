// Finds the message type of a record by the indexes in front of it, and checks its bytes without
// building the message. Unknown fields are valid, as for every Protobuf parser.

import { isUtf8 } from 'node:buffer'
import type { ValueBudget } from '../row-reading.ts'
import { SchemaError } from '../schema-error.ts'
import { nestingMax } from './limits.ts'
import type { Field, File, Message } from './model.ts'
import { isMapEntry, isNumeric, nameOf, wireTypeOf } from './model.ts'
import { FieldCursor, requireDepth, wireTypes } from './wire.ts'

/** The indexes [1, 0] are the first message within the second one; none stands for [0]. */
export function openRecord(file: File, payload: Buffer): { type: Message; body: Buffer } {
  const cursor = new FieldCursor(payload)
  // They are zigzag-encoded, so a negative one becomes a fraction, which finds no message.
  const next = () => cursor.varint() / 2
  const count = payload.length > 0 ? next() : Number.NaN
  if (!Number.isInteger(count) || count > Math.min(nestingMax, payload.length - 1)) {
    throw new SchemaError('it lacks the message indexes that must follow the schema id')
  }
  const indexes = count === 0 ? [0] : Array.from({ length: count }, next)
  const body = payload.subarray(cursor.at)
  // Clients that work from descriptors count the entries of maps as messages; others do not.
  const usual = messageAt(file, indexes, true)
  const other = messageAt(file, indexes, false) ?? usual
  const type = usual && (usual === other || fits(usual, body)) ? usual : other
  if (type) return { type, body }
  throw new SchemaError(`its schema has no message with the indexes [${indexes.join(', ')}]`)
}

function messageAt(file: File, indexes: number[], countsEntries: boolean): Message | undefined {
  let message = file.messageType[indexes[0] ?? 0]
  for (const index of indexes.slice(1)) {
    message = message?.nestedType.filter((one) => countsEntries || !isMapEntry(one))[index]
  }
  return isMapEntry(message) ? undefined : message
}

function fits(type: Message, body: Buffer): boolean {
  try {
    checkMessage(type, body)
    return true
  } catch (error) {
    if (error instanceof SchemaError) return false
    throw error
  }
}

/** Only a row has a `budget`. All its strings must be UTF-8, also those of proto2. */
export function checkMessage(type: Message, body: Buffer, depth = 0, budget?: ValueBudget): void {
  requireDepth(depth)
  let seen: Set<Field> | undefined
  for (const cursor = new FieldCursor(body); cursor.next();) {
    const field = type.byNumber?.get(cursor.number)
    if (field === undefined) continue
    if (field.isRequired) seen = (seen ?? new Set()).add(field)
    budget?.spend(1)
    checkField(field, cursor, depth, budget)
  }
  const missing = type.field.find((field) => field.isRequired && !seen?.has(field))
  if (missing) throw new SchemaError(`${nameOf(missing)}: this required field is missing`)
}

function checkField(field: Field, cursor: FieldCursor, depth: number, budget?: ValueBudget): void {
  const wireType = wireTypeOf(field)
  const isUtf8Field = budget ? field.type === 'string' : field.isUtf8
  if (cursor.wireType === wireTypes.len && field.label === 'repeated' && isNumeric(field)) {
    const packed = new FieldCursor(cursor.value())
    while (packed.nextValue(wireType)) budget?.spend(1)
  } else if (cursor.wireType !== wireType) {
    throw new SchemaError(`${nameOf(field)}: the value is not of the type ${field.type}`)
  } else if (field.message) checkMessage(field.message, cursor.value(), depth + 1, budget)
  else if (isUtf8Field && !isUtf8(cursor.value())) {
    throw new SchemaError(`${nameOf(field)}: the string is not UTF-8`)
  }
}
