// What a wire type is: its codec for a version of a message, and the properties of a field.

import type { Reader } from './reader.ts'
import type { Writer } from './writer.ts'

/** Reads and writes a type in one version. */
export interface Codec<Out, In = Out> {
  /** The smallest size of a value, to check the element count of an array. */
  readonly bytesMin: number
  read(reader: Reader): Out
  write(writer: Writer, value: In): void
  /** The same in steps between elements, for large messages; see `message`. */
  readInSteps?(reader: Reader): Steps<Out>
  writeInSteps?(writer: Writer, value: In): Steps<void>
  /** Only for an array. Generated code uses these parts instead of `read` and `write`. */
  readonly array?: ArrayParts
}

export interface ArrayParts {
  readonly element: Codec<unknown, never>
  /** The checked number of elements, or null for a null array. */
  readonly readCount: (reader: Reader) => number | null
  readonly writeCount: (writer: Writer, values: readonly unknown[] | null) => void
}

/** Work that may pause at each yield. */
export type Steps<Result> = Generator<void, Result, void>

export interface VersionContext {
  readonly version: number
  readonly flexible: boolean
  /** Asks structs for generated code in one direction; see generate.ts. */
  readonly generate?: Generation
}

export interface Generation {
  readonly direction: 'read' | 'write'
  /** The name of the code in profiles and stack traces. */
  readonly label: string
}

/**
 * A wire type. `Out` is the decoded type; `In` the type to encode, in which defaults may be left
 * out.
 */
export interface Type<Out, In = Out> {
  /**
   * The value in versions without the field, unless the field has another default. Objects are
   * created anew each time, because the receiver of a message may change them.
   */
  readonly zero: Out
  codec(context: VersionContext): Codec<Out, In>
}

/** A type with its versions, default and tag in a message. */
export interface Field<Out, In> {
  readonly field: true
  readonly type: Type<Out, In>
  readonly default: Out
  readonly since: number
  readonly until: number
  /**
   * Whether a value other than the default is ignored in versions without the field; otherwise it
   * is an error.
   */
  readonly ignorable: boolean
  readonly tag: number | undefined
}

export type FieldMap = { readonly [name: string]: Type<unknown, never> | Field<unknown, never> }
