// Parses records from a byte stream: delimited text, JSON objects or the length-prefixed format. A
// reader returns the records that each chunk completes; errors name the record's number in the
// input.

import { ClientError } from '@samsa/kafka-client/client-error'
import type { NewRecord } from '@samsa/kafka-client/records'
import { CommandError } from '../errors.ts'
import { readJsonRecord } from './json-record.ts'
import { JsonSplitter } from './json-splitter.ts'
import { LengthPrefixedReader } from './length-prefixed.ts'
import { type LineInputOptions, LineRecordParser } from './line-record.ts'
import type { RecordFormat } from './record-formats.ts'
import type { RecordReader } from './record-reader.ts'
import { Splitter } from './splitter.ts'

type Encode = (json: Buffer) => Buffer

/** Encode the input's JSON keys and values with a schema. */
export interface Encoders {
  readonly key: Encode | undefined
  readonly value: Encode | undefined
}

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
    return new CountingReader(new JsonSplitter(), (bytes) => encoded(readJsonRecord(bytes)))
  }
  const parser = new LineRecordParser(options)
  const parse = (bytes: Buffer) => encoded(parser.parse(bytes))
  return new CountingReader(new Splitter(options.delimiter), parse)
}

function encode(bytes: Buffer | null, by: Encode | undefined): Buffer | null {
  return bytes === null || by === undefined ? bytes : by(bytes)
}

/** Names the number of a record that cannot be read. */
class CountingReader implements RecordReader {
  readonly #splitter: Splitter | JsonSplitter
  readonly #parse: (bytes: Buffer) => NewRecord
  #count = 0

  constructor(splitter: Splitter | JsonSplitter, parse: (bytes: Buffer) => NewRecord) {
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
      yield record
    }
  }

  *end(): Generator<NewRecord, void> {
    const last = this.#counted(() => {
      const bytes = this.#splitter.end()
      return bytes === undefined ? undefined : this.#parse(bytes)
    })
    if (last !== undefined) yield last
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
