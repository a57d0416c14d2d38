// Turns a record into a row: the fields of its value, after the name of their type and the key.

import { isUtf8 } from 'node:buffer'
import type { DecodedRecord } from '@samsa/proto/record/records'
import {
  type SchemaId,
  schemaIdHeaders,
  schemaIdOf,
  withoutFrame,
} from '@samsa/proto/schema/framed'
import { parseSchema } from '@samsa/proto/schema/parse'
import type { Row, RowField, StructType } from '@samsa/proto/schema/rows'
import type { ParsedSchema } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { LRUCache } from 'lru-cache'
import type { TopicTable } from '../../../config/topic-configs.ts'
import type { FoundSchema } from '../types.ts'
import { leadingFields, ownTypes } from './layout.ts'

const knownSchemasMax = 200

/** `order` is that of its value's schema. */
export type OrderedRow = Row & { readonly order: number }

interface KnownSchema {
  readonly schema: ParsedSchema
  readonly order: number
  readonly isOfKeys: boolean
}

export const ownRow = (type: StructType, ...values: unknown[]) => ({ type, values, order: 0 })

export class RecordDecoder {
  readonly #format: TopicTable['valueFormat']
  readonly #find: (id: SchemaId) => Promise<FoundSchema>
  readonly #known = new LRUCache<SchemaId, KnownSchema | SchemaError>({ max: knownSchemasMax })
  /** Rows of one type must have the same object for it. */
  readonly #keyFields = new WeakMap<StructType, RowField>()
  readonly #types = new WeakMap<StructType, WeakMap<RowField, StructType>>()

  constructor(format: TopicTable['valueFormat'], find: (id: SchemaId) => Promise<FoundSchema>) {
    this.#format = format
    this.#find = find
  }

  /** Throws a SchemaError for a bad value. A promise means that a schema was not at hand. */
  decode(record: DecodedRecord): OrderedRow | Promise<OrderedRow> {
    const { key, value } = record
    if (this.#format === 'bytes') {
      return value === null ? ownRow(ownTypes.tombstone) : ownRow(ownTypes.bytes, value)
    }
    const [keyFrame, valueFrame] = [frameOf(record, 'key'), frameOf(record, 'value')]
    const [ofKey, ofValue] = [this.#schemaOf(keyFrame), this.#schemaOf(valueFrame)]
    const unknown = ofKey === undefined ? keyFrame : ofValue === undefined ? valueFrame : null
    if (unknown !== null) return this.#load(unknown.id).then(() => this.decode(record))
    if (ofValue instanceof SchemaError) throw ofValue
    const row = ofValue && valueFrame ? this.#row(ofValue, valueFrame) : this.#plainRow(value)
    // A number as a key begins with 0, too, and so may seem to name any schema.
    if (keyFrame && ofKey && !(ofKey instanceof SchemaError) && ofKey.isOfKeys) {
      return this.#withKey(row, ofKey, keyFrame)
    }
    const isText = key !== null && key[0] !== 0 && isUtf8(key)
    return isText ? this.#preceded(row, leadingFields.keyText, key) : row
  }

  /** Null without a frame, and undefined until it is loaded. */
  #schemaOf(frame: Frame | null) {
    return frame && this.#known.get(frame.id)
  }

  #row({ schema, order }: KnownSchema, { payload }: Frame): OrderedRow {
    const { type, values } = schema.row(payload)
    const [row, name] = [{ type, values, order }, schema.recordName(payload)]
    return name === undefined ? row : this.#preceded(row, leadingFields.type, name.toWellFormed())
  }

  #plainRow(value: Buffer | null): OrderedRow {
    if (value === null) return ownRow(ownTypes.tombstone)
    if (this.#format === 'schema') throw new SchemaError('it names no schema')
    // The writer takes the bytes of a string as they are.
    return ownRow(isUtf8(value) ? ownTypes.text : ownTypes.bytes, value)
  }

  /** A key that does not fit its schema costs no row, which still has the key's bytes. */
  #withKey(row: OrderedRow, { schema }: KnownSchema, { payload }: Frame): OrderedRow {
    try {
      const { type, values } = schema.row(payload)
      const field = this.#keyFields.getOrInsertComputed(type, leadingFields.keyFields)
      return this.#preceded(row, field, values)
    } catch (error) {
      if (error instanceof SchemaError) return row
      throw error
    }
  }

  #preceded({ type, values, order }: OrderedRow, field: RowField, value: unknown): OrderedRow {
    const longer = this.#types
      .getOrInsertComputed(type, () => new WeakMap())
      .getOrInsertComputed(field, () => ({ type: 'struct', fields: [field, ...type.fields] }))
    return { type: longer, values: [value, ...values], order }
  }

  async #load(id: SchemaId): Promise<void> {
    const found = await this.#find(id)
    if ('refusal' in found) return void this.#known.set(id, new SchemaError(found.refusal))
    try {
      this.#known.set(id, { ...found, schema: await parseSchema(found.schema) })
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      this.#known.set(id, new SchemaError(`its schema ${id} is invalid: ${error.message}`))
    }
  }
}

interface Frame {
  readonly id: SchemaId
  readonly payload: Buffer
}

/** Null if the part names no schema. */
function frameOf(record: DecodedRecord, part: 'key' | 'value'): Frame | null {
  const bytes = record[part]
  if (bytes === null) return null
  const header = record.headers.findLast(({ key }) => key === schemaIdHeaders[part])?.value
  const id = schemaIdOf(bytes, header)
  return id === undefined ? null : { id, payload: withoutFrame(bytes, header) }
}
