// Registration of controllers: each announces its endpoints, so that brokers and other controllers
// can reach it. The Raft quorum, not this file, decides who votes.

import type { Decision } from './decision.ts'
import { endpointFields, endpointOf } from './endpoints.ts'
import { ControllerError } from './errors.ts'
import type { MetadataDraft } from './image/draft.ts'
import type { ControllerImage, MetadataImage } from './image.ts'
import type { NewRecord, RecordOf } from './records/record.ts'
import type { ControllerRegistration } from './requests.ts'

export function registerController(
  image: MetadataImage,
  registration: ControllerRegistration,
): Decision<void> {
  const { nodeId } = registration
  if (nodeId < 0) {
    throw new ControllerError(
      'INVALID_REGISTRATION',
      `A controller id cannot be negative, but it is ${nodeId}.`,
    )
  }
  const record = controllerRecord({ id: nodeId, ...registration })
  // Controllers repeat their registration after each change of leader, usually without changes.
  const known = image.controllers.get(nodeId)
  const repeated =
    known !== undefined && JSON.stringify(controllerRecord(known)) === JSON.stringify(record)
  return { records: repeated ? [] : [record], response: undefined }
}

/** The record of the controller's registration; also written to snapshots. */
export function controllerRecord(controller: ControllerImage): NewRecord {
  return {
    type: 'registerController',
    controllerId: controller.id,
    incarnationId: controller.incarnationId,
    endpoints: controller.endpoints.map(endpointFields),
    features: [],
    directoryId: controller.directoryId,
    samsaHeapBytes: controller.heapBytes ?? 0,
  }
}

export function replayRegisterController(
  draft: MetadataDraft,
  record: RecordOf<'registerController'>,
): void {
  draft.controllers.set(record.controllerId, {
    id: record.controllerId,
    directoryId: record.directoryId,
    incarnationId: record.incarnationId,
    endpoints: record.endpoints.map(endpointOf),
    ...(record.samsaHeapBytes > 0 && { heapBytes: record.samsaHeapBytes }),
  })
}
