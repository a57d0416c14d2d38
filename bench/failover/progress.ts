// When a client got an acknowledgement or a record for each of its partitions. Pure.

export const actions = ['produce', 'consume'] as const
export type Action = (typeof actions)[number]

export class Progress {
  readonly #timesMs = new Map<string, number[]>()

  record(action: Action, partition: number, nowMs: number): void {
    const key = `${action} ${partition}`
    const times = this.#timesMs.get(key)
    if (times === undefined) this.#timesMs.set(key, [nowMs])
    else times.push(nowMs)
  }

  /** The longest time without progress on any of the partitions, within the span. */
  longestGapMs(action: Action, partitions: readonly number[], span: Span): number {
    let longestMs = 0
    for (const partition of partitions) {
      const all = this.#timesMs.get(`${action} ${partition}`) ?? []
      let lastMs = span.fromMs
      for (const atMs of [
        ...all.filter((one) => one > span.fromMs && one < span.toMs),
        span.toMs,
      ]) {
        longestMs = Math.max(longestMs, atMs - lastMs)
        lastMs = atMs
      }
    }
    return longestMs
  }
}

export interface Span {
  readonly fromMs: number
  readonly toMs: number
}
