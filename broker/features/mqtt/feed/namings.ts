// The namings of the rules' partitions, as this node knows them. Owns their cache: the leader of
// __mqtt_retained is asked once after each change of the rules.

import type { Clock } from '../../../runtime/clock.ts'
import { leavingCachedMs } from './limits.ts'
import { isLeaving, type Naming } from './naming.ts'
import type { Routes } from './routes.ts'
import type { SourceId } from './types.ts'

export interface NamingsOptions {
  readonly routes: Pick<Routes, 'onChange'>
  /** The response knows the rules that this node has at the call. */
  readonly call: (source: SourceId) => Promise<Naming>
  readonly clock: Clock
}

interface Known {
  readonly naming: Promise<Naming>
  untilMs: number
}

export class Namings {
  readonly #options: NamingsOptions
  readonly #known = new Map<SourceId, Known>()
  #changeCount = 0

  constructor(options: NamingsOptions) {
    this.#options = options
    options.routes.onChange(() => {
      this.#known.clear()
      this.#changeCount++
    })
  }

  /** Resolves once the partition's origin and its present rules are stored. */
  async of(source: SourceId): Promise<Naming> {
    const changeCount = this.#changeCount
    const cached = this.#known.get(source)
    const isValid = cached !== undefined && this.#options.clock.monotonicMs() < cached.untilMs
    const known = isValid ? cached : this.#call(source)
    const naming = await known.naming
    return changeCount === this.#changeCount ? naming : this.of(source)
  }

  /** For rules that other nodes may know before this one. */
  fresh(source: SourceId): Promise<Naming> {
    return this.#call(source).naming
  }

  #call(source: SourceId): Known {
    const { call, clock } = this.#options
    const known = { naming: call(source), untilMs: Number.POSITIVE_INFINITY }
    this.#known.set(source, known)
    known.naming.then(
      ({ spans }) => {
        if (spans.some(isLeaving)) known.untilMs = clock.monotonicMs() + leavingCachedMs
      },
      // The caller gets the error.
      () => {
        known.untilMs = 0
      },
    )
    return known
  }
}
