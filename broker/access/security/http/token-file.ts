// Bearer tokens from a file, one per line, so that an old and a new one can be valid together. Read
// again at most once a second; if the file cannot be read, no token is accepted.

import { timingSafeEqual } from 'node:crypto'
import { fileText } from '@samsa/base/text'
import type { Disk } from '../../../disk/disk.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { digest } from '../digest.ts'

const freshMs = 1_000

export interface TokenFileOptions {
  readonly path: string
  readonly disk: Pick<Disk, 'readFile'>
  readonly clock: Clock
  readonly onUnreadable: (error: Error) => void
}

export class TokenFile {
  readonly #options: TokenFileOptions
  #tokens: readonly Buffer[] = []
  #readAtMs = Number.NEGATIVE_INFINITY
  /** The latest read; all requests wait for it, because the tokens in memory may be hours old. */
  #reading: Promise<void> = Promise.resolve()
  #problem = ''

  /** Rejects if the file is invalid. */
  static async open(options: TokenFileOptions): Promise<TokenFile> {
    const file = new TokenFile(options)
    file.#tokens = await file.#read()
    return file
  }

  private constructor(options: TokenFileOptions) {
    this.#options = options
  }

  async has(token: string): Promise<boolean> {
    await this.#refresh()
    const presented = digest(token)
    // Compares with all of them, in constant time.
    return this.#tokens.filter((known) => timingSafeEqual(known, presented)).length > 0
  }

  #refresh(): Promise<void> {
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs - this.#readAtMs >= freshMs) {
      this.#readAtMs = nowMs
      this.#reading = this.#readAgain()
    }
    return this.#reading
  }

  async #readAgain(): Promise<void> {
    try {
      this.#tokens = await this.#read()
      this.#problem = ''
    } catch (error) {
      this.#tokens = []
      const { message } = error as Error
      if (message !== this.#problem) this.#options.onUnreadable(error as Error)
      this.#problem = message
    }
  }

  async #read(): Promise<Buffer[]> {
    const { path, disk } = this.#options
    const text = fileText(await disk.readFile(path))
    const tokens = text.split('\n').map((line) => line.trim())
    // A comment must not become a token that anyone can guess.
    const found = tokens.filter((line) => !/^(#(\s|$)|$)/.test(line)).map(digest)
    if (found.length === 0) throw new Error(`${path} has no token`)
    return found
  }
}
