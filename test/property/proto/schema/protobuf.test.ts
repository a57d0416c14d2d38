// No form of a Protobuf schema moves a message. test/conformance/schemas/protoc.test.ts gives the
// same files to protoc.

import { expect, it } from 'vitest'
import { Random } from '../../../simulation/shared/random.ts'
import { freshSeed } from '../../../support/fresh-seed.ts'
import { parseProto } from '../../../support/protobuf-samples.ts'
import { declaredIndexes, randomProto } from '../../../support/schemas/protobuf.ts'

it('keeps the indexes, the meaning and the compatibility of what it prints', () => {
  const random = new Random(freshSeed)
  for (let run = 0; run < 60; run++) {
    const text = randomProto(random)
    const original = parseProto(text)
    for (const given of [text, original.spelled(), original.serialize()]) {
      const schema = parseProto(given)
      for (const form of ['print', 'normalize'] as const) {
        const printed = schema[form]()
        const [again, what] = [parseProto(printed), `seed ${freshSeed}: ${given}\n${printed}`]
        expect(again[form](), what).toBe(printed)
        expect(again.meaning(), what).toBe(original.meaning())
        expect(again.indexes(), what).toEqual(schema.indexes())
        expect(again.indexes().counted, what).toBe(original.indexes().counted)
        expect(original.incompatibilities(again), what).toEqual([])
        const declared = Object.entries(declaredIndexes(given))
        const messages = Object.fromEntries(declared.filter(([name]) => !name.endsWith('Entry')))
        expect(declaredIndexes(printed), what).toMatchObject(messages)
      }
    }
  }
})
