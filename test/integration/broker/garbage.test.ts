// What V8 keeps of `process.nextTick` across a full collection. If the first test fails with a new
// Node, `keepTicksFast` is no longer needed.

import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'

/** Whether V8 has given up on the hidden class of the ticks, by its own feedback on `nextTick`. */
function areTicksSlow(start: string): boolean {
  const program = `
    import { setImmediate as turn } from 'node:timers/promises'
    import { keepTicksFast } from '@samsa/broker/runtime/garbage'
    async function tick() {
      for (let count = 0; count < 100; count++) process.nextTick(() => {})
      await turn()
      await turn()
    }
    ${start}
    await tick()
    gc({ type: 'major', flavor: 'last-resort' })
    await tick();
    %DebugPrint(process.nextTick)
  `
  const flags = ['--expose-gc', '--allow-natives-syntax', '--input-type=module']
  const output = String(execFileSync(process.execPath, [...flags, '--eval', program]))
  expect(output).toContain('DefineKeyedOwnPropertyInLiteral')
  return output.includes('DefineKeyedOwnPropertyInLiteral MEGAMORPHIC')
}

it('a full collection makes ticks slow', () => {
  expect(areTicksSlow('')).toBe(true)
})

it('keepTicksFast prevents that', () => {
  expect(areTicksSlow('keepTicksFast()')).toBe(false)
})
