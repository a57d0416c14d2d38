// A cache of index file pages for all logs. Those used least recently are removed first. The last
// page of a file may be incomplete, so index-file.ts drops a file's pages when it truncates it, or
// prepares it for more entries.

import { indexPagesMax } from '../limits.ts'

/** An index has less than 2 GiB, and so fewer pages than this. */
const pagesPerFile = 2 ** 20

const keyOf = (fileId: number, page: number): number => fileId * pagesPerFile + page

export class IndexPages {
  readonly #max: number
  readonly #pages = new Map<number, Buffer>()
  #nextFileId = 0

  constructor(max = indexPagesMax) {
    this.#max = max
  }

  get count(): number {
    return this.#pages.size
  }

  newFileId(): number {
    return this.#nextFileId++
  }

  get(fileId: number, page: number): Buffer | undefined {
    const key = keyOf(fileId, page)
    const found = this.#pages.get(key)
    if (found !== undefined) {
      this.#pages.delete(key)
      this.#pages.set(key, found)
    }
    return found
  }

  put(fileId: number, page: number, content: Buffer): void {
    this.#pages.set(keyOf(fileId, page), content)
    if (this.#pages.size <= this.#max) return
    for (const oldest of this.#pages.keys()) {
      this.#pages.delete(oldest)
      return
    }
  }

  drop(fileId: number, pageCount: number): void {
    for (let page = 0; page < pageCount; page++) this.#pages.delete(keyOf(fileId, page))
  }
}
