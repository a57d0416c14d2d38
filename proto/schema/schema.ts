// What Avro, Protobuf and JSON Schema have in common. Bad input throws a SchemaError. Formats limit
// depth, but neither time nor memory: a node runs them in a thread that does.

import type { Row } from './rows.ts'

export const schemaTypes = ['AVRO', 'PROTOBUF', 'JSON'] as const
export type SchemaType = (typeof schemaTypes)[number]

export interface Schema {
  readonly type: SchemaType
  readonly text: string
  /** The referenced schemas, each after its own references. */
  readonly references: readonly { readonly name: string; readonly text: string }[]
}

/**
 * How JSON is read. `readable` is what `decode` writes. `proxy` gives the bytes of Confluent's REST
 * Proxy, for which the string of an Avro decimal has its bytes, and not its digits.
 */
export type Dialect = 'readable' | 'proxy'

/** Converts between JSON text and a payload: the bytes of a record after its schema id. */
export interface Codec {
  /** Throws a SchemaError for bytes that do not match the schema. */
  readonly decode: (bytes: Buffer) => string
  /** For a format whose usual JSON lacks fields, or names, by which people search. */
  readonly decodeToSearch?: (bytes: Buffer) => string
  /** Throws a SchemaError that names what does not fit. */
  readonly encode: (json: string, dialect?: Dialect) => Buffer
}

/**
 * The indexes by which records name Protobuf's messages. They can be compared between schemas of
 * the same meaning.
 */
export interface MessageIndexes {
  /** As a descriptor has them: the entries of maps count. */
  readonly counted: string
  /** Among the `message` declarations of the text. */
  readonly declared: string
  /** As `declared`, of the messages that are no field's type, and so can only be records. */
  readonly standalone: string
}

/** Whether `copy` has lost indexes of `original`, because it was printed with `map<>`. */
export function hasLostIndexes(copy?: MessageIndexes, original?: MessageIndexes): boolean {
  if (copy === undefined || copy.declared === copy.counted) return false
  return copy.counted === original?.counted && original.declared === original.counted
}

export interface RowOptions {
  /** Replaces `rowValuesMax`. */
  readonly valuesMax?: number
}

export interface ParsedSchema extends Codec {
  /** The text that a registry stores. Parsing and printing it again gives the same text. */
  print(): string
  /** As `print`, without differences that mean nothing, such as the order of properties. */
  normalize(): string
  /** Equal for two texts of one schema, where `normalize` is not. It must never be served. */
  meaning?(): string
  indexes?(): MessageIndexes
  /** Protobuf as Java's serializer counts it with `normalize.schemas`: without entries of maps. */
  folded?(): string
  /** Protobuf as Confluent's registry prints a descriptor: it declares the entries of maps. */
  spelled?(): string
  /** Protobuf's `format=serialized`, a base64 descriptor; Avro's `format=resolved`. */
  serialize?(): string
  /**
   * Why this schema cannot read all that `writer`, of the same format, may write. Each message is
   * "PATH: what is wrong", and speaks of "the reader" and "the writer". If `isLenient`, a JSON
   * Schema may add optional properties to open objects, and remove them from closed ones.
   */
  incompatibilities(writer: this, isLenient?: boolean): string[]
  /** Throws a SchemaError unless the payload is a valid record of this schema. */
  check(payload: Buffer): void
  /** The full name of the payload's type, for subjects that are named after records. */
  recordName(payload: Buffer): string | undefined
  /**
   * The payload as a row of a table; its Buffers may be views of the payload. Throws a SchemaError
   * if a value does not fit its column, or the type has more than `columnsMax` of those.
   */
  row(payload: Buffer, options?: RowOptions): Row
}
