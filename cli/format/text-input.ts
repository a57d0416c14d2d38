// Passes input that is text to a reader of records as a clean file has it: without a byte order
// mark, in UTF-8 in place of UTF-16, and, if asked, with LF in place of CR LF.

import { TextError, Utf8Chunks } from '@samsa/base/text'
import type { NewRecord } from '@samsa/kafka-client/records/records'
import { CommandError } from '../errors.ts'
import type { RecordReader } from './record-reader.ts'

const carriageReturn = 0x0d

interface LineEnds {
  readonly onLoneReturn: () => void
}

export class TextInput implements RecordReader {
  readonly #reader: RecordReader
  /** Null keeps every CR. */
  readonly #lineEnds: LineEnds | null
  readonly #chunks = new Utf8Chunks()
  /** The last chunk ended in a CR, whose LF may begin the next. */
  #holdsReturn = false

  constructor(reader: RecordReader, lineEnds: LineEnds | null) {
    this.#reader = reader
    this.#lineEnds = lineEnds
  }

  push(chunk: Buffer): Iterable<NewRecord> {
    return this.#reader.push(this.#cleaned(chunk, false))
  }

  *end(): Generator<NewRecord, void> {
    yield* this.#reader.push(this.#cleaned(Buffer.alloc(0), true))
    yield* this.#reader.end()
  }

  #cleaned(chunk: Buffer, isLast: boolean): Buffer {
    const bytes = this.#inUtf8(chunk, isLast)
    const hasReturn = this.#holdsReturn || bytes.includes(carriageReturn)
    if (this.#lineEnds === null || !hasReturn) return bytes
    const text = (this.#holdsReturn ? '\r' : '') + bytes.toString('latin1')
    this.#holdsReturn = !isLast && text.endsWith('\r')
    const whole = this.#holdsReturn ? text.slice(0, -1) : text
    if (/\r(?!\n)/.test(whole)) this.#lineEnds.onLoneReturn()
    return Buffer.from(whole.replaceAll('\r\n', '\n'), 'latin1')
  }

  #inUtf8(chunk: Buffer, isLast: boolean): Buffer {
    try {
      return this.#chunks.push(chunk, { isLast })
    } catch (error) {
      if (!(error instanceof TextError)) throw error
      throw new CommandError(`${error.message}; if it is not text, give --raw`)
    }
  }
}
