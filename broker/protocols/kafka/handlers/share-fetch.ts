// ShareFetch (key 78), versions 1-2: acquires records for a share group member, and applies its
// acknowledgements of earlier ones (KIP-932); acquire modes (KIP-1206, v2), lock renewal (KIP-1222,
// v2). Enabled by the feature share.version 1.
// Differs from Kafka: a request with acknowledgements returns as soon as they are stored, without
// waiting for records. Transaction markers, aborted records and offset gaps are never acquired. An
// unfinished record does not stop those behind it, and records in backoff take no locks. A response
// is filled from as few partitions as possible.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { type FetchedRecords, fetchRecords } from '../../../queues/share-partition/fetch-records.ts'
import type { SharePartition } from '../../../queues/share-partition/share-partition.ts'
import {
  firstEpoch,
  lastEpoch,
  type SessionPartition,
  type ShareSession,
} from '../../../queues/share-partition/share-sessions.ts'
import { Quota } from '../../shared/rules/quota.ts'
import {
  type AcknowledgedPartition,
  acknowledge,
  codeOf,
  type Member,
  memberOf,
} from '../../shared/share-requests.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestContext, RequestOf, ResponseOf } from './handler.ts'
import { LeaderHints } from './shared/leader-hints.ts'
import type { WholeShareFetch } from './shared/whole-share-fetch.ts'

type Request = RequestOf<'shareFetch'>
type Response = ResponseOf<'shareFetch'>
type SentRow = NonNullable<Response['responses']>[number]['partitions'][number]
type PartitionRow = { -readonly [Field in keyof SentRow]: SentRow[Field] }

const recordLimit = 1
const noBytes = Buffer.alloc(0)
const noLeader = { leaderId: 0, leaderEpoch: 0 }

export const shareFetch: Handler<'shareFetch'> = async (request, services, context) => {
  const member = memberOf(request, services)
  if (typeof member === 'string') return refused(member)
  if (request.isRenewAck && !requestsNothing(request)) return refused('INVALID_REQUEST')
  const session = await sessionFor(request, member, services, context)
  if (typeof session === 'string') return refused(session)
  const work = new ShareFetchWork(request, session, services, context)
  const acknowledges = hasAcknowledgements(request)
  // Acknowledge before acquiring: while the state store is unreachable no response is sent, and
  // acquired records would use up their delivery attempts without reaching a consumer.
  const acknowledgements = acknowledges ? await work.acknowledge() : []
  await work.fetch(acknowledges ? 0 : request.maxWaitMs)
  if (request.shareSessionEpoch === lastEpoch) services.sharePartitions.closeSession(session)
  return work.respond(acknowledgements)
}

function refused(error: KafkaErrorName): Response {
  return { errorCode: codeOf(error), acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] }
}

function requestsNothing({ maxBytes, minBytes, maxRecords, maxWaitMs }: Request): boolean {
  return maxBytes === 0 && minBytes === 0 && maxRecords === 0 && maxWaitMs === 0
}

function hasAcknowledgements({ topics }: Request): boolean {
  return topics.some(({ partitions }) =>
    partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.length > 0),
  )
}

async function sessionFor(
  request: Request,
  { groupId, memberId }: Member,
  services: Services,
  context: RequestContext,
): Promise<ShareSession | KafkaErrorName> {
  const { sharePartitions, timers } = services
  const { sessions } = sharePartitions
  const { shareSessionEpoch: epoch } = request
  if (epoch !== firstEpoch) {
    const session = sessions.resume(groupId, memberId, epoch)
    return typeof session === 'string' ? session : named(request, session, services)
  }
  if (hasAcknowledgements(request)) return 'INVALID_REQUEST'
  const session = sharePartitions.openSession(groupId, memberId, context.connection)
  if (session !== null) return named(request, session, services)
  // Delay the error, because the client would retry at once.
  await new Promise<void>((resolve) => {
    const end = () => {
      timer.cancel()
      context.signal.removeEventListener('abort', end)
      resolve()
    }
    const timer = timers.schedule(request.maxWaitMs, end)
    context.signal.addEventListener('abort', end)
  })
  return 'SHARE_SESSION_LIMIT_REACHED'
}

/** Adds the request's partitions to the session, and removes its forgotten ones. */
function named(
  { topics, forgottenTopicsData, shareSessionEpoch }: Request,
  session: ShareSession,
  { sharePartitions: { sessions } }: Services,
): ShareSession | KafkaErrorName {
  if (shareSessionEpoch === lastEpoch) return session
  for (const { topicId, partitions } of topics) {
    for (const { partitionIndex } of partitions) {
      const hasRoom = sessions.addPartition(session, topicId, partitionIndex)
      if (!hasRoom) return 'SHARE_SESSION_LIMIT_REACHED'
    }
  }
  for (const { topicId, partitions } of forgottenTopicsData) {
    for (const index of partitions) sessions.removePartition(session, topicId, index)
  }
  return session
}

class ShareFetchWork {
  readonly #request: WholeShareFetch
  readonly #session: ShareSession
  readonly #services: Services
  readonly #context: RequestContext
  readonly #found = new Map<SessionPartition, SharePartition | KafkaErrorName>()
  #fetched: FetchedRecords = new Map()

  constructor(
    request: WholeShareFetch,
    session: ShareSession,
    services: Services,
    context: RequestContext,
  ) {
    this.#request = request
    this.#session = session
    this.#services = services
    this.#context = context
  }

  acknowledge(): Promise<AcknowledgedPartition[]> {
    const { topics, isRenewAck: mayRenew, refusedTopics } = this.#request
    const some = topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.filter(({ acknowledgementBatches: { length } }) => length > 0),
    }))
    const refused = new Set(refusedTopics)
    return acknowledge(some, this.#session, { services: this.#services, mayRenew, refused })
  }

  async fetch(waitMaxMs: number): Promise<void> {
    const { shareSessionEpoch, maxRecords, minBytes } = this.#request
    if (shareSessionEpoch === lastEpoch || this.#request.isRenewAck) return
    const { clock, timers, sharePartitions } = this.#services
    // For a closed session, share partitions would be created again and never closed.
    if (!sharePartitions.sessions.isOpen(this.#session)) return
    this.#findAll()
    const maxBytes = this.#maxBytes()
    if (maxRecords <= 0 || maxBytes <= 0) return
    const { signal } = this.#context
    const { owner, memberId, rotation } = this.#session
    this.#fetched = await fetchRecords(
      {
        owner,
        memberId,
        partitions: [...this.#found.values()].filter((found) => typeof found !== 'string'),
        rotation,
        recordsMax: maxRecords,
        batchSize: Math.max(1, this.#request.batchSize),
        isRecordLimited: this.#request.shareAcquireMode === recordLimit,
        minBytes: Math.min(minBytes, maxBytes),
        maxBytes,
        waitMaxMs,
        allocate: (sizeBytes) => this.#context.allocate(sizeBytes),
        sendsFiles: this.#context.sendsFiles === true,
        allocatableBytes: () => this.#context.allocatableBytes(),
        release: () => this.#context.release?.(),
        isNeeded: () => sharePartitions.sessions.isOpen(this.#session) && !signal.aborted,
        signal,
      },
      { clock, timers },
    )
    if (this.#fetched.size === 0) sharePartitions.metrics.emptyFetches++
  }

  #maxBytes(): number {
    const most = Math.min(this.#request.maxBytes, this.#services.config().fetchMaxBytes)
    return Math.min(most, new Quota(this.#services, this.#context).fetchBytesMax)
  }

  #findAll(): void {
    const { sharePartitions } = this.#services
    const { topicsById } = this.#services.metadata()
    const refusedTopics = new Set(this.#request.refusedTopics)
    for (const partition of this.#session.partitions.values()) {
      const { topicId, index } = partition
      const topic = topicsById.get(topicId)
      let found: SharePartition | KafkaErrorName
      if (topic === undefined) found = 'UNKNOWN_TOPIC_ID'
      else if (refusedTopics.has(topicId)) found = 'TOPIC_AUTHORIZATION_FAILED'
      else found = sharePartitions.find(this.#session.groupId, topic, index)
      this.#found.set(partition, found)
    }
  }

  respond(acknowledgements: readonly AcknowledgedPartition[]): Response {
    const { sharePartitions } = this.#services
    const hints = new LeaderHints(this.#services, this.#context.listener)
    const topics = new Map<string, Map<number, PartitionRow>>()
    const add = (topicId: string, row: PartitionRow) => {
      const rows = topics.get(topicId) ?? new Map<number, PartitionRow>()
      if (rows.size === 0) topics.set(topicId, rows)
      rows.set(row.partitionIndex, row)
    }
    for (const [partition, found] of this.#found) {
      const row = this.#row(partition, found, hints)
      if (row !== null) add(partition.topicId, row)
    }
    for (const { topicId, partitionIndex, error } of acknowledgements) {
      const row = topics.get(topicId)?.get(partitionIndex) ?? emptyRow(partitionIndex)
      row.acknowledgeErrorCode = codeOf(error)
      const leader = hints.currentLeader(topicId, partitionIndex, row.acknowledgeErrorCode)
      row.currentLeader = leader ?? row.currentLeader
      add(topicId, row)
    }
    return {
      errorCode: errorCodes.NONE,
      acquisitionLockTimeoutMs: sharePartitions.settingsOf(this.#session.groupId)
        .recordLockDurationMs,
      responses: [...topics].map(([topicId, rows]) => ({
        topicId,
        partitions: [...rows.values()],
      })),
      nodeEndpoints: hints.nodeEndpoints() ?? [],
    }
  }

  /** Null if the response can omit the partition. */
  #row(
    partition: SessionPartition,
    found: SharePartition | KafkaErrorName,
    hints: LeaderHints,
  ): PartitionRow | null {
    const { topicId, index } = partition
    const taken = typeof found === 'string' ? undefined : this.#fetched.get(found)
    const error = typeof found === 'string' ? found : found.error
    if (taken !== undefined && typeof found !== 'string') {
      this.#services.metrics.onFetched(found.topic, taken.batches.length, taken.records)
      partition.isKnown = true
      const row = emptyRow(index)
      row.records = taken.batches
      row.acquiredRecords = taken.ranges
      return row
    }
    if (error === null && partition.isKnown) return null
    partition.isKnown = error === null
    const errorCode = codeOf(error)
    const currentLeader = hints.currentLeader(topicId, index, errorCode) ?? noLeader
    return { ...emptyRow(index), errorCode, currentLeader }
  }
}

function emptyRow(partitionIndex: number): PartitionRow {
  return {
    partitionIndex,
    errorCode: errorCodes.NONE,
    acknowledgeErrorCode: errorCodes.NONE,
    currentLeader: noLeader,
    records: noBytes,
    acquiredRecords: [],
  }
}
