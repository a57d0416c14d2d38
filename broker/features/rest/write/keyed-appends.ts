// Appends the batch of a request with an idempotency key, at the leader. Keeps no state: the key is
// the batch's producer (log/producer/one-time.ts), so every replica knows it, also after a restart.

import { lastSequence, producerId } from '@samsa/proto/record/batch'
import { acked } from '../../../partition/io/append.ts'
import { QueueFullError } from '../../../partition/io/full-error.ts'
import { ledPartition } from '../../../peer/gateway/leader.ts'
import { attemptMs } from '../../../peer/gateway/limits.ts'
import type { TypeOf } from '../../../peer/gateway/shapes.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { calls } from '../calls.ts'
import { keysMemoryFraction } from '../limits.ts'

export async function appendKeyed(
  { bytes: [batch], ...place }: TypeOf<typeof calls.keyedAppends.request>,
  services: Pick<BrokerServices, 'metadata' | 'replicas' | 'appends' | 'clock'>,
): Promise<TypeOf<typeof calls.keyedAppends.response>> {
  const { replicas, appends, clock } = services
  const leading = await ledPartition(place, { image: services.metadata, replicas }).lead()
  const known = leading.log.lastBatchOf(producerId(batch, 0))
  if (known !== null) {
    const error = await leading.committed(known, attemptMs)
    if (error !== null) throw new BrokerError(error, 'the first attempt is not committed yet')
    if (known.lastSequence !== lastSequence(batch, 0)) return { type: 'other' }
    return { type: 'stored', baseOffset: known.baseOffset, isRepeated: true }
  }
  const memory = replicas.logs.producerMemory
  if (memory?.admitProducer(clock.monotonicMs(), keysMemoryFraction) === false) {
    return { type: 'crowded' }
  }
  try {
    // By the rules of serials, a first batch may have any sequence. The log still recognizes an
    // attempt that is appended while this one waits for the check of its schemas.
    const request = { batch, acks: 'all', checks: { afterSerial: -1 } } as const
    const append = await appends.append(leading, request)
    await acked(leading, append, { acks: 'all', timeoutMs: attemptMs })
    return { type: 'stored', baseOffset: append.baseOffset, isRepeated: append.duplicate }
  } catch (error) {
    if (error instanceof QueueFullError) return { type: 'full' }
    const isOther = error instanceof BrokerError && error.kafkaError === 'DUPLICATE_SEQUENCE_NUMBER'
    if (isOther) return { type: 'other' }
    throw error
  }
}
