// Damaged messages: golden vectors with bytes changed, removed, inserted and repeated. Anything
// that still decodes must round-trip; everything else must throw a DecodeError. FC_RUNS sets the
// number of runs; a failure prints its seed.

import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { damaged, damages } from '../../../support/damaged-bytes.ts'
import { allMessages, loadVectors, type Vector } from '../../../support/vectors.ts'

const messages = allMessages()
const vectors = loadVectors().vectors.filter(({ message }) => messages.has(message))

/** Decodes and, on success, checks that the value round-trips. */
function decodeOrRefuse({ message: name, version }: Vector, bytes: Buffer): 'decoded' | 'refused' {
  const message = messages.get(name)
  if (message === undefined) throw new Error(`no schema of ${name}`)
  let value: unknown
  try {
    value = message.decode(new Reader(bytes), version)
  } catch (error) {
    expect(error, `${name} v${version} of ${bytes.toString('hex')}`).toBeInstanceOf(DecodeError)
    return 'refused'
  }
  const what = `${name} v${version} of ${bytes.toString('hex')}`
  const writer = new Writer()
  message.encode(writer, value, version)
  const encoded = writer.toBuffer()
  expect(message.decode(new Reader(encoded), version), what).toEqual(value)
  const stepped = new Writer()
  allOf(message.encodeInSteps(stepped, value, version))
  expect(stepped.toBuffer().equals(encoded), `${what}, in steps`).toBe(true)
  expect(allOf(message.decodeInSteps(new Reader(encoded), version)), what).toEqual(value)
  return 'decoded'
}

function allOf<Result>(steps: Generator<void, Result, void>): Result {
  let step = steps.next()
  while (step.done !== true) step = steps.next()
  return step.value
}

const numRuns = Number(process.env.FC_RUNS ?? 20_000)

describe('any message', () => {
  it('decodes damaged bytes to a value that round-trips, or throws DecodeError', async () => {
    const outcomes = { decoded: 0, refused: 0 }
    await fc.assert(
      fc.property(
        fc.constantFrom(...vectors),
        fc.array(damages, { minLength: 1, maxLength: 4 }),
        (vector, list) => {
          outcomes[decodeOrRefuse(vector, list.reduce(damaged, vector.bytes))]++
        },
      ),
      { numRuns },
    )
    // Both outcomes must occur, or the damage is too light or too heavy to test anything.
    expect(outcomes.decoded).toBeGreaterThan(numRuns / 20)
    expect(outcomes.refused).toBeGreaterThan(numRuns / 20)
  })

  it('decodes random bytes to a value that round-trips, or throws DecodeError', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...vectors),
        fc.uint8Array({ maxLength: 300 }),
        (vector, bytes) => {
          decodeOrRefuse(vector, Buffer.from(bytes))
        },
      ),
      { numRuns },
    )
  })
})
