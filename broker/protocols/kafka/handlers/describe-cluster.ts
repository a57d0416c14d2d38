// DescribeCluster (key 60), versions 0-2: cluster id, controller and brokers (KIP-700), optionally
// with the fenced ones (KIP-1073, v2). Only brokers are returned, not controllers (KIP-919).
// Differs from Kafka: controllerId is the active controller if that is a broker, too, where Kafka
// returns any broker. A tagged field names the node of a further broker (samsa.brokers).

import type { BrokerImage } from '@samsa/controller/image'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { operationsNotRequested } from '../../../access/authorization/acl.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'
import { allClusterOperations } from './shared/authorized-operations.ts'
import { endpointOf, ListenerView } from './shared/topic-view.ts'

const endpointTypes = { broker: 1, controller: 2 } as const

export const describeCluster: Handler<'describeCluster'> = (request, services, context) => {
  const { listener } = context
  const image = services.metadata()
  const refusal = endpointTypeProblem(request, image.clusterId)
  if (refusal !== null) return refusal
  const view = new ListenerView(image, listener, services.nodeId)
  const brokers = request.includeFencedBrokers
    ? [...image.brokers.values()]
    : view.aliveBrokers().map(({ broker }) => broker)
  return {
    errorCode: errorCodes.NONE,
    clusterId: image.clusterId,
    controllerId: view.controllerId(),
    brokers: brokers.flatMap((broker) => brokerOf(broker, listener)),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? allClusterOperations
      : operationsNotRequested,
  }
}

function endpointTypeProblem(
  { endpointType }: RequestOf<'describeCluster'>,
  clusterId: string,
): ResponseOf<'describeCluster'> | null {
  const refusal = { clusterId, controllerId: -1, brokers: [] }
  switch (endpointType) {
    case endpointTypes.broker:
      return null
    case endpointTypes.controller:
      return {
        ...refusal,
        errorCode: errorCodes.MISMATCHED_ENDPOINT_TYPE,
        errorMessage:
          'The request was sent to an endpoint of type BROKER, but we wanted an endpoint of type CONTROLLER',
      }
    default:
      return {
        ...refusal,
        errorCode: errorCodes.UNSUPPORTED_ENDPOINT_TYPE,
        errorMessage: `Unsupported endpoint type ${endpointType}`,
      }
  }
}

/** Empty for a broker without this listener. */
function brokerOf(broker: BrokerImage, listener: string) {
  const endpoint = endpointOf(broker, listener)
  if (endpoint === undefined) return []
  const { host, port } = endpoint
  const { id: brokerId, rack, fenced: isFenced, parentNodeId } = broker
  const parent = parentNodeId !== undefined && { samsaParentNodeId: parentNodeId }
  return [{ brokerId, host, port, rack, isFenced, ...parent }]
}
