// The spans of a partition's rules, and the names that they give.

import { closedSpansMax, removedRuleMs } from '@samsa/broker/features/mqtt/feed/limits'
import { isName, type Span, startOf } from '@samsa/broker/features/mqtt/feed/naming'
import { RuleHistory } from '@samsa/broker/features/mqtt/retained/rule-history'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'
import { turns } from '../../../../../support/turns.ts'

function start(first: readonly string[], stored?: readonly Span[]) {
  const time = new FakeTime()
  const state = { filters: first, end: 0, stored }
  const history: RuleHistory = new RuleHistory(stored, {
    filters: () => state.filters,
    end: async () => state.end,
    save: async () => {
      state.stored = JSON.parse(JSON.stringify(history.spans))
    },
    retry: (work) => work(),
    clock: time,
    timers: time,
  })
  const change = (end: number, ...filters: string[]) => {
    Object.assign(state, { end, filters })
    history.onRules()
    expect(history.current).toBeNull()
    return turns(1)
  }
  const naming = () => ({ origin: 2, spans: history.current ?? [] })
  const named = (key: string) =>
    [5, 15, 25, 35].filter((offset) => isName(naming(), 'site', key, offset))
  return { time, state, change, naming, named }
}

it('gives a rule the records from its addition until a while after its removal', async () => {
  const { time, state, change, named } = start(['a/#'])
  await change(0, 'a/#')
  await change(10, 'a/#', 'b/#')
  await change(20, 'a/#')
  expect([named('a/1'), named('b/1'), named('c')]).toEqual([[5, 15, 25, 35], [15, 25, 35], []])
  state.end = 30
  time.advance(removedRuleMs)
  await turns(1)
  expect(named('b/1')).toEqual([15, 25])
  const next = start(state.filters, state.stored)
  await next.change(40, 'a/#')
  expect(next.named('b/1')).toEqual([15, 25])
})

it('starts waiting subscriptions where their present rules began', async () => {
  const { change, naming } = start(['a', 'b'])
  await change(10, 'a')
  await change(20, 'a', 'b')
  await change(30, 'a', 'b', 'c')
  const startFor = (...wanted: string[]) => startOf(naming(), 'site', (one) => wanted.includes(one))
  expect([startFor('b'), startFor('c'), startFor('c', 'b')]).toEqual([20, 30, 20])
  expect([startFor('a'), startFor('site'), startFor('gone')]).toEqual([2, 2, 30])
})

it('remembers only so many rules', async () => {
  const { change, naming } = start(['a'])
  for (let count = 1; count < 2 * closedSpansMax; count++) {
    await change(count)
    await change(count, 'a')
  }
  expect(naming().spans).toHaveLength(closedSpansMax + 1)
})
