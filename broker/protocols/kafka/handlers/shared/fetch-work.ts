// The steps of a Fetch request, each for all partitions: checking, reading and building the
// response. handlers/fetch.ts runs them in time slices and waits between them; the fast path in
// request/fast-path/fetch.ts runs them at once.

import type { TopicImage } from '@samsa/controller/image'
import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { wholeLog } from '../../../../log/partition-log.ts'
import { visibleEnd } from '../../../../partition/io/read.ts'
import type { Partition } from '../../../../partition/replica/partition.ts'
import { TimeSlices } from '../../../../runtime/time-slices.ts'
import { Quota } from '../../../shared/rules/quota.ts'
import type {
  FetchedPartition,
  FetchedTopic,
  PartitionRow,
} from '../../fetch-sessions/fetch-session.ts'
import { noSession } from '../../fetch-sessions/fetch-sessions.ts'
import { partitionsPerStep } from '../../fetch-sessions/limits.ts'
import type { Services } from '../../services.ts'
import type { RequestContext, ResponseOf } from '../handler.ts'
import { type CurrentLeader, LeaderHints } from './leader-hints.ts'
import { rackAwareSelector } from './nearest-replica.ts'
import { type FetchSettings, PartitionRead } from './partition-read.ts'
import { topicIdsSince, type WholeFetch } from './whole-fetch.ts'

const readCommitted = 1
/** From this version on, consumers may read from followers. */
const followersSince = 11
const hintsSince = 16
/** A read of a few bytes holds one of the pool's smallest chunks, which the pool does not limit. */
const heldBytesMin = 4 * 1024
/**
 * Reads of one round, which others wait for on the event loop and in the thread pool. The defaults
 * of Java's consumer allow 50 of large logs, but any number of small ones.
 */
const roundReadsMax = 64

/** A Fetch request in progress. */
export interface FetchWork {
  readonly request: WholeFetch
  readonly settings: FetchSettings
  readonly services: Services
  readonly context: RequestContext
}

export function fetchWork(
  request: WholeFetch,
  services: Services,
  context: RequestContext,
): FetchWork {
  const settings = {
    committed: request.isolationLevel === readCommitted,
    isStored: request.samsaStored,
    fromFollower: context.apiVersion >= followersSince,
    // Empty if no replica is to be selected by rack.
    rack: services.config().replicaSelectorClass === rackAwareSelector ? request.rackId : '',
  }
  return { request, settings, services, context }
}

/** The result of checking all partitions of a fetch. */
export interface FetchCheck {
  /** The partitions that the response may have to contain. */
  readonly reads: PartitionRead[]
  /** Called for each partition that the fetch may wait on, before the partition is checked. */
  readonly onServed: (partition: Partition) => void
}

/** Finds the partitions with something to report; the others are only waited for. */
export function* lookAtAll(
  work: FetchWork,
  { reads, onServed }: FetchCheck,
): Generator<void, void, void> {
  const { request, settings, services } = work
  const { session, kept } = request.fetched
  const refused = new Set(request.refusedTopics)
  let topic: FetchedTopic | null = null
  let image: TopicImage | undefined
  let count = 0
  for (const requested of session.partitions) {
    if (++count % partitionsPerStep === 0) yield
    if (requested.topic !== topic) {
      topic = requested.topic
      image = findTopic(topic, work)
    }
    const isRefused = refused.size > 0 && refused.has(topic.requested)
    const found = isRefused ? 'TOPIC_AUTHORIZATION_FAILED' : find(image, requested.index, work)
    if (typeof found !== 'string') {
      onServed(found)
      if (kept !== null && isQuiet(found, requested, settings)) continue
    }
    const read = new PartitionRead(requested, image?.id, found, settings)
    read.check(services)
    reads.push(read)
  }
}

export function findTopic(
  { requested }: FetchedTopic,
  { services, context }: FetchWork,
): TopicImage | undefined {
  const { topicsById, topicsByName } = services.metadata()
  return context.apiVersion >= topicIdsSince
    ? topicsById.get(requested.topicId)
    : topicsByName.get(requested.topic)
}

export function find(
  topic: TopicImage | undefined,
  index: number,
  work: FetchWork,
): Partition | KafkaErrorName {
  const { request, settings, services, context } = work
  // Replication uses gRPC; no client may fetch as a replica (CVE-2018-1288).
  if (isAsReplica(request)) return 'NOT_LEADER_OR_FOLLOWER'
  if (topic === undefined && context.apiVersion >= topicIdsSince) return 'UNKNOWN_TOPIC_ID'
  const { replicas } = services
  return settings.fromFollower ? replicas.replica(topic, index) : replicas.leader(topic, index)
}

export function isAsReplica({ replicaId, replicaState }: WholeFetch): boolean {
  return replicaId >= 0 || replicaState.replicaId >= 0
}

/**
 * Whether nothing has changed since the client's last response about the partition. Whatever can
 * make this false must reach the partition's listeners, or be in the scope of look-at-changed.ts.
 */
export function isQuiet(
  partition: Partition,
  requested: FetchedPartition,
  settings: FetchSettings,
): boolean {
  const { log } = partition
  return (
    log !== null &&
    requested.highWatermark === log.highWatermark &&
    requested.logStartOffset === wholeLog(log).logStartOffset &&
    requested.fetchOffset >= visibleEnd(log, settings.committed) &&
    requested.fetchOffset <= log.logEndOffset &&
    requested.lastFetchedEpoch < 0 &&
    settings.rack === '' &&
    partition.isLeader &&
    partition.epochError(requested.currentLeaderEpoch) === null &&
    log.online
  )
}

/** The size limit of the response; small for clients with a quota, to keep their delay short. */
export function bytesMax({ request, services, context }: FetchWork): number {
  const most = Math.min(request.maxBytes, services.config().fetchMaxBytes)
  if (!services.quotas.enforced) return most
  return Math.min(most, new Quota(services, context).fetchBytesMax)
}

/**
 * Reads all partitions, many at a time, within the limits of the request. Null if there is nothing
 * to read.
 */
export function readRecords(
  reads: readonly PartitionRead[],
  work: FetchWork,
): Promise<unknown> | null {
  const { context } = work
  const allocatable = context.allocatableBytes()
  const bytes = Math.min(bytesMax(work), allocatable ?? 0)
  // Without at least one batch a client could not continue; but none if memory is used up.
  const round = beginRound(reads, context, { from: 0, bytes, minOneBatch: allocatable !== null })
  if (round.running === null || round.to === reads.length) return round.running
  return readRest(reads, context, { round, bytes })
}

/** Reads that run together. */
interface Round {
  readonly running: Promise<unknown> | null
  readonly from: number
  /** The index of the first partition that is left for a later round. */
  readonly to: number
}

/** Each read is given its share of `bytes` before it is known how much it finds. */
function beginRound(
  reads: readonly PartitionRead[],
  context: RequestContext,
  { from, bytes, minOneBatch }: { from: number; bytes: number; minOneBatch: boolean },
): Round {
  let bytesLeft = bytes
  let running: Promise<void> | null = null
  let others: Promise<void>[] | null = null
  let to = from
  for (; to < reads.length && (bytesLeft > 0 || minOneBatch); to++) {
    if (others?.length === roundReadsMax) break
    const read = reads[to] as PartitionRead
    const { readableBytes, requested } = read
    if (readableBytes === 0) continue
    const maxBytes = Math.max(0, Math.min(requested.partitionMaxBytes, bytesLeft, readableBytes))
    bytesLeft -= maxBytes
    const reading = read.read({ maxBytes, minOneBatch }, context)
    if (running === null) running = reading
    else if (others === null) others = [running, reading]
    else others.push(reading)
    minOneBatch = false
  }
  return { running: others === null ? running : Promise.all(others), from, to }
}

/**
 * Gives the bytes that a round has not used to the partitions after it. A partition that has more
 * records than fit has used all its share, so a client that is far behind needs no second round.
 */
async function readRest(
  reads: readonly PartitionRead[],
  context: RequestContext,
  first: { readonly round: Round; readonly bytes: number },
): Promise<void> {
  const slices = new TimeSlices()
  let { round, bytes: bytesLeft } = first
  while (round.running !== null) {
    await round.running
    for (const { countedBytes, readableBytes, requested } of reads.slice(round.from, round.to)) {
      // No more than its share, so that all partitions whose shares fit are read.
      const heldBytes = Math.min(heldBytesMin, readableBytes, requested.partitionMaxBytes)
      if (countedBytes > 0) bytesLeft -= Math.max(countedBytes, heldBytes)
    }
    if (bytesLeft <= 0 || round.to === reads.length) return
    if (slices.isOver) await slices.next()
    const bytes = Math.min(bytesLeft, context.allocatableBytes() ?? 0)
    round = beginRound(reads, context, { from: round.to, bytes, minOneBatch: false })
  }
}

/**
 * The minimum size to wait for; small if memory is short, because waiting clients would hold it.
 */
export function bytesNeeded(work: FetchWork): number {
  const required = Math.min(work.request.minBytes, bytesMax(work))
  return Math.min(required, Math.max(1, work.context.allocatableBytes() ?? required))
}

/** The partitions to return: all of them if the client has no fetch session yet. */
export function* responseOf(
  reads: readonly PartitionRead[],
  { request, services, context }: FetchWork,
): Generator<void, ResponseOf<'fetch'>, void> {
  const { session, kept, isSuperseded, begun } = request.fetched
  if (isSuperseded()) return { errorCode: errorCodes.INVALID_FETCH_SESSION_EPOCH, responses: [] }
  let hints: LeaderHints | null = null
  const topics = new Map<FetchedTopic, PartitionRow[]>()
  let count = 0
  for (const read of reads) {
    const { requested } = read
    const row = read.row(services)
    if (session.report(requested, row) || kept === null) {
      let currentLeader: CurrentLeader | undefined
      if (row.errorCode !== errorCodes.NONE && context.apiVersion >= hintsSince) {
        hints ??= new LeaderHints(services, context.listener)
        currentLeader = hints.currentLeader(read.topicId, requested.index, row.errorCode)
      }
      const rows = topics.get(requested.topic) ?? []
      if (rows.length === 0) topics.set(requested.topic, rows)
      rows.push(currentLeader === undefined ? row : { ...row, currentLeader })
    }
    if (++count % partitionsPerStep === 0) yield
  }
  const responses = Array.from(topics, ([{ requested }, partitions]) => ({
    ...requested,
    partitions,
  }))
  const { fetchSessions, clock } = services
  const { samsaStored } = request
  const newId = begun && fetchSessions.keep(begun.session, begun.owner, clock.monotonicMs())
  const sessionId = kept?.id ?? newId ?? noSession
  return { sessionId, responses, nodeEndpoints: hints?.nodeEndpoints(), samsaStored }
}
