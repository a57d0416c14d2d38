// Forges every length, count and size in every request and version: -2, 2^31 - 1, more than
// remains. Lengths are not located: each byte in turn is treated as the start of one. Decoding must
// refuse or continue; allocating the claimed size would end this process.

import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import { expect, it } from 'vitest'
import { allMessages, loadVectors, type Vector } from '../../../support/vectors.ts'

/** 16 and 32 bits, and unsigned varints; a claim of 2^15 - 1 is more than any vector has. */
const claims = ['fffe', '7fff', 'fffffffe', '7fffffff', 'ffffffff07', 'ffffffffff'].map((hex) =>
  Buffer.from(hex, 'hex'),
)
/** Longer vectors repeat what shorter ones have. */
const vectorBytesMax = 100

it('no claimed length makes a decoder allocate, or throw anything but its own error', () => {
  const schemas = allMessages()
  let [refused, decoded] = [0, 0]
  for (const { message, version, bytes } of oldestAndNewest()) {
    const schema = schemas.get(message)
    // APIs that are not served have no schema.
    if (schema === undefined) continue
    for (let at = 0; at < bytes.length; at++) {
      for (const claim of claims) {
        const forged = Buffer.from(bytes)
        claim.copy(forged, at)
        try {
          schema.decode(new Reader(forged), version)
          decoded++
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error
          refused++
        }
      }
    }
  }
  expect(Math.min(refused, decoded)).toBeGreaterThan(10_000)
})

/**
 * Each request's oldest and newest version, to cover both length encodings. Among several vectors
 * the longest is used, as it has the most lengths.
 */
function oldestAndNewest(): Vector[] {
  const chosen = new Map<string, { oldest: Vector; newest: Vector }>()
  for (const vector of loadVectors().vectors) {
    const isShort = vector.bytes.length <= vectorBytesMax
    if (!vector.message.endsWith('Request') || !isShort) continue
    const { oldest = vector, newest = vector } = chosen.get(vector.message) ?? {}
    const isLonger = (other: Vector) =>
      vector.version === other.version && vector.bytes.length > other.bytes.length
    chosen.set(vector.message, {
      oldest: vector.version < oldest.version || isLonger(oldest) ? vector : oldest,
      newest: vector.version > newest.version || isLonger(newest) ? vector : newest,
    })
  }
  return [...chosen.values()].flatMap(({ oldest, newest }) => [oldest, newest])
}
