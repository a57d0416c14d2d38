// Converts options between their text and their bytes in a descriptor. What the bytes decode to is
// the normal form: merged, sorted, with full names. Other registries hold options that fit no
// definition, so those stay in the text; but they cannot pass into or out of a descriptor.

import type { Field, Message, Option, Value } from './model.ts'
import { isMapEntry, isNumeric, nameOf, scalarOf, sortedBy, wireTypeOf } from './model.ts'
import { scalarBytes, scalarLiteral } from './scalars.ts'
import type { Definition, Symbols } from './symbols.ts'
import { FieldCursor, requireDepth, tagged, wireTypes } from './wire.ts'

interface Context {
  readonly scope: string
  readonly symbols: Symbols
  readonly standard: Symbols
}

export function interpretOptions(of: Definition, symbols: Symbols, standard: Symbols): void {
  const { kind, element, scope } = of
  if (!element.options?.length && !element.optionBytes) return
  const context = { scope, symbols, standard }
  const type = standard.get(`.google.protobuf.${kind}Options`)?.element as Message
  const written = element.options ?? []
  const encoded = written.map((option) => encode(type, option, context, 0))
  element.optionBytes ??= Buffer.concat(encoded.filter((bytes) => bytes !== undefined))
  const unknown = written.filter((_, index) => encoded[index] === undefined)
  // Only a message can hold a list; outside of one, the option is repeated.
  const known = decode(type, element.optionBytes, context, 0).flatMap(({ path, value }) =>
    listOf(value).map((one) => ({ path, value: one })),
  )
  element.normalOptions = sortedBy([...known, ...unknown], ({ path }) => path.join('.'))
  element.options ??= element.normalOptions
}

/** Undefined if any part of the option is unknown or of another type. */
function encode(
  type: Message,
  option: Option,
  context: Context,
  depth: number,
): Buffer | undefined {
  requireDepth(depth)
  const [name = '', ...path] = option.path
  const field = fieldNamed(type, name, context)
  if (field === undefined) return undefined
  const { message } = field
  const bytesOf = (value: Value) => {
    if (typeof value === 'string' && !message) {
      const number = field.enum?.value.find((one) => one.name === value)?.number
      return scalarBytes(scalarOf(field), String(number ?? value))
    }
    if (typeof value === 'string' || Array.isArray(value) || !message) return undefined
    return joined(value.fields.map((one) => encode(message, one, context, depth + 1)))
  }
  const values = path.length > 0 ? [{ fields: [{ ...option, path }] }] : listOf(option.value)
  return joined(values.map(bytesOf).map((one) => one && tagged(field, wireTypeOf(field), one)))
}

function fieldNamed(type: Message, name: string, context: Context): Field | undefined {
  if (/^\w/.test(name)) return type.field.find((one) => one.name === name || keyOf(one) === name)
  const find = (symbols: Symbols) =>
    symbols.find(
      name.slice(1, -1),
      context.scope,
      ({ kind, element }) => kind === 'Field' && element.extendee === type.fullName,
    )
  return (find(context.symbols) ?? find(context.standard))?.element as Field | undefined
}

/** In the text format, a group goes by the name of its type. */
function keyOf({ type, message, name }: Field): string {
  return type === 'group' && message ? message.name : name
}

function decode(type: Message, bytes: Buffer, context: Context, depth: number): Option[] {
  requireDepth(depth)
  const options = [...valuesIn(type, bytes, context)].map(([field, values]): Option => {
    const { message } = field
    const read = (one: Buffer): Value => {
      if (message) return { fields: decode(message, one, context, depth + 1) }
      const literal = scalarLiteral(scalarOf(field), one)
      return field.enum?.value.find(({ number }) => number === Number(literal))?.name ?? literal
    }
    const extension = depth === 0 ? `(${nameOf(field)})` : `[${nameOf(field)}]`
    const path = [field.extendee ? extension : keyOf(field)]
    // The parts of a message are merged; of a scalar the last value counts.
    if (field.label !== 'repeated') {
      return { path, value: read(Buffer.concat(message ? values : values.slice(-1))) }
    }
    const list = values.map(read)
    return { path, value: isMapEntry(message) ? sortedBy(list, JSON.stringify) : list }
  })
  return sortedBy(options, ({ path }) => path.join())
}

function valuesIn(type: Message, bytes: Buffer, context: Context): Map<Field, Buffer[]> {
  const found = new Map<Field, Buffer[]>()
  for (const cursor = new FieldCursor(bytes); cursor.next();) {
    const field =
      type.byNumber?.get(cursor.number) ??
      context.symbols.extension(type, cursor.number) ??
      context.standard.extension(type, cursor.number)
    if (field === undefined || (isOmitted(field, cursor.value()) && !isMapEntry(type))) continue
    const values = found.get(field) ?? []
    if (cursor.wireType === wireTypeOf(field)) values.push(cursor.value())
    else if (cursor.wireType === wireTypes.len && isNumeric(field)) {
      const packed = new FieldCursor(cursor.value())
      while (packed.nextValue(wireTypeOf(field))) values.push(packed.value())
    }
    if (values.length > 0) found.set(field, values)
  }
  return found
}

/** protoc does not write `{ pii: false }` of a proto3 message, so it must equal `{}`. */
function isOmitted(field: Field, value: Buffer): boolean {
  if (!field.omitsZero || field.message) return false
  return isNumeric(field) ? value.every((byte) => byte === 0) : value.length === 0
}

function listOf(value: Value): Value[] {
  return Array.isArray(value) ? value : [value]
}

function joined(parts: readonly (Buffer | undefined)[]): Buffer | undefined {
  return parts.every((part) => part !== undefined) ? Buffer.concat(parts) : undefined
}
