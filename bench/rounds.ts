// Medians of the rounds of a bench, with their spread.

export interface Spread {
  readonly median: number
  readonly least: number
  readonly most: number
}

export function spread(values: readonly number[]): Spread {
  const sorted = values.toSorted((a, b) => a - b)
  const at = (index: number) => sorted[index] ?? Number.NaN
  const middle = (sorted.length - 1) / 2
  const median = (at(Math.floor(middle)) + at(Math.ceil(middle))) / 2
  return { median, least: at(0), most: at(sorted.length - 1) }
}

export function spreadText({ median, least, most }: Spread, digits: number): string {
  const options = { minimumFractionDigits: digits, maximumFractionDigits: digits }
  const [middle = '', from, to] = [median, least, most].map((one) =>
    one.toLocaleString('en', options),
  )
  return from === to ? middle : `${middle} (${from}–${to})`
}

/** Not the digits of a name such as p99. */
const figure = /(?<![\w.])\d+(?:\.\d+)?/g

/** Joins lines that differ only in their figures into one, which has the medians. */
export function medianLines(lines: readonly string[]): string[] {
  const alike = Map.groupBy(lines, (line) => line.replaceAll(figure, '#'))
  return [...alike].map(([form, rounds]) => {
    const figures = rounds.map((line) => [...line.matchAll(figure)].map(([text]) => text))
    return form.replaceAll('#', () => {
      const texts = figures.map((ofRound) => ofRound.shift() ?? '')
      return spreadText(spread(texts.map(Number)), texts[0]?.split('.')[1]?.length ?? 0)
    })
  })
}

export function printMedians(name: string, lines: readonly string[]): void {
  for (const line of medianLines(lines)) console.log(`  ${name}: ${line}`)
}
