// The notation for message schemas: the wire types, and the properties of fields (versions,
// default, tag). A type contains a function that creates its codec for a version; TypeScript types
// are derived by Infer.

import { EncodeError } from './errors.ts'
import { textBytesMax } from './limits.ts'
import type { Reader } from './reader.ts'
import { structCodec, structZero } from './struct.ts'
import type { Codec, Field, FieldMap, Type, VersionContext } from './type.ts'
import type { ExternalBytes, Writer } from './writer.ts'

export interface FieldOptions<Out> {
  /** First and last version with the field; by default all. */
  since?: number
  until?: number
  default?: Out
  ignorable?: boolean
}

function primitive<T>(bytesMin: number, zero: T, codec: Omit<Codec<T>, 'bytesMin'>): Type<T> {
  const generated = { bytesMin, ...codec }
  return { zero, codec: () => generated }
}

export const boolean = primitive(1, false, {
  read: (r) => r.boolean(),
  write: (w, v) => w.boolean(v),
})
export const int8 = primitive(1, 0, { read: (r) => r.int8(), write: (w, v) => w.int8(v) })
export const int16 = primitive(2, 0, { read: (r) => r.int16(), write: (w, v) => w.int16(v) })
export const uint16 = primitive(2, 0, { read: (r) => r.uint16(), write: (w, v) => w.uint16(v) })
export const int32 = primitive(4, 0, { read: (r) => r.int32(), write: (w, v) => w.int32(v) })
export const uint32 = primitive(4, 0, { read: (r) => r.uint32(), write: (w, v) => w.uint32(v) })
export const float64 = primitive(8, 0, { read: (r) => r.float64(), write: (w, v) => w.float64(v) })
/**
 * A 64-bit integer as a number, for offsets, epochs, sizes and times. Values above 2^53 become the
 * largest exact integer.
 */
export const int64 = primitive(8, 0, { read: (r) => r.int64(), write: (w, v) => w.int64(v) })
/** A 64-bit integer that must be returned unchanged: a number up to 2^53, a bigint above. */
export const exactInt64 = primitive<number | bigint>(8, 0, {
  read: (r) => r.exactInt64(),
  write: (w, v) => w.exactInt64(v),
})
/** A 64-bit integer that is always a bigint, for hashes and special values such as Long.MAX. */
export const bigint64 = primitive(8, 0n, {
  read: (r) => r.bigint64(),
  write: (w, v) => w.bigint64(v),
})

export const zeroUuid = 'AAAAAAAAAAAAAAAAAAAAAA'
/** A UUID in Kafka's text form: 22 characters of URL-safe base64. */
export const uuid = primitive(16, zeroUuid, { read: (r) => r.uuid(), write: (w, v) => w.uuid(v) })

/** Creates a codec that allows null, or one that refuses it. */
type NullableCodec<Out, In> = (
  context: VersionContext,
  allowNull: boolean,
) => Codec<Out | null, In | null>

/** A type with an encoding for null, which `nullable` enables. */
interface NullableType<Out, In> extends Type<Out, In> {
  readonly whenNull: (context: VersionContext) => Codec<Out | null, In | null>
}

function withNull<Out, In>(zero: Out, make: NullableCodec<Out, In>): NullableType<Out, In> {
  return {
    zero,
    codec: (context) => make(context, false) as Codec<Out, In>,
    whenNull: (context) => make(context, true),
  }
}

function readNull(reader: Reader, allowNull: boolean): null {
  return allowNull ? null : reader.fail('null where none is allowed')
}

/** The text, cut to `bytesMax`. */
function truncated(text: string, bytesMax: number): string {
  if (text.length * 3 <= bytesMax || Buffer.byteLength(text) <= bytesMax) return text
  // A character cut in the middle becomes a replacement character of three bytes.
  return Buffer.from(text).toString('utf8', 0, bytesMax - 3)
}

/** The length that encodes null. */
function lengthOfNull(allowNull: boolean): -1 {
  if (!allowNull) throw new EncodeError('null where none is allowed')
  return -1
}

function stringCodec(compact: boolean, allowNull: boolean): Codec<string | null> {
  return {
    bytesMin: compact ? 1 : 2,
    read(reader) {
      const length = reader.stringLength(compact)
      return length < 0 ? readNull(reader, allowNull) : reader.text(length)
    },
    write(writer, value) {
      if (value === null) return writer.stringLength(lengthOfNull(allowNull), compact)
      const byteLength = Buffer.byteLength(value)
      writer.stringLength(byteLength, compact)
      writer.text(value, byteLength)
    },
  }
}

function bytesCodec(compact: boolean, allowNull: boolean): Codec<Buffer | null> {
  return {
    bytesMin: compact ? 1 : 4,
    read(reader) {
      const length = reader.bytesLength(compact)
      return length < 0 ? readNull(reader, allowNull) : reader.bytes(length)
    },
    write(writer, value) {
      if (value === null) return writer.length(lengthOfNull(allowNull), compact)
      writer.length(value.length, compact)
      writer.bytes(value)
    },
  }
}

/** In arrays up to this length each element is itself processed in steps, as it may be large. */
const steppedElementsMax = 16

function arrayCodec<Out, In>(
  element: Codec<Out, In>,
  compact: boolean,
  allowNull: boolean,
): Codec<Out[] | null, readonly In[] | null> {
  const { bytesMin } = element
  const readCount = (reader: Reader) => {
    const count = reader.arrayLength(compact, bytesMin)
    return count < 0 ? readNull(reader, allowNull) : count
  }
  const writeCount = (writer: Writer, values: readonly unknown[] | null) =>
    writer.length(values === null ? lengthOfNull(allowNull) : values.length, compact)
  return {
    bytesMin: compact ? 1 : 4,
    array: { element, readCount, writeCount },
    read(reader) {
      const count = readCount(reader)
      if (count === null) return null
      const values: Out[] = []
      for (let index = 0; index < count; index++) values.push(element.read(reader))
      return values
    },
    write(writer, values) {
      writeCount(writer, values)
      if (values === null) return
      for (const value of values) element.write(writer, value)
    },
    *readInSteps(reader) {
      const count = readCount(reader)
      if (count === null) return null
      const areFew = count <= steppedElementsMax
      const values: Out[] = []
      for (let index = 0; index < count; index++) {
        if (areFew && element.readInSteps) values.push(yield* element.readInSteps(reader))
        else values.push(element.read(reader))
        yield
      }
      return values
    },
    *writeInSteps(writer, values) {
      writeCount(writer, values)
      if (values === null) return
      const areFew = values.length <= steppedElementsMax
      for (const value of values) {
        if (areFew && element.writeInSteps) yield* element.writeInSteps(writer, value)
        else element.write(writer, value)
        yield
      }
    },
  }
}

export const string = withNull<string, string>('', ({ flexible }, allowNull) =>
  stringCodec(flexible, allowNull),
)
/**
 * Text for people, in responses only: cut to `textBytesMax` in every version, since it may quote
 * long names.
 */
export const errorText = withNull<string, string>('', ({ flexible }, allowNull) => {
  const plain = stringCodec(flexible, allowNull)
  return {
    ...plain,
    write: (writer, value) =>
      plain.write(writer, value === null ? null : truncated(value, textBytesMax)),
  }
})
/** A string with an int16 length even in flexible versions, such as the client id in a header. */
export const shortString = withNull<string, string>('', (_, allowNull) =>
  stringCodec(false, allowNull),
)
export const bytes = withNull<Buffer, Buffer>(Buffer.alloc(0), ({ flexible }, allowNull) =>
  bytesCodec(flexible, allowNull),
)
/** Record batches, as uninterpreted bytes. */
export const records = bytes
/** The same, for a sender that may leave them in their file. */
export const storedRecords = withNull<Buffer, Buffer | ExternalBytes>(
  Buffer.alloc(0),
  ({ flexible }, allowNull) => {
    const plain = bytesCodec(flexible, allowNull)
    return {
      ...plain,
      write(writer, value) {
        if (value === null || Buffer.isBuffer(value)) return plain.write(writer, value)
        writer.length(value.length, flexible)
        writer.external(value)
      },
    }
  },
)

type TypeOrShape = Type<unknown, never> | FieldMap
type OutOf<T> = T extends Type<infer Out, never> ? Out : T extends FieldMap ? Infer<T> : never
type InOf<T> = T extends { codec(context: VersionContext): Codec<infer _Out, infer In> }
  ? In
  : T extends FieldMap
    ? InferInput<T>
    : never

function isType(value: TypeOrShape): value is Type<unknown, never> {
  return typeof (value as { codec?: unknown }).codec === 'function'
}

/** An array of a type, or of structs given by their fields. */
export function array<const T extends TypeOrShape>(
  element: T,
): NullableType<OutOf<T>[], readonly InOf<T>[]> {
  const type = (isType(element) ? element : struct(element)) as Type<OutOf<T>, InOf<T>>
  const make: NullableCodec<OutOf<T>[], readonly InOf<T>[]> = (context, allowNull) =>
    arrayCodec(type.codec(context), context.flexible, allowNull)
  return {
    ...withNull([], make),
    get zero() {
      return []
    },
  }
}

/** A struct in a message. */
export function struct<const S extends FieldMap>(fields: S): NullableType<Infer<S>, InferInput<S>> {
  const plain = (context: VersionContext) =>
    structCodec(fields, context) as Codec<Infer<S>, InferInput<S>>
  const zero = structZero(fields)
  return {
    get zero() {
      return zero() as Infer<S>
    },
    codec: plain,
    whenNull(context) {
      const inner = plain(context)
      return {
        bytesMin: 1,
        // A nullable struct begins with a byte: negative for null.
        read: (reader) => (reader.int8() < 0 ? null : inner.read(reader)),
        write(writer, value) {
          writer.int8(value === null ? -1 : 1)
          if (value !== null) inner.write(writer, value)
        },
      }
    },
  }
}

/** A nullable struct in a tagged field: it begins with a byte 0 or 1. */
export function taggedStruct<const S extends FieldMap>(
  fields: S,
): NullableType<Infer<S>, InferInput<S>> {
  const plain = struct(fields)
  return {
    get zero() {
      return plain.zero
    },
    codec: (context) => plain.codec(context),
    whenNull(context) {
      const inner = plain.codec(context)
      return {
        bytesMin: 1,
        read: (reader) => (reader.int8() === 0 ? null : inner.read(reader)),
        write(writer, value) {
          writer.int8(value === null ? 0 : 1)
          if (value !== null) inner.write(writer, value)
        },
      }
    },
  }
}

/** A type that may be null from version `since` on; before that, null is an error. */
export function nullable<Out, In>(
  type: NullableType<Out, In>,
  { since = 0 }: { since?: number } = {},
): Type<Out | null, In | null> {
  return {
    get zero() {
      return type.zero
    },
    codec: (context) => (context.version >= since ? type.whenNull(context) : type.codec(context)),
  }
}

/** A field that only some versions have, or that has a default. */
export function field<Out, In>(
  type: Type<Out, In>,
  options: FieldOptions<Out> = {},
): Field<Out, In> {
  return {
    field: true,
    type,
    default: options.default === undefined ? type.zero : options.default,
    since: options.since ?? 0,
    until: options.until ?? Number.POSITIVE_INFINITY,
    ignorable: options.ignorable ?? false,
    tag: undefined,
  }
}

/** A tagged field (KIP-482); left out if it has its default. */
export function tagged<Out, In>(
  tag: number,
  type: Type<Out, In>,
  options: FieldOptions<Out> = {},
): Field<Out, In> {
  return { ...field(type, options), tag }
}

type DefaultedKeys<S> = {
  [K in keyof S]: S[K] extends { field: true } ? K : never
}[keyof S]

type EntryOut<E> = E extends { field: true; type: Type<infer Out, never> }
  ? Out
  : E extends Type<infer Out, never>
    ? Out
    : never
type EntryIn<E> = E extends { field: true; type: infer T } ? InOf<T> : InOf<E>

/** The decoded type of a struct, with all fields. */
export type Infer<S> = { -readonly [K in keyof S]: EntryOut<S[K]> }

/** The type to encode, in which fields with a default may be left out. */
export type InferInput<S> = {
  readonly [K in Exclude<keyof S, DefaultedKeys<S>>]: EntryIn<S[K]>
} & {
  readonly [K in DefaultedKeys<S>]?: EntryIn<S[K]> | undefined
}
