// The reason of a refusal, from headers that any peer may have sent.

import { frameHeaderBytes, headersFrame } from '@samsa/broker/peer/direct-grpc/frames'
import { fieldsOf } from '@samsa/broker/peer/direct-grpc/header-block'
import { refusalIn } from '@samsa/broker/peer/direct-grpc/refusal'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const blockOf = (fields: Record<string, string>) => headersFrame(fields).subarray(frameHeaderBytes)

it('reads the example of RFC 7541, C.4.3', () => {
  const block = Buffer.from('828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf', 'hex')
  expect([...fieldsOf(block)]).toEqual([['custom-key', 'custom-value']])
})

it.each([
  [{ ':status': '200' }, null],
  [{ 'grpc-status': '0', 'grpc-message': 'OK' }, null],
  [{ 'grpc-status': '9', 'grpc-message': '100%' }, 'refused with gRPC status 9: 100%'],
])('%o is the refusal %s', (fields, refusal) => {
  expect(refusalIn(blockOf(fields))).toBe(refusal)
})

it('gives a short text or none for any bytes', async () => {
  const start = blockOf({ 'grpc-status': '9', 'grpc-message': 'x'.repeat(10_000) })
  const bytes = fc.array(fc.oneof(fc.constant(0xff), fc.nat(0xff)), { size: 'large' })
  await fc.assert(
    fc.property(fc.oneof(fc.nat(40), fc.nat(start.length)), bytes, (kept, more) => {
      const block = Buffer.concat([start.subarray(0, kept), Buffer.from(more)])
      expect(refusalIn(block)?.length ?? 0).toBeLessThan(8_192)
    }),
  )
})
