// Bugs that the simulator injects around the product's code, so that the product appears to have
// them.

import type { Controller } from '@samsa/controller/controller'
import type { MetadataImage, PartitionImage } from '@samsa/controller/image'
import type { AlterPartition, AlterPartitionResult } from '@samsa/controller/requests'

export type Flaw =
  /** Brokers start their partitions from metadata that still has their previous registration. */
  | 'starts early'
  | 'ignores min.insync.replicas'
  /** A leader counts records as replicated as soon as it sends them. */
  | 'counts what is sent'
  /** A follower accepts messages meant for an earlier subscription. */
  | 'takes old follows'
  /** A leader accepts followers with a different leader epoch. */
  | 'follows any epoch'
  /** A leader does not wait for replicas that it has asked the controller to add to the ISR. */
  | 'drops additions'
  /** A leader asks to add lagging replicas to the ISR. */
  | 'adds every replica'
  | 'one leader epoch'
  | 'acks early'
  /** A leader tells each follower that its log is a prefix. */
  | 'logs always agree'
  /** A follower truncates to its high watermark, as Kafka did before KIP-101. */
  | 'cuts to the high watermark'
  /** A truncated log keeps the producer state of the removed batches. */
  | 'keeps producers of what is cut'
  /** Appends count as written before they are. */
  | 'acks unwritten'
  | 'flushes nothing'
  | 'shows the log end'
  /** The controller admits a broker to an ISR with any broker epoch (before KIP-903). */
  | 'any broker epoch'
  /** The controller accepts ISR changes with any partition epoch. */
  | 'any partition epoch'
  /** The controller treats every restart as following a clean shutdown. */
  | 'clean restarts'
  | 'unclean elections'

export type Flaws = ReadonlySet<Flaw>

/** Wraps a controller with the enabled controller flaws. */
export function flawedController(controller: Controller, flaws: Flaws): Controller {
  if (!flaws.has('any broker epoch') && !flaws.has('any partition epoch')) {
    if (!flaws.has('clean restarts')) return controller
  }
  const changed: Partial<Controller> = {
    alterPartition: (request) =>
      controller.alterPartition(forgiven(controller.image(), request, flaws)),
    registerBroker: (registration) => {
      const known = controller.image().brokers.get(registration.brokerId)
      const isForgiven = flaws.has('clean restarts') && known !== undefined
      const previousBrokerEpoch = isForgiven ? known.epoch : registration.previousBrokerEpoch
      return controller.registerBroker({ ...registration, previousBrokerEpoch })
    },
  }
  return new Proxy(controller, {
    get(target, name) {
      const own: unknown = Reflect.get(changed, name)
      if (own !== undefined) return own
      const value: unknown = Reflect.get(target, name)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
}

function forgiven(image: MetadataImage, request: AlterPartition, flaws: Flaws): AlterPartition {
  const { brokerId, partitions } = request
  const anyBroker = flaws.has('any broker epoch')
  const anyPartition = flaws.has('any partition epoch')
  const epochOf = (id: number) => image.brokers.get(id)?.epoch ?? -1
  return {
    brokerId,
    brokerEpoch: anyBroker ? epochOf(brokerId) : request.brokerEpoch,
    partitions: partitions.map((item) => {
      const now = image.topicsById.get(item.topicId)?.partitions[item.partitionIndex]
      const { partitionEpoch } = anyPartition && now !== undefined ? now : item
      const newIsr = item.newIsr.map((member) => {
        return anyBroker ? { ...member, brokerEpoch: -1 } : member
      })
      return { ...item, newIsr, partitionEpoch }
    }),
  }
}

export interface Asking {
  readonly flaws: Flaws
  readonly image: MetadataImage
  readonly alterPartition: (request: AlterPartition) => Promise<AlterPartitionResult[]>
}

/** Sends a leader's AlterPartition with the enabled leader flaws. */
export function flawedAlterPartition(
  request: AlterPartition,
  { flaws, image, alterPartition }: Asking,
): Promise<AlterPartitionResult[]> {
  if (flaws.has('adds every replica')) {
    const partitions = request.partitions.map((item) => {
      const now = image.topicsById.get(item.topicId)?.partitions[item.partitionIndex]
      const newIsr = (now?.replicas ?? []).map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
      return { ...item, newIsr }
    })
    return alterPartition({ ...request, partitions })
  }
  if (!flaws.has('drops additions')) return alterPartition(request)
  alterPartition(request).catch(() => undefined)
  return Promise.resolve(
    request.partitions.map(({ topicId, partitionIndex }) => {
      return { topicId, partitionIndex, error: 'INELIGIBLE_REPLICA', message: null }
    }),
  )
}

/** The metadata that a broker receives, with the enabled flaws. */
export function flawedImage(image: MetadataImage, flaws: Flaws): MetadataImage {
  if (!flaws.has('one leader epoch')) return image
  const sameEpoch = (partition: PartitionImage) => ({ ...partition, leaderEpoch: 0 })
  const topicsById = new Map(
    [...image.topicsById].map(([id, topic]) => {
      return [id, { ...topic, partitions: topic.partitions.map(sameEpoch) }]
    }),
  )
  const topicsByName = new Map([...topicsById.values()].map((topic) => [topic.name, topic]))
  return { ...image, topicsById, topicsByName }
}
