// Finds the known word that is closest to a mistyped one.

import { editDistance } from '@samsa/base/edit-distance'

const distanceMax = 3

/** Returns the closest candidate, whatever its case; undefined when none is close enough. */
export function nearest(word: string, candidates: readonly string[]): string | undefined {
  let best: string | undefined
  let bestDistance = Math.min(distanceMax, Math.ceil(word.length / 2), word.length - 1) + 1
  for (const candidate of candidates) {
    if (Math.abs(candidate.length - word.length) >= bestDistance) continue
    const distance = editDistance(word.toLowerCase(), candidate.toLowerCase())
    if (distance < bestDistance) {
      best = candidate
      bestDistance = distance
    }
  }
  return best
}
