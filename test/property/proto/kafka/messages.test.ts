// Damaged messages: golden vectors with bytes changed, removed, inserted and repeated. Anything
// that still decodes must round-trip; everything else must throw a DecodeError. FC_RUNS sets the
// number of runs; a failure prints its seed.

import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { allMessages, loadVectors, type Vector } from '../../../support/vectors.ts'

const messages = allMessages()
const vectors = loadVectors().vectors.filter(({ message }) => messages.has(message))

type Damage =
  | { readonly kind: 'set'; readonly at: number; readonly byte: number }
  | { readonly kind: 'cut'; readonly at: number; readonly size: number }
  | { readonly kind: 'insert'; readonly at: number; readonly bytes: Uint8Array }
  | { readonly kind: 'repeat'; readonly at: number; readonly size: number }

const at = fc.nat(1_000_000)
const hostileByte = fc.oneof(fc.constantFrom(0, 1, 2, 0x7f, 0x80, 0xff), fc.nat(255))
const damages: fc.Arbitrary<Damage> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('set'), at, byte: hostileByte }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('cut'), at, size: fc.nat(20) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('insert'),
      at,
      bytes: fc.uint8Array({ maxLength: 8 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('repeat'), at, size: fc.nat(40) }) },
)

function damaged(original: Buffer, damage: Damage): Buffer {
  const position = original.length === 0 ? 0 : damage.at % original.length
  const before = original.subarray(0, position)
  switch (damage.kind) {
    case 'set': {
      const changed = Buffer.from(original)
      if (changed.length > 0) changed[position] = damage.byte
      return changed
    }
    case 'cut':
      return Buffer.concat([before, original.subarray(position + damage.size)])
    case 'insert':
      return Buffer.concat([before, damage.bytes, original.subarray(position)])
    case 'repeat': {
      const repeated = original.subarray(position, position + damage.size)
      return Buffer.concat([before, repeated, original.subarray(position)])
    }
    default:
      damage satisfies never
      return original
  }
}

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
  it('decodes damaged bytes to a value that round-trips, or throws DecodeError', () => {
    const outcomes = { decoded: 0, refused: 0 }
    fc.assert(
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

  it('decodes random bytes to a value that round-trips, or throws DecodeError', () => {
    fc.assert(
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
