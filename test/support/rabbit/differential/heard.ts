// What the clients of one broker have received during a step, and what they have not settled yet.

interface Held {
  readonly client: string
  readonly source: string
  readonly step: number
  readonly message: unknown
}

export class Heard {
  /** By consumer: only the order within one is defined. */
  bySource: Record<string, unknown[]> = {}
  #held: Held[] = []
  #step = 0

  nextStep(): void {
    this.bySource = {}
    this.#step++
  }

  add(source: string, what: unknown): void {
    this.bySource[source] = [...(this.bySource[source] ?? []), what]
  }

  hold(client: string, source: string, message: unknown): void {
    this.#held.push({ client, source, step: this.#step, message })
  }

  release(client: string): void {
    this.#held = this.#held.filter((one) => one.client !== client)
  }

  /**
   * The message to settle: the same one at both brokers, however they have ordered what came from
   * several queues in one step. For that, a cumulative settlement goes to the end of such a step.
   */
  take(client: string, index: number, isMultiple: boolean): unknown {
    const own = this.#held.filter((one) => one.client === client)
    const sorted = own.toSorted((a, b) => a.step - b.step || a.source.localeCompare(b.source))
    const chosen = sorted[index % sorted.length]
    if (chosen === undefined) return undefined
    const last = own.findLastIndex(({ step }) => step === chosen.step)
    const taken = isMultiple ? own.slice(0, last + 1) : [chosen]
    this.#held = this.#held.filter((one) => !taken.includes(one))
    return taken.at(-1)?.message
  }
}
