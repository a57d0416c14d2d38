// Types for a schema and its codec, which converts between a record's bytes and JSON text.

export const schemaTypes = ['AVRO', 'PROTOBUF', 'JSON'] as const
export type SchemaType = (typeof schemaTypes)[number]

export interface Schema {
  readonly type: SchemaType
  readonly text: string
  /** The referenced schemas, each after its own references. */
  readonly references: readonly { readonly name: string; readonly text: string }[]
}

export interface Codec {
  /** Throws a SchemaError for bytes that do not match the schema. */
  readonly decode: (bytes: Buffer) => string
  /** Throws a SchemaError that names what does not fit. */
  readonly encode: (json: string) => Buffer
}
