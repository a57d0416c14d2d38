// RemoveRaftVoter (key 81), version 0: removes a controller from the voters of the quorum
// (KIP-853). It continues as an observer.
// Differs from Kafka: nothing known.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { errorFields, refusable } from '../../shared/call-controller.ts'
import type { Handler } from './handler.ts'
import { otherCluster } from './shared/other-cluster.ts'

export const removeRaftVoter: Handler<'removeRaftVoter'> = async (request, services) => {
  const { clusterId, voterId, voterDirectoryId } = request
  const refusal = otherCluster(clusterId, services)
  if (refusal !== null) return errorFields(refusal)
  const voter = { nodeId: voterId, directoryId: voterDirectoryId }
  const result = await refusable(services.controller.removeVoter(voter))
  if (result.type === 'refused') return errorFields(result.outcome)
  return { errorCode: errorCodes.NONE, errorMessage: null }
}
