// The cipher of frames with and without proto/native: files of one must open with the other.

import { createCipheriv, createSecretKey } from 'node:crypto'
import { FrameCipher } from '@samsa/broker/disk/encryption/frame-cipher'
import { native } from '@samsa/proto/record/native'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

const bytesOf = (minLength: number, maxLength = minLength) =>
  fc.uint8Array({ minLength, maxLength, size: 'max' }).map((bytes) => Buffer.from(bytes))

const messages = fc.record({
  key: bytesOf(32),
  nonce: bytesOf(12),
  associated: bytesOf(8),
  plain: fc.oneof(bytesOf(0, 20), bytesOf(0, 2000)),
})

describe.each([
  ['as built', native],
  ['without proto/native', {}],
])('a frame cipher %s', (_name, functions) => {
  it('is AES-256-GCM, and decrypts nothing with a changed bit', async () => {
    const property = fc.property(messages, fc.nat(), ({ key, nonce, associated, plain }, bit) => {
      const cipher = new FrameCipher(createSecretKey(key), functions)
      const parts = { nonce, associated, bytes: Buffer.from(plain), tag: Buffer.alloc(16) }
      cipher.encrypt(parts)
      const oracle = createCipheriv('aes-256-gcm', key, nonce).setAAD(associated)
      expect(parts.bytes).toEqual(Buffer.concat([oracle.update(plain), oracle.final()]))
      expect(parts.tag).toEqual(oracle.getAuthTag())

      for (const [name, part] of Object.entries(parts)) {
        if (part.length === 0) continue
        const changed = Buffer.from(part)
        const at = (bit >> 3) % part.length
        changed.writeUInt8(changed.readUInt8(at) ^ (1 << (bit % 8)), at)
        const damaged = { ...parts, bytes: Buffer.from(parts.bytes), [name]: changed }
        expect(cipher.decrypt(damaged)).toBe(false)
      }
      expect(cipher.decrypt(parts)).toBe(true)
      expect(parts.bytes).toEqual(plain)
    })
    await fc.assert(property, { numRuns: 300 })
  })
})

it.runIf(native.crc32c !== undefined)('native.aesGcm refuses buffers of other sizes', () => {
  const call = (key: number, nonce: number, tag: number) => () => {
    const some = (size: number) => Buffer.alloc(size)
    return native.aesGcm?.(true, some(key), some(nonce), some(8), some(100), some(tag))
  }
  expect(call(32, 12, 16)()).toBe(true)
  for (const wrong of [call(31, 12, 16), call(32, 11, 16), call(32, 12, 15)]) {
    expect(wrong).toThrow(TypeError)
  }
})
