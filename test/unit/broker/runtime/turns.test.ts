// Turns: bursts of many connections never hold the event loop for much longer than one turn.

import { isTurnOver, nextTurn, turnMs } from '@samsa/broker/runtime/turns'
import { beforeEach, expect, it, vi } from 'vitest'
import { turns } from '../../../support/turns.ts'

let nowMs = 0

beforeEach(async () => {
  await turns(2)
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
})

it('spreads the bursts of all connections over iterations, and serves them in turn', async () => {
  const requestMs = 4
  const order: number[] = []
  const burst = async (connection: number) => {
    await nextTurn()
    for (let request = 0; request < 20; request++) {
      nowMs += requestMs
      order.push(connection)
      if (isTurnOver()) await nextTurn()
    }
  }
  const all = Promise.all(Array.from({ length: 30 }, (_, connection) => burst(connection)))
  let longestMs = 0
  while (order.length < 30 * 20) {
    const beforeMs = nowMs
    await turns(1)
    longestMs = Math.max(longestMs, nowMs - beforeMs)
  }
  await all
  expect(longestMs).toBeLessThan(turnMs + requestMs)
  const secondTurnOfFirst = order.indexOf(0, order.indexOf(1))
  expect(new Set(order.slice(0, secondTurnOfFirst)).size).toBe(30)
})

it('gives all connections whose work is short their turn in one iteration', async () => {
  let served = 0
  for (let connection = 0; connection < 1000; connection++) void nextTurn().then(() => served++)
  await turns(1)
  expect(served).toBe(1000)
})

it('does not count the time between iterations', async () => {
  expect(isTurnOver()).toBe(false)
  nowMs += turnMs
  expect(isTurnOver()).toBe(true)
  await turns(1)
  nowMs += 10 * turnMs
  expect(isTurnOver()).toBe(false)
})
