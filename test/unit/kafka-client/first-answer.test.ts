// Which candidate is asked when others are silent or fail.

import { firstAnswer } from '@samsa/kafka-client/first-answer'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'

beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
})

const options = { silenceMs: 500, mayAskNext: (error: unknown) => error !== 'final' }
const silent = () => new Promise<string>(() => {})

/** `answers` is the behaviour of each candidate; `asked` records which ones were asked. */
function ask(answers: readonly (() => Promise<string>)[]) {
  const asked: number[] = []
  const answer = firstAnswer(
    [...answers.keys()],
    async (index) => {
      asked.push(index)
      return await (answers[index] ?? silent)()
    },
    options,
  )
  answer.catch(() => undefined)
  return { asked, answer }
}

describe('firstAnswer', () => {
  it('asks no other candidate if the first answers in time', async () => {
    const { asked, answer } = ask([async () => 'a', async () => 'b'])
    expect(await answer).toBe('a')
    await vi.advanceTimersByTimeAsync(5_000)
    expect(asked).toEqual([0])
  })

  it('asks the next candidate after a timeout, and at once after a failure', async () => {
    const { asked, answer } = ask([silent, () => Promise.reject(new Error('b')), async () => 'c'])
    await vi.advanceTimersByTimeAsync(499)
    expect(asked).toEqual([0])
    await vi.advanceTimersByTimeAsync(1)
    expect(await answer).toBe('c')
    expect(asked).toEqual([0, 1, 2])
  })

  it('takes an answer that comes after others were asked', async () => {
    const late = () => new Promise<string>((resolve) => setTimeout(resolve, 700, 'late'))
    const { answer } = ask([late, silent])
    await vi.advanceTimersByTimeAsync(700)
    expect(await answer).toBe('late')
  })

  it('fails with the last error, or at once with a non-retriable one', async () => {
    const fails = (error: unknown) => () => Promise.reject(error)
    await expect(ask([fails('a'), fails('b')]).answer).rejects.toBe('b')
    const { asked, answer } = ask([fails('final'), async () => 'b'])
    await expect(answer).rejects.toBe('final')
    expect(asked).toEqual([0])
  })
})
