// The nonces of frames: under AES-GCM, one that is used twice with a key reveals both frames.

import { createSecretKey, randomBytes } from 'node:crypto'
import { encryptCut, encryptFrames } from '@samsa/broker/disk/encryption/frames'
import { PlainBytes } from '@samsa/broker/disk/encryption/plain-bytes'
import { expect, it } from 'vitest'

it('gives each frame a nonce of its own, also at the same place of a file', () => {
  const key = createSecretKey(randomBytes(32))
  const heads = Array.from({ length: 1000 }, () => [
    encryptFrames(key, { position: 0, at: 0 }, new PlainBytes([Buffer.from('a')]), 1).pieces[0],
    encryptCut(key, 0, 0).pieces[0],
  ]).flat()
  // Read last: a head must not change while it waits to be written.
  const nonces = heads.map((head) => head?.toString('hex', 8, 20))
  expect(new Set(nonces).size).toBe(2000)
})
