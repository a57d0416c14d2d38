// The content of a journal: what is read back when it is whole, torn, damaged or another's.

import { decodeJournal, encodeGroup } from '@samsa/broker/disk/journal/journal-format'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const entry = fc.record({
  name: fc.string({ unit: 'grapheme' }),
  position: fc.integer({ min: 0, max: 2 ** 40 }),
  bytes: fc.uint8Array().map((bytes) => Buffer.from(bytes)),
})
const someGroups = fc.array(fc.array(entry, { minLength: 1 }), { minLength: 1, maxLength: 4 })

it('returns its own entries, and none of another journal', async () => {
  await fc.assert(
    fc.property(someGroups, (groups) => {
      const content = Buffer.concat(groups.map((group) => encodeGroup('own', group)))
      expect(decodeJournal('own', content)).toEqual({ entries: groups.flat(), isDamaged: false })
      expect(decodeJournal('other', content)).toEqual({ entries: [], isDamaged: false })
    }),
  )
})

it('leaves out a changed group, and calls it damage unless it is the last', async () => {
  await fc.assert(
    fc.property(someGroups, fc.nat(), fc.nat(23), fc.nat(7), (groups, number, at, bit) => {
      const index = number % groups.length
      const encoded = groups.map((group) => encodeGroup('own', group))
      const changed = encoded[index]
      changed?.writeUInt8(changed.readUInt8(at) ^ (1 << bit), at)
      expect(decodeJournal('own', Buffer.concat(encoded))).toEqual({
        entries: groups.toSpliced(index, 1).flat(),
        isDamaged: index < groups.length - 1,
      })
    }),
  )
})
