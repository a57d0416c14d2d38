// Live mode that is turned off and on.

import { behindMax, follow, type Tail } from '@samsa/console/app/views/live'
import { expect, it, vi } from 'vitest'

const pageAt = (cursor: string) => {
  const offset = Number(cursor)
  const record = { partition: 0, offset, timestampMs: 0, key: null, value: null, headers: 0 }
  return {
    unread: [],
    records: [{ ...record, transaction: null }],
    cursor: String(offset + 1),
    behind: 0,
    damaged: [],
  }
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
    startOver: vi.fn(),
    pause: async () => undefined,
    onRecords: (added) => shown.push(...added.map(({ offset }) => offset)),
    onDamaged: vi.fn(),
    onUnread: vi.fn(),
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

it('clears an error when a later poll succeeds, and reports damaged batches', async () => {
  const off = new AbortController()
  const [onError, onDamaged] = [vi.fn(), vi.fn()]
  const error = new Error('no answer')
  const read = vi
    .fn()
    .mockRejectedValueOnce(error)
    .mockResolvedValueOnce({
      records: [],
      cursor: '1',
      behind: 0,
      unread: [],
      damaged: ['a bad checksum'],
    })
    .mockImplementation(async () => off.abort())
  const pause = async () => undefined
  const { signal } = off
  const unused = { startOver: vi.fn(), onRecords: vi.fn(), onUnread: vi.fn() }
  await follow({ cursor: '0' }, { ...unused, read, pause, onDamaged, onError, signal })
  expect(onError.mock.calls).toEqual([[error], [undefined]])
  expect(onDamaged.mock.calls).toEqual([[['a bad checksum']]])
})

/** The steps that live mode takes when successive polls report these `behind` values. */
async function stepsOf(...behind: number[]): Promise<string[]> {
  const off = new AbortController()
  const steps: string[] = []
  await follow(
    { cursor: '0' },
    {
      read: async (cursor) => {
        if (behind.length === 0) off.abort()
        return { ...pageAt(cursor), behind: behind.shift() ?? 0 }
      },
      startOver: async () => {
        steps.push('start over')
        return '900'
      },
      pause: async () => void steps.push('pause'),
      onRecords: ([record]) => steps.push(`record ${record?.offset}`),
      onDamaged: vi.fn(),
      onUnread: vi.fn(),
      onError: vi.fn(),
      signal: off.signal,
    },
  )
  return steps
}

it('catches up without a pause', async () => {
  expect(await stepsOf(behindMax, 1, 0)).toEqual(['record 0', 'record 1', 'record 2', 'pause'])
})

it('starts over with the newest records when it is too far behind', async () => {
  expect(await stepsOf(behindMax + 1, 0)).toEqual(['start over', 'pause', 'record 900', 'pause'])
})
