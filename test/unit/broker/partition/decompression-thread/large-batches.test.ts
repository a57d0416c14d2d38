// The thread that checks large batches: it exits when idle and restarts on demand, and no request
// is left waiting when the node stops.

import type { BatchCheck } from '@samsa/broker/log/append/batch-check'
import { LargeBatches } from '@samsa/broker/partition/decompression-thread/large-batches'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterEach, expect, it } from 'vitest'
import { batchOf, logConfig } from '../../../../support/disk/log-fixture.ts'

const check: BatchCheck = { origin: 'client', config: logConfig, nowMs: Date.now() }
const batch = batchOf(['a', 'b'])

let onIdle: (() => void) | null = null
const timers = {
  schedule(_delayMs: number, action: () => void) {
    onIdle = action
    return {
      cancel() {
        onIdle = null
      },
    }
  },
}
const large = new LargeBatches(timers)
afterEach(() => large.close())

it('checks a batch that arrives as the thread exits, and refuses all after close', async () => {
  expect(await large.check(batch, check)).toEqual(batch)
  onIdle?.()
  expect(await large.check(batch, check)).toEqual(batch)

  const waiting = [large.check(batch, check), large.check(batch, check)]
  const refused = Promise.allSettled(waiting)
  await large.close()
  const reason = expect.objectContaining({ message: 'this broker is stopping' })
  expect(await refused).toEqual(waiting.map(() => ({ status: 'rejected', reason })))
  await expect(large.check(batch, check)).rejects.toThrow('this broker is stopping')
  expect(onIdle).toBeNull()
})

it('names the records that a batch is refused for', async () => {
  const other = new LargeBatches(timers)
  const config = { ...logConfig, cleanupPolicy: { compact: true, delete: false } }
  const keyless = encodeBatch([1, 2].map((index) => ({ key: null, value: Buffer.alloc(index) })))
  const refused = await other.check(keyless, { ...check, config }).catch((error: unknown) => error)
  await other.close()
  expect(refused).toMatchObject({ kafkaError: 'INVALID_RECORD' })
  expect((refused as Error).cause).toMatchObject({ records: [{ index: 0 }, { index: 1 }] })
})
