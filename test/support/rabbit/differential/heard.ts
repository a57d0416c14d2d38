// What the clients of one broker have received during a step, what they have not settled yet, and
// all that they have taken for good.

import { copyOf } from './balance.ts'
import type { Copy, Reply } from './situation.ts'

interface Held {
  readonly client: string
  readonly source: string
  readonly step: number
  readonly message: unknown
  readonly copy: Copy
}

const rolledBack = 'rolled back'

export class Heard {
  /** By consumer: only the order within one is defined. */
  bySource: Record<string, unknown[]> = {}
  #held: Held[] = []
  #finished: Copy[] = []
  /** Settled in a transaction, and so held until its commit. */
  #uncommitted: (Held & { readonly mayReturn: boolean })[] = []
  #step = 0

  /** The messages that have not gone back to their queues. */
  get copies(): Copy[] {
    return [...this.#finished, ...[...this.#held, ...this.#uncommitted].map(({ copy }) => copy)]
  }

  nextSequence(): void {
    this.#finished = []
  }

  nextStep(): void {
    this.bySource = {}
    this.#step++
  }

  add(source: string, what: unknown): void {
    this.bySource[source] = [...(this.bySource[source] ?? []), what]
  }

  finish(queue: string, view: Reply): void {
    this.#finished.push(copyOf(queue, view))
  }

  hold(held: Omit<Held, 'step'>): void {
    this.#held.push({ ...held, step: this.#step })
  }

  release(client: string): void {
    this.#held = this.#held.filter((one) => one.client !== client)
    if (client === 'tx') this.#uncommitted = []
  }

  /** After a rollback, the channel holds the messages until it closes. */
  endTransaction(how: 'commit' | 'rollback'): void {
    const open = this.#uncommitted.filter(({ source }) => source !== rolledBack)
    this.#uncommitted = this.#uncommitted.filter((one) => !open.includes(one))
    for (const one of open) {
      if (how === 'rollback') this.#uncommitted.push({ ...one, source: rolledBack })
      else if (!one.mayReturn) this.#finished.push(one.copy)
    }
  }

  /**
   * The message to settle: the same one at both brokers, however they have ordered what came from
   * several queues in one step. For that, a cumulative settlement goes to the end of such a step.
   */
  take(client: string, index: number, { isMultiple = false, mayReturn = false }): unknown {
    const own = this.#held.filter((one) => one.client === client)
    const sorted = own.toSorted((a, b) => a.step - b.step || a.source.localeCompare(b.source))
    const chosen = sorted[index % sorted.length]
    if (chosen === undefined) return undefined
    const last = own.findLastIndex(({ step }) => step === chosen.step)
    const taken = isMultiple ? own.slice(0, last + 1) : [chosen]
    this.#held = this.#held.filter((one) => !taken.includes(one))
    if (client === 'tx') this.#uncommitted.push(...taken.map((one) => ({ ...one, mayReturn })))
    else if (!mayReturn) this.#finished.push(...taken.map(({ copy }) => copy))
    return taken.at(-1)?.message
  }
}
