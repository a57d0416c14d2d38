// The predicates of a filter, as functions on headers. Pure. Uses SQL's three-valued logic: a
// comparison with a missing header, or of a number with a header that is not one, gives null
// (unknown), and so does its negation.

import { fits, likeWildcards, topicWildcards, wordsOf } from './wildcards.ts'

export type Answer = boolean | null

/** Returns the value of the header with this index; null if it is missing. */
export type HeaderText = (header: number) => string | null

export type Test = (text: HeaderText) => Answer

export type Comparison = '=' | '<>' | '<' | '<=' | '>' | '>='

/** A number is compared with the header's value parsed as a number, a string with its text. */
export type Value = string | number

export function compare(header: number, by: Comparison, value: Value): Test {
  const applies = comparisons[by]
  return (text) => {
    const found = text(header)
    if (found === null) return null
    if (typeof value === 'string') return applies(found < value ? -1 : Number(found > value))
    const number = numberOf(found)
    return number === null ? null : applies(number - value)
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

function numberOf(text: string): number | null {
  return /^\s*[+-]?\d+(?:\.\d+)?(?:e[+-]?\d{1,3})?\s*$/i.test(text) ? Number(text) : null
}

export function isMissing(header: number): Test {
  return (text) => text(header) === null
}

export function isLike(header: number, pattern: string, escape: string | null): Test {
  const wildcards = likeWildcards(pattern, escape)
  return (text) => {
    const found = text(header)
    return found === null ? null : fits(wildcards, Array.from(found))
  }
}

/** By the rules of AMQP's topic exchanges: * is one word, # any number of them. */
export function matchesTopic(header: number, pattern: string): Test {
  const wildcards = topicWildcards(pattern)
  return (text) => {
    const found = text(header)
    return found === null ? null : fits(wildcards, wordsOf(found))
  }
}

export function not(test: Test): Test {
  return (text) => {
    const answer = test(text)
    return answer === null ? null : !answer
  }
}

export function allOf(tests: readonly Test[]): Test {
  return untilOne(tests, false)
}

export function anyOf(tests: readonly Test[]): Test {
  return untilOne(tests, true)
}

/** Gives `decisive` if any test does; otherwise null if any test does; otherwise `!decisive`. */
function untilOne(tests: readonly Test[], decisive: boolean): Test {
  const [first] = tests
  if (first !== undefined && tests.length === 1) return first
  return (text) => {
    let answer: Answer = !decisive
    for (const test of tests) {
      const next = test(text)
      if (next === decisive) return decisive
      if (next === null) answer = null
    }
    return answer
  }
}
