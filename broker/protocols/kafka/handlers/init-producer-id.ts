// InitProducerId (key 22), versions 0-5: returns a new producer id with epoch 0 (KIP-98). A
// transactional id keeps its producer id and gets a higher epoch, which fences older producers and
// ends their open transaction; a producer may also request its next epoch (KIP-360).
// PRODUCER_FENCED (v4).
// Differs from Kafka: the first request waits for its id, where Kafka returns
// COORDINATOR_LOAD_IN_PROGRESS while it fetches a block of ids. The unstable version 6 with
// prepared transactions (KIP-939) is not supported. New transactional ids beyond half of a node's
// heap get COORDINATOR_NOT_AVAILABLE.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { refusable } from '../../shared/call-controller.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'
import { fencedError } from './shared/fenced-error.ts'

const none = -1
const fencedSince = 4

export const initProducerId: Handler<'initProducerId'> = (request, services, { apiVersion }) => {
  const { transactionalId } = request
  if (transactionalId === '' || !isWhole(request)) return refused('INVALID_REQUEST')
  if (transactionalId === null) return newProducer(services)
  return transactionalProducer({ ...request, transactionalId }, services, apiVersion)
}

async function newProducer(services: Services): Promise<ResponseOf<'initProducerId'>> {
  const next = await refusable(services.producerIds.next())
  // The controller is unreachable or cannot write; clients retry this error.
  if (next.type === 'refused') return refused('COORDINATOR_LOAD_IN_PROGRESS')
  return { errorCode: errorCodes.NONE, producerId: next.response, producerEpoch: 0 }
}

async function transactionalProducer(
  request: RequestOf<'initProducerId'> & { readonly transactionalId: string },
  services: Services,
  apiVersion: number,
): Promise<ResponseOf<'initProducerId'>> {
  const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = request
  const expected = producerId === none ? null : { producerId, producerEpoch }
  const next = { transactionalId, timeoutMs, expected }
  const { error, ...transaction } = await services.transactions.initProducer(next)
  const errorCode = errorCodes[apiVersion >= fencedSince ? error : fencedError(error)]
  return { errorCode, ...transaction }
}

/** Both an id and an epoch are given (KIP-360), or neither. */
function isWhole({ producerId, producerEpoch }: RequestOf<'initProducerId'>): boolean {
  return (producerId === none) === (producerEpoch === none)
}

function refused(error: KafkaErrorName): ResponseOf<'initProducerId'> {
  return { errorCode: errorCodes[error], producerId: none, producerEpoch: none }
}
