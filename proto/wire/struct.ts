// The codec of a struct for one version: its fields in order, then the tagged ones. Fields that the
// version lacks decode to their defaults, so that callers need not know the version. A decoded
// object has all fields of its schema. This is the interpreter; generate.ts unrolls its loops.

import { EncodeError } from './errors.ts'
import { generated } from './generate.ts'
import type { Reader } from './reader.ts'
import type { Codec, Field, FieldMap, Type, VersionContext } from './type.ts'
import type { Writer } from './writer.ts'

type Entry = Type<unknown, never> | Field<unknown, never>

/** A field's name, type and default value. */
interface Default {
  readonly name: string
  readonly type: Type<unknown, never>
  readonly default: unknown
  /** Object defaults are created anew for each struct. */
  readonly defaultIsObject: boolean
}

interface Slot extends Default {
  readonly required: boolean
  readonly ignorable: boolean
  readonly tag: number
  readonly codec: Codec<unknown, unknown>
}

type Struct = Record<string, unknown>

function defaultOf(name: string, entry: Entry): Default {
  const isField = 'field' in entry
  const byDefault = isField ? entry.default : entry.zero
  return {
    name,
    type: isField ? entry.type : entry,
    default: byDefault,
    defaultIsObject: typeof byDefault === 'object' && byDefault !== null,
  }
}

function setDefaults(into: Struct, defaults: readonly Default[]): void {
  for (const item of defaults) {
    into[item.name] = item.defaultIsObject ? item.type.zero : item.default
  }
}

/** Creates a struct in which every field has its default. */
export function structZero(fields: FieldMap): () => Struct {
  let defaults: readonly Default[] | undefined
  return () => {
    defaults ??= Object.entries(fields).map(([name, entry]) => defaultOf(name, entry))
    const zero: Struct = {}
    setDefaults(zero, defaults)
    return zero
  }
}

function slotOf(name: string, entry: Entry, context: VersionContext): Slot {
  const isField = 'field' in entry
  const type = isField ? entry.type : entry
  return {
    ...defaultOf(name, entry),
    required: !isField,
    ignorable: isField && entry.ignorable,
    tag: isField && entry.tag !== undefined ? entry.tag : -1,
    codec: type.codec(context),
  }
}

/** The fields of one version: regular ones, tagged ones, and those it lacks. */
function layout(fields: FieldMap, context: VersionContext) {
  const inline: Slot[] = []
  const tagged: Slot[] = []
  const absent: Slot[] = []
  // Tagged fields are rare and absent ones are never coded, so neither gets generated code.
  const interpreted = { version: context.version, flexible: context.flexible }
  for (const [name, entry] of Object.entries(fields)) {
    if (!('field' in entry)) {
      inline.push(slotOf(name, entry, context))
    } else if (context.version < entry.since || context.version > entry.until) {
      absent.push(slotOf(name, entry, interpreted))
    } else if (entry.tag === undefined) {
      inline.push(slotOf(name, entry, context))
    } else {
      ;(context.flexible ? tagged : absent).push(slotOf(name, entry, interpreted))
    }
  }
  tagged.sort((a, b) => a.tag - b.tag)
  return { inline, tagged, absent }
}

/** Whether a value equals the default. A field missing in a struct has its default. */
function isDefault(value: unknown, byDefault: unknown): boolean {
  if (value === undefined || value === byDefault) return true
  if (typeof value !== 'object' || value === null) return false
  if (typeof byDefault !== 'object' || byDefault === null) return false
  if (Array.isArray(value) || Buffer.isBuffer(value)) return value.length === 0
  const struct = value as Struct
  return Object.entries(byDefault).every(([name, inner]) => isDefault(struct[name], inner))
}

function readTagged(reader: Reader, count: number, slots: readonly Slot[], into: Struct): void {
  if (count === 0) return
  reader.spendElements(count)
  for (let index = 0; index < count; index++) {
    const tag = reader.unsignedVarint()
    const size = reader.unsignedVarint()
    const end = reader.position + size
    if (size > reader.remaining) reader.fail(`tagged field of ${size} bytes`)
    const slot = slots.find((candidate) => candidate.tag === tag)
    if (slot === undefined) {
      reader.take(size)
      continue
    }
    into[slot.name] = slot.codec.read(reader)
    if (reader.position !== end) reader.fail(`tagged field ${slot.name} has another size`)
  }
}

function writeTagged(writer: Writer, slots: readonly Slot[], from: Struct): void {
  let count = 0
  for (const slot of slots) if (!isDefault(from[slot.name], slot.default)) count++
  writer.unsignedVarint(count)
  if (count === 0) return
  for (const slot of slots) {
    const value = from[slot.name]
    if (isDefault(value, slot.default)) continue
    writer.unsignedVarint(slot.tag)
    writer.sized(slot.codec, value)
  }
}

export function structCodec(fields: FieldMap, context: VersionContext): Codec<Struct, Struct> {
  const { inline, tagged, absent } = layout(fields, context)
  const defaulted = [...absent, ...tagged]
  const strict = absent.filter((slot) => !slot.ignorable)
  const tagBytesMin = context.flexible ? 1 : 0
  const endRead = (reader: Reader, value: Struct) => {
    setDefaults(value, defaulted)
    if (context.flexible) readTagged(reader, reader.unsignedVarint(), tagged, value)
    return value
  }
  const given = (slot: Slot, value: Struct) => {
    const found = value[slot.name]
    if (found !== undefined) return found
    if (slot.required) throw new EncodeError(`field ${slot.name} is missing`)
    return slot.default
  }
  const endWrite = (writer: Writer, value: Struct) => {
    for (const slot of strict) {
      if (!isDefault(value[slot.name], slot.default)) {
        throw new EncodeError(`field ${slot.name} cannot be said in version ${context.version}`)
      }
    }
    if (context.flexible) writeTagged(writer, tagged, value)
  }
  const interpreter: Codec<Struct, Struct> = {
    bytesMin: inline.reduce((sum, slot) => sum + slot.codec.bytesMin, tagBytesMin),
    read(reader) {
      const value: Struct = {}
      for (const slot of inline) value[slot.name] = slot.codec.read(reader)
      return endRead(reader, value)
    },
    write(writer, value) {
      for (const slot of inline) slot.codec.write(writer, given(slot, value))
      endWrite(writer, value)
    },
    *readInSteps(reader) {
      const value: Struct = {}
      for (const { name, codec } of inline) {
        value[name] = codec.readInSteps ? yield* codec.readInSteps(reader) : codec.read(reader)
      }
      return endRead(reader, value)
    },
    *writeInSteps(writer, value) {
      for (const slot of inline) {
        const { codec } = slot
        if (codec.writeInSteps) yield* codec.writeInSteps(writer, given(slot, value))
        else codec.write(writer, given(slot, value))
      }
      endWrite(writer, value)
    },
  }
  const { flexible, generate } = context
  if (generate === undefined) return interpreter
  const parts = { inline, defaulted, strict, tagged, flexible, given, readTagged, endWrite }
  return { ...interpreter, ...generated(parts, generate) }
}
