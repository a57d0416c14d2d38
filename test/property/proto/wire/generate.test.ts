// Generated codecs against the interpreter, in every version of every message: the same values,
// bytes, errors and pauses, also for damaged bytes and wrong values. FC_RUNS sets the number of
// runs for each version.

import { deepStrictEqual } from 'node:assert'
import { Reader } from '@samsa/proto/wire/reader'
import { structCodec } from '@samsa/proto/wire/struct'
import type { Codec, Generation, Steps } from '@samsa/proto/wire/type'
import { Writer } from '@samsa/proto/wire/writer'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { damaged, damages } from '../../../support/damaged-bytes.ts'
import { allMessages, loadVectors } from '../../../support/vectors.ts'

type AnyCodec = Required<Codec<unknown, unknown>>

const numRuns = Number(process.env.FC_RUNS ?? 40)
const vectors = Map.groupBy(loadVectors().vectors, ({ message }) => message)

const subjects = [...allMessages().values()].flatMap((message) => {
  const { name, versions, fields, flexibleSince } = message
  const ofMessage = vectors.get(name) ?? []
  // Values of all versions, so that some have fields that the version under test lacks.
  const values = ofMessage.map(({ bytes, version }) => message.decode(new Reader(bytes), version))
  return Array.from({ length: versions.max - versions.min + 1 }, (_, index) => {
    const version = versions.min + index
    const label = `${name}-v${version}`
    const context = { version, flexible: version >= flexibleSince }
    const inputs = ofMessage.filter((vector) => vector.version === version).map((v) => v.bytes)
    const interpreter = structCodec(fields, context) as AnyCodec
    const generate = (direction: Generation['direction']) => {
      const codec = structCodec(fields, { ...context, generate: { direction, label } })
      expect(String(codec[direction]), label).not.toBe(String(interpreter[direction]))
      return codec as AnyCodec
    }
    return { label, inputs, values, interpreter, generate }
  })
})

function outcomeOf(work: () => unknown): { value?: unknown; error?: string } {
  try {
    return { value: work() }
  } catch (error) {
    return { error: String(error) }
  }
}

function withPauses(steps: Steps<unknown>) {
  for (let pauses = 0; ; pauses++) {
    const step = steps.next()
    if (step.done === true) return { pauses, result: step.value }
  }
}

interface Limits {
  readonly elementsMax?: number | undefined
  readonly textBytesMax?: number | undefined
}

function reading(codec: AnyCodec, bytes: Buffer, { elementsMax, textBytesMax }: Limits) {
  const open = () => new Reader(bytes, 0, bytes.length, elementsMax, textBytesMax)
  const reader = open()
  const atOnce = outcomeOf(() => codec.read(reader))
  const inSteps = outcomeOf(() => withPauses(codec.readInSteps(open())))
  return { atOnce, inSteps, position: reader.position }
}

function writing(codec: AnyCodec, value: unknown) {
  const written = (write: (writer: Writer) => unknown) =>
    outcomeOf(() => {
      const writer = new Writer()
      return { steps: write(writer), chunks: writer.finishParts() }
    })
  return {
    atOnce: written((writer) => codec.write(writer, value)),
    inSteps: written((writer) => withPauses(codec.writeInSteps(writer, value))),
  }
}

/** A copy of `value` in which the part at the end of `path` is replaced. */
function replaced(value: unknown, path: readonly number[], replacement: unknown): unknown {
  const [step, ...rest] = path
  const isLeaf = typeof value !== 'object' || value === null || Buffer.isBuffer(value)
  if (step === undefined || isLeaf) return replacement
  const entries = Object.entries(value)
  const entry = entries[step % entries.length]
  if (entry === undefined) return replacement
  const copy = Array.isArray(value) ? [...value] : { ...value }
  return Object.assign(copy, { [entry[0]]: replaced(entry[1], rest, replacement) })
}

const limits = fc.record(
  { elementsMax: fc.nat(12), textBytesMax: fc.nat(40) },
  { requiredKeys: [] },
)
const changes = fc.record({
  path: fc.array(fc.nat(1000), { minLength: 1, maxLength: 6 }),
  replacement: fc.oneof(
    fc.constantFrom(undefined, null),
    fc.constantFrom<unknown>(0, -1, 2 ** 40, 0.5, 1n, '', 'text', [], [{}], {}),
  ),
})

describe('generated code', { timeout: 120_000 }, () => {
  it('reads intact and damaged bytes as the interpreter does, within the same limits', async () => {
    const counts = { decoded: 0, refused: 0 }
    for (const { label, inputs, interpreter, generate } of subjects) {
      const codec = generate('read')
      const compare = (bytes: Buffer, within: Limits) => {
        const expected = reading(interpreter, bytes, within)
        deepStrictEqual({ label, ...reading(codec, bytes, within) }, { label, ...expected })
        counts[expected.atOnce.error === undefined ? 'decoded' : 'refused']++
      }
      for (const bytes of inputs) compare(bytes, {})
      const list = fc.array(damages, { maxLength: 3 })
      await fc.assert(
        fc.property(fc.constantFrom(...inputs), list, limits, (bytes, chosen, within) =>
          compare(chosen.reduce(damaged, bytes), within),
        ),
        { numRuns },
      )
    }
    expect(Math.min(counts.decoded, counts.refused)).toBeGreaterThan(subjects.length * 4)
  })

  it('writes right and wrong values as the interpreter does', async () => {
    const counts = { encoded: 0, refused: 0 }
    for (const { label, values, interpreter, generate } of subjects) {
      const codec = generate('write')
      const compare = (value: unknown) => {
        const expected = writing(interpreter, value)
        deepStrictEqual({ label, ...writing(codec, value) }, { label, ...expected })
        counts[expected.atOnce.error === undefined ? 'encoded' : 'refused']++
      }
      for (const value of values) compare(value)
      await fc.assert(
        fc.property(fc.constantFrom(...values), changes, (value, { path, replacement }) =>
          compare(replaced(value, path, replacement)),
        ),
        { numRuns },
      )
    }
    expect(Math.min(counts.encoded, counts.refused)).toBeGreaterThan(subjects.length * 4)
  })
})
