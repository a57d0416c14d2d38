// The minimizer shrinks a failing input and terminates.

import { expect, it } from 'vitest'
import { minimize } from './engine/minimize.ts'
import { inputBytesMax } from './engine/target.ts'

it('removes the bytes that the failure does not need, and zeroes those it can', async () => {
  const input = Buffer.from('some bytes, an x, and more of them')
  const smallest = await minimize(input, async (one) => one.includes('x') && one.length > 1)
  expect(smallest).toHaveLength(2)
  expect(smallest.filter((byte) => byte !== 0)).toEqual(Buffer.from('x'))
})

it('gives up on a large input that cannot be shrunk', async () => {
  const input = Buffer.alloc(inputBytesMax, 1)
  let tries = 0
  const smallest = await minimize(input, async (one) => {
    tries++
    return one === input
  })
  expect(smallest).toBe(input)
  expect(tries).toBeLessThan(10_000)
})
