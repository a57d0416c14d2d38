// Finds the broker config that a mistyped name was meant to be.

import type { ConfigTable } from './definition.ts'
import { nameCharsMax } from './limits.ts'

/** Whether at most two letters are wrong. */
export function isMistyped(brokerConfigs: ConfigTable, name: string): boolean {
  const isNear = (known: string) =>
    Math.abs(known.length - name.length) <= 2 && editDistance(name, known) <= 2
  return brokerConfigs.definitions.some((definition) => isNear(definition.name))
}

/** The known key with the smallest edit distance. */
export function nearestName(brokerConfigs: ConfigTable, text: string): string {
  const name = text.slice(0, nameCharsMax)
  let nearest = ''
  let fewest = Number.POSITIVE_INFINITY
  for (const definition of brokerConfigs.definitions) {
    if (definition.internal) continue
    const distance = editDistance(name, definition.name)
    if (distance < fewest) {
      fewest = distance
      nearest = definition.name
    }
  }
  return nearest
}

/** Levenshtein distance: letters to add, remove or change. */
function editDistance(from: string, to: string): number {
  let previous = Array.from({ length: to.length + 1 }, (_, index) => index)
  for (let row = 1; row <= from.length; row++) {
    const current = [row]
    for (let column = 1; column <= to.length; column++) {
      const change = from[row - 1] === to[column - 1] ? 0 : 1
      current.push(
        Math.min(
          (previous[column] ?? 0) + 1,
          (current[column - 1] ?? 0) + 1,
          (previous[column - 1] ?? 0) + change,
        ),
      )
    }
    previous = current
  }
  return previous[to.length] ?? 0
}
