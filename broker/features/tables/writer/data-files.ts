// Gathers rows into a Parquet file for each day, within the limits on memory, and puts the files
// into the table's folder. They are no part of the table until a commit adds them.

import { freeBuffer } from '../../../runtime/free-buffer.ts'
import type { DataFile } from '../iceberg/manifests.ts'
import type { Field } from '../iceberg/metadata.ts'
import { ParquetFile } from '../iceberg/parquet.ts'
import { fileBytesMax, groupBytesMax, groupCellsMax, openFilesMax } from '../limits.ts'

export class DataFiles {
  readonly #put: (bytes: Buffer) => Promise<string>
  readonly #open = new Map<number, ParquetFile>()
  readonly #stored: DataFile[] = []
  #fields: readonly Field[] = []
  #waiting = { cells: 0, bytes: 0 }
  #encodedBytes = 0

  constructor(put: (bytes: Buffer) => Promise<string>) {
    this.#put = put
  }

  get isFull(): boolean {
    const count = this.#open.size + this.#stored.length
    return this.#encodedBytes >= fileBytesMax || count >= openFilesMax
  }

  /** The columns of the rows from now on. */
  async use(fields: readonly Field[]): Promise<void> {
    await this.finish()
    this.#fields = fields
  }

  add(day: number, row: readonly unknown[], cells: number, bytes: number): void {
    const file = this.#open.getOrInsertComputed(day, () => new ParquetFile(this.#fields))
    const waiting = this.#waiting
    file.add(row)
    waiting.cells += cells
    waiting.bytes += bytes
    if (waiting.cells < groupCellsMax && waiting.bytes < groupBytesMax) return
    for (const one of this.#open.values()) {
      const before = one.sizeBytes
      one.flush()
      this.#encodedBytes += one.sizeBytes - before
    }
    this.#waiting = { cells: 0, bytes: 0 }
  }

  /** Resolves with all files so far. */
  async finish(): Promise<readonly DataFile[]> {
    for (const [day, file] of this.#open) {
      this.#open.delete(day)
      const { bytes, stats } = file.finish()
      this.#stored.push({
        content: 0,
        file_format: 'PARQUET',
        partition: { record_day: day },
        record_count: BigInt(file.rowCount),
        file_size_in_bytes: BigInt(bytes.length),
        file_path: await this.#put(bytes),
        ...stats,
      })
      freeBuffer(bytes)
    }
    this.#waiting = { cells: 0, bytes: 0 }
    return this.#stored
  }
}
