// A Protobuf schema, from .proto text or a base64 descriptor. protobufjs converts its records from
// and to JSON.

import protobuf from 'protobufjs'
// Node finds no named exports in these CommonJS files.
import descriptor from 'protobufjs/ext/descriptor.js'
import protojson from 'protobufjs/ext/protojson.js'
import { withExactLongs } from '../../grpc/longs.ts'
import { incompatibilitiesMax } from '../limits.ts'
import type { Row } from '../rows.ts'
import type { Dialect, MessageIndexes, ParsedSchema, RowOptions, Schema } from '../schema.ts'
import { SchemaError } from '../schema-error.ts'
import { incompatibilities } from './compatibility.ts'
import { isBase64, writeDescriptor } from './descriptor.ts'
import { messageOf } from './from-json.ts'
import { indexesOf } from './indexes.ts'
import { type Linked, link } from './link.ts'
import { type File, type Message, nameOf } from './model.ts'
import { printFile } from './print.ts'
import { ExactReader } from './reader.ts'
import { checkMessage, openRecord } from './record.ts'
import { ProtobufRows } from './rows.ts'
import { complete } from './searched.ts'

const firstMessage = Buffer.of(0)
/** A schema has no file name; clients replace this one. */
const fileName = 'default'

export class ProtobufSchema implements ParsedSchema {
  readonly #linked: Linked
  readonly #file: File
  #root: protobuf.Root | undefined
  #rows: ProtobufRows | undefined

  constructor(schema: Schema) {
    // A descriptor is stored as text, so that text must pass all checks.
    const provided = isBase64(schema.text) ? link(schema).own.file : undefined
    this.#linked = link({
      ...schema,
      text: provided ? printFile(provided, 'written') : schema.text,
    })
    this.#file = this.#linked.own.file
    if (provided && indexesOf(provided).counted !== this.indexes().counted) {
      throw new SchemaError('no .proto text has its groups in this order: let protoc make it')
    }
  }

  print(): string {
    return printFile(this.#file, 'written')
  }

  normalize(): string {
    return printFile(this.#file, 'normal')
  }

  meaning(): string {
    return printFile(this.#file, 'meaning')
  }

  indexes(): MessageIndexes {
    return indexesOf(this.#file)
  }

  folded(): string {
    return printFile(this.#file, 'folded')
  }

  spelled(): string {
    // Confluent's registry also indents the empty lines of nested blocks.
    return printFile(this.#file, 'spelled').replace(/\n\n(?= {2}( *))/g, '\n$1\n')
  }

  serialize(): string {
    // Clients cannot load a descriptor whose imports they do not get; no type is from those.
    const imports = this.#file.imports.filter(({ name }) => this.#linked.imported.has(name))
    return writeDescriptor(fileName, { ...this.#file, imports }).toString('base64')
  }

  incompatibilities(writer: this): string[] {
    return [...incompatibilities(this.#file, writer.#file)].slice(0, incompatibilitiesMax)
  }

  check(payload: Buffer): void {
    const { type, body } = openRecord(this.#file, payload)
    checkMessage(type, body)
  }

  recordName(payload: Buffer): string {
    return nameOf(openRecord(this.#file, payload).type)
  }

  row(payload: Buffer, options?: RowOptions): Row {
    return this.#rowReader().read(payload, options)
  }

  readonly decode = (payload: Buffer): string => {
    const { type, body } = openRecord(this.#file, payload)
    return this.#jsonOf(type, body)
  }

  readonly decodeToSearch = (payload: Buffer): string => {
    const json: unknown = JSON.parse(this.decode(payload))
    complete(this.#typeOf(openRecord(this.#file, payload).type), json)
    return JSON.stringify(json)
  }

  readonly encode = (json: string, dialect: Dialect = 'readable'): Buffer => {
    const { type: message } = openRecord(this.#file, firstMessage)
    const type = this.#typeOf(message)
    return orRefuse(`it is not a valid ${type.name}`, () => {
      const body = type.encode(messageOf(type, json, dialect)).finish()
      return Buffer.concat([firstMessage, body])
    })
  }

  #rowReader(): ProtobufRows {
    this.#rows ??= new ProtobufRows(this.#file, (message, body) => this.#jsonOf(message, body))
    return this.#rows
  }

  #jsonOf(message: Message, body: Buffer): string {
    const type = this.#typeOf(message)
    return orRefuse('it does not match its schema', () =>
      protojson.toJsonString(type, type.decode(new ExactReader(body))),
    )
  }

  #typeOf(message: Message): protobuf.Type {
    return orRefuse('its Protobuf schema cannot be read', () => {
      this.#root ??= rootOf(this.#linked)
      return this.#root.lookupType(`.${nameOf(message)}`)
    })
  }
}

function rootOf({ own, imported }: Linked): protobuf.Root {
  const file = [...imported, [fileName, own] as const].map(
    ([name, symbols]) =>
      descriptor.FileDescriptorProto.decode(writeDescriptor(name, symbols.file)) as object,
  )
  return protobuf.Root.fromDescriptor({ file })
}

/** Runs protobufjs, whose errors have no type of their own. */
function orRefuse<T>(problem: string, work: () => T): T {
  try {
    return withExactLongs(work)
  } catch (error) {
    if (error instanceof SchemaError) throw error
    throw new SchemaError(`${problem}: ${(error as Error).message}`)
  }
}
