// Turns a parsed filter into a function on headers. Pure. Uses SQL's three-valued logic: a
// comparison with a missing header, or of a number with a header that is not one, gives null
// (unknown), and so does its negation.

import type { Comparison, Condition, FilterSyntax, Value } from '../../config/filter/syntax.ts'
import { assertNever } from '../../runtime/assert.ts'
import { orderAgainst } from './numbers.ts'
import { fits, likeWildcards, topicWildcards, wordsOf } from './wildcards.ts'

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
