// How lists show keys and values, and where the next page begins.

import { cursorOf, parseCursor } from '@samsa/console/records/cursor'
import { partOf, previewOf } from '@samsa/console/records/preview'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

describe('a preview', () => {
  it('is text for UTF-8, even if truncation splits a character', () => {
    expect(previewOf(Buffer.from('Grüße'))).toEqual({ kind: 'text', text: 'Grüße', bytes: 7 })
    const long = Buffer.from('ü'.repeat(1_000))
    expect(previewOf(long.subarray(1))?.kind).toBe('binary')
    expect(previewOf(Buffer.concat([Buffer.from('a'), long]))).toMatchObject({
      kind: 'text',
      bytes: 2_001,
    })
  })

  it('is hex for binary data', () => {
    expect(previewOf(Buffer.from([0, 255, 16]))).toEqual({
      kind: 'binary',
      text: '00 ff 10',
      bytes: 3,
    })
    expect(previewOf(Buffer.alloc(50))?.kind).toBe('binary')
  })

  it('distinguishes null from empty', () => {
    expect(previewOf(null)).toBeNull()
    expect(previewOf(Buffer.alloc(0))).toEqual({ kind: 'text', text: '', bytes: 0 })
  })

  it('is small, whatever the value is', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 2_000 }), (bytes) => {
        const shown = previewOf(Buffer.from(bytes))
        expect(shown?.text.length).toBeLessThanOrEqual(600)
        expect(shown?.bytes).toBe(bytes.length)
      }),
    )
    expect(partOf(Buffer.alloc(5_000_000))?.base64.length).toBeLessThan(800_000)
  })
})

describe('a cursor', () => {
  it('is read back as it was', () => {
    const places = new Map([
      [0, 120],
      [7, 9_007_199_254_740_991],
    ])
    expect(parseCursor(cursorOf(places))).toEqual(places)
  })

  it.each(['', '0', '0:x', '-1:5', '0:5;1:2'])("is refused as '%s'", (text) => {
    expect(() => parseCursor(text)).toThrow('not valid')
  })
})
