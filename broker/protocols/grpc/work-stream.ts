// A Work call: sends a share group member as many records as it has requested, and stores its
// acknowledgements. The share session lasts as long as the stream; when that ends, the member's
// unacknowledged records are released to other members, unless it reconnects (reconnects.ts).

import {
  type Acknowledgement,
  type AcknowledgementResultInit,
  AcknowledgeType,
  type SharedPartition,
  type SharedRecordInit,
  type WorkRequest,
  type WorkResponseInit,
} from '@samsa/proto/grpc/gen/storage'
import { errorByName, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { progressBytesMax, resultBytesMax } from '@samsa/proto/record/jobs'
import { ackTypes } from '../../queues/share-partition/acknowledgements.ts'
import { fetchRecords } from '../../queues/share-partition/fetch-records.ts'
import type {
  AcquiredRecords,
  SharePartition,
} from '../../queues/share-partition/share-partition.ts'
import type { ShareSession } from '../../queues/share-partition/share-sessions.ts'
import type { BufferStep } from '../../queues/share-partition/unseen.ts'
import { acknowledge, memberOf, releaseDelayLimit } from '../shared/share-requests.ts'
import { giveBack, takenRecords } from '../shared/taken-records.ts'
import type { Call } from './calls/call.ts'
import { failureOf, StorageError } from './failure.ts'
import { acknowledgementsMax, itemsMax, requestedRecordsMax } from './limits.ts'
import { leaderOf } from './partitions.ts'
import type { Services } from './services.ts'

export type WorkCall = Call<WorkRequest, WorkResponseInit>

export interface WorkStreamOptions {
  readonly services: Services
  /** Largest response size for the current number of workers. */
  readonly shareBytes: () => number
}

/** In the order of the API's enum. */
const typeNumbers = (['accept', 'release', 'reject', 'renew'] as const).map((type) =>
  ackTypes.indexOf(type),
)
/** The values that follow in that enum. */
const bufferSteps = ['start', 'defer', 'return'] as const
/** How often an idle stream looks up its partitions again. */
const idleMs = 5_000

export class WorkStream {
  readonly #call: WorkCall
  readonly #options: WorkStreamOptions
  #session: ShareSession | null = null
  #partitions: readonly SharedPartition[] = []
  #required = 0
  #reportsStarts = false
  /** Ends the wait for records. */
  #waiting = new AbortController()
  #isDelivering = false
  /** The weight of the acknowledgements whose results have not been sent yet. */
  #acknowledging = 0
  #results: AcknowledgementResultInit[] = []
  #resultsWeight = 0
  #hasEnded = false
  /** Share partitions whose end the member must learn of, also while it asks for no records. */
  readonly #watched = new Map<SharePartition, () => void>()

  constructor(call: WorkCall, options: WorkStreamOptions) {
    this.#call = call
    this.#options = options
    call.onClosed(() => {
      this.#waiting.abort()
      for (const [partition, listener] of this.#watched) partition.listeners.delete(listener)
    })
    call.on('data', (request) => this.#receive(request))
    call.on('end', () => {
      this.#hasEnded = true
      this.#waiting.abort()
      this.#finishIfDone()
    })
  }

  get #isOpen(): boolean {
    return !this.#hasEnded && !this.#call.signal.aborted
  }

  /** If it throws, the call fails. */
  #receive(request: WorkRequest): void {
    this.#session ??= this.#open(request)
    if (request.partitions !== null) this.#work(this.#session, request.partitions.partitions)
    if (request.moreRecords < 0) throw invalid('more_records is below 0')
    this.#required = Math.min(requestedRecordsMax, this.#required + request.moreRecords)
    for (const one of request.acknowledgements) void this.#acknowledge(this.#session, one)
    if (this.#acknowledging >= acknowledgementsMax) this.#call.pause()
    void this.#deliver(this.#session)
  }

  #open(request: WorkRequest): ShareSession {
    const { services } = this.#options
    const member = memberOf(request, services)
    if (typeof member === 'string') throw new StorageError(member, errorByName(member).text)
    const { groupId, memberId } = member
    this.#reportsStarts = request.reportsStarts
    const session = services.sharePartitions.openSession(groupId, memberId, this.#call, {
      reconnects: true,
    })
    if (session !== null) return session
    throw new StorageError('SHARE_SESSION_LIMIT_REACHED', 'too many work here already')
  }

  #work(session: ShareSession, partitions: readonly SharedPartition[]): void {
    if (partitions.length > itemsMax) throw invalid(`more than ${itemsMax} partitions`)
    const { sessions } = this.#options.services.sharePartitions
    for (const { topicId, partition } of this.#partitions) {
      sessions.removePartition(session, topicId, partition)
    }
    this.#partitions = partitions
    for (const { topicId, partition } of partitions) {
      if (sessions.addPartition(session, topicId, partition)) continue
      throw new StorageError('SHARE_SESSION_LIMIT_REACHED', 'too many partitions are worked on')
    }
    this.#waiting.abort()
  }

  async #acknowledge(session: ShareSession, request: Acknowledgement): Promise<void> {
    const weight = weightOf(request)
    this.#acknowledging += weight
    const error =
      this.#checkDelay(session, request) ??
      checkReport(request) ??
      (await this.#storeOnce(session, request))
    this.#resultsWeight += weight
    this.#results.push({ id: request.id, error: error === null ? null : failureOf(error) })
    // Results of one event-loop iteration are sent in one message.
    if (this.#results.length === 1) setImmediate(() => void this.#sendResults())
  }

  #checkDelay({ groupId }: ShareSession, { type, delayMs }: Acknowledgement): StorageError | null {
    if (delayMs === 0) return null
    const isRelease = typeNumbers[type] === ackTypes.indexOf('release')
    if (!isRelease && bufferSteps[type - typeNumbers.length] !== 'return') {
      return invalid('only a release or a return has a delay')
    }
    const { maxMs, config } = releaseDelayLimit(this.#options.services, groupId)
    if (delayMs > 0 && delayMs <= maxMs) return null
    return invalid(`the delay must be 0 to ${maxMs} ms (${config})`)
  }

  /** What ends a lock may be repeated by a member that has reconnected. */
  #storeOnce(session: ShareSession, request: Acknowledgement): Promise<StorageError | null> {
    const store = () => this.#store(session, request)
    const endsLock = request.type < AcknowledgeType.ACKNOWLEDGE_RENEW && request.deliveryCount > 0
    const outcomes = this.#options.services.sharePartitions.outcomesOf(session)
    return endsLock && outcomes !== undefined ? outcomes.once(request, store) : store()
  }

  async #store(session: ShareSession, request: Acknowledgement): Promise<StorageError | null> {
    const { services } = this.#options
    const { topicId, partition: partitionIndex, firstOffset, lastOffset, type } = request
    const { delayMs, deliveryCount } = request
    const step = bufferSteps[type - typeNumbers.length]
    if (step !== undefined) return this.#takeStep(session, request, step)
    const endsClaims = type === AcknowledgeType.ACKNOWLEDGE_CLAIMED
    // It takes the way of the renewals before it, so that it cannot overtake them.
    const acknowledgeTypes = [endsClaims ? ackTypes.indexOf('renew') : (typeNumbers[type] ?? -1)]
    const { error: text, report } = request
    const batch = { firstOffset, lastOffset, acknowledgeTypes, delayMs, deliveryCount, error: text }
    const topics = [{ topicId, partitions: [{ partitionIndex, acknowledgementBatches: [batch] }] }]
    const { owner, memberId } = session
    const apply = async (one: SharePartition) => {
      if (report !== null) return services.acknowledgeWithReport(one, owner, batch, report)
      if (!endsClaims) return one.acknowledge(owner, [batch])
      one.change((core, settings, nowMs) => core.endClaims(owner, memberId, nowMs, settings))
      return one.hasEnded ? one.error : null
    }
    const [response] = await acknowledge(topics, session, { services, mayRenew: true, apply })
    this.#watch(services.sharePartitions.existing(session.groupId, topicId, partitionIndex))
    const error = response?.error ?? null
    return error === null ? null : this.#refusal(request, error)
  }

  async #takeStep(
    { groupId, owner }: ShareSession,
    request: Acknowledgement,
    type: BufferStep['type'],
  ): Promise<StorageError | null> {
    const { topicId, partition, firstOffset: first, lastOffset: last, delayMs } = request
    if (first < 0 || last < first) return invalid('first_offset must be 0 to last_offset')
    const found = this.#options.services.sharePartitions.existing(groupId, topicId, partition)
    const isTaken = found?.change((core, settings, nowMs) =>
      core.takeStep({ type, owner, first, last, delayMs }, nowMs, settings),
    )
    const isDone = isTaken === true && (delayMs === 0 || (await found?.stored()))
    return isDone ? null : this.#refusal(request, 'INVALID_RECORD_STATE')
  }

  #watch(partition: SharePartition | undefined): void {
    if (partition === undefined || !this.#isOpen || this.#watched.has(partition)) return
    if (!this.#options.services.sharePartitions.settingsOf(partition.key.groupId).hasHandover)
      return
    const listener = () => {
      if (!partition.hasEnded || !this.#watched.delete(partition)) return
      // It never rejects.
      void this.#refuse(partition.key, 'NOT_LEADER_OR_FOLLOWER')
    }
    this.#watched.set(partition, listener)
    partition.listeners.add(listener)
    listener()
  }

  async #sendResults(): Promise<void> {
    const [results, weight] = [this.#results, this.#resultsWeight]
    this.#results = []
    this.#resultsWeight = 0
    await this.#call.send({ results })
    const wasFull = this.#acknowledging >= acknowledgementsMax
    this.#acknowledging -= weight
    if (wasFull && this.#acknowledging < acknowledgementsMax) this.#call.resume()
    this.#finishIfDone()
  }

  /** Sends records while the member has requested more. */
  async #deliver(session: ShareSession): Promise<void> {
    if (this.#isDelivering) return
    this.#isDelivering = true
    const { sessions } = this.#options.services.sharePartitions
    try {
      while (this.#isOpen && this.#required > 0 && this.#partitions.length > 0) {
        // A closed session neither gets records nor waits for them, so the loop would spin.
        if (!sessions.isOpen(session)) {
          const text = 'the share session has ended, as when its member opens another stream'
          throw new StorageError('SHARE_SESSION_NOT_FOUND', text)
        }
        await this.#deliverNext(session)
      }
    } catch (error) {
      this.#call.fail(error)
    }
    this.#isDelivering = false
    this.#finishIfDone()
  }

  async #deliverNext(session: ShareSession): Promise<void> {
    const { services, shareBytes } = this.#options
    this.#waiting = new AbortController()
    const { signal } = this.#waiting
    const found = await this.#found(session)
    if (found.length === 0) return
    const { unread } = this.#call
    if (unread?.admits() === false) return unread.room(idleMs, signal)
    const maxBytes = shareBytes()
    const taken = await fetchRecords(
      {
        owner: session.owner,
        memberId: session.memberId,
        holderId: session.memberId,
        partitions: found,
        rotation: session.rotation,
        recordsMax: this.#required,
        batchSize: this.#required,
        isRecordLimited: true,
        isUnseen: this.#reportsStarts,
        minBytes: 1,
        maxBytes,
        waitMaxMs: idleMs,
        allocate: (sizeBytes) => Buffer.allocUnsafeSlow(sizeBytes),
        sendsFiles: false,
        isDecoded: true,
        allocatableBytes: () => maxBytes,
        release: () => undefined,
        isNeeded: () => this.#isOpen && services.sharePartitions.sessions.isOpen(session),
        signal,
      },
      services,
    )
    for (const [partition, records] of taken) await this.#sendTaken(session, partition, records)
    const failed = found.filter(({ error }) => error !== null)
    for (const { key, error } of failed) if (error !== null) await this.#refuse(key, error)
  }

  async #found({ groupId }: ShareSession): Promise<SharePartition[]> {
    const { services } = this.#options
    const found: SharePartition[] = []
    for (const { topicId, partition } of this.#partitions) {
      const topic = services.metadata().topicsById.get(topicId)
      if (topic !== undefined) this.#call.caller.require('READ', 'TOPIC', topic.name, topicId)
      const one = services.sharePartitions.find(groupId, topic, partition)
      if (typeof one !== 'string') {
        found.push(one)
        this.#watch(one)
        continue
      }
      // The member drops its buffered records at a refusal, so their locks must not stay here.
      const known = services.sharePartitions.existing(groupId, topicId, partition)
      if (known !== undefined && this.#watched.has(known)) known.end('NOT_LEADER_OR_FOLLOWER')
      await this.#refuse({ topicId, partition }, one)
    }
    return found
  }

  /** Drops the partition and tells the member, which may request it again later. */
  async #refuse(
    topicPartition: { readonly topicId: string; readonly partition: number },
    reason: KafkaErrorName,
  ): Promise<void> {
    const { topicId, partition } = topicPartition
    this.#partitions = this.#partitions.filter(
      (one) => one.topicId !== topicId || one.partition !== partition,
    )
    const { sessions } = this.#options.services.sharePartitions
    if (this.#session !== null) sessions.removePartition(this.#session, topicId, partition)
    const error = failureOf(this.#refusal(topicPartition, reason))
    await this.#call.send({ refused: [{ topicId, partition, error }] })
  }

  #refusal(
    { topicId, partition }: { readonly topicId: string; readonly partition: number },
    error: KafkaErrorName,
  ): StorageError {
    const image = this.#options.services.metadata()
    const found = image.topicsById.get(topicId)?.partitions[partition]
    const leader = leaderOf(image, found, this.#call.caller.identity.listener)
    return new StorageError(error, errorByName(error).text, { context: { leader } })
  }

  async #sendTaken(
    session: ShareSession,
    from: SharePartition,
    taken: AcquiredRecords,
  ): Promise<void> {
    const { services, shareBytes } = this.#options
    const { topicId, partition } = from.key
    const { records, deliveryCounts, isDamaged } = await takenRecords(from, session.owner, taken)
    // Many workers may have got their records at once.
    if (this.#call.unread?.admits(taken.batches.length) === false) {
      return giveBack(
        from,
        session.owner,
        records.map(({ offset }) => offset),
      )
    }
    services.metrics.onFetched(from.topic, taken.batches.length, taken.records)
    const settings = services.sharePartitions.settingsOf(session.groupId)
    const { recordLockDurationMs: lockDurationMs, hasHandover } = settings
    const lockOptions = { lockDurationMs, hasHandover, awaitsStart: this.#reportsStarts }
    let part: SharedRecordInit[] = []
    let partBytes = 0
    for (const [at, { offset, timestampMs, key, value, headers }] of records.entries()) {
      const deliveryCount = deliveryCounts[at] ?? 0
      const shown = { offset, timestampMs: Number(timestampMs), key, value, headers }
      const interruptions = deliveryCount > 1 ? (from.deliveries?.interruptionsAt(offset) ?? 0) : 0
      part.push({ topicId, partition, deliveryCount, interruptions, record: shown })
      this.#required = Math.max(0, this.#required - 1)
      partBytes += (key?.length ?? 0) + (value?.length ?? 0)
      if (partBytes < shareBytes()) continue
      await this.#call.send({ records: part, ...lockOptions })
      part = []
      partBytes = 0
    }
    if (part.length > 0) await this.#call.send({ records: part, ...lockOptions })
    // The end of the session frees their locks.
    if (isDamaged) {
      throw new StorageError('CORRUPT_MESSAGE', `a batch of ${from.topic}-${partition} is damaged`)
    }
  }

  /** Ends the call once the caller has closed its side and all acknowledgements are stored. */
  #finishIfDone(): void {
    if (!this.#hasEnded || this.#acknowledging > 0 || this.#isDelivering) return
    if (this.#call.signal.aborted) return
    if (this.#session !== null) this.#options.services.sharePartitions.closeSession(this.#session)
    this.#call.end()
  }
}

/** A KiB of text takes the memory of another acknowledgement. */
function weightOf({ error, report }: Acknowledgement): number {
  const bytes = error.length + (report?.result?.length ?? 0) + (report?.progress?.length ?? 0)
  return 1 + ((bytes + (report?.id.length ?? 0)) >> 10)
}

function checkReport({ report, firstOffset, lastOffset }: Acknowledgement): StorageError | null {
  if (report === null) return null
  if (firstOffset !== lastOffset) return invalid('a report is about a single record')
  const { result, progress } = report
  if ((result?.length ?? 0) <= resultBytesMax && (progress?.length ?? 0) <= progressBytesMax)
    return null
  return invalid(`a result can have ${resultBytesMax} bytes, and a progress ${progressBytesMax}`)
}

function invalid(message: string): StorageError {
  return new StorageError('INVALID_REQUEST', message)
}
