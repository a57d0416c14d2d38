// The rules for the producer by which a node writes its clients' messages (peer/gateway). It gives
// each record a serial number, stored as epoch and sequence, and never uses one again. So unlike
// Kafka's producers it can give up a refused record, and needs no reset when a log forgets it.

import { baseSequence, lastOffsetDelta, producerEpoch } from '@samsa/proto/record/batch'
import { BrokerError } from '../../runtime/errors.ts'
import type { ProducerBatch, ProducerEntry } from './producer-entry.ts'

/** Half of the sequences, so that they do not wrap within a batch. */
const serialsPerEpoch = 2 ** 30

/** The header fields of a batch that begins with this serial number. */
export function serialFields(serial: number): { producerEpoch: number; baseSequence: number } {
  return {
    producerEpoch: Math.floor(serial / serialsPerEpoch),
    baseSequence: serial % serialsPerEpoch,
  }
}

/**
 * Returns the batch of the log that has these records; undefined if they are new. `afterSerial`
 * must be in the log before them; -1 if the producer waits for no earlier record.
 */
export function checkSerials(
  entry: ProducerEntry | undefined,
  batch: Buffer,
  afterSerial: number,
): ProducerBatch | undefined {
  const first = producerEpoch(batch, 0) * serialsPerEpoch + baseSequence(batch, 0)
  const last = first + lastOffsetDelta(batch, 0)
  const { batchCount = 0, producerEpoch: epoch = 0 } = entry ?? {}
  let written = -1
  for (let index = 0; index < batchCount; index++) {
    const known = entry?.batch(index) as ProducerBatch
    written = epoch * serialsPerEpoch + known.lastSequence
    if (written - known.offsetDelta <= first && last <= written) return known
  }
  if (written >= first) {
    throw new BrokerError('DUPLICATE_SEQUENCE_NUMBER', 'the log has later records of the producer')
  }
  if (written >= afterSerial) return undefined
  throw new BrokerError('NOT_ENOUGH_REPLICAS', 'an earlier batch of the producer is missing')
}
