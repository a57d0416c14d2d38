// The share groups that gRPC and POP consumers use at this node. The first receive makes sure of
// the group's kind. Later ones need not: a coordinator asks all nodes before it changes the kind.

import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { calls } from '../calls.ts'
import { forwardMs, receiveGapMs } from '../limits.ts'

export interface Use {
  /** When to look at the group's topic of retries again. */
  retriesDueMs: number
}

interface Entry extends Use {
  readonly checked: Promise<void>
  receives: number
  lastMs: number
}

export class Uses {
  readonly #services: BrokerServices
  readonly #links: LinksOf<typeof calls.uses>
  readonly #entries = new Map<string, Entry>()

  constructor(services: BrokerServices, gateway: Gateway) {
    this.#services = services
    this.#links = gateway.serve(calls.uses, {
      onCall: (_, { group }) => ({ isUsed: this.#current(group) !== undefined }),
    })
  }

  /** Runs `receive` once `check` has succeeded, for this receive or a recent one. */
  async during<T>(
    group: string,
    check: () => Promise<void>,
    receive: (use: Use) => Promise<T>,
  ): Promise<T> {
    const entry = this.#current(group) ?? this.#begin(group, check)
    const forget = () => this.#entries.get(group) === entry && this.#entries.delete(group)
    entry.receives++
    try {
      await entry.checked.catch((error: unknown) => {
        forget()
        throw error
      })
      return await receive(entry)
    } catch (error) {
      if (error instanceof BrokerError && error.kafkaError === 'INCONSISTENT_GROUP_PROTOCOL')
        forget()
      throw error
    } finally {
      entry.receives--
      entry.lastMs = this.#services.clock.monotonicMs()
    }
  }

  /** Rejects rather than leave out a node. */
  async isUsedAnywhere(group: string): Promise<boolean> {
    const image = this.#services.metadata()
    const live = [...image.brokers.values()].filter(({ fenced }) => !fenced)
    const asked = live.map(({ id }) => this.#links.linkTo(id).call({ group }, forwardMs))
    return (await Promise.all(asked)).some(({ isUsed }) => isUsed)
  }

  tick(): void {
    for (const group of this.#entries.keys()) {
      if (this.#current(group) === undefined) this.#entries.delete(group)
    }
  }

  #current(group: string): Entry | undefined {
    const entry = this.#entries.get(group)
    if (entry === undefined || entry.receives > 0) return entry
    return this.#services.clock.monotonicMs() - entry.lastMs < receiveGapMs ? entry : undefined
  }

  #begin(group: string, check: () => Promise<void>): Entry {
    const entry = { checked: check(), receives: 0, lastMs: 0, retriesDueMs: 0 }
    this.#entries.set(group, entry)
    return entry
  }
}
