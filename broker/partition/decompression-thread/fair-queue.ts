// Runs one task at a time and shares the worker fairly between clients (start-time fair queueing):
// a client with much work queued does not hold up the tasks that others add meanwhile.

interface Job {
  readonly client: number
  /** Virtual time, in units of cost. */
  readonly start: number
  readonly end: number
  readonly begin: () => void
}

export class FairQueue {
  #current: Job | null = null
  /** Sorted by `start`. */
  readonly #waiting: Job[] = []
  /** Virtual end time of each client's last task; removed once the virtual time reaches it. */
  readonly #ends = new Map<number, number>()

  /** Calls `work` when its turn has come, and returns its result. */
  async run<Result>(
    { client, cost }: { client: number; cost: number },
    work: () => Promise<Result>,
  ): Promise<Result> {
    await new Promise<void>((begin) => {
      const start = this.#startOf(client)
      this.#add({ client, start, end: start + cost, begin })
    })
    try {
      return await work()
    } finally {
      this.#current = this.#waiting.shift() ?? null
      this.#forgetPassed()
      this.#current?.begin()
    }
  }

  /**
   * A task starts after the client's earlier ones, including finished ones. Otherwise a client that
   * returns after each task would keep overtaking those that wait.
   */
  #startOf(client: number): number {
    return Math.max(this.#current?.start ?? 0, this.#ends.get(client) ?? 0)
  }

  #forgetPassed(): void {
    const now = this.#current?.start ?? Number.POSITIVE_INFINITY
    for (const [client, end] of this.#ends) if (end <= now) this.#ends.delete(client)
  }

  #add(job: Job): void {
    this.#ends.set(job.client, job.end)
    if (this.#current === null) {
      this.#current = job
      job.begin()
      return
    }
    const next = this.#waiting.findIndex(({ start }) => start > job.start)
    this.#waiting.splice(next < 0 ? this.#waiting.length : next, 0, job)
  }
}
