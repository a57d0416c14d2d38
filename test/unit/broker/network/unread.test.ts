// Who waits for the memory of unread bytes, and who is cut off.

import type { Duplex } from 'node:stream'
import { responseTakenMaxMs, unreadCheckMs, unreadStalledMs } from '@samsa/broker/network/limits'
import { UnreadBudget } from '@samsa/broker/network/unread'
import { expect, it, vi } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'
import { turns } from '../../../support/turns.ts'

const MiB = 1024 * 1024

/** It is short of memory from 6 MiB on. */
function start() {
  const time = new FakeTime()
  const budget = new UnreadBudget(9 * MiB, time)
  const client = (heldBytes = 0, isBusy = false) => {
    const handle = { bytesWritten: heldBytes, writeQueueSize: heldBytes }
    const socket = { _handle: handle } as unknown as Duplex
    const holder = { socket, evict: vi.fn(), onRoom: vi.fn(), isBusy: () => isBusy }
    const unread = budget.open(holder)
    if (heldBytes > 0) unread.hold(heldBytes)
    return { ...holder, handle, unread }
  }
  return { time, budget, client }
}

it('cuts off nobody while there is memory, however long they do not read', () => {
  const { time, client } = start()
  const stalled = client(5 * MiB)
  time.advance(10 * responseTakenMaxMs)
  expect([stalled.evict.mock.calls.length, client().unread.admits(MiB)]).toEqual([0, true])
})

it('keeps a reserve for small deliveries', () => {
  const { client } = start()
  client(6 * MiB)
  expect([client().unread.admits(MiB), client().unread.admits(100)]).toEqual([false, true])
  client(3 * MiB)
  expect(client().unread.admits(100)).toBe(false)
})

it('cuts off the largest of those that read nothing, and no more than it must', () => {
  const { time, budget, client } = start()
  const all = [client(MiB), client(4 * MiB), client(2 * MiB)]
  time.advance(unreadStalledMs)
  expect(budget.evictedCount).toBe(0)
  time.advance(unreadCheckMs)
  expect(all.map(({ evict }) => evict.mock.calls.length)).toEqual([0, 1, 0])
  expect(budget.usedBytes).toBe(3 * MiB)
})

it('spares one that reads a large response slowly, but not for ever', () => {
  const { time, client } = start()
  const slow = client(7 * MiB)
  let passedMs = 0
  for (; slow.evict.mock.calls.length === 0; passedMs += unreadCheckMs) {
    slow.handle.writeQueueSize -= 1_000
    time.advance(unreadCheckMs)
  }
  expect(passedMs).toBe(responseTakenMaxMs + unreadCheckMs)
})

it('spares workers with messages to work on, also while others of them wait', () => {
  const { time, budget, client } = start()
  const holders = [client(4 * MiB, true), client(3 * MiB, true)]
  for (const { unread } of holders) expect(unread.admits()).toBe(false)
  time.advance(10 * responseTakenMaxMs)
  expect(client(0, true).unread.admits(MiB)).toBe(false)
  time.advance(responseTakenMaxMs - unreadCheckMs)
  expect(budget.evictedCount).toBe(0)
  // It may wait for a whole batch before it acknowledges.
  time.advance(unreadCheckMs)
  expect(holders.map(({ evict }) => evict.mock.calls.length)).toEqual([1, 0])
})

it('cuts off workers for a client that has nothing, even if that has left, but others first', () => {
  const { time, client } = start()
  const [worker, other] = [client(6 * MiB, true), client(MiB)]
  time.advance(2 * unreadStalledMs)
  expect([worker, other].map(({ evict }) => evict.mock.calls.length)).toEqual([0, 1])
  const request = client().unread
  expect(request.admits(MiB)).toBe(false)
  request.close()
  time.advance(unreadCheckMs)
  expect(worker.evict).toHaveBeenCalledOnce()
})

it('cuts off workers when the reserve is used up, too', () => {
  const { time, budget, client } = start()
  client(9 * MiB, true)
  time.advance(2 * unreadStalledMs)
  expect(budget.evictedCount).toBe(1)
})

it('does not count a stall of the node', () => {
  const { time, budget, client } = start()
  client(7 * MiB)
  time.stall(10 * unreadStalledMs)
  time.advance(unreadCheckMs)
  expect(budget.evictedCount).toBe(0)
})

it('wakes as many as will fit, in their order, and the others later', async () => {
  const { time, client } = start()
  const first = client(6 * MiB)
  const waiting = [client(), client(), client()]
  for (const { unread } of waiting) unread.admits(4 * MiB)
  const woken = () => waiting.map(({ onRoom }) => onRoom.mock.calls.length)
  first.unread.release(6 * MiB)
  await turns(1)
  expect(woken()).toEqual([1, 1, 0])
  time.advance(unreadCheckMs)
  expect(woken()).toEqual([1, 1, 1])
})

it('counts a buffer that goes to many once, until the last has read it or left', () => {
  const { budget, client } = start()
  const buffer = Buffer.alloc(MiB)
  const [reads, leaves] = [client(10).unread, client(10).unread]
  for (const unread of [reads, leaves]) unread.hold(MiB, buffer)
  expect(budget.usedBytes).toBe(MiB + 20)
  reads.release(MiB + 10, 1)
  expect(budget.usedBytes).toBe(MiB + 10)
  leaves.close()
  leaves.release(MiB + 10, 1)
  expect(budget.usedBytes).toBe(0)
})
