// The building blocks of methods.ts: the codecs of a method's arguments and result, and wire types
// for names encoded as numbers, maps and argument tuples.

import { errorByCode, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { EncodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import type { Codec, Type } from '@samsa/proto/wire/type'
import {
  array,
  int8,
  int16,
  int32,
  nullable,
  string,
  struct,
  uint16,
} from '@samsa/proto/wire/types'
import { Writer } from '@samsa/proto/wire/writer'
import { securityProtocols } from './endpoints.ts'
import type { ConfigOverrides } from './image.ts'

interface BytesCodec<T> {
  encode(value: T): Buffer
  /** Throws a DecodeError. */
  decode(bytes: Buffer): T
  read(reader: Reader): T
}

export interface MethodCodec<Arguments, Result> {
  readonly arguments: BytesCodec<Arguments>
  readonly result: BytesCodec<Result>
  /** Safe to repeat when it is unknown whether the first call was carried out. */
  readonly isRepeatable: boolean
}

const context = { version: 0, flexible: true }

/** The codec is created on first use, as a node needs few of them at start. */
function bytesCodec<T>(type: Type<T>): BytesCodec<T> {
  let generated: Codec<T> | undefined
  const codec = () => (generated ??= type.codec(context))
  const read = (reader: Reader) => codec().read(reader)
  return {
    read,
    encode(value) {
      const writer = new Writer()
      codec().write(writer, value)
      return writer.toBuffer()
    },
    decode(bytes) {
      const reader = new Reader(bytes)
      const value = read(reader)
      if (reader.remaining > 0) reader.fail(`${reader.remaining} bytes too many`)
      return value
    },
  }
}

export function method<A, R>(args: Type<A>, result: Type<R>): MethodCodec<A, R> {
  return { arguments: bytesCodec(args), result: bytesCodec(result), isRepeatable: false }
}

export function repeatable<A, R>(args: Type<A>, result: Type<R>): MethodCodec<A, R> {
  return { ...method(args, result), isRepeatable: true }
}

/** Derives a type from another one by converting its values. */
export function mapped<Wire, WireIn, Value>(
  type: Type<Wire, WireIn>,
  codec: (wire: Wire, reader: Reader | null) => Value,
  toWire: (value: Value) => WireIn,
): Type<Value> {
  return {
    get zero() {
      return codec(type.zero, null)
    },
    codec(context) {
      const inner: Codec<Wire, WireIn> = type.codec(context)
      return {
        bytesMin: inner.bytesMin,
        read: (reader) => codec(inner.read(reader), reader),
        write: (writer, value) => inner.write(writer, toWire(value)),
      }
    },
  }
}

/** One of several words, encoded as its position in the list; new words must be appended. */
export function oneOf<const T extends string>(words: readonly [T, ...T[]]): Type<T> {
  return mapped(
    int8,
    (index, reader) => {
      const word = words[index]
      if (word !== undefined) return word
      return reader === null
        ? words[0]
        : reader.fail(`${index} is not an index into ${words.join(', ')}`)
    },
    (word) => {
      const index = words.indexOf(word)
      if (index < 0) throw new EncodeError(`${word} is none of ${words.join(', ')}`)
      return index
    },
  )
}

/** Encoded as the error's code; unknown codes become UNKNOWN_SERVER_ERROR. */
export const errorName: Type<KafkaErrorName> = mapped(
  int16,
  (code) => errorByCode(code).name,
  (name) => errorCodes[name],
)

export const outcome = { error: errorName, message: nullable(string) }

export const configOverrides: Type<ConfigOverrides> = mapped(
  array({ name: string, value: string }),
  (entries): ConfigOverrides => new Map(entries.map(({ name, value }) => [name, value])),
  (overrides) => [...overrides].map(([name, value]) => ({ name, value })),
)

export const endpoints = array({
  listener: string,
  host: string,
  port: uint16,
  securityProtocol: oneOf(securityProtocols),
})

export const featureRanges = array({ name: string, minVersion: int16, maxVersion: int16 })

/** The argument tuple of a method with one argument. */
export function singleArgument<Out>(type: Type<Out, Out>): Type<[argument: Out]> {
  return mapped(
    type,
    (argument) => [argument],
    ([argument]) => argument,
  )
}

/** The result of a method that returns nothing. */
export const emptyResult: Type<void> = mapped(
  struct({}),
  () => undefined,
  () => ({}),
)

/** The argument tuple of a method without arguments. */
export const noArguments: Type<[]> = mapped(
  struct({}),
  () => [],
  () => ({}),
)

export const brokerIds = array(int32)
