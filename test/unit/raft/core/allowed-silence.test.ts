// The allowed silence grows after a mistake, is bounded, and shrinks again.

import { AllowedSilence } from '@samsa/raft/core/allowed-silence'
import { expect, it } from 'vitest'

const minutes = 60_000
const make = (usualMs = 1_000) => new AllowedSilence({ usualMs, maxMs: 8_000 })

it('doubles the silence that was misjudged, and halves every ten minutes', () => {
  const allowed = make()
  expect(allowed.recordFalseSuspicion(0, 3_000)).toBe(true)
  const after = [0, 10, 20, 30].map((count) => allowed.ms(count * minutes))
  expect(after).toEqual([6_000, 3_000, 1_500, 1_000])
  expect(allowed.grownMs(30 * minutes)).toBe(0)
})

it('has a limit, also for what another node says', () => {
  const [own, told, long] = [make(), make(), make(9_000)]
  own.recordFalseSuspicion(0, 7_000)
  told.adopt(0, 2 ** 32 - 1)
  long.recordFalseSuspicion(0, 12_000)
  expect([own.ms(0), told.ms(0), long.ms(0)]).toEqual([8_000, 8_000, 18_000])
})

it('learns nothing from an outage that is longer than the limit', () => {
  const allowed = make()
  expect(allowed.recordFalseSuspicion(0, 8_001)).toBe(false)
  expect(allowed.ms(0)).toBe(1_000)
})

it('stays up through silences that end in time, but does not begin to grow by them', () => {
  const allowed = make()
  allowed.silenceEnded(0, 900)
  expect(allowed.ms(0)).toBe(1_000)
  allowed.recordFalseSuspicion(0, 2_000)
  allowed.silenceEnded(9 * minutes, 2_000)
  expect(allowed.ms(9 * minutes)).toBe(4_000)
})

it('shrinks although nodes keep telling each other', () => {
  const [one, other] = [make(), make()]
  one.recordFalseSuspicion(0, 4_000)
  for (let nowMs = 0; nowMs <= 30 * minutes; nowMs += 1_000) {
    other.adopt(nowMs, one.grownMs(nowMs))
    one.adopt(nowMs, other.grownMs(nowMs))
  }
  expect([one.ms(30 * minutes), other.ms(30 * minutes)]).toEqual([1_000, 1_000])
})
