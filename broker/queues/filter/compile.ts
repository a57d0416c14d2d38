// Turns a parsed filter into a function on headers. Pure. Uses SQL's three-valued logic: a
// comparison with a missing header, or of a number with a header that is not one, gives null
// (unknown), and so does its negation.

import type { Comparison, Condition, FilterSyntax, Value } from '../../config/filter/syntax.ts'
import { assertNever } from '../../runtime/assert.ts'
import { fits, likeWildcards, topicWildcards, wordsOf } from './wildcards.ts'

const decimal = /^\s*([+-]?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,3}))?\s*$/i

type Response = boolean | null

/** Returns the value of the header with this index; null if it is missing. */
export type HeaderText = (header: number) => string | null

type Test = (text: HeaderText) => Response

export interface Filter {
  /** Names of the headers that the filter uses; `accepts` requests them by index in this list. */
  readonly headers: readonly string[]
  readonly accepts: (text: HeaderText) => boolean
}

export function compileFilter({ headers, condition }: FilterSyntax): Filter {
  const test = compile(condition)
  return { headers, accepts: (text) => test(text) === true }
}

function compile(condition: Condition): Test {
  switch (condition.kind) {
    case 'all':
      return untilOne(condition.of.map(compile), false)
    case 'any':
      return untilOne(condition.of.map(compile), true)
    case 'not':
      return not(compile(condition.of))
    case 'missing':
      return isMissing(condition.header)
    case 'compare':
      return compare(condition.header, condition.by, condition.value)
    case 'like':
      return isLike(condition.header, condition.pattern, condition.escape)
    case 'matches':
      return matchesTopic(condition.header, condition.pattern)
    default:
      return assertNever(condition)
  }
}

function compare(header: number, by: Comparison, value: Value): Test {
  const applies = comparisons[by]
  const orderOf =
    typeof value === 'string'
      ? (found: string) => (found < value ? -1 : Number(found > value))
      : orderAgainst(value.number)
  return (text) => {
    const found = text(header)
    const order = found === null ? null : orderOf(found)
    return order === null ? null : applies(order)
  }
}

const comparisons: Readonly<Record<Comparison, (order: number) => boolean>> = {
  '=': (order) => order === 0,
  '<>': (order) => order !== 0,
  '<': (order) => order < 0,
  '<=': (order) => order <= 0,
  '>': (order) => order > 0,
  '>=': (order) => order >= 0,
}

function isMissing(header: number): Test {
  return (text) => text(header) === null
}

function isLike(header: number, pattern: string, escape: string | null): Test {
  const wildcards = likeWildcards(pattern, escape)
  return (text) => {
    const found = text(header)
    return found === null ? null : fits(wildcards, Array.from(found))
  }
}

/** By the rules of AMQP's topic exchanges: * is one word, # any number of them. */
function matchesTopic(header: number, pattern: string): Test {
  const wildcards = topicWildcards(pattern)
  return (text) => {
    const found = text(header)
    return found === null ? null : fits(wildcards, wordsOf(found))
  }
}

function not(test: Test): Test {
  return (text) => {
    const response = test(text)
    return response === null ? null : !response
  }
}

/** Gives `decisive` if any test does; otherwise null if any test does; otherwise `!decisive`. */
function untilOne(tests: readonly Test[], decisive: boolean): Test {
  const [first] = tests
  if (first !== undefined && tests.length === 1) return first
  return (text) => {
    let response: Response = !decisive
    for (const test of tests) {
      const next = test(text)
      if (next === decisive) return decisive
      if (next === null) response = null
    }
    return response
  }
}

/**
 * Compares decimal numbers that are given as text. Exact at any length: a double would make 64-bit
 * ids equal to their neighbours. Returns a function that tells whether a text is less than `number`
 * (negative), equal (0) or greater (positive); null if the text is not a number.
 */
function orderAgainst(number: string): (text: string) => number | null {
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
