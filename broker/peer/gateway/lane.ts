// The records of this node for one partition, from their arrival to their result. Several batches
// are in flight, and their answers count in order. After a failure all are sent again, at first one
// at a time. A batch that is refused for some of its records is split until those are alone.

import { backoffMs } from '@samsa/base/backoff'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { RecordInput } from '@samsa/proto/record/batch-builder'
import { producerBatchesMax } from '../../log/limits.ts'
import { isNoRoom } from '../../log/log-errors.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { BrokerError, isRetriable } from '../../runtime/errors.ts'
import { atIterationEnd } from '../../runtime/iteration-end.ts'
import type { AppendCall, AppendResponse, TopicIdPartition } from './leader.ts'
import {
  attemptMs,
  batchBytes,
  deliveryTimeoutMs,
  lingerRecordsMax,
  retryMsMax,
  retryMsMin,
} from './limits.ts'
import { type AppendResult, type OnAppended, PendingBatch } from './pending-batch.ts'
import type { Links } from './service.ts'

/** After this many waits in a row that gathered nothing, none is tried for a while. */
const missesMax = 8
/** In lingers, so that useless waits take under 2 % of the time: a second by default. */
const restLingers = 500

export interface LaneHost {
  readonly links: Links<never, AppendCall, AppendResponse>
  readonly clock: Clock
  readonly timers: Timers
  /** The lanes that have records. */
  readonly busy: Set<Lane>
  lingerMs(): number
  /** Null while the node has none. */
  producerId(): number | null
  /** -1 if it has none; undefined if the partition does not exist. */
  leaderOf(topicPartition: TopicIdPartition): number | undefined
  onFailed(topicPartition: TopicIdPartition, reason: string): void
}

const recordErrors: ReadonlySet<KafkaErrorName> = new Set([
  'CORRUPT_MESSAGE',
  'INVALID_RECORD',
  'INVALID_TIMESTAMP',
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
])

interface Attempt {
  response: AppendResponse | BrokerError | null
}

export class Lane {
  readonly #topicPartition: TopicIdPartition
  readonly #host: LaneHost
  readonly #batches: PendingBatch[] = []
  /** One for each of the first batches. */
  #attempts: Attempt[] = []
  #attemptsMax = producerBatchesMax
  #leader = -1
  #pause: { cancel(): void } | null = null
  readonly #linger = new Linger()
  /** Whether the pause is a wait for more records. */
  #isLingering = false
  #retries = 0
  /** Records wait for room on a disk however long it takes: their time runs from then. */
  #noRoomMs = Number.NEGATIVE_INFINITY
  #lastBatchBytes = 0
  #nextSerial: number

  constructor(topicPartition: TopicIdPartition, firstSerial: number, host: LaneHost) {
    this.#topicPartition = topicPartition
    this.#nextSerial = firstSerial
    this.#host = host
  }

  get nextSerial(): number {
    return this.#nextSerial
  }

  append(record: RecordInput, onDone: OnAppended): void {
    const nowMs = this.#host.clock.monotonicMs()
    let batch = this.#batches.at(-1)
    if (batch?.isOpen !== true || batch.sizeBytes + (record.value?.length ?? 0) > batchBytes) {
      const deadlineMs = nowMs + deliveryTimeoutMs
      batch = new PendingBatch({ firstSerial: this.#nextSerial, deadlineMs }, this.#lastBatchBytes)
      this.#batches.push(batch)
      this.#host.busy.add(this)
      this.#sendSoon(nowMs)
    } else this.#linger.onFurtherRecord(nowMs)
    batch.add(record, onDone)
    this.#nextSerial++
    if (batch.waiters.length === lingerRecordsMax) this.#stopLingering()
  }

  #sendSoon(nowMs: number): void {
    const lingerMs = this.#host.lingerMs()
    const holdsUpNone = this.#pause === null && this.#batches.length === this.#attempts.length + 1
    if (this.#linger.onFirstRecord(nowMs, lingerMs) && holdsUpNone) {
      this.#pauseFor(lingerMs)
      this.#isLingering = true
    } else if (this.#isLingering) this.#stopLingering()
    else atIterationEnd(this.#send)
  }

  #stopLingering(): void {
    if (!this.#isLingering) return
    this.#endPause()
    atIterationEnd(this.#send)
  }

  #pauseFor(delayMs: number): void {
    this.#endPause()
    this.#pause = this.#host.timers.schedule(delayMs, this.resume)
  }

  #endPause(): void {
    this.#pause?.cancel()
    this.#pause = null
    this.#isLingering = false
  }

  /** Ends a pause, and the wait for a former leader. */
  readonly resume = (): void => {
    this.#endPause()
    this.#send()
  }

  readonly #send = (): void => {
    if (this.#batches.length === 0) this.#host.busy.delete(this)
    if (this.#batches.length === 0 || this.#pause !== null) return
    const leader = this.#host.leaderOf(this.#topicPartition)
    if (leader === undefined) return this.end('deleted')
    if (leader !== this.#leader) this.#attempts = []
    this.#leader = leader
    if (leader < 0) return this.#retryLater('the partition has no leader')
    const producerId = this.#host.producerId()
    if (producerId === null) return this.#retryLater('no controller has assigned a producer id')
    const link = this.#host.links.linkTo(leader)
    for (const batch of this.#batches.slice(this.#attempts.length, this.#attemptsMax)) {
      if (!link.hasRoom) break
      const afterSerial = this.#attempts.length === 0 ? -1 : batch.terms.firstSerial - 1
      const attempt: Attempt = { response: null }
      const onResponse = (response: AppendResponse | BrokerError) => {
        attempt.response = response
        if (attempt === this.#attempts[0]) this.#takeResponses()
      }
      this.#attempts.push(attempt)
      this.#lastBatchBytes = Math.min(batch.sizeBytes, batchBytes)
      const call = {
        ...this.#topicPartition,
        afterSerial,
        bytes: [batch.encode(producerId)] as const,
      }
      link.call(call, attemptMs).then(onResponse, onResponse)
    }
    if (this.#attempts.length === 0) this.#retryLater(`node ${leader} takes no more`)
  }

  #takeResponses(): void {
    for (
      let response = this.#attempts[0]?.response;
      response;
      response = this.#attempts[0]?.response
    ) {
      const refusal = response instanceof BrokerError ? response : response.alikeCount
      if (refusal === undefined) {
        this.#attempts.shift()
        this.#attemptsMax = producerBatchesMax
        this.#retries = 0
        this.#finishFirst('stored', (response as AppendResponse).baseOffset)
      } else {
        this.#attempts = []
        this.#attemptsMax = 1
        this.#onRefused(this.#batches[0] as PendingBatch, refusal)
      }
    }
    if (this.#batches.length === 0) this.#host.busy.delete(this)
    // A leader on this node may refuse without I/O, and must not keep the event loop.
    else if (this.#pause === null) setImmediate(this.#send)
  }

  /** A number is the `alikeCount` of a full queue. */
  #onRefused(batch: PendingBatch, refusal: BrokerError | number): void {
    const count = batch.waiters.length
    const splitAt = (at: number) => this.#batches.splice(0, 1, batch.slice(0, at), batch.slice(at))
    if (typeof refusal === 'number') {
      if (refusal < count) splitAt(refusal)
      else this.#finishFirst('full')
    } else if (recordErrors.has(refusal.kafkaError)) {
      if (count > 1) splitAt(count >> 1)
      else this.#failFirst(refusal, 'invalid')
    } else if (isRetriable(refusal)) {
      if (isNoRoom(refusal)) this.#noRoomMs = this.#host.clock.monotonicMs()
      this.#retryLater(refusal.message)
    } else this.#failFirst(refusal)
  }

  #retryLater(reason: string): void {
    const nowMs = this.#host.clock.monotonicMs()
    this.#pauseFor(backoffMs(this.#retries++, [retryMsMin, retryMsMax]))
    // Later records get their own deadline.
    const last = this.#batches.at(-1)
    if (last !== undefined) last.isOpen = false
    this.#lastBatchBytes = 0
    if (nowMs - this.#noRoomMs < deliveryTimeoutMs) return
    while ((this.#batches[0]?.terms.deadlineMs ?? nowMs) < nowMs) {
      this.#failFirst(new BrokerError('REQUEST_TIMED_OUT', reason))
    }
  }

  #failFirst(refusal: BrokerError, result: AppendResult = 'failed'): void {
    this.#host.onFailed(this.#topicPartition, refusal.message)
    this.#finishFirst(result, undefined, refusal)
  }

  #finishFirst(result: AppendResult, baseOffset?: number, refusal?: BrokerError): void {
    let offset = baseOffset
    for (const onDone of this.#batches.shift()?.waiters ?? []) {
      onDone(result, offset === undefined ? undefined : offset++, refusal)
    }
  }

  /** Gives up all records. */
  end(result: AppendResult): void {
    this.#endPause()
    this.#attempts = []
    this.#host.busy.delete(this)
    for (const onDone of this.#batches.splice(0).flatMap(({ waiters }) => waiters)) onDone(result)
  }
}

/**
 * Decides whether a new batch waits for more records, as with `linger.ms` in Kafka's producer. A
 * batch costs several times as much as a record in it. But publishers that wait for each confirm
 * send nothing meanwhile, and waiting would only slow them down; so waits have to pay.
 */
class Linger {
  #lastRecordMs = Number.NEGATIVE_INFINITY
  /** A record from then on came on its own, not together with the first; null if none waits. */
  #paysFromMs: number | null = null
  #misses = 0
  #restsUntilMs = Number.NEGATIVE_INFINITY

  /** Returns whether the batch that this record begins should wait for `lingerMs`. */
  onFirstRecord(nowMs: number, lingerMs: number): boolean {
    if (this.#paysFromMs !== null && ++this.#misses >= missesMax) {
      this.#misses = 0
      this.#restsUntilMs = nowMs + restLingers * lingerMs
    }
    const waits = nowMs - this.#lastRecordMs < lingerMs && nowMs >= this.#restsUntilMs
    this.#lastRecordMs = nowMs
    this.#paysFromMs = waits ? nowMs + lingerMs / 4 : null
    return waits
  }

  onFurtherRecord(nowMs: number): void {
    this.#lastRecordMs = nowMs
    if (this.#paysFromMs === null || nowMs < this.#paysFromMs) return
    this.#paysFromMs = null
    this.#misses = 0
  }
}
