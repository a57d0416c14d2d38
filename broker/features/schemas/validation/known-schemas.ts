// The schemas that records on this node have named, so that producers seldom wait for the registry,
// and go on while it cannot answer.

import type { SchemaId } from '@samsa/proto/schema/framed'
import { LRUCache } from 'lru-cache'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import type { CallRegistry, ResponseOf } from '../types.ts'

/** How long a batch, and so its partition, waits for the registry. */
export const lookUpMsMax = 2_000
/** An id is looked up again after this time, as it may have been deleted. */
export const knownForMs = 30_000
/** Of the schemas and subjects that a node keeps. Each id counts as at least `knownCharsMin`. */
export const knownCharsMax = 8 * 1024 * 1024
const knownCharsMin = 1024

type Found = ResponseOf<'resolve'>

export interface KnownSchemasOptions {
  readonly schemas: CallRegistry
  readonly clock: Clock
  readonly timers: Timers
}

const late = 'the schema registry does not answer in time'

export class KnownSchemas {
  readonly #options: KnownSchemasOptions
  readonly #known = new LRUCache<SchemaId, { found: Found; requestedMs: number }>({
    maxSize: knownCharsMax,
  })
  /** While a look-up is overdue, others fail at once: their waits would add up. */
  readonly #overdue = new Set<unknown>()

  constructor(options: KnownSchemasOptions) {
    this.#options = options
  }

  /**
   * Null if there is no such schema. That, or a response without `subject`, is never from memory.
   * Rejects if the registry cannot answer.
   */
  async find(id: SchemaId, subject?: string): Promise<Found> {
    const known = this.#known.peek(id)
    if (known === undefined || (subject && !known.found?.subjects.includes(subject))) {
      return this.#inTime(id)
    }
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs - known.requestedMs < knownForMs) return known.found
    known.requestedMs = nowMs
    return this.#inTime(id).catch(() => known.found)
  }

  #inTime(id: SchemaId): Promise<Found> {
    return new Promise((resolve, reject) => {
      if (this.#overdue.size > 0) throw new Error(late)
      const timer = this.#options.timers.schedule(lookUpMsMax, () => {
        this.#overdue.add(timer)
        reject(new Error(late))
      })
      const end = () => {
        timer.cancel()
        this.#overdue.delete(timer)
      }
      this.#lookUp(id).finally(end).then(resolve, reject)
    })
  }

  async #lookUp(id: SchemaId): Promise<Found> {
    const { schemas, clock } = this.#options
    const found = await schemas(null, 'resolve', typeof id === 'number' ? { id } : { guid: id })
    this.#known.delete(id)
    if (found === null) return null
    const size = Math.min(Math.max(JSON.stringify(found).length, knownCharsMin), knownCharsMax)
    this.#known.set(id, { found, requestedMs: clock.monotonicMs() }, { size })
    return found
  }
}
