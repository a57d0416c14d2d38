// When the validation of records asks the registry, and what it does without an answer.

import {
  KnownSchemas,
  knownCharsMax,
  knownForMs,
  lookUpMsMax,
} from '@samsa/broker/features/schemas/validation/known-schemas'
import { expect, it, vi } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'

const found = { subjects: ['a'] }

async function knowingOne() {
  const time = new FakeTime()
  const schemas = vi.fn().mockResolvedValue(found)
  const known = new KnownSchemas({ schemas, clock: time, timers: time })
  await known.find(1)
  return { time, schemas, known }
}

it('notices a deletion after a while', async () => {
  const { time, schemas, known } = await knowingOne()
  schemas.mockResolvedValue(null)
  expect(await known.find(1, 'a')).toBe(found)
  time.advance(knownForMs)
  expect([await known.find(1, 'a'), await known.find(1, 'a')]).toEqual([null, null])
})

it('waits once for a silent registry, and goes on with what it knows', async () => {
  const { time, schemas, known } = await knowingOne()
  const response = Promise.withResolvers()
  schemas.mockReturnValue(response.promise)
  const asked = known.find(2)
  time.advance(lookUpMsMax + knownForMs)
  await expect(asked).rejects.toThrow('in time')
  await expect(known.find(1, 'b')).rejects.toThrow('in time')
  expect(await known.find(1, 'a')).toBe(found)
  response.resolve(found)
  await expect.poll(() => known.find(3)).toBe(found)
})

it('forgets the oldest schema at its limit', async () => {
  const { schemas, known } = await knowingOne()
  schemas.mockResolvedValueOnce({ subjects: ['x'.repeat(knownCharsMax)] })
  await known.find(2)
  await known.find(1)
  expect(schemas).toHaveBeenCalledTimes(3)
})
