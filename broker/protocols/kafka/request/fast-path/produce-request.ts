// Decodes Produce requests for the fast path. A request is plain only if it has a version from 9 to
// 13, acks 1 or all, no transaction or tagged fields, and only partitions of ordinary topics that
// this node leads and the client may write to (rights.ts), and if no quotas apply.
// `readFastPath` returns null for any other request, before anything was done with it; also for an
// invalid frame, which the general path reports.

import type { TopicImage } from '@samsa/controller/image'
import { nameCharsMax } from '@samsa/controller/topic-names'
import { apis } from '@samsa/proto/kafka/apis'
import { batchHeaderBytes, isTransactional } from '@samsa/proto/record/batch'
import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import type { Connection, IncomingRequest } from '../../../../network/connection.ts'
import type { Leading } from '../../../../partition/replica/leading.ts'
import type { Services } from '../../services.ts'
import { authorOnFastPath, isAllowedOnFastPath } from './rights.ts'

export interface FastPathBatch {
  readonly index: number
  readonly leading: Leading
  /** A view of the frame. */
  readonly bytes: Buffer
}

export interface FastPathTopic {
  readonly topic: TopicImage
  readonly author: string | undefined
  /**
   * The topic's name or id as encoded in the request; the response repeats it. A view of the frame.
   */
  readonly named: Buffer
  /** At least one. */
  readonly batches: readonly FastPathBatch[]
}

export interface FastPathProduce {
  readonly apiVersion: number
  readonly correlationId: number
  readonly acks: 'leader' | 'all'
  readonly timeoutMs: number
  /** At least one. */
  readonly topics: readonly FastPathTopic[]
}

const headerBytesMin = 10
/** First version with compact lengths and tagged fields. */
const flexibleSince = 9
/** First version with topic ids. */
const idsSince = 13
const versionMax = 13
/** A request with a longer client id takes the general path. */
const clientIdBytesMax = 1_000
/** Most topics and batches together; a request with more takes the general path. */
const batchesMax = 1_000

/** Null: the request is not plain. */
export function readFastPath(
  { frame, connection }: IncomingRequest,
  services: Services,
): FastPathProduce | null {
  if (frame.length < headerBytesMin || frame.readInt16BE(0) !== apis.produce.key) return null
  const apiVersion = frame.readInt16BE(2)
  if (apiVersion < flexibleSince || apiVersion > versionMax) return null
  if (services.quotas.enforced || !services.logIn.isOpen(connection)) return null
  try {
    return read(frame, apiVersion, connection, services)
  } catch (error) {
    if (error instanceof DecodeError) return null
    throw error
  }
}

function read(
  frame: Buffer,
  apiVersion: number,
  connection: Connection,
  services: Services,
): FastPathProduce | null {
  const reader = new Reader(frame, 4, frame.length, batchesMax)
  const correlationId = reader.int32()
  const clientIdBytes = reader.int16()
  if (clientIdBytes < -1 || clientIdBytes > clientIdBytesMax) return null
  if (clientIdBytes > 0) reader.take(clientIdBytes)
  const isTagged = reader.unsignedVarint() !== 0
  const hasTransactionalId = reader.unsignedVarint() !== 0
  const acks = reader.int16()
  if (isTagged || hasTransactionalId || (acks !== -1 && acks !== 1)) return null
  const timeoutMs = reader.int32()
  const topics: FastPathTopic[] = []
  const count = reader.arrayLength(true)
  for (let at = 0; at < count; at++) {
    const start = reader.position
    const topic = readTopic(reader, apiVersion, services)
    const named = frame.subarray(start, reader.position)
    // The general path decides who may write to internal topics.
    if (topic === undefined || services.config().internalTopics.has(topic.name)) return null
    if (!isAllowedOnFastPath(services, connection, 'WRITE', topic.name)) return null
    const batches = readBatches(reader, topic, services)
    if (batches === null || batches.length === 0) return null
    topics.push({
      topic,
      named,
      batches,
      author: authorOnFastPath(services, connection, topic.name),
    })
  }
  const isWhole = reader.unsignedVarint() === 0 && reader.remaining === 0
  if (!isWhole || topics.length === 0) return null
  return { apiVersion, correlationId, acks: acks === 1 ? 'leader' : 'all', timeoutMs, topics }
}

function readTopic(reader: Reader, apiVersion: number, services: Services): TopicImage | undefined {
  const image = services.metadata()
  if (apiVersion >= idsSince) return image.topicsById.get(reader.uuid())
  const length = reader.stringLength(true)
  // Longer than any valid topic name, so not worth decoding.
  return length < 1 || length > nameCharsMax
    ? undefined
    : image.topicsByName.get(reader.text(length))
}

/** Null if one of the batches is not plain. */
function readBatches(
  reader: Reader,
  topic: TopicImage,
  { replicas }: Services,
): FastPathBatch[] | null {
  const batches: FastPathBatch[] = []
  const count = reader.arrayLength(true)
  for (let at = 0; at < count; at++) {
    const index = reader.int32()
    const size = reader.bytesLength(true)
    if (size < batchHeaderBytes) return null
    const bytes = reader.bytes(size)
    if (reader.unsignedVarint() !== 0 || isTransactional(bytes, 0)) return null
    const partition = replicas.writable(topic, index)
    // Right after an election, the leadership may not have begun yet.
    if (typeof partition === 'string' || partition.leading === null) return null
    batches.push({ index, leading: partition.leading, bytes })
  }
  return reader.unsignedVarint() === 0 ? batches : null
}
