// The time before a retry. Pure.

/** The first time, doubled for each earlier retry, up to the limit. */
export function backoffMs(retries: number, [firstMs, mostMs]: readonly [number, number]): number {
  return Math.min(firstMs * 2 ** Math.min(retries, 40), mostMs)
}

/** From half the time to all of it, so that callers who failed together do not retry together. */
export function jittered(durationMs: number, random: () => number = Math.random): number {
  return durationMs * (0.5 + random() / 2)
}
