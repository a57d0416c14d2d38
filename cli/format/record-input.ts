// Parses records from a byte stream: delimited text, JSON objects or the length-prefixed format. A
// reader returns the records that each chunk completes; errors name the record's number in the
// input.

import { isUtf8 } from 'node:buffer'
import { ClientError } from '@samsa/kafka-client/client-error'
import type { NewRecord } from '@samsa/kafka-client/records/records'
import { CommandError } from '../errors.ts'
import { checkedJson, readJsonRecord } from './json-record.ts'
import { JsonSplitter } from './json-splitter.ts'
import { LengthPrefixedReader } from './length-prefixed.ts'
import { type LineInputOptions, LineRecordParser } from './line-record.ts'
import type { RecordFormat } from './record-formats.ts'
import type { RecordReader } from './record-reader.ts'
import { Splitter } from './splitter.ts'
import { TextInput } from './text-input.ts'

type Encode = (json: Buffer) => Buffer

/** Encode the input's JSON keys and values with a schema. */
export interface Encoders {
  readonly key: Encode | undefined
  readonly value: Encode | undefined
}

const otherEncoding = 'the input is not all UTF-8, and is sent as it is; iconv converts text'
const loneReturn = "a CR without LF ends no record, and is sent; --delimiter '\\r' splits there"

export function recordReader(
  format: RecordFormat,
  options: LineInputOptions,
  { key, value }: Encoders = { key: undefined, value: undefined },
): RecordReader {
  if (format === 'length-prefixed') return new LengthPrefixedReader(options.headers)
  const encoded = (record: NewRecord): NewRecord => {
    if (key === undefined && value === undefined) return record
    return { ...record, key: encode(record.key, key), value: encode(record.value, value) }
  }
  if (format === 'json') {
    const reader = new CountingReader(new JsonSplitter(), (bytes) => encoded(readJsonRecord(bytes)))
    return new TextInput(reader, null)
  }
  const parser = new LineRecordParser(options)
  const { delimiter, text } = options
  const reader = new CountingReader(new Splitter(delimiter), (bytes) => {
    if (text !== undefined && !isUtf8(bytes)) text.warn(otherEncoding)
    try {
      return encoded(parser.parse(bytes))
    } catch (error) {
      // Editors leave blank lines, which cannot be meant as records that need a key or JSON.
      if (error instanceof ClientError && /^[ \t\r\n]*$/.test(bytes.toString('latin1'))) return null
      throw error
    }
  })
  if (text === undefined) return reader
  const onLoneReturn = () => text.warn(loneReturn)
  return new TextInput(reader, delimiter.includes('\r') ? null : { onLoneReturn })
}

function encode(bytes: Buffer | null, by: Encode | undefined): Buffer | null {
  return bytes === null || by === undefined ? bytes : by(checkedJson(bytes))
}

/** Names the number of a record that cannot be read. Leaves out those that `parse` makes null. */
class CountingReader implements RecordReader {
  readonly #splitter: Splitter | JsonSplitter
  readonly #parse: (bytes: Buffer) => NewRecord | null
  #count = 0

  constructor(splitter: Splitter | JsonSplitter, parse: (bytes: Buffer) => NewRecord | null) {
    this.#splitter = splitter
    this.#parse = parse
  }

  *push(chunk: Buffer): Generator<NewRecord, void> {
    const pieces = this.#splitter.push(chunk)
    for (;;) {
      const record = this.#counted(() => {
        const { done, value } = pieces.next()
        return done === true ? undefined : this.#parse(value)
      })
      if (record === undefined) return
      this.#count++
      if (record !== null) yield record
    }
  }

  *end(): Generator<NewRecord, void> {
    const last = this.#counted(() => {
      const bytes = this.#splitter.end()
      return bytes === undefined ? undefined : this.#parse(bytes)
    })
    if (last) yield last
  }

  #counted<T>(read: () => T): T {
    try {
      return read()
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      throw new CommandError(`record ${this.#count + 1} of the input: ${error.message}`)
    }
  }
}
