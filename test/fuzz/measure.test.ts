// A violated guarantee always fails an input; its cost does only with SAMSA_TEST_FIGURES=check.

import { afterEach, expect, it, vi } from 'vitest'
import { judge } from './engine/measure.ts'
import { BrokenPromiseError, type OpenTarget } from './engine/target.ts'

const input = Buffer.alloc(1)
const alwaysExceeded = { cpuMsMax: -1, memoryBytesMax: -1 }

function targetOf(run: () => void): OpenTarget {
  return { make: () => input, run, close: () => Promise.resolve() }
}

afterEach(() => {
  vi.unstubAllEnvs()
})

it('fails an input for its cost only with SAMSA_TEST_FIGURES=check', async () => {
  const target = targetOf(() => undefined)
  vi.stubEnv('SAMSA_TEST_FIGURES', undefined)
  await expect(judge(target, input, alwaysExceeded)).resolves.toHaveProperty('cpuMs')
  vi.stubEnv('SAMSA_TEST_FIGURES', 'check')
  await expect(judge(target, input, alwaysExceeded)).rejects.toThrow(BrokenPromiseError)
})

it('fails an input that throws, even without SAMSA_TEST_FIGURES=check', async () => {
  const target = targetOf(() => {
    throw new RangeError('out of bounds')
  })
  vi.stubEnv('SAMSA_TEST_FIGURES', undefined)
  await expect(judge(target, input, alwaysExceeded)).rejects.toThrow(RangeError)
})
