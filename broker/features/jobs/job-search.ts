// Finds the offsets of the jobs with an id, by reading a partition's log. Remembers a short hash of
// each id, so that the next search reads only new records, and the pages that may have its id.

import type { JobRecord } from '@samsa/proto/record/jobs'
import { murmur2 } from '@samsa/proto/record/murmur2'
import { wholeLog } from '../../log/partition-log.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { inTimeSlices } from '../../runtime/time-slices.ts'
import { pageOverheadHashes, searchedHashesMax } from './limits.ts'
import { readPage } from './log-reads.ts'

export interface Search {
  readonly id: string
  /** The first offset that matters. */
  readonly from: number
  readonly signal?: AbortSignal | undefined
}

/** The records of one read. */
interface Page {
  readonly first: number
  /** Exclusive. */
  readonly end: number
  readonly hashes: Int32Array
}

/** Of one leadership. */
interface Searched {
  /** Ascending, without gaps. */
  pages: Page[]
  /** Resolves when the earlier searches have ended. */
  turn: Promise<unknown>
}

const hashOf = (id: string) => murmur2(Buffer.from(id)) | 0
const sizeOf = ({ hashes }: Page) => hashes.length + pageOverheadHashes

export class JobSearch {
  readonly #services: Pick<BrokerServices, 'lookUps'>
  readonly #idOf: (record: JobRecord) => string
  readonly #partitions = new WeakMap<Leading, Searched>()
  /** Those that have pages, least recently used first. */
  readonly #remembered = new Set<Searched>()
  #size = 0

  constructor(services: Pick<BrokerServices, 'lookUps'>, idOf: (record: JobRecord) => string) {
    this.#idOf = idOf
    this.#services = services
  }

  /** Resolves with the offsets, ascending. Delayed jobs count once they are delivered. */
  find(leading: Leading, search: Search): Promise<number[]> {
    const state = this.#partitions.get(leading) ?? { pages: [], turn: Promise.resolve() }
    this.#partitions.set(leading, state)
    const found = state.turn.then(() => this.#find(leading, state, search))
    state.turn = found.catch(() => undefined)
    return found
  }

  async #find(leading: Leading, state: Searched, { id, from, signal }: Search): Promise<number[]> {
    const { highWatermark } = leading.log
    const found = new Set<number>()
    const read = async (offset: number) => {
      if (signal?.aborted) throw new BrokerError('REQUEST_TIMED_OUT', 'the call has ended')
      return this.#read(leading, offset, (one, at) => one === id && at >= from && found.add(at))
    }
    const hasGap = (state.pages[0]?.first ?? 0) > from
    this.#forget(state, hasGap ? Number.POSITIVE_INFINITY : from)
    const [known, hash] = [state.pages, hashOf(id)]
    let offset = known.at(-1)?.end ?? from
    for (const { first, end } of known.filter(({ hashes }) => hashes.includes(hash))) {
      for (let at = first; at < end;) at = (await read(at)).end
    }
    while (offset < highWatermark) {
      const page = await read(offset)
      offset = page.end
      // The last page is seldom full, and is read again.
      if (offset < highWatermark) this.#remember(state, page)
    }
    return [...found].sort((a, b) => a - b)
  }

  async #read(
    { log, index: partition }: Leading,
    first: number,
    onJob: (id: string, offset: number) => unknown,
  ): Promise<Page> {
    const offset = Math.max(first, wholeLog(log).logStartOffset)
    const { page } = await readPage(this.#services, log, { offset, committed: false })
    const hashes: number[] = []
    const idOf = this.#idOf
    function* steps() {
      for (const record of page.records(offset)) {
        const id = idOf({ ...record, partition })
        hashes.push(hashOf(id))
        onJob(id, record.offset)
        yield
      }
    }
    await inTimeSlices(steps())
    // No worker can read a damaged batch either.
    const end = Math.max(page.damagedTo ?? page.to, first + 1)
    return { first, end, hashes: Int32Array.from(hashes) }
  }

  /** Makes room at the cost of other partitions. What does not fit is read by every search. */
  #remember(state: Searched, page: Page): void {
    if ((state.pages.at(-1)?.end ?? page.first) !== page.first) return
    for (const other of this.#remembered) {
      if (this.#size + sizeOf(page) <= searchedHashesMax) break
      if (other !== state) this.#forget(other, Number.POSITIVE_INFINITY)
    }
    if (this.#size + sizeOf(page) > searchedHashesMax) return
    state.pages.push(page)
    this.#size += sizeOf(page)
    this.#remembered.add(state)
  }

  /** Forgets the pages before the offset, and marks the others as used last. */
  #forget(state: Searched, offset: number): void {
    for (const page of state.pages) if (page.end <= offset) this.#size -= sizeOf(page)
    state.pages = state.pages.filter(({ end }) => end > offset)
    this.#remembered.delete(state)
    if (state.pages.length > 0) this.#remembered.add(state)
  }
}
