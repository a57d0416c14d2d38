// The checksum of the built client is the one that brokers compute.

import { crc32c } from '@samsa/client/bundle/crc32c'
import { crc32c as native } from '@samsa/proto/record/crc32c'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

it('equals the native one for any part of any buffer', async () => {
  const bytes = fc.uint8Array({ maxLength: 200, size: 'max' })
  await fc.assert(
    fc.property(bytes, fc.nat(9), fc.nat(9), fc.nat(), (content, before, after, earlier) => {
      const buffer = Buffer.concat([Buffer.alloc(before, 1), content, Buffer.alloc(after, 2)])
      const part = [buffer, before, before + content.length, earlier] as const
      expect(crc32c(...part)).toBe(native(...part))
    }),
  )
})
