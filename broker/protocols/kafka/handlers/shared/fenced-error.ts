// Maps PRODUCER_FENCED to INVALID_PRODUCER_EPOCH for clients older than the error (KIP-588).

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'

export function fencedError(error: KafkaErrorName): KafkaErrorName {
  return error === 'PRODUCER_FENCED' ? 'INVALID_PRODUCER_EPOCH' : error
}
