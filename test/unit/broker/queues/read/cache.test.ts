// What a node keeps of its reads.

import { ReadCache, type Span } from '@samsa/broker/queues/read/cache'
import { cachedFraction, cachedMs } from '@samsa/broker/queues/read/limits'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'

const span = (from: number, to = from + 1, sizeBytes = 10) => ({ from, to, sizeBytes })

function start(bytesMax: number) {
  const time = new FakeTime()
  const [a, b]: [Span[], Span[]] = [[], []]
  return { time, a, b, cache: new ReadCache(time, bytesMax / cachedFraction) }
}

it('drops what was used longest ago, from any shelf', () => {
  const { cache, a, b } = start(20)
  cache.add(a, span(1))
  cache.add(b, span(0))
  cache.find(a, 1)
  cache.add(a, span(0))
  expect([a, b]).toEqual([[span(0), span(1)], []])
})

it('keeps a span that is larger than all its room, alone', () => {
  const { cache, a } = start(20)
  cache.add(a, span(0))
  cache.add(a, span(1, 2, 1_000))
  expect(a).toEqual([span(1, 2, 1_000)])
})

it('replaces spans by one that has their offsets, and finds none in a gap', () => {
  const { cache, a } = start(100)
  for (const one of [span(0), span(2), span(3), span(8), span(2, 6)]) cache.add(a, one)
  const found = [0, 1, 3, 6, 8].map((offset) => cache.find(a, offset))
  expect(found).toEqual([span(0), undefined, span(2, 6), undefined, span(8)])
  expect(cache.sizeBytes).toBe(30)
})

it('keeps nothing for long, however often it is used', () => {
  const { cache, a, time } = start(100)
  cache.add(a, span(0))
  time.advance(cachedMs - 1)
  expect(cache.find(a, 0)).toBeDefined()
  time.advance(1)
  expect([a, cache.sizeBytes]).toEqual([[], 0])
})
