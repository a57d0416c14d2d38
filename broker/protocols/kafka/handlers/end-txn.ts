// EndTxn (key 26), versions 0-5: commits or aborts a transaction (KIP-98). Returns when the
// decision is durable; the markers follow, even if this broker fails. From v5 on the response has
// the producer's next epoch (KIP-890). KIP-588 PRODUCER_FENCED (v2).
// Differs from Kafka: a producer whose transaction timed out may abort it and continue in every
// version, and gets an error that tells it to do so when it commits; Kafka fences older producers
// and stops the others.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Handler } from './handler.ts'
import { fencedError } from './shared/fenced-error.ts'

const fencedSince = 2
const epochBumpSince = 5

export const endTxn: Handler<'endTxn'> = async (request, services, { apiVersion }) => {
  const { committed: isCommit, ...producer } = request
  const clientVersion = apiVersion >= epochBumpSince ? 2 : 0
  const asked = { ...producer, isCommit, clientVersion }
  const { error, producerId, producerEpoch } = await services.transactions.endTransaction(asked)
  const errorCode = errorCodes[apiVersion >= fencedSince ? error : fencedError(error)]
  return { errorCode, producerId, producerEpoch }
}
