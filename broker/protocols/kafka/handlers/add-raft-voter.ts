// AddRaftVoter (key 80), versions 0-1: makes a running controller, which is already an observer, a
// voter of the quorum (KIP-853). A voter is identified by its node id and the id of its metadata
// directory, so a node with a wiped disk is a different voter.
// Differs from Kafka: the listeners are the controller's gRPC addresses, because the quorum does
// not use Kafka's protocol; the response always waits for the commit, even if a version 1 request
// asks not to.

import type { Endpoint } from '@samsa/controller/image'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { callController, errorFields } from '../../shared/call-controller.ts'
import type { Handler, RequestOf } from './handler.ts'
import { otherCluster } from './shared/other-cluster.ts'

export const addRaftVoter: Handler<'addRaftVoter'> = async (request, services) => {
  const { clusterId, voterId, voterDirectoryId, timeoutMs } = request
  const refusal = otherCluster(clusterId, services)
  if (refusal !== null) return errorFields(refusal)
  const endpoints = request.listeners.map(endpointOf)
  const voter = { nodeId: voterId, directoryId: voterDirectoryId, endpoints }
  const result = await callController(services, timeoutMs, () =>
    services.controller.addVoter(voter),
  )
  if (result.type === 'refused') return errorFields(result.outcome)
  return { errorCode: errorCodes.NONE, errorMessage: null }
}

/** The request has no field for the listener's security protocol. */
function endpointOf({
  name,
  host,
  port,
}: RequestOf<'addRaftVoter'>['listeners'][number]): Endpoint {
  return { listener: name, host, port, securityProtocol: 'PLAINTEXT' }
}
