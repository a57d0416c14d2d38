// Reading a stream within a limit.

import { Readable } from 'node:stream'
import { readAll } from '@samsa/proto/read-all'
import { expect, it } from 'vitest'

it('reads a stream that just fits', async () => {
  const stream = Readable.from([Buffer.from('ab'), Buffer.from('c')])
  expect(String(await readAll(stream, 3))).toBe('abc')
})

it('destroys an endless stream', async () => {
  const stream: Readable = new Readable({ read: () => void stream.push('a') })
  await expect(readAll(stream, 3)).rejects.toThrow('over 3 bytes')
  expect(stream.destroyed).toBe(true)
})
