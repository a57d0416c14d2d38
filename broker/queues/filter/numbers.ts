// Compares decimal numbers that are given as text. Exact at any length: a double would make 64-bit
// ids equal to their neighbours. Pure.

const decimal = /^\s*([+-]?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,3}))?\s*$/i

/**
 * Returns a function that tells whether a text is less than `number` (negative), equal (0) or
 * greater (positive); null if the text is not a number.
 */
export function orderAgainst(number: string): (text: string) => number | null {
  const rounded = Number(number)
  const exact = exactOf(number)
  return (text) => {
    if (text === number) return 0
    if (!decimal.test(text)) return null
    // Rounding keeps the order of numbers that it leaves different.
    const other = Number(text)
    if (other !== rounded) return other < rounded ? -1 : 1
    const found = exactOf(text)
    const exponent = Math.min(found.exponent, exact.exponent)
    const difference = scaled(found, exponent) - scaled(exact, exponent)
    return difference < 0n ? -1 : Number(difference > 0n)
  }
}

/** The number `digits` times ten to the power of `exponent`. */
interface Exact {
  readonly digits: bigint
  readonly exponent: number
}

function exactOf(text: string): Exact {
  const [, whole = '0', fraction = '', exponent = '0'] = decimal.exec(text) ?? []
  return { digits: BigInt(whole + fraction), exponent: Number(exponent) - fraction.length }
}

function scaled({ digits, exponent }: Exact, to: number): bigint {
  return digits * 10n ** BigInt(exponent - to)
}
