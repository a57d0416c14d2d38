// The fast path's Produce response beside the schema's, at the counts and offsets where the size of
// a field changes, which the brokers of produce.test.ts do not reach.

import type { Append } from '@samsa/broker/log/partition-log'
import { emptyResult } from '@samsa/broker/protocols/kafka/handlers/shared/produce-response'
import { encodeResponse } from '@samsa/broker/protocols/kafka/request/encode-response'
import type { FastPathProduce } from '@samsa/broker/protocols/kafka/request/fast-path/produce-request'
import { encodePlain } from '@samsa/broker/protocols/kafka/request/fast-path/produce-response'
import { apis } from '@samsa/proto/kafka/apis'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const count = fc.constantFrom<number>(1, 2, 126, 127, 128, 255, 256, 999)
const int64 = fc.oneof(
  fc.constantFrom(-1, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1, 2 ** 32),
  fc.maxSafeNat(),
)
const replies = fc.record({
  apiVersion: fc.integer({ min: 9, max: 13 }),
  correlationId: fc.integer(),
  batchCounts: fc.oneof(
    fc.array(count, { minLength: 1, maxLength: 3 }),
    count.map((topics) => Array<number>(topics).fill(1)),
  ),
  append: fc.record({ baseOffset: int64, logAppendTimeMs: int64, logStartOffset: int64 }),
})

it('encodes the same bytes as the schema', async () => {
  const id = Buffer.alloc(16, 7)
  await fc.assert(
    fc.property(replies, async ({ apiVersion, correlationId, batchCounts, append }) => {
      const named = apiVersion === 13 ? id : Buffer.from('\x07events')
      const topics = batchCounts.map((length) => ({
        named,
        batches: Array.from({ length }, (_, index) => ({ index })),
      }))
      const appends = topics.flatMap(({ batches }) => batches.map(() => append as Append))
      const responses = topics.map(({ batches }) => ({
        name: 'events',
        topicId: id.toString('base64url'),
        partitionResponses: batches.map(({ index }) => ({ ...emptyResult(index), ...append })),
      }))
      const header = { api: apis.produce, apiVersion, correlationId }
      const expected = await encodeResponse(header, { responses, throttleTimeMs: 0 })
      const encoded = encodePlain({ correlationId, topics } as unknown as FastPathProduce, appends)
      expect(Buffer.concat(encoded).toString('hex')).toBe(
        Buffer.concat(expected as Buffer[]).toString('hex'),
      )
    }),
  )
})
