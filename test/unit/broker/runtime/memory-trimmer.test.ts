// When a node returns freed memory to the system.

import { trimAfterBursts } from '@samsa/broker/runtime/memory-trimmer'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'

function started() {
  const time = new FakeTime()
  const node = { usedMb: 60, freedMb: 0, busy: 0, trims: 0 }
  const stop = trimAfterBursts(
    {
      otherBytes: () => (node.usedMb + node.freedMb) * 2 ** 20,
      busyFraction: () => node.busy,
      trim: () => Object.assign(node, { freedMb: 0, trims: node.trims + 1 }),
    },
    time,
  )
  return { time, node, stop }
}

it('trims once after a burst, and not during it', () => {
  const { time, node, stop } = started()
  Object.assign(node, { freedMb: 100, busy: 0.9 })
  time.advance(60_000)
  expect(node.trims).toBe(0)
  node.busy = 0.2
  time.advance(60_000)
  expect(node).toMatchObject({ freedMb: 0, trims: 1 })
  stop()
  expect(time.pending).toBe(0)
})

it('does not keep trimming memory that is in use, and notices when that is freed again', () => {
  const { time, node } = started()
  node.usedMb = 200
  time.advance(60_000)
  expect(node.trims).toBe(1)
  node.usedMb = 60
  time.advance(10_000)
  node.freedMb = 20
  time.advance(10_000)
  expect(node).toMatchObject({ freedMb: 0, trims: 2 })
})
