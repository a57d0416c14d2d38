// A message to the index's thread carries its batches, and no other memory.

import { bytesOf, movable, packed } from '@samsa/broker/queues/held-thread/messages'
import { expect, it } from 'vitest'

it('moves small pieces in one buffer of their size, and large ones without a copy', () => {
  const large = Buffer.alloc(100_000, 'b')
  const views = [Buffer.from('first'), large, Buffer.from('last')]
  const texts = views.map(String)
  const pieces = views.map((bytes) => ({ bytes, isExcerpt: bytes !== large }))
  const request = packed({ type: 'take', path: 'held.index', topicId: 't', partition: 0, pieces })
  const arrived = structuredClone(request, { transfer: movable(bytesOf(request)) })
  expect(arrived).toMatchObject({ pieces: pieces.map(({ isExcerpt }) => ({ isExcerpt })) })
  expect(bytesOf(arrived).map((bytes) => String(Buffer.from(bytes)))).toEqual(texts)
  expect(movable(bytesOf(arrived)).map(({ byteLength }) => byteLength)).toEqual([9, 100_000])
  expect(large).toHaveLength(0)
})
