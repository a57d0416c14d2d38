// Generates the `read` or `write` of a struct as straight code. In the interpreter's loops each
// call and property access sees all messages; here it sees one, so V8 can inline it. Checks and
// errors stay in the interpreter's functions, which this code calls in the same order.
// The source never holds text from outside: only names from the notation, and those are quoted.
// Everything else, defaults included, is passed in as a value.

import type { Reader } from './reader.ts'
import type { Codec, Generation, Type } from './type.ts'
import type { Writer } from './writer.ts'

type Struct = Record<string, unknown>

interface Member {
  readonly name: string
  readonly type: Type<unknown, never>
  readonly codec: Codec<unknown, never>
  readonly default: unknown
  readonly defaultIsObject: boolean
  readonly required: boolean
}

/** The fields of a struct in one version, and the interpreter's functions for the rare cases. */
interface StructParts<Slot extends Member> {
  readonly inline: readonly Slot[]
  /** Fields that are absent or tagged. */
  readonly defaulted: readonly Slot[]
  /** Absent fields that must have their default. */
  readonly strict: readonly Slot[]
  readonly tagged: readonly Slot[]
  readonly flexible: boolean
  readonly given: (slot: Slot, value: Struct) => unknown
  readonly readTagged: (reader: Reader, count: number, slots: readonly Slot[], into: Struct) => void
  readonly endWrite: (writer: Writer, value: Struct) => void
}

/** Makes a value available to the generated code, and returns its name there. */
type Bind = (value: unknown) => string

/** The method that replaces the interpreter's; none where code generation is forbidden. */
export function generated<Slot extends Member>(
  parts: StructParts<Slot>,
  { direction, label }: Generation,
): Partial<Codec<Struct, Struct>> {
  const values: unknown[] = []
  const bind: Bind = (value) => `bound${values.push(value) - 1}`
  const code = direction === 'read' ? readSource(parts, bind) : writeSource(parts, bind)
  // The label also keeps V8 from sharing type feedback between messages with the same source.
  const source = `'use strict'; return ${code}\n//# sourceURL=${encodeURIComponent(label)}`
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- made from the notation alone
    const make = new Function(...values.map((_, index) => `bound${index}`), source)
    return { [direction]: make(...values) }
  } catch (error) {
    if (error instanceof EvalError) return {}
    throw error
  }
}

function quoted({ name }: Member): string {
  return JSON.stringify(name)
}

function readSource<Slot extends Member>(parts: StructParts<Slot>, bind: Bind): string {
  const { inline, defaulted, tagged, flexible, readTagged } = parts
  const defaultOf = (slot: Slot) =>
    slot.defaultIsObject ? `${bind(slot.type)}.zero` : bind(slot.default)
  const reads = inline.map(({ codec }, index) => readField(codec, `field${index}`, bind))
  const properties = [
    ...inline.map((slot, index) => `${quoted(slot)}: field${index}`),
    ...defaulted.map((slot) => `${quoted(slot)}: ${defaultOf(slot)}`),
  ]
  const readTags = `
    const tagCount = reader.unsignedVarint();
    if (tagCount !== 0) ${bind(readTagged)}(reader, tagCount, ${bind(tagged)}, value);`
  return `function read(reader) {
    ${reads.join('\n')}
    const value = { ${properties.join(', ')} };
    ${flexible ? readTags : ''}
    return value;
  }`
}

/** Statements that declare `variable` and read into it. */
function readField(codec: Codec<unknown, never>, variable: string, bind: Bind): string {
  const { array } = codec
  if (array === undefined) return `const ${variable} = ${bind(codec)}.read(reader);`
  return `
    const ${variable}Count = ${bind(array.readCount)}(reader);
    const ${variable} = ${variable}Count === null ? null : [];
    if (${variable} !== null) {
      for (let index = 0; index < ${variable}Count; index++) {
        ${variable}.push(${bind(array.element)}.read(reader));
      }
    }`
}

function writeSource<Slot extends Member>(parts: StructParts<Slot>, bind: Bind): string {
  const { inline, strict, tagged, flexible, given, endWrite } = parts
  const writes = inline.map((slot) => {
    const ifUndefined = slot.required ? `${bind(given)}(${bind(slot)}, value)` : bind(slot.default)
    return `{
      let field = value[${quoted(slot)}];
      if (field === undefined) field = ${ifUndefined};
      ${writeField(slot.codec, bind)}
    }`
  })
  // The interpreter ends the struct unless it is plain that these fields all have their defaults.
  const rareFields = [...strict, ...tagged].map((slot) => {
    const field = `value[${quoted(slot)}]`
    return `if (${field} !== undefined && ${field} !== ${bind(slot.default)}) {
      return ${bind(endWrite)}(writer, value);
    }`
  })
  return `function write(writer, value) {
    ${writes.join('\n')}
    ${rareFields.join('\n')}
    ${flexible ? 'writer.unsignedVarint(0);' : ''}
  }`
}

/** Statements that write the variable `field`. */
function writeField(codec: Codec<unknown, never>, bind: Bind): string {
  const { array } = codec
  if (array === undefined) return `${bind(codec)}.write(writer, field);`
  return `
    const values = field;
    ${bind(array.writeCount)}(writer, values);
    if (values !== null) {
      for (const element of values) ${bind(array.element)}.write(writer, element);
    }`
}
