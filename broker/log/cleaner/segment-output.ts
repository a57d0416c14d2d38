// Writes a cleaned segment, to files that end in .cleaned. After `finish` it is on the device;
// `close` without it removes the files.

import { batchSize } from '@samsa/proto/record/batch'
import type { Disk } from '../../disk/disk.ts'
import { cleanedSuffix } from '../file-names.ts'
import { IndexPages } from '../index/index-pages.ts'
import type { AbortedTxn } from '../index/transaction-index.ts'
import { OpenFiles } from '../segment/open-files.ts'
import { Segment } from '../segment/segment.ts'

export interface OutputOptions {
  readonly directory: string
  readonly baseOffset: number
  readonly indexIntervalBytes: number
}

const openFilesMax = 8
/** Synced in parts, because one large sync would delay those of appends. */
const syncBytes = 8 * 1024 * 1024

export class SegmentOutput {
  readonly #segment: Segment
  readonly #indexIntervalBytes: number
  #buffers: Buffer[] = []
  #finished = false

  constructor(disk: Disk, { directory, baseOffset, indexIntervalBytes }: OutputOptions) {
    const context = { files: new OpenFiles(disk, openFilesMax), pages: new IndexPages() }
    const creation = { createdMs: 0, jitterMs: 0 }
    this.#segment = new Segment(context, directory, baseOffset, creation, cleanedSuffix)
    this.#indexIntervalBytes = indexIntervalBytes
  }

  get sizeBytes(): number {
    return this.#segment.sizeBytes
  }

  /** Removes the files of an earlier, aborted cleaning. */
  async open(): Promise<void> {
    await this.#segment.discard()
    await this.#segment.make()
  }

  /** The batch must not change until `write` has resolved. */
  add(batch: Buffer): void {
    this.#segment.add(batch, 0, batchSize(batch, 0), this.#indexIntervalBytes)
    this.#buffers.push(batch)
  }

  addAborted(txn: AbortedTxn): void {
    this.#segment.transactionIndex.append(txn)
  }

  /** Returns the number of bytes written. */
  async write(): Promise<number> {
    const buffers = this.#buffers
    this.#buffers = []
    const segment = this.#segment
    const position = segment.writtenBytes
    const bytes = segment.sizeBytes - position
    if (bytes === 0) return 0
    await segment.file.use((file) => file.write(buffers, position))
    segment.writtenBytes = position + bytes
    if (segment.hasLongIndexTail) await segment.writeFullIndexPages()
    if (segment.writtenBytes - segment.syncedBytes >= syncBytes) await segment.sync()
    return bytes
  }

  async finish(): Promise<void> {
    await this.#segment.sync()
    await this.#segment.seal()
    this.#finished = true
  }

  async close(): Promise<void> {
    if (this.#finished) await this.#segment.close()
    else await this.#segment.discard()
  }
}
