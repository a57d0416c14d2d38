// Frames as they are made in memory that was used before, and their nonces: under AES-GCM, one that
// is used twice with a key reveals both frames.

import { createSecretKey, randomBytes } from 'node:crypto'
import { fileHeaderBytes } from '@samsa/broker/disk/encryption/file-header'
import { FrameCipher } from '@samsa/broker/disk/encryption/frame-cipher'
import {
  blockBytes,
  encryptCut,
  encryptFrames,
  storedBytesMax,
} from '@samsa/broker/disk/encryption/frames'
import { PlainBytes } from '@samsa/broker/disk/encryption/plain-bytes'
import { scratchBytes } from '@samsa/broker/disk/encryption/scratch-memory'
import { immediateBytesMax } from '@samsa/broker/disk/immediate-writes'
import { expect, it } from 'vitest'

const cipher = new FrameCipher(createSecretKey(randomBytes(32)))
const all = (bytes: Buffer) => ({ plain: new PlainBytes([bytes]), count: bytes.length })

it('gives each frame a nonce of its own, also at the same place of a file', () => {
  const frames = Array.from({ length: 1000 }, () => [
    encryptFrames(cipher, { position: 0, at: 0 }, all(Buffer.from('a'))),
    encryptCut(cipher, 0, 0),
  ]).flat()
  const nonces = frames.map(({ stored }) => stored.toString('hex', 8, 20))
  expect(new Set(nonces).size).toBe(2000)
})

it('stores neither plain bytes nor what the memory held, wherever a write begins', () => {
  const nearEnd = Array.from({ length: 130 }, (_, index) => blockBytes - index)
  for (const at of [0, fileHeaderBytes, ...nearEnd]) {
    for (const size of [1, blockBytes - 80, blockBytes - 79, 2 * blockBytes]) {
      const memory = Buffer.alloc(storedBytesMax(size), 's')
      const plain = all(Buffer.alloc(size, 's'))
      const { stored, end } = encryptFrames(cipher, { position: 0, at }, plain, memory)
      expect(end).toEqual({ position: size, at: Math.max(at, fileHeaderBytes) + stored.length })
      expect(stored.includes('ssssssss')).toBe(false)
    }
  }
})

it('fits any write on the event loop into a scratch buffer', () => {
  expect(storedBytesMax(immediateBytesMax)).toBeLessThanOrEqual(scratchBytes)
})
