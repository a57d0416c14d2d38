// A .proto file in memory. It has the shape and the names of a FileDescriptorProto, so that text
// and descriptors are read into the same thing. link.ts fills in what depends on other definitions.

import { isScalar, type Scalar, scalars } from './scalars.ts'
import { wireTypes } from './wire.ts'

/** A literal as in the text, a list, or a message. */
export type Value = string | Value[] | { readonly fields: Option[] }

export interface Option {
  /** `(a.b).c` is ['(a.b)', 'c']. Within a message, an extension is '[a.b]'. */
  readonly path: readonly string[]
  readonly value: Value
}

export interface Element {
  /** As written; from a descriptor, the same as `normalOptions`. */
  options?: Option[]
  normalOptions?: Option[]
  optionBytes?: Buffer
}

export interface Named extends Element {
  name: string
  /** Begins with a dot. */
  fullName?: string
  visibility?: string
}

export interface File extends Element {
  syntax: string
  edition?: string
  package?: string
  imports: { readonly name: string; readonly modifier: string | undefined }[]
  messageType: Message[]
  enumType: Enum[]
  extension: Field[]
  service: Service[]
}

/** `end` is inclusive in enums, and exclusive in messages. */
export interface Range extends Element {
  start: number
  end: number
}

export interface Message extends Named {
  field: Field[]
  oneofDecl: Named[]
  /** Includes the entries of maps and the types of groups. */
  nestedType: Message[]
  enumType: Enum[]
  extension: Field[]
  extensionRange: Range[]
  reservedRange: Range[]
  reservedName: string[]
  byNumber?: ReadonlyMap<number, Field>
  /** The text has no `message` declaration for it, but a map or a group. */
  isImplied?: boolean
}

export interface Field extends Named {
  number: number
  label: 'optional' | 'required' | 'repeated'
  type: Scalar | 'message' | 'group' | 'enum'
  typeName?: string
  /** `typeName` before it was qualified. */
  writtenType?: string
  extendee?: string
  defaultValue?: string
  jsonName?: string
  oneofIndex?: number
  proto3Optional?: boolean
  message?: Message
  enum?: Enum
  /** The rest follows from the syntax, or from the features of an edition. */
  isRequired?: boolean
  isDelimited?: boolean
  isUtf8?: boolean
  omitsZero?: boolean
  /** For a scalar or an enum: whether its absence differs from its zero. */
  hasPresence?: boolean
}

export interface Enum extends Named {
  value: (Named & { number: number })[]
  reservedRange: Range[]
  reservedName: string[]
}

export interface Service extends Named {
  method: Method[]
}

export interface Method extends Named {
  inputType: string
  outputType: string
  clientStreaming?: boolean
  serverStreaming?: boolean
}

export function emptyMessage(name: string): Message {
  const ranges = { extensionRange: [], reservedRange: [], reservedName: [] }
  return { name, field: [], oneofDecl: [], nestedType: [], enumType: [], extension: [], ...ranges }
}

export function nameOf({ fullName, name }: Named): string {
  return fullName?.slice(1) ?? name
}

export function camelCase(name: string): string {
  return name.replace(/_+(.?)/g, (_, next: string) => next.toUpperCase())
}

export function entryName(mapField: string): string {
  return `${camelCase(`_${mapField}`)}Entry`
}

export function optionOf(options: readonly Option[] | undefined, name: string): Value | undefined {
  return options?.find(({ path }) => path[0] === name)?.value
}

export function isMapEntry(message: Element | undefined): boolean {
  return optionOf(message?.options, 'map_entry') === 'true'
}

/** Not the oneof that a descriptor has for each `optional` field of proto3. */
export function oneofOf(message: Message, field: Field): Named | undefined {
  return field.proto3Optional ? undefined : message.oneofDecl[field.oneofIndex ?? -1]
}

export function sortedBy<T>(items: readonly T[], keyOf: (item: T) => string | number): T[] {
  return items.toSorted((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)))
}

/** For a field that is no message: an enum is written as an int32. */
export function scalarOf({ type }: Field): Scalar {
  return isScalar(type) ? type : 'int32'
}

export function wireTypeOf(field: Field): number {
  if (field.message === undefined) return scalars[scalarOf(field)].wireType
  return field.isDelimited ? wireTypes.group : wireTypes.len
}

/** Only such a field can be packed. */
export function isNumeric(field: Field): boolean {
  return field.message === undefined && wireTypeOf(field) !== wireTypes.len
}
