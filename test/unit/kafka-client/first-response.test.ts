// Which candidate is asked when others are silent or fail.

import { firstResponse } from '@samsa/kafka-client/first-response'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'

beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
})

const options = { silenceMs: 500, mayCallNext: (error: unknown) => error !== 'final' }
const silent = () => new Promise<string>(() => {})

/** `responses` is the behaviour of each candidate; `asked` records which ones were asked. */
function call(responses: readonly (() => Promise<string>)[]) {
  const asked: number[] = []
  const response = firstResponse(
    [...responses.keys()],
    async (index) => {
      asked.push(index)
      return await (responses[index] ?? silent)()
    },
    options,
  )
  response.catch(() => undefined)
  return { asked, response }
}

describe('firstAnswer', () => {
  it('asks no other candidate if the first answers in time', async () => {
    const { asked, response } = call([async () => 'a', async () => 'b'])
    expect(await response).toBe('a')
    await vi.advanceTimersByTimeAsync(5_000)
    expect(asked).toEqual([0])
  })

  it('asks the next candidate after a timeout, and at once after a failure', async () => {
    const { asked, response } = call([
      silent,
      () => Promise.reject(new Error('b')),
      async () => 'c',
    ])
    await vi.advanceTimersByTimeAsync(499)
    expect(asked).toEqual([0])
    await vi.advanceTimersByTimeAsync(1)
    expect(await response).toBe('c')
    expect(asked).toEqual([0, 1, 2])
  })

  it('takes an answer that comes after others were asked', async () => {
    const late = () => new Promise<string>((resolve) => setTimeout(resolve, 700, 'late'))
    const { response } = call([late, silent])
    await vi.advanceTimersByTimeAsync(700)
    expect(await response).toBe('late')
  })

  it('fails with the last error, or at once with a non-retriable one', async () => {
    const fails = (error: unknown) => () => Promise.reject(error)
    await expect(call([fails('a'), fails('b')]).response).rejects.toBe('b')
    const { asked, response } = call([fails('final'), async () => 'b'])
    await expect(response).rejects.toBe('final')
    expect(asked).toEqual([0])
  })
})
