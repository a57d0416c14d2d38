// The long runs of records in a backlog's range that are not for its session, so that it need not
// read them. Pure, and a stored format: pairs of a distance and a length, where the distance counts
// from the end of the gap before, or from offset 0. A gap stays true however its range moves.

export type Gaps = readonly number[]

export interface Gap {
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

export function* decompressed(gaps: Gaps = []): Generator<Gap> {
  for (let index = 0, to = 0; index < gaps.length; index += 2) {
    const from = to + (gaps[index] ?? 0)
    to = from + (gaps[index + 1] ?? 0)
    yield { from, to }
  }
}

export function packed(all: readonly Gap[]): Gaps {
  return all.flatMap(({ from, to }, index) => [from - (all[index - 1]?.to ?? 0), to - from])
}

/** For a gap behind all others. */
export function withGap(gaps: Gaps | undefined, { from, to }: Gap): Gaps {
  const end = gaps?.reduce((sum, one) => sum + one, 0) ?? 0
  return [...(gaps ?? []), from - end, to - from]
}

export function withoutFirst(gaps: Gaps): Gaps {
  const [distance = 0, length = 0, next] = gaps
  return next === undefined ? [] : gaps.slice(2).with(0, distance + length + next)
}

export function longerHalf(gaps: Gaps): Gaps {
  const byLength = [...decompressed(gaps)].sort((a, b) => b.to - b.from - (a.to - a.from))
  return packed(byLength.slice(0, byLength.length / 2).sort((a, b) => a.from - b.from))
}
