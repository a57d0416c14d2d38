// Decides how brokers are registered, fenced, unfenced, shut down and unregistered.
// replication/broker-changes.ts has the effects on partitions; the broker sessions (service/)
// decide whether a broker is alive.

import { checkedEpoch } from './broker-epoch.ts'
import { brokerRecord } from './broker-records.ts'
import type { DecideContext, Decision } from './decision.ts'
import { ControllerError } from './errors.ts'
import { checkBrokerFeatures } from './features.ts'
import { imageAfter } from './image/advance.ts'
import {
  type BrokerId,
  type BrokerImage,
  isReservedDirectory,
  type MetadataImage,
} from './image.ts'
import { nodeProblem, shrinkRecords } from './nodes.ts'
import type { NewRecord } from './records/record.ts'
import {
  changesOfFencing,
  changesOfLostDirectories,
  changesOfShutdown,
  changesOfSingleDirectory,
  changesOfUncleanStop,
  changesOfUnfencing,
} from './replication/broker-changes.ts'
import { isActive } from './replication/partition-context.ts'
import type { BrokerRegistered, BrokerRegistration, ControlledShutdown } from './requests.ts'

export function registerBroker(
  image: MetadataImage,
  registration: BrokerRegistration,
  context: DecideContext,
): Decision<BrokerRegistered> {
  const { topicDefaults } = context
  checkRegistration(image, registration)
  checkBrokerFeatures(image, registration.features)
  const steps = new Steps(image).add(shrinkRecords(image, registration))
  const existing = image.brokers.get(registration.brokerId)
  // The same process updates its registration, for example after a log directory failed; its epoch
  // and fencing state stay.
  if (existing?.incarnationId === registration.incarnationId) {
    const amended = brokerImageOf(registration, existing)
    steps.add([brokerRecord(amended)])
    steps.add(changesOfLostDirectories(steps.image, amended.id, topicDefaults))
    if (isActive(amended)) steps.add(changesOfUnfencing(steps.image, amended.id, topicDefaults))
    return { records: steps.records, response: { epoch: amended.epoch } }
  }
  const broker = brokerImageOf(registration, {
    epoch: image.nextBrokerEpoch,
    fenced: true,
    inControlledShutdown: false,
  })
  const stoppedCleanly =
    existing !== undefined && registration.previousBrokerEpoch === existing.epoch
  const gone = stoppedCleanly ? changesOfFencing : changesOfUncleanStop
  steps.add([brokerRecord(broker)])
  steps.add(gone(steps.image, broker.id, topicDefaults))
  const [directoryId, ...otherDirectories] = broker.logDirs
  if (directoryId !== undefined && otherDirectories.length === 0) {
    const isNew = existing?.logDirs.includes(directoryId) !== true
    const scope = { directoryId, isNew, defaults: topicDefaults }
    steps.add(changesOfSingleDirectory(steps.image, broker.id, scope))
  }
  if (!registration.fenced) steps.add(recordsOfUnfencing(steps.image, broker, topicDefaults))
  return { records: steps.records, response: { epoch: broker.epoch } }
}

/** Collects the records of a decision in several steps, and the image after each. */
class Steps {
  readonly records: NewRecord[] = []
  image: MetadataImage

  constructor(image: MetadataImage) {
    this.image = image
  }

  add(records: readonly NewRecord[]): this {
    this.records.push(...records)
    this.image = imageAfter(this.image, records)
    return this
  }
}

type BrokerState = Pick<BrokerImage, 'epoch' | 'fenced' | 'inControlledShutdown'>

function brokerImageOf(registration: BrokerRegistration, state: BrokerState): BrokerImage {
  const { brokerId, incarnationId, endpoints, features, rack, machine, logDirs } = registration
  const { parentNodeId, heapBytes } = registration
  const { epoch, fenced, inControlledShutdown } = state
  return {
    id: brokerId,
    incarnationId,
    epoch,
    endpoints,
    features,
    rack,
    ...(machine !== undefined && { machine }),
    ...(parentNodeId !== undefined && { parentNodeId }),
    ...(registration.logDefaults && { logDefaults: registration.logDefaults }),
    ...(heapBytes !== undefined && { heapBytes }),
    logDirs,
    fenced,
    inControlledShutdown,
  }
}

function checkRegistration(image: MetadataImage, registration: BrokerRegistration): void {
  const { brokerId, clusterId } = registration
  if (clusterId !== image.clusterId) {
    throw new ControllerError(
      'INCONSISTENT_CLUSTER_ID',
      `Expected cluster ID ${image.clusterId}, but got cluster ID ${clusterId}`,
    )
  }
  if (brokerId < 0) {
    throw invalidRegistration(`A broker id cannot be negative, but it is ${brokerId}.`)
  }
  checkDirectories(image, registration)
  const problem = nodeProblem(image, registration)
  if (problem !== null) throw invalidRegistration(problem)
}

function checkDirectories(image: MetadataImage, { brokerId, logDirs }: BrokerRegistration): void {
  if (logDirs.length === 0) throw invalidRegistration('No directories specified in request')
  if (logDirs.some(isReservedDirectory)) {
    throw invalidRegistration('Reserved directory ID in request')
  }
  if (new Set(logDirs).size !== logDirs.length) {
    throw invalidRegistration('Duplicate directory ID in request')
  }
  for (const other of image.brokers.values()) {
    if (other.id === brokerId) continue
    const shared = logDirs.find((directory) => other.logDirs.includes(directory))
    if (shared !== undefined) {
      throw invalidRegistration(`Broker ${other.id} is already registered with directory ${shared}`)
    }
  }
}

function invalidRegistration(message: string): ControllerError {
  return new ControllerError('INVALID_REGISTRATION', message)
}

export function unregisterBroker(
  image: MetadataImage,
  brokerId: BrokerId,
  { topicDefaults }: DecideContext,
): Decision<void> {
  const broker = image.brokers.get(brokerId)
  if (broker === undefined) {
    throw new ControllerError(
      'BROKER_ID_NOT_REGISTERED',
      `Broker ID ${brokerId} is not currently registered`,
    )
  }
  const records: NewRecord[] = [
    // Its replicas stay eligible leaders for now; if the broker registers again it counts as a new
    // one.
    ...changesOfFencing(image, brokerId, topicDefaults),
    { type: 'unregisterBroker', brokerId, brokerEpoch: broker.epoch },
  ]
  return { records, response: undefined }
}

export function fenceBroker(
  image: MetadataImage,
  { brokerId, epoch }: { brokerId: BrokerId; epoch: number },
  { topicDefaults }: DecideContext,
): Decision<void> {
  const broker = checkedEpoch(image, brokerId, epoch)
  if (broker.fenced) return { records: [], response: undefined }
  const records: NewRecord[] = [
    { type: 'brokerRegistrationChange', brokerId, brokerEpoch: epoch, fenced: 1 },
    ...changesOfFencing(image, brokerId, topicDefaults),
  ]
  return { records, response: undefined }
}

export function unfenceBroker(
  image: MetadataImage,
  { brokerId, epoch }: { brokerId: BrokerId; epoch: number },
  { topicDefaults }: DecideContext,
): Decision<void> {
  const broker = checkedEpoch(image, brokerId, epoch)
  const records = broker.fenced ? recordsOfUnfencing(image, broker, topicDefaults) : []
  return { records, response: undefined }
}

function recordsOfUnfencing(
  image: MetadataImage,
  { id: brokerId, epoch: brokerEpoch, inControlledShutdown }: BrokerImage,
  topicDefaults: DecideContext['topicDefaults'],
): NewRecord[] {
  // A broker in controlled shutdown is not elected.
  const changes = inControlledShutdown ? [] : changesOfUnfencing(image, brokerId, topicDefaults)
  return [{ type: 'brokerRegistrationChange', brokerId, brokerEpoch, fenced: -1 }, ...changes]
}

/**
 * Repeated at the broker's heartbeats until `remainingLeaders` is 0: some partitions can move only
 * once another replica has caught up.
 */
export function beginControlledShutdown(
  image: MetadataImage,
  { brokerId, epoch }: { brokerId: BrokerId; epoch: number },
  { topicDefaults }: DecideContext,
): Decision<ControlledShutdown> {
  const broker = checkedEpoch(image, brokerId, epoch)
  // A fenced broker leads no partition, so there is nothing to move.
  if (broker.fenced) return { records: [], response: { remainingLeaders: 0 } }
  const { records, remainingLeaders } = changesOfShutdown(image, brokerId, topicDefaults)
  if (!broker.inControlledShutdown) {
    const type = 'brokerRegistrationChange'
    records.unshift({ type, brokerId, brokerEpoch: epoch, inControlledShutdown: 1 })
  }
  return { records, response: { remainingLeaders } }
}
