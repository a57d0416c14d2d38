// When short-lived memory is collected, and that the collection frees it.

import { YoungMemory } from '@samsa/broker/runtime/young-memory'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { expectFigure } from '../../../support/conformance/figures.ts'

const mebibyte = 1024 * 1024

describe('young memory', () => {
  it('is collected each time a threshold of allocated bytes is reached', () => {
    let collections = 0
    const memory = new YoungMemory(() => collections++)
    for (let index = 0; index < 9; index++) memory.shortLived(mebibyte / 4)
    expect(collections).toBe(2)
  })

  it('is given back by minor collections of V8', () => {
    const exposed = globalThis.gc
    const gc = vi.fn(exposed)
    // V8's property can be assigned but not redefined, which vi.stubGlobal would do.
    Object.assign(globalThis, { gc })
    onTestFinished(() => {
      globalThis.gc = exposed
    })
    const memory = new YoungMemory()
    const startBytes = process.memoryUsage().arrayBuffers
    let peakBytes = 0
    for (let index = 0; index < 400; index++) {
      memory.shortLived(Buffer.allocUnsafeSlow(mebibyte / 8).length)
      peakBytes = Math.max(peakBytes, process.memoryUsage().arrayBuffers - startBytes)
    }
    expect(gc.mock.calls).toEqual(Array.from({ length: 50 }, () => [{ type: 'minor' }]))
    // 50 MiB were allocated; without a collection they would still be in use.
    console.log(`${(peakBytes / mebibyte).toFixed(1)} MiB of short-lived buffers at most`)
    expectFigure(peakBytes / mebibyte, 20, 'MiB of short-lived buffers')
  })
})
