// Converts the embedded protocol of classic consumers, which has topic names, to and from the
// coordinator's types, which have topic ids: subscriptions with owned partitions, and assignments
// in the member's version.

import {
  consumerProtocolAssignment,
  decodeConsumerAssignment,
  decodeConsumerSubscription,
} from '@samsa/proto/kafka/consumer-protocol'
import { encodeVersioned } from '@samsa/proto/kafka/versioned'
import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import type { TopicsView } from '../topics-view.ts'
import {
  type AssignedPartitions,
  type Partitions,
  type TopicPartitions,
  toPartitions,
} from './partitions.ts'

const versionMax = consumerProtocolAssignment.versions.max

export interface ClassicSubscription {
  readonly topics: readonly string[]
  readonly rackId: string | null
  readonly owned: readonly TopicPartitions[]
}

/** null for unreadable metadata. */
export function readSubscription(metadata: Buffer, topics: TopicsView): ClassicSubscription | null {
  const subscription = orNull(() => decodeConsumerSubscription(metadata))
  if (subscription === null) return null
  const { rackId, ownedPartitions } = subscription
  return {
    topics: subscription.topics,
    rackId: rackId === '' ? null : rackId,
    owned: withIds(ownedPartitions, topics),
  }
}

/**
 * The assignment of a classic member. 'custom' if it contains data of a client-side assignor, which
 * would be lost; null if it is unreadable.
 */
export function readAssignment(
  assignment: Buffer,
  topics: TopicsView,
): Partitions | 'custom' | null {
  if (assignment.length === 0) return new Map()
  const read = orNull(() => decodeConsumerAssignment(assignment))
  if (read === null) return null
  if (read.userData !== null && read.userData.length > 0) return 'custom'
  return toPartitions(withIds(read.assignedPartitions, topics))
}

/** Uses the version of the member's own metadata. */
export function writeAssignment(
  partitions: Partitions | AssignedPartitions,
  metadata: Buffer,
  topics: TopicsView,
): Buffer {
  const version = orNull(() => new Reader(metadata).int16()) ?? 0
  const assignedPartitions = [...partitions].flatMap(([topicId, indexes]) => {
    const topic = topics.byId(topicId)?.name
    const sorted = [...indexes.keys()].sort((a, b) => a - b)
    return topic === undefined ? [] : [{ topic, partitions: sorted }]
  })
  const within = Math.min(Math.max(version, 0), versionMax)
  return encodeVersioned(consumerProtocolAssignment, { assignedPartitions }, within)
}

function withIds(
  named: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  topics: TopicsView,
): TopicPartitions[] {
  return named.flatMap(({ topic, partitions }) => {
    const topicId = topics.byName(topic)?.id
    return topicId === undefined ? [] : [{ topicId, partitions }]
  })
}

function orNull<T>(read: () => T): T | null {
  try {
    return read()
  } catch (error) {
    if (error instanceof DecodeError) return null
    throw error
  }
}
