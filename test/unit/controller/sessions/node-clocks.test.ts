// The cluster time that the active controller, node 1, reports to the brokers.

import { NodeClocks } from '@samsa/controller/sessions/node-clocks'
import { expect, it } from 'vitest'

const trueMs = 1_700_000_000_000

/** Each node's time error, 100 ms after all nodes have reported. */
function errorsOf(offsetsMs: number[]): number[] {
  const clocks = new NodeClocks(1, 0)
  const at = (ms: number) => ({ monotonicMs: ms, wallMs: trueMs + (offsetsMs[0] ?? 0) + ms })
  for (const [index, ms] of offsetsMs.entries()) clocks.report(index + 1, trueMs + ms, 0)
  return offsetsMs.map((_, index) => clocks.referenceMs(index + 1, at(100)) - trueMs - 100)
}

it.each([3, 4, 5])('outvotes one wrong clock among %i, including its own', (count) => {
  const right = Array.from({ length: count }, () => 0)
  for (const wrong of right.keys()) {
    for (const ms of [-5_000, 5_000]) expect(errorsOf(right.with(wrong, ms))).toEqual(right)
  }
})

it("tells each of two nodes the other's time", () => {
  expect(errorsOf([5_000, 0])).toEqual([0, 5_000])
})

it('gives the local broker the local time only if no other node reported recently', () => {
  const clocks = new NodeClocks(1, 0)
  const at = (monotonicMs: number) => ({ monotonicMs, wallMs: trueMs })
  expect(clocks.referenceMs(1, at(100))).toBe(0)
  clocks.report(2, 500, 100)
  expect(clocks.referenceMs(1, at(200))).toBe(600)
  expect(clocks.referenceMs(1, at(20_000))).toBe(trueMs)
})
