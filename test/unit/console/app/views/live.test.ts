// Live mode that is turned off and on.

import { follow, type Tail } from '@samsa/console/app/views/live'
import { expect, it, vi } from 'vitest'

const pageAt = (cursor: string) => {
  const offset = Number(cursor)
  const record = { partition: 0, offset, timestampMs: 0, key: null, value: null, headers: 0 }
  return { records: [record], cursor: String(offset + 1) }
}

/** Follows the tail, and turns live mode off while the third poll is under way. */
async function twoPolls(tail: Tail, shown: number[]): Promise<number> {
  const off = new AbortController()
  let polls = 0
  await follow(tail, {
    read: async (cursor) => {
      if (++polls === 3) off.abort()
      return pageAt(cursor)
    },
    pause: async () => undefined,
    onRecords: (added) => shown.push(...added.map(({ offset }) => offset)),
    onError: vi.fn(),
    signal: off.signal,
  })
  return polls
}

it('stops when it is turned off during a poll, and drops that answer', async () => {
  const shown: number[] = []
  expect(await twoPolls({ cursor: '0' }, shown)).toBe(3)
  expect(shown).toEqual([0, 1])
})

it('shows each record once when it is turned on again', async () => {
  const tail = { cursor: '0' }
  const shown: number[] = []
  await twoPolls(tail, shown)
  await twoPolls(tail, shown)
  expect(shown).toEqual([0, 1, 2, 3])
})
