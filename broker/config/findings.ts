// What is found out about a configuration while it is read. Problems are collected, not thrown, so
// that all of them can be told at once.

import { visible } from '@samsa/base/text'
import { nameCharsMax } from './limits.ts'
import { ConfigError } from './value.ts'

export interface Finding {
  /** A key, a variable or a line; null if it is about several. */
  readonly name: string | null
  /** `passed over`: it is no config in Kafka 4 either. */
  readonly verdict: 'works' | 'warning' | 'no effect' | 'passed over' | 'refused'
  /** Never has the value of a secret. */
  readonly message: string
}

export class Findings {
  readonly all: Finding[] = []

  add(name: string | null, verdict: Finding['verdict'], message = ''): void {
    this.all.push({ name: name === null ? null : shownName(name), verdict, message })
  }

  /** Returns undefined if `read` throws a ConfigError, which then refuses `name`. */
  attempt<T>(name: string | null, read: () => T): T | undefined {
    try {
      return read()
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error
      this.add(name, 'refused', error.message)
      return undefined
    }
  }

  /** The reasons why a node does not start. */
  get problems(): string[] {
    return [...new Set(this.#having('refused').map(({ message }) => message))]
  }

  /** The lines for the log of a node that starts. */
  get warnings(): string[] {
    const lines = this.#having('warning', 'no effect').map(({ message }) => message)
    const names = this.#having('passed over').map(({ name }) => name)
    if (names.length === 0) return lines
    return [...lines, `Unknown to Kafka 4, so it has no effect here: ${names.join(', ')}`]
  }

  /** Without repetitions. A problem that begins with a key counts as that key's verdict. */
  byName(): Finding[] {
    const names = new Set(this.all.map(({ name }) => name))
    const named = this.all.map((one) => {
      const [start = ''] = one.message.split(/[ =:]/, 1)
      return one.name === null && names.has(start) ? { ...one, name: start } : one
    })
    const refused = new Set(named.filter((one) => one.verdict === 'refused').map((one) => one.name))
    const kept = named.filter(
      ({ name, verdict }) => name === null || verdict === 'refused' || !refused.has(name),
    )
    return [...new Map(kept.map((one) => [JSON.stringify(one), one])).values()]
  }

  #having(...verdicts: Finding['verdict'][]): Finding[] {
    return this.all.filter(({ verdict }) => verdicts.includes(verdict))
  }
}

export function shownName(name: string): string {
  return visible(name.length > nameCharsMax ? `${name.slice(0, nameCharsMax)}...` : name)
}
