// Prints records to standard output in blocks larger than most records, and counts them. Waits for
// a slow reader of the output.

import type { ReadRecord } from '@samsa/kafka-client/records/records'
import { type Io, write } from '../command/io.ts'
import type { Amount } from './progress.ts'
import type { RecordFormatter } from './record-output.ts'

/** Buffered output is written at this size, far below the size of a fetch response. */
const outputBytes = 256 * 1024

/** Decodes keys and values for display. */
export interface Decoder {
  read(record: ReadRecord): ReadRecord | Promise<ReadRecord>
}

export class RecordPrinter {
  readonly #io: Io
  readonly #format: RecordFormatter
  readonly #decoder: Decoder | undefined
  #records = 0
  #bytes = 0
  #pieces: Buffer[] = []
  #pieceBytes = 0

  constructor(io: Io, format: RecordFormatter, decoder?: Decoder) {
    this.#io = io
    this.#format = format
    this.#decoder = decoder
  }

  get amount(): Amount {
    return { records: this.#records, bytes: this.#bytes }
  }

  async print(record: ReadRecord): Promise<void> {
    const shown = this.#decoder?.read(record) ?? record
    const printed = this.#format(shown instanceof Promise ? await shown : shown)
    const piece = typeof printed === 'string' ? Buffer.from(printed) : printed
    this.#records++
    this.#bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
    this.#pieces.push(piece)
    this.#pieceBytes += piece.length
    if (this.#pieceBytes >= outputBytes) await this.flush()
  }

  /** Resolves once the output stream has accepted all buffered records. */
  async flush(): Promise<void> {
    const output = Buffer.concat(this.#pieces)
    this.#pieces = []
    this.#pieceBytes = 0
    await write(this.#io.stdout, output)
  }
}
