// Which ids name no real log directory (KIP-858).

import { isReservedDirectory } from '@samsa/controller/image'
import { expect, it } from 'vitest'

it('reserves the first 100 ids, and no others', () => {
  for (let at = 0; at < 16; at++) {
    for (const byte of [1, 99, 100, 255]) {
      const id = Buffer.alloc(16)
        .fill(byte, at, at + 1)
        .toString('base64url')
      expect(isReservedDirectory(id), id).toBe(at === 15 && byte < 100)
    }
  }
})

it.each(['', 'x'.repeat(21), 'x'.repeat(23), '?'.repeat(22)])('counts %j as reserved', (id) => {
  expect(isReservedDirectory(id)).toBe(true)
})
