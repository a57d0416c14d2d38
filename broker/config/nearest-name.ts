// Finds the broker config that a mistyped name was meant to be.

import { editDistance } from '@samsa/proto/edit-distance'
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
