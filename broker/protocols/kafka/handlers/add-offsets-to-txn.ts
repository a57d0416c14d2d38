// AddOffsetsToTxn (key 25), versions 0-4: adds the partition of `__consumer_offsets` of a group to
// a transaction that will commit offsets (KIP-98). KIP-588 PRODUCER_FENCED (v2).
// Differs from Kafka: as AddPartitionsToTxn after a timeout.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Handler } from './handler.ts'
import { fencedError, knowsAbortableError } from './shared/fenced-error.ts'

const fencedSince = 2

export const addOffsetsToTxn: Handler<'addOffsetsToTxn'> = async (request, services, context) => {
  const { groupId, ...producer } = request
  if (groupId === '') return { errorCode: errorCodes.INVALID_GROUP_ID }
  const partitions = new Map([[offsetsTopic, new Set([services.groups.led.partitionFor(groupId)])]])
  const client = { clientVersion: 0, knowsAbortableError: knowsAbortableError(context.apiVersion) }
  const requested = { ...producer, ...client, partitions }
  const error = await services.transactions.addPartitions(requested)
  return { errorCode: errorCodes[context.apiVersion >= fencedSince ? error : fencedError(error)] }
}
