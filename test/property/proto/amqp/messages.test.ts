// A message is the same after a record, and after frames that arrive in any pieces.

import { bodyBytesIn, FrameReader, messageFrames, propertiesIn } from '@samsa/proto/amqp/frames'
import { decodeMessage, encodeMessage } from '@samsa/proto/amqp/message'
import { messageToRecord, recordToMessage } from '@samsa/proto/amqp/records'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { delayOf } from '@samsa/proto/record/delay'
import { plainHeaders } from '@samsa/proto/record/queue-headers'
import { batchRecords } from '@samsa/proto/record/records'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { anyMessage } from '../../../support/amqp/arbitraries.ts'

const place = { queue: 'orders', partition: 0, offset: 0 }

describe('a message', () => {
  it('comes back unchanged from a record, which no topic refuses, rewrites or holds', async () => {
    await fc.assert(
      fc.property(anyMessage, (message) => {
        const record = messageToRecord(message)
        expect(plainHeaders(record.headers, { forShareGroups: true })).toBe(record.headers)
        expect(delayOf(record.headers)).toEqual(delayOf([]))
        const stored = [...batchRecords(encodeBatch([record]))]
        expect(stored.map((each) => recordToMessage(each, place))).toEqual([message])
      }),
      { numRuns: 300 },
    )
  })

  it('comes back unchanged from its compact copy', async () => {
    await fc.assert(
      fc.property(anyMessage, (message) => {
        expect(decodeMessage(encodeMessage(message))).toEqual(message)
      }),
    )
  })

  it('comes back unchanged from frames, however the stream is cut', async () => {
    const sizes = fc.constantFrom(0, 1, 8184, 8185, 20_000)
    const steps = fc.oneof(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 1, max: 30_000 }))
    await fc.assert(
      fc.property(anyMessage, sizes, steps, ({ properties }, size, step) => {
        const body = Buffer.alloc(size, 'abcdefg')
        const to = { channel: 300, frameBytesMax: 8192 }
        const bytes = messageFrames(to, { name: 'basic.publish' }, { properties, body })
        const reader = new FrameReader()
        reader.payloadBytesMax = 8184
        const payloads = []
        for (let at = 0; at < bytes.length; at += step) {
          reader.push(bytes.subarray(at, at + step))
          for (let frame = reader.next(); frame; frame = reader.next()) payloads.push(frame.payload)
        }
        const [, header = Buffer.alloc(0), ...parts] = payloads
        expect([bodyBytesIn(header), propertiesIn(header)]).toEqual([size, properties])
        expect(parts).toHaveLength(Math.ceil(size / 8184))
        expect(Buffer.concat(parts).equals(body)).toBe(true)
      }),
    )
  })
})
