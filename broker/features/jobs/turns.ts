// Runs work one after the other for each key.

export class Turns {
  /** The last work of each key that has some in progress. */
  readonly #last = new Map<string, Promise<unknown>>()

  async run<T>(key: string, work: () => Promise<T>): Promise<T> {
    const done = (this.#last.get(key) ?? Promise.resolve()).then(work)
    const turn = done.catch(() => undefined)
    this.#last.set(key, turn)
    await turn
    if (this.#last.get(key) === turn) this.#last.delete(key)
    return done
  }
}
