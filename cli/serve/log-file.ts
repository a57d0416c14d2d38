// The log file of `samsa dev` in a terminal. Writes are synchronous, like those to the terminal, so
// the last lines before a crash are there. A full file becomes NAME.1 and replaces the one before.

import { closeSync, fstatSync, openSync, renameSync, writeSync } from 'node:fs'

const fileBytesMax = 32 * 1024 * 1024

export class LogFile {
  readonly #path: string
  readonly #bytesMax: number
  #fd: number | null = null
  #sizeBytes = 0

  constructor(path: string, bytesMax = fileBytesMax) {
    this.#path = path
    this.#bytesMax = bytesMax
  }

  /** Throws if the file cannot be written; the next call tries again. */
  append(line: string): void {
    if (this.#fd === null) {
      this.#fd = openSync(this.#path, 'a')
      this.#sizeBytes = fstatSync(this.#fd).size
    }
    this.#sizeBytes += writeSync(this.#fd, `${line}\n`)
    if (this.#sizeBytes < this.#bytesMax) return
    this.close()
    renameSync(this.#path, `${this.#path}.1`)
  }

  close(): void {
    if (this.#fd !== null) closeSync(this.#fd)
    this.#fd = null
  }
}
