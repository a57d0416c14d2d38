// Shared by the requests of share groups in all protocols: validates the member, applies the
// request's acknowledgements, and returns a result for each partition.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import {
  type AcknowledgementBatch,
  areWellFormed,
} from '../../queues/share-partition/acknowledgements.ts'
import { memberIdLengthMax } from '../../queues/share-partition/limits.ts'
import type { SharePartition } from '../../queues/share-partition/share-partition.ts'
import type { ShareSession } from '../../queues/share-partition/share-sessions.ts'
import { TimeSlices } from '../../runtime/time-slices.ts'
import { servesShareGroups } from './group-features.ts'
import type { BrokerServices } from './services.ts'

export interface AcknowledgedTopic {
  readonly topicId: string
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly acknowledgementBatches: readonly AcknowledgementBatch[]
  }[]
}

export interface AcknowledgedPartition {
  readonly topicId: string
  readonly partitionIndex: number
  readonly error: KafkaErrorName | null
}

export interface Member {
  readonly groupId: string
  readonly memberId: string
}

/** Partitions acknowledged between two checks of the time slice. */
const partitionsPerStep = 16

/** Returns the requesting member, or an error for the whole request. */
export function memberOf(
  { groupId, memberId }: { readonly groupId: string | null; readonly memberId: string | null },
  services: Pick<BrokerServices, 'metadata'>,
): Member | KafkaErrorName {
  if (!servesShareGroups(services)) return 'UNSUPPORTED_VERSION'
  const isValid = memberId !== null && memberId !== '' && memberId.length <= memberIdLengthMax
  return groupId !== null && isValid ? { groupId, memberId } : 'INVALID_REQUEST'
}

/** The longest delay that a release may ask for, and the config that says so. */
export function releaseDelayLimit(
  services: Pick<BrokerServices, 'config' | 'sharePartitions'>,
  groupId: string,
): { readonly maxMs: number; readonly config: string } {
  const { retryDelaysMs } = services.sharePartitions.settingsOf(groupId)
  if (retryDelaysMs) return { maxMs: Math.max(...retryDelaysMs), config: 'share.retry.delays' }
  const maxMs = services.config().shareGroups.releaseBackoffMaxMs
  return { maxMs, config: 'group.share.max.release.backoff.ms' }
}

export interface AcknowledgeOptions {
  readonly services: Pick<BrokerServices, 'metadata' | 'replicas' | 'sharePartitions'>
  readonly mayRenew: boolean
  /** Ids of topics that the member may not read. */
  readonly refused?: ReadonlySet<string>
  /** In place of the partition's `acknowledge`. */
  readonly apply?: ((partition: SharePartition) => Promise<KafkaErrorName | null>) | undefined
}

/** Starts all acknowledgements in request order; resolves once each is stored or refused. */
export async function acknowledge(
  topics: readonly AcknowledgedTopic[],
  session: ShareSession,
  options: AcknowledgeOptions,
): Promise<AcknowledgedPartition[]> {
  const responses: Promise<AcknowledgedPartition>[] = []
  const slices = new TimeSlices()
  for (const { topicId, partitions } of topics) {
    for (const partition of partitions) {
      const { partitionIndex } = partition
      const stored = slices.run(() => acknowledgeOne(topicId, partition, session, options))
      responses.push(stored.then((error) => ({ topicId, partitionIndex, error })))
      if (responses.length % partitionsPerStep === 0 && slices.isOver) await slices.next()
    }
  }
  return await Promise.all(responses)
}

async function acknowledgeOne(
  topicId: string,
  { partitionIndex, acknowledgementBatches: batches }: AcknowledgedTopic['partitions'][number],
  session: ShareSession,
  { services, mayRenew, refused, apply }: AcknowledgeOptions,
): Promise<KafkaErrorName | null> {
  const topic = services.metadata().topicsById.get(topicId)
  if (topic === undefined) return 'UNKNOWN_TOPIC_ID'
  if (refused?.has(topicId) === true) return 'TOPIC_AUTHORIZATION_FAILED'
  if (!areWellFormed(batches, { mayRenew })) return 'INVALID_REQUEST'
  const found = services.replicas.leader(topic, partitionIndex)
  if (typeof found === 'string') return found
  if (batches.length === 0) return null
  const [{ sharePartitions }, { groupId, owner }] = [services, session]
  if (sharePartitions.settingsOf(groupId).hasHandover) {
    // This may claim locks of an earlier leader, which only an open session would release.
    const isOpen = () => sharePartitions.sessions.isOpen(session)
    if (!isOpen()) return 'INVALID_RECORD_STATE'
    const next = sharePartitions.find(groupId, topic, partitionIndex)
    if (typeof next === 'string') return next
    if (next.deliveries === null) await next.loaded
    if (next.deliveries === null || !isOpen()) return 'NOT_LEADER_OR_FOLLOWER'
    return apply?.(next) ?? next.acknowledge(owner, batches)
  }
  const partition = sharePartitions.existing(groupId, topicId, partitionIndex)
  // Without a share partition, the records were acquired from another leader or too long ago.
  if (partition === undefined) return 'INVALID_RECORD_STATE'
  return apply?.(partition) ?? partition.acknowledge(owner, batches)
}

export function codeOf(error: KafkaErrorName | null): number {
  return error === null ? errorCodes.NONE : errorCodes[error]
}
