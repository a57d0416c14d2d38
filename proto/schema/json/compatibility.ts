// Whether a reader's JSON Schema accepts every value that a writer's does. What cannot be shown is
// refused, with two exceptions as in Confluent's registry: a property with a default may become
// required, and the branches of a oneOf are assumed not to overlap. This file handles unions and
// recursion; keywords.ts has the rule for each keyword. Pure.

import { type Problems, problem } from '../problems.ts'
import { compareKeywords } from './keywords.ts'
import {
  allows,
  anything,
  isUnion,
  only,
  type Part,
  partsOf,
  type Rules,
  same,
  typesOf,
} from './rules.ts'
import { type Validator, validatorOf } from './validator.ts'

export function compareRules(reader: Rules, writer: Rules, isLenient: boolean): Problems {
  return new Comparison(isLenient).compare(reader, [writer])
}

class Comparison {
  readonly isLenient: boolean
  readonly #ids = new Map<Rules, number>()
  readonly #validators = new Map<Rules, Validator>()
  readonly #results = new Map<string, Problems>()
  /** Pairs that count as compatible, from the time when their comparison begins. */
  readonly #assumed: string[] = []

  constructor(isLenient: boolean) {
    this.isLenient = isLenient
  }

  /** The writer's values meet all of `writer`. */
  readonly compare = (reader: Rules, writer: readonly Part[]): Problems =>
    reader === anything ? [] : this.#all(reader, partsOf(writer))

  #all(reader: Rules, writer: readonly Part[]): Problems {
    return partsOf([reader]).flatMap((part) => this.#once(part, writer))
  }

  #once(reader: Part, writer: readonly Part[]): Problems {
    const ids = new Set(writer.map((one) => this.#idOf(one)).sort())
    const pair = [this.#idOf(reader), ...ids].join(' ')
    const known = this.#results.get(pair)
    if (known !== undefined) return known
    this.#results.set(pair, [])
    const position = this.#assumed.push(pair) - 1
    const problems = this.#decide(reader, writer)
    if (problems.length > 0) {
      // What has passed since may have relied on this pair.
      for (const one of this.#assumed.splice(position)) this.#results.delete(one)
      this.#results.set(pair, problems)
    }
    return problems
  }

  #decide(reader: Part, writer: readonly Part[]): Problems {
    const rules = writer.filter((one): one is Rules => !isUnion(one))
    const types = typesOf(rules)
    if (types.length === 0) return []
    const problems = isUnion(reader)
      ? this.#bestBranch(reader, writer, types)
      : compareKeywords(reader, rules, this)
    if (problems.length === 0 || writer.some((one) => same(reader, one))) return []

    // The writer's values may still fit case by case: by value, by branch, or by type.
    const values = rules.find((one) => one.enum)?.enum
    if (values !== undefined) {
      const lost = values.find(
        (value) => !this.#accepts(reader, value) && rules.every((one) => this.#accepts(one, value)),
      )
      if (lost === undefined) return []
      return problem(`the reader does not accept the writer's value ${JSON.stringify(lost)}`)
    }
    const union = writer.find(isUnion)
    const byType = isUnion(reader) && types.length > 1 ? types.map(only) : undefined
    const cases = union ?? byType
    if (cases === undefined) return problems
    const rest = writer.filter((one) => one !== union)
    for (const one of cases) {
      const found = this.#once(reader, [...rest, ...partsOf([one])])
      if (found.length > 0) return found
    }
    return []
  }

  /** The problems of the branch that comes closest. */
  #bestBranch(branches: Rules[], writer: readonly Part[], types: string[]): Problems {
    let best: Problems | undefined
    for (const branch of branches) {
      const own = { type: typesOf(partsOf([branch])) }
      if (!types.some((type) => allows(own, type))) continue
      const problems = this.#all(branch, writer)
      if (problems.length === 0) return []
      if (best === undefined || problems.length < best.length) best = problems
    }
    return best ?? problem(`the reader's union lacks the writer's type ${types.join(', ')}`)
  }

  #accepts(part: Part, value: unknown): boolean {
    if (isUnion(part)) return part.some((one) => this.#accepts(one, value))
    const validator = this.#validators.get(part) ?? validatorOf(part)
    this.#validators.set(part, validator)
    return validator(value, 0) === undefined
  }

  #idOf(part: Part): string {
    if (isUnion(part)) return `(${part.map((one) => this.#idOf(one)).join()})`
    if (!this.#ids.has(part)) this.#ids.set(part, this.#ids.size)
    return String(this.#ids.get(part))
  }
}
