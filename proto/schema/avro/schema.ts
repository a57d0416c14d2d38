// Avro as a format of the registry.

import { messagesOf } from '../problems.ts'
import type { Row } from '../rows.ts'
import type { Dialect, ParsedSchema, RowOptions, Schema } from '../schema.ts'
import { withinStack } from '../schema-error.ts'
import { compareAvro } from './compatibility.ts'
import { checkAvro, decodeAvro } from './decode.ts'
import { encodeAvro } from './encode.ts'
import { AvroParser } from './parse.ts'
import { printAvro } from './print.ts'
import { AvroReader } from './reader.ts'
import { AvroRows } from './rows.ts'
import { nameOf, shortName, type Type } from './types.ts'
import { AvroWriter } from './writer.ts'

export class AvroSchema implements ParsedSchema {
  readonly #type: Type
  readonly #referenced: readonly string[]
  #rows: AvroRows | undefined

  constructor({ text, references }: Schema) {
    const parser = new AvroParser()
    for (const one of references) parser.parse(one.text)
    this.#referenced = [...parser.defined.keys()]
    this.#type = parser.parse(text)
  }

  print(): string {
    return withinStack(() => printAvro(this.#type, this.#referenced))
  }

  normalize(): string {
    return withinStack(() => printAvro(this.#type, this.#referenced, { isSorted: true }))
  }

  /** Java's serializer sends the schema of a record's class, which has no references. */
  meaning(): string {
    return withinStack(() => printAvro(this.#type, [], { isSorted: true }))
  }

  /** With the definitions of referenced types. */
  serialize(): string {
    return withinStack(() => printAvro(this.#type, []))
  }

  incompatibilities(writer: this): string[] {
    const problems = withinStack(() => compareAvro(this.#type, writer.#type))
    return messagesOf(shortName(nameOf(this.#type)), problems)
  }

  check(payload: Buffer): void {
    if (!this.#isRaw) checkAvro(this.#type, payload)
  }

  recordName(payload: Buffer): string | undefined {
    const root = this.#type
    const type = root.kind === 'union' ? new AvroReader(payload).oneOf(root.branches) : root
    return 'name' in type ? type.name : undefined
  }

  row(payload: Buffer, options?: RowOptions): Row {
    return this.#rowReader().read(this.#asAvro(payload), options)
  }

  decode(payload: Buffer): string {
    return decodeAvro(this.#type, this.#asAvro(payload))
  }

  encode(json: string, dialect: Dialect = 'readable'): Buffer {
    const bytes = withinStack(() => encodeAvro(this.#type, json, dialect))
    return this.#isRaw ? new AvroReader(bytes).sized() : bytes
  }

  #rowReader(): AvroRows {
    this.#rows ??= new AvroRows(this.#type)
    return this.#rows
  }

  #asAvro(payload: Buffer): Buffer {
    if (!this.#isRaw) return payload
    const writer = new AvroWriter()
    writer.sized(payload)
    return writer.end()
  }

  /** Confluent's serializers write a record of the schema "bytes" without Avro's length. */
  get #isRaw(): boolean {
    return this.#type.kind === 'bytes'
  }
}
