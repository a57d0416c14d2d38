// Topic names with wildcards: `*` is any text, `?` one character. Neither can be part of a name.

import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'

const wildcard = /[*?]/

interface MatchOptions {
  readonly mayMatchNone?: boolean
}

export function isPattern(name: string): boolean {
  return wildcard.test(name)
}

/**
 * The names as given, and in place of each pattern the topics that match it, in alphabetical order.
 * Topics that begin with `__` match only patterns that begin with `__`.
 */
export async function expandTopics(
  cluster: Cluster,
  names: readonly string[],
  options: MatchOptions = {},
): Promise<string[]> {
  if (!names.some(isPattern)) return [...names]
  const all = await cluster.retrying(() => cluster.refresh(null))
  return matchingNames(
    names,
    all.map(({ name }) => name),
    options,
  )
}

export function matchingNames(
  names: readonly string[],
  all: readonly string[],
  { mayMatchNone = false }: MatchOptions = {},
): string[] {
  const found = names.flatMap((name) => {
    if (!isPattern(name)) return [name]
    const matches = all.filter((one) => isShownTo(name, one) && matchesPattern(one, name)).sort()
    if (matches.length > 0 || mayMatchNone) return matches
    const hint = /\.\*|[\^$[+|]/.test(name)
      ? '; in a pattern * is any text, ? one character, and all else itself'
      : ''
    throw new ClientError(`no topic matches '${name}'${hint}`)
  })
  return [...new Set(found)]
}

function isShownTo(pattern: string, name: string): boolean {
  return !name.startsWith('__') || pattern.startsWith('__')
}

/** In time proportional to the product of the lengths, whatever the pattern. */
export function matchesPattern(name: string, pattern: string): boolean {
  let at = 0
  let patternAt = 0
  // Backtracking point: on a mismatch after the last `*`, retry one character further.
  let starAt = -1
  let retryAt = 0
  while (at < name.length) {
    const regex = pattern[patternAt]
    if (regex === '*') {
      starAt = patternAt++
      retryAt = at
    } else if (regex === '?' || regex === name[at]) {
      at++
      patternAt++
    } else if (starAt >= 0) {
      patternAt = starAt + 1
      at = ++retryAt
    } else {
      return false
    }
  }
  return /^\**$/.test(pattern.slice(patternAt))
}
