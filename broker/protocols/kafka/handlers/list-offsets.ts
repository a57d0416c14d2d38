// ListOffsets (key 2), versions 1-11: the offset for a timestamp. Special timestamps: latest -1,
// earliest -2, max timestamp -3 (KIP-734, v7), earliest local -4 (KIP-405, v8), latest tiered -5
// (KIP-1005, v9), earliest pending upload -6 (KIP-1023, v11). Latest is the high watermark, or the
// last stable offset for read_committed (KIP-98); it is unavailable until a new leader has
// committed the records that its log had at the election (KIP-207).
// Differs from Kafka: -3 searches the bucket, too.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import type { TimestampedOffset } from '../../../log/partition-log.ts'
import type { OffsetSpec } from '../../../partition/io/look-up.ts'
import { BrokerError, errorCodeOf } from '../../../runtime/errors.ts'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import type { Handler, RequestOf } from './handler.ts'

type RequestedPartition = RequestOf<'listOffsets'>['topics'][number]['partitions'][number]

const latest = -1
const earliest = -2
const maxTimestamp = -3
const earliestLocal = -4
const latestTiered = -5
const earliestPendingUpload = -6

/** The first version with each special timestamp; it is invalid in older ones. */
const sinceVersion = new Map<Timestamp, number>([
  [maxTimestamp, 7],
  [earliestLocal, 8],
  [latestTiered, 9],
  [earliestPendingUpload, 11],
])

const readCommitted = 1
const offsetNotAvailableSince = 5
const notFound: TimestampedOffset = { offset: -1, timestamp: -1, leaderEpoch: -1 }

export const listOffsets: Handler<'listOffsets'> = async (request, services, context) => {
  const committed = request.isolationLevel === readCommitted
  const repeated = await repeatedPartitions(request)
  const topics = await mapInTimeSlices(request.topics, async ({ name, partitions }) => {
    const topic = services.metadata().topicsByName.get(name)
    const found = await mapInTimeSlices(partitions, async (requested) => {
      if (repeated.has(`${name} ${requested.partitionIndex}`)) {
        return row(requested, notFound, 'INVALID_REQUEST')
      }
      try {
        const partition = services.replicas.leader(topic, requested.partitionIndex)
        if (typeof partition === 'string') throw new BrokerError(partition, partition)
        const epochError = partition.epochError(requested.currentLeaderEpoch)
        if (epochError !== null) throw new BrokerError(epochError, epochError)
        if (context.apiVersion < (sinceVersion.get(requested.timestamp) ?? 0)) {
          throw new BrokerError('UNSUPPORTED_VERSION', 'the timestamp is newer than the version')
        }
        const found = await services.lookUps.find(
          partition,
          offsetSpecOf(requested.timestamp),
          committed,
        )
        return row(requested, found ?? notFound, 'NONE')
      } catch (error) {
        return { ...row(requested, notFound, 'NONE'), errorCode: codeOf(error, context.apiVersion) }
      }
    })
    return { name, partitions: found }
  })
  return { topics }
}

/**
 * Partitions named more than once. As in Kafka, they are refused without a look-up, which may read
 * a file.
 */
async function repeatedPartitions({
  topics,
}: RequestOf<'listOffsets'>): Promise<ReadonlySet<string>> {
  const [seen, repeated] = [new Set<string>(), new Set<string>()]
  await mapInTimeSlices(topics, ({ name, partitions }) =>
    mapInTimeSlices(partitions, ({ partitionIndex }) => {
      const key = `${name} ${partitionIndex}`
      if (seen.has(key)) repeated.add(key)
      else seen.add(key)
    }),
  )
  return repeated
}

function row(
  requested: RequestedPartition,
  { offset, timestamp, leaderEpoch }: TimestampedOffset,
  e: KafkaErrorName,
) {
  const { partitionIndex } = requested
  return { partitionIndex, errorCode: errorCodes[e], timestamp, offset, leaderEpoch }
}

function codeOf(error: unknown, apiVersion: number): number {
  const code = errorCodeOf(error)
  const isNew = code === errorCodes.OFFSET_NOT_AVAILABLE && apiVersion < offsetNotAvailableSince
  return isNew ? errorCodes.LEADER_NOT_AVAILABLE : code
}

function offsetSpecOf(timestamp: Timestamp): OffsetSpec {
  switch (timestamp) {
    case latest:
      return 'latest'
    case earliest:
      return 'earliest'
    case earliestLocal:
      return 'earliest-local'
    case maxTimestamp:
      return 'largest-timestamp'
    case latestTiered:
      return 'last-uploaded'
    case earliestPendingUpload:
      return 'first-pending'
    default:
      if (timestamp >= 0) return timestamp
      throw new BrokerError('INVALID_REQUEST', `timestamp ${timestamp} has no meaning`)
  }
}
