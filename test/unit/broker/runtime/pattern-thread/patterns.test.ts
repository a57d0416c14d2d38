// Patterns that clients send: what they match, and that no pattern stops the node or its thread.

import { PatternMatcher, patternCharsMax } from '@samsa/broker/runtime/pattern-thread/matcher'
import { Patterns } from '@samsa/broker/runtime/pattern-thread/patterns'
import { systemTimers } from '@samsa/broker/runtime/system-time'
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { expectFigure } from '../../../../support/conformance/figures.ts'

const patterns = new Patterns(systemTimers)
afterAll(() => patterns.close())

describe('patterns', () => {
  it('match whole strings only, in a list of 1,200', async () => {
    const texts = Array.from({ length: 1_200 }, (_, n) => `orders-${n}`)
    expect(await patterns.match('orders-11.', texts)).toEqual({
      problem: null,
      texts: Array.from({ length: 10 }, (_, n) => `orders-11${n}`),
    })
    expect(await patterns.match('orders', texts)).toEqual({ problem: null, texts: [] })
  })

  it('are refused if invalid or too long', async () => {
    expect((await patterns.match('(', [])).problem).toContain('missing closing )')
    const long = 'a'.repeat(patternCharsMax + 1)
    expect((await patterns.match(long, [])).problem).toBe('it has more than 32767 characters')
  })

  it('may be as long as librdkafka makes them of a thousand subscriptions', async () => {
    const pattern = Array.from({ length: 1_000 }, (_, n) => `(^orders-${n}-.*)`).join('|')
    const texts = ['orders-999-eu']
    expect(await patterns.match(pattern, [...texts, 'orders'])).toEqual({ problem: null, texts })
  }, 30_000)

  it('do not block the event loop, however slow they are', async () => {
    // A different text each time, so that no earlier result can be reused.
    const texts = Array.from({ length: 400 }, (_, n) => 'ab'.repeat(n % 120) + 'a'.repeat(n % 7))
    const matchHere = vi.spyOn(PatternMatcher.prototype, 'match')
    onTestFinished(() => matchHere.mockRestore())
    const before = performance.eventLoopUtilization()
    expect((await patterns.match('((a?b?){30}){30}c', texts)).texts).toEqual([])
    const { utilization } = performance.eventLoopUtilization(before)
    console.log(`the event loop was busy for ${(utilization * 100).toFixed(0)} % of a slow match`)
    expectFigure(utilization, 0.3, 'utilization of the event loop')
    expect((await patterns.match('a', ['a'])).texts).toEqual(['a'])
    expect(matchHere).not.toHaveBeenCalled()
  })

  it('are refused when they take too long', () => {
    let nowMs = 0
    const matcher = new PatternMatcher(() => (nowMs += 100))
    const texts = Array.from({ length: 100 }, () => 'a')
    const refused = { problem: 'it takes too long to match', matching: [] }
    expect(matcher.match({ pattern: 'a', texts })).toEqual(refused)
  })

  it('fail with an error, not as invalid, when the node stops', async () => {
    const stopping = new Patterns(systemTimers)
    const asked = stopping.match('a', ['a'])
    const refused = expect(asked).rejects.toThrow('this broker is stopping')
    await stopping.close()
    await refused
  })
})
