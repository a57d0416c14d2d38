// A response has the texts and bytes that were added to it, whatever room it began with.

import { Output } from '@samsa/broker/features/rest/json/show-record'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

it('joins texts and bytes in their order', async () => {
  const part = fc.oneof(fc.string({ unit: 'binary' }), fc.uint8Array())
  await fc.assert(
    fc.property(fc.array(part), fc.nat(100), (parts, expectedBytes) => {
      const output = new Output(expectedBytes)
      for (const one of parts) {
        if (typeof one === 'string') output.addText(one)
        else output.addBytes(Buffer.from(one))
      }
      const each = parts.map((one) => (typeof one === 'string' ? Buffer.from(one) : one))
      expect(output.bytes).toEqual(Buffer.concat(each))
    }),
  )
})
