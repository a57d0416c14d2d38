// The bench's options for a comparison with another checkout.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { parseOptions } from '../../../bench/options.ts'

it('compares with a baseline once it is built, and names the fix until then', () => {
  const checkout = mkdtempSync(join(tmpdir(), 'samsa-baseline-'))
  onTestFinished(() => rmSync(checkout, { recursive: true }))
  expect(() => parseOptions(['--systems', 'kafka,baseline'])).toThrow('need --baseline DIR')
  expect(() => parseOptions(['--baseline', checkout])).toThrow('run npm run build in')
  const baselineMain = join(checkout, 'dist/cli/main.js')
  mkdirSync(join(baselineMain, '..'), { recursive: true })
  writeFileSync(baselineMain, '')
  expect(parseOptions(['--baseline', checkout])).toMatchObject({
    systems: ['samsa', 'baseline'],
    baselineMain,
  })
})
