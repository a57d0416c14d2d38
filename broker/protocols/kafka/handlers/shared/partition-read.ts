// One partition of a Fetch request: checks what needs no file, reads its records and builds the row
// of the response.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { DownloadingError } from '../../../../log/log-errors.ts'
import {
  type AbortedTransaction,
  type EpochEndOffset,
  type LogRange,
  type LogRead,
  type PartitionLog,
  wholeLog,
} from '../../../../log/partition-log.ts'
import {
  findForConsumer,
  isEmptyEnd,
  obstacleAt,
  readForConsumer,
  readTail,
  recordsIn,
  visibleEnd,
} from '../../../../partition/io/read.ts'
import type { Partition } from '../../../../partition/replica/partition.ts'
import { BrokerError, errorCodeOf } from '../../../../runtime/errors.ts'
import type { ResponsePart } from '../../../../runtime/file-range.ts'
import type { FetchedPartition, PartitionRow } from '../../fetch-sessions/fetch-session.ts'
import type { Services } from '../../services.ts'
import type { RequestContext } from '../handler.ts'
import { nearestReplica } from './nearest-replica.ts'

/** Settings for all partitions of a fetch. */
export interface FetchSettings {
  /** Whether only committed records are returned (`isolation.level=read_committed`). */
  readonly committed: boolean
  /** Whether held records are returned, too: for a mirror. */
  readonly isStored?: boolean
  /** Whether a follower may serve the fetch. */
  readonly fromFollower: boolean
  readonly rack: string
}

export interface ReadLimits {
  readonly maxBytes: number
  readonly minOneBatch: boolean
}

const noBytes = Buffer.alloc(0)
/** Ends a read, as if it had found nothing; no client gets it. */
const noMemory = new BrokerError('REQUEST_TIMED_OUT', 'no memory for a read')
const notLeader = 'NOT_LEADER_OR_FOLLOWER'

export class PartitionRead {
  readonly requested: FetchedPartition
  readonly topicId: string | undefined
  readonly #partition: Partition | null
  readonly #settings: FetchSettings
  error: KafkaErrorName | null
  #log: PartitionLog | null
  #divergingEpoch: EpochEndOffset | undefined
  /** The replica that the client should read from instead; -1: this one. */
  #preferredReplica = -1
  #records: ResponsePart = noBytes
  #recordCount = 0
  #abortedTransactions: readonly AbortedTransaction[] | null = null
  /** Size limit of the read, if more records exist than fit. */
  #filledBytes = 0
  /**
   * Only empty batches are left: compaction removed their records, or they were all hidden as
   * delayed ones (log/read/held-records.ts).
   */
  isEmptyEnd = false
  /** Its records are on their way from the bucket. */
  isDownloading = false

  constructor(
    requested: FetchedPartition,
    topicId: string | undefined,
    found: Partition | KafkaErrorName,
    settings: FetchSettings,
  ) {
    this.requested = requested
    this.topicId = topicId
    this.#settings = settings
    this.#partition = typeof found === 'string' ? null : found
    this.error = typeof found === 'string' ? found : null
    this.#log = this.#partition?.log ?? null
  }

  get needsLog(): boolean {
    return this.#partition !== null && this.#log === null
  }

  /** Waits for the log of a partition that was just created. */
  async openLog(): Promise<void> {
    try {
      this.#log = (await this.#partition?.openLog()) ?? null
    } catch {
      this.error = 'KAFKA_STORAGE_ERROR'
    }
  }

  /** Whether the client must get a response at once. An authorization error can wait. */
  get isUrgent(): boolean {
    if (this.error !== null) return this.error !== 'TOPIC_AUTHORIZATION_FAILED'
    return this.#divergingEpoch !== undefined || this.#preferredReplica >= 0
  }

  /** Bytes read; 0 if they are only emptied batches, which do not justify a response. */
  get newBytes(): number {
    return this.isEmptyEnd ? 0 : this.#records.length
  }

  /**
   * Bytes counted for `fetch.min.bytes`. Only complete batches are returned: if the next one did
   * not fit, the full limit counts, because Kafka would return a part of it.
   */
  get countedBytes(): number {
    return Math.max(this.newBytes, this.#filledBytes)
  }

  /**
   * Checks everything that needs no file: invalid offsets, a missing partition, a log that diverges
   * from what the client has read (KIP-320), a closer replica.
   */
  check(services: Services): void {
    const [partition, log] = [this.#partition, this.#log]
    if (partition === null || log === null || this.error !== null) return
    const { requested } = this
    const { replicas } = services
    const isServed = partition.isLeader || (this.#settings.fromFollower && !partition.isGone)
    this.error =
      isServed && !partition.isCatchingUp
        ? partition.epochError(requested.currentLeaderEpoch)
        : notLeader
    if (this.error !== null) return
    const position = { offset: requested.fetchOffset, lastEpoch: requested.lastFetchedEpoch }
    const { isLeader } = partition
    const obstacle = obstacleAt({ log, isLeader }, position, replicas.inContact)
    if (obstacle === null) this.#preferNearest(partition, services)
    else if (typeof obstacle === 'string') this.error = obstacle
    else this.#divergingEpoch = obstacle
  }

  #preferNearest({ leading }: Partition, services: Services): void {
    const { fromFollower, rack } = this.#settings
    if (!fromFollower || leading === null) return
    const reader = { rack, fetchOffset: this.requested.fetchOffset }
    this.#preferredReplica = nearestReplica(leading, reader, services) ?? -1
  }

  /** Upper bound of the readable bytes; 0 if there is nothing to read. */
  get readableBytes(): number {
    const log = this.#log
    if (log === null || this.isUrgent) return 0
    const { fetchOffset } = this.requested
    if (fetchOffset < log.logStartOffset) return Number.MAX_SAFE_INTEGER
    return fetchOffset < visibleEnd(log, this.#settings.committed) ? log.sizeBytes : 0
  }

  /**
   * The number of readable bytes, or a little more, or at least `enough`; capped at what one
   * response can have of this partition. Uses the indexes and reads no records.
   */
  async bytesThere(enough: number): Promise<number> {
    const log = this.#log
    if (log === null || this.readableBytes === 0) return 0
    const { fetchOffset, partitionMaxBytes } = this.requested
    const end = visibleEnd(log, this.#settings.committed)
    // An error of the log is found and reported by the read.
    const bytes = await wholeLog(log)
      .bytesWithin(fetchOffset, end, enough)
      .catch(() => Number.POSITIVE_INFINITY)
    // A first batch is returned completely, even if it exceeds partitionMaxBytes.
    return Math.min(bytes, Math.max(partitionMaxBytes, log.config.maxMessageBytes))
  }

  async read(limits: ReadLimits, context: RequestContext): Promise<void> {
    const log = this.#log
    if (log === null) return
    const { committed } = this.#settings
    const end = visibleEnd(log, committed)
    const read = {
      maxBytes: limits.maxBytes,
      minOneBatch: limits.minOneBatch,
      committed,
      offset: this.requested.fetchOffset,
      isNonBlocking: true,
      isStored: this.#settings.isStored === true,
      allocate: (sizeBytes: number) => {
        // Look-ups come first, during which any number of fetches may plan with the same memory.
        if (context.hasMemoryFor?.(sizeBytes, limits.minOneBatch) === false) throw noMemory
        return context.allocate(sizeBytes)
      },
    }
    try {
      const tail = readTail(log, read)
      if (tail !== null) return void this.#take(tail, end)
      const finding = context.sendsFiles === true ? findForConsumer(log, read) : null
      const range = finding === null ? null : await finding
      const { nextOffset } =
        range === null ? this.#take(await readForConsumer(log, read), end) : this.#takeRange(range)
      if (nextOffset < end) this.#filledBytes = limits.maxBytes
    } catch (error) {
      this.isDownloading = error instanceof DownloadingError
      if (error === noMemory || this.isDownloading) return
      this.error = error instanceof BrokerError ? error.kafkaError : 'UNKNOWN_SERVER_ERROR'
    }
  }

  #take(read: LogRead, end: number): LogRead {
    this.#records = read.records
    this.#recordCount = recordsIn(read.records)
    this.#abortedTransactions = read.abortedTransactions
    this.isEmptyEnd = isEmptyEnd(read, end)
    return read
  }

  #takeRange(range: LogRange): LogRange {
    this.#records = range.records
    this.#recordCount = range.recordCount
    this.#abortedTransactions = this.#settings.committed ? [] : null
    return range
  }

  /** The partition's row in the response. */
  row({ metrics }: Services): PartitionRow {
    const [partition, log, records] = [this.#partition, this.#log, this.#records]
    const partitionIndex = this.requested.index
    if (this.error !== null || log === null || partition === null) {
      const errorCode = errorCodeOf(new BrokerError(this.error ?? 'KAFKA_STORAGE_ERROR', ''))
      // Kafka uses an empty list for this error, and null for others.
      const abortedTransactions = this.error === 'TOPIC_AUTHORIZATION_FAILED' ? [] : null
      return { partitionIndex, errorCode, highWatermark: -1, abortedTransactions, records: noBytes }
    }
    if (records.length > 0) metrics.onFetched(partition.topic, records.length, this.#recordCount)
    return {
      partitionIndex,
      errorCode: errorCodes.NONE,
      highWatermark: log.highWatermark,
      lastStableOffset: log.lastStableOffset,
      logStartOffset: wholeLog(log).logStartOffset,
      divergingEpoch: this.#divergingEpoch,
      abortedTransactions: this.#abortedTransactions,
      preferredReadReplica: this.#preferredReplica,
      records,
    }
  }
}
