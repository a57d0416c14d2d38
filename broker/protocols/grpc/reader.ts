// A Read call: returns records from a position on, then follows the high watermark (or last stable
// offset) until `end_offset` or until the caller cancels. Reads one response ahead: the next is
// read while the previous is being sent, and then waits. Never returns records beyond the high
// watermark (or last stable offset).

import { Form, Position, type ReadRequest } from '@samsa/proto/grpc/gen/storage'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { type AbortedTransaction, type PartitionLog, wholeLog } from '../../log/partition-log.ts'
import type { Unread } from '../../network/unread.ts'
import type { OffsetSpec } from '../../partition/io/look-up.ts'
import { obstacleAt, readForConsumer, recordsIn, visibleEnd } from '../../partition/io/read.ts'
import { ended, RecordsWait } from '../../partition/io/wait.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import { assert } from '../../runtime/assert.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { decompressedRecords } from './batches-to-records.ts'
import { StorageError } from './failure.ts'
import { responseBytesDefault, responseBytesMax } from './limits.ts'
import { ledPartition } from './partitions.ts'
import { isCommitted, offsetSpecByPosition, offsetSpecByTime } from './positions.ts'
import {
  batchesContent,
  headroomBytes,
  type OutgoingResponse,
  type ReadProgress,
} from './response-encoding.ts'
import type { Services } from './services.ts'

export interface ReaderOptions {
  readonly services: Services
  readonly request: ReadRequest
  /** The caller's, for the address of another leader. */
  readonly listener: string
  readonly signal: AbortSignal
  readonly unread: Unread | undefined
  /** Resolves when the response was sent, so that the next may follow. */
  readonly send: (response: OutgoingResponse) => Promise<void>
  /** Largest response size for the current number of readers. */
  readonly shareBytes: () => number
  /** The committed offset of the group; -1 if there is none. */
  readonly committedOffset: (groupId: string, partition: Partition) => Promise<number>
}

/** How often an idle reader checks that the partition is still served. */
const idleCheckMs = 60_000
const emptyReadPauseMs = 20
/** The log would take any other kind of error for a failure of its disk. */
const noRoom = new BrokerError('THROTTLING_QUOTA_EXCEEDED', 'the node has no memory for a response')

export class Reader {
  readonly #options: ReaderOptions
  readonly #request: ReadRequest
  readonly #partition: Partition
  readonly #responseBytes: number
  readonly #endOffset: number
  readonly #committed: boolean
  #nextOffset = -1
  /** Of the read that is not yet sent. */
  #heldBytes = 0
  #sent: Promise<void> = Promise.resolve()
  /** The memory of the last two responses: a reader that is behind uses it in turns. */
  #sending: Buffer | null = null
  #spare: Buffer | null = null

  constructor(options: ReaderOptions) {
    this.#options = options
    this.#request = options.request
    const { maxBytes, endOffset, form, isolation, lastLeaderEpoch, start } = options.request
    this.#committed = isCommitted(isolation)
    if (form !== Form.FORM_RECORDS && form !== Form.FORM_BATCHES) {
      throw new StorageError('INVALID_REQUEST', `form ${form} has no meaning`)
    }
    if (maxBytes < 0 || (endOffset ?? 0) < 0) {
      throw new StorageError('INVALID_REQUEST', 'max_bytes and end_offset are not below 0')
    }
    if (lastLeaderEpoch !== null && start !== 'offset') {
      throw new StorageError('INVALID_REQUEST', 'last_leader_epoch belongs to an offset')
    }
    this.#responseBytes =
      maxBytes === 0 ? responseBytesDefault : Math.min(maxBytes, responseBytesMax)
    this.#endOffset = endOffset ?? Number.MAX_SAFE_INTEGER
    this.#partition = ledPartition(options.services, options.request, options.listener)
  }

  /** Resolves when all requested records were sent, or the caller has cancelled. */
  async run(): Promise<void> {
    const { signal } = this.#options
    const log = await this.#partition.openLog()
    this.#nextOffset = await this.#start()
    this.#check(log)
    await this.#send(log, Buffer.alloc(0))
    while (!signal.aborted && this.#nextOffset < this.#endOffset) {
      this.#check(log)
      if (this.#nextOffset >= visibleEnd(log, this.#committed)) await this.#wait(idleCheckMs)
      else await this.#readInBudget(log)
    }
    await this.#sent
  }

  async #readInBudget(log: PartitionLog): Promise<void> {
    const { unread, signal } = this.#options
    try {
      await this.#readOnce(log).finally(() => this.#hold(0))
    } catch (error) {
      if (error !== noRoom) throw error
      this.#forgetMemory()
      await unread?.room(idleCheckMs, signal)
    }
  }

  /** Instead of what it held: a read that meets a larger batch allocates again. */
  #hold(bytes: number): void {
    const { unread } = this.#options
    if (this.#heldBytes > 0) unread?.release(this.#heldBytes)
    this.#heldBytes = 0
    if (bytes > 0 && unread?.admits(bytes) === false) throw noRoom
    this.#heldBytes = bytes
    unread?.hold(bytes)
  }

  async #start(): Promise<number> {
    const { request } = this.#options
    switch (request.start) {
      case 'offset':
        return request.offset
      case 'timestampMs': {
        // The end is determined first, so that records that arrive meanwhile are not skipped.
        const end = await this.#offsetOf('latest')
        return (await this.#offsetOf(offsetSpecByTime(request.timestampMs))) ?? end ?? 0
      }
      case 'group': {
        const { groupId, otherwise } = request.group
        const committed = await this.#options.committedOffset(groupId, this.#partition)
        return committed >= 0 ? committed : this.#startAt(otherwise)
      }
      default:
        return this.#startAt(request.position ?? Position.POSITION_EARLIEST)
    }
  }

  async #startAt(position: number): Promise<number> {
    if (position === Position.POSITION_MAX_TIMESTAMP) {
      throw new StorageError('INVALID_REQUEST', 'a read starts at an end, an offset or a time')
    }
    return (await this.#offsetOf(offsetSpecByPosition(position))) ?? 0
  }

  async #offsetOf(offsetSpec: OffsetSpec): Promise<number | null> {
    const { lookUps } = this.#options.services
    const found = await lookUps.find(this.#partition, offsetSpec, this.#committed)
    return found?.offset ?? null
  }

  /** Throws if the read cannot continue. */
  #check(log: PartitionLog): void {
    const { topic, topicId, index } = this.#partition
    // The partition may have been opened again, as another object.
    const { services, listener } = this.#options
    const now = ledPartition(services, { topic, topicId, partition: index }, listener)
    if (now !== this.#partition) {
      throw new StorageError('NOT_LEADER_OR_FOLLOWER', `${topic}-${index} was opened anew`)
    }
    const offset = this.#nextOffset
    const lastEpoch = this.#lastEpoch(log, offset)
    const { inContact } = services.replicas
    const obstacle = obstacleAt({ log, isLeader: true }, { offset, lastEpoch }, inContact)
    if (obstacle === null) return
    if (typeof obstacle === 'string') throw new StorageError(obstacle, this.#reason(log, obstacle))
    const { epoch: leaderEpoch, endOffset } = obstacle
    throw new StorageError(
      'OFFSET_OUT_OF_RANGE',
      `the log no longer has the records read before offset ${offset}`,
      { context: { diverging: { leaderEpoch, endOffset } } },
    )
  }

  /**
   * The leader epoch of the last record that the caller read before this call (KIP-320); -1 if it
   * sent none, or once the read is past its first offset.
   */
  #lastEpoch(log: PartitionLog, offset: number): number {
    const { lastLeaderEpoch, offset: first } = this.#request
    if (lastLeaderEpoch === null || offset !== first) return -1
    // The log begins after that epoch, so it cannot be compared.
    const whole = wholeLog(log)
    const isBefore =
      offset <= whole.logStartOffset && whole.endOffsetForEpoch(lastLeaderEpoch).epoch < 0
    return isBefore ? -1 : lastLeaderEpoch
  }

  #reason(log: PartitionLog, error: KafkaErrorName): string {
    const { topic, index } = this.#partition
    if (error === 'KAFKA_STORAGE_ERROR') return `${topic}-${index} is offline`
    // Another leader may have written records since.
    if (error === 'NOT_LEADER_OR_FOLLOWER') return 'the leader is cut off from the controller'
    const [{ logStartOffset }, { logEndOffset }] = [wholeLog(log), log]
    return `offset ${this.#nextOffset} is not between ${logStartOffset} and ${logEndOffset}`
  }

  async #wait(waitMaxMs: number): Promise<void> {
    const { services, signal } = this.#options
    this.#forgetMemory()
    const wait = new RecordsWait()
    wait.watch(this.#partition)
    await ended(wait, signal, { bytesMin: 1, waitMaxMs, timers: services.timers })
  }

  async #readOnce(log: PartitionLog): Promise<void> {
    const maxBytes = Math.min(this.#responseBytes, this.#options.shareBytes())
    let buffer: Buffer = Buffer.alloc(0)
    const { records, nextOffset, abortedTransactions } = await readForConsumer(log, {
      offset: this.#nextOffset,
      maxBytes,
      minOneBatch: true,
      committed: this.#committed,
      allocate: (sizeBytes) => {
        this.#hold(sizeBytes)
        buffer = this.#allocate(headroomBytes + sizeBytes)
        return buffer.subarray(headroomBytes, headroomBytes + sizeBytes)
      },
    })
    // The log was truncated meanwhile; the next read reports an error if there is one.
    if (records.length === 0) return this.#wait(emptyReadPauseMs)
    assert(records.buffer === buffer.buffer, 'the records are where they were to be read to')
    const { metrics } = this.#options.services
    metrics.onFetched(this.#partition.topic, records.length, recordsIn(records))
    if (this.#request.form === Form.FORM_RECORDS) {
      return this.#sendRecords(log, { records, nextOffset, abortedTransactions, maxBytes })
    }
    this.#nextOffset = nextOffset
    const position = records.byteOffset - buffer.byteOffset
    const content = batchesContent(buffer, position, records.length)
    await this.#send(log, content, abortedTransactions)
    // The response before this one has been sent by now, unless the call has ended.
    this.#spare = this.#options.signal.aborted ? null : this.#sending
    this.#sending = buffer
  }

  /** An idle reader keeps no memory. */
  #forgetMemory(): void {
    this.#sending = null
    this.#spare = null
  }

  #allocate(sizeBytes: number): Buffer {
    const spare = this.#spare
    this.#spare = null
    const fits = spare !== null && spare.length >= sizeBytes && spare.length <= 2 * sizeBytes
    return fits ? spare : Buffer.allocUnsafeSlow(sizeBytes)
  }

  async #sendRecords(
    log: PartitionLog,
    read: {
      readonly records: Buffer
      readonly nextOffset: number
      readonly abortedTransactions: readonly AbortedTransaction[] | null
      readonly maxBytes: number
    },
  ): Promise<void> {
    const pieces = decompressedRecords(read.records, {
      fromOffset: this.#nextOffset,
      endOffset: this.#endOffset,
      responseBytes: read.maxBytes,
      aborted: read.abortedTransactions,
    })
    let last: Buffer | null = null
    for (const { content, nextOffset } of pieces) {
      if (last !== null) await this.#send(log, last)
      if (this.#options.signal.aborted) return
      last = content
      this.#nextOffset = nextOffset
    }
    this.#nextOffset = Math.min(read.nextOffset, this.#endOffset)
    await this.#send(log, last ?? Buffer.alloc(0))
  }

  /** Waits for the previous response, not for this one. */
  async #send(
    log: PartitionLog,
    content: Buffer,
    aborted: readonly AbortedTransaction[] | null = null,
  ): Promise<void> {
    const progress: ReadProgress = {
      nextOffset: this.#nextOffset,
      highWatermark: log.highWatermark,
      lastStableOffset: log.lastStableOffset,
      logStartOffset: wholeLog(log).logStartOffset,
      leaderEpoch: this.#nextOffset > 0 ? wholeLog(log).epochForOffset(this.#nextOffset - 1) : -1,
      abortedTransactions: aborted,
    }
    await this.#sent
    this.#sent = this.#options.send({ progress, content })
    // A failure is reported to the next call, which awaits this promise.
    this.#sent.catch(() => undefined)
  }
}
