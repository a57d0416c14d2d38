// Model of a replicated hold log, on which the product's code runs. Batches that the leader appends
// are committed a little later, or lost with the leader.

import type { Append, LogRead, Overdue, ReadOptions } from '@samsa/broker/log/partition-log'
import type { AdvanceListener, Partition } from '@samsa/broker/partition/replica/partition'
import { BrokerError } from '@samsa/broker/runtime/errors'
import {
  baseOffset,
  lastOffset,
  leaderEpoch,
  setBaseOffset,
  setLeaderEpoch,
  setLogAppendTime,
} from '@samsa/proto/record/batch'
import type { EventQueue } from '../shared/event-queue.ts'
import type { Random } from '../shared/random.ts'

interface Waiting {
  readonly lastOffset: number
  readonly onCommit: (error: 'NOT_LEADER_OR_FOLLOWER' | null) => void
}

export interface HoldLogOptions {
  readonly queue: EventQueue
  readonly random: Random
  readonly isDiskFull: () => boolean
  readonly onCommit: (batch: Buffer) => void
  /** Injected bugs: report a commit too early (hasty), or move the high watermark late (slow). */
  readonly isHasty: boolean
  readonly isSlow: boolean
}

const slowMs = 500

/** The single log that all nodes share. Its end may be uncommitted. */
export class HoldLogModel {
  readonly batches: Buffer[] = []
  epoch = 0
  /** The high watermark as the nodes see it. */
  highWatermark = 0
  #committed = 0
  readonly #options: HoldLogOptions
  #waiting: Waiting[] = []

  constructor(options: HoldLogOptions) {
    this.#options = options
  }

  get endOffset(): number {
    const last = this.batches.at(-1)
    return last === undefined ? 0 : lastOffset(last, 0) + 1
  }

  append(given: Buffer, appendedMs: number): number {
    const { queue, random, isDiskFull } = this.#options
    if (isDiskFull()) throw new BrokerError('KAFKA_STORAGE_ERROR', 'the disk is full')
    const batch = Buffer.from(given)
    setLogAppendTime(batch, 0, appendedMs)
    setBaseOffset(batch, 0, this.endOffset)
    setLeaderEpoch(batch, 0, this.epoch)
    this.batches.push(batch)
    const { epoch } = this
    const end = this.endOffset
    queue.after(random.integer(0, 5), () => {
      if (epoch === this.epoch) this.#commitTo(end)
    })
    return end - 1
  }

  #commitTo(end: number): void {
    const { queue, onCommit, isSlow } = this.#options
    const before = this.#committed
    this.#committed = Math.max(before, end)
    const show = () => void (this.highWatermark = Math.max(this.highWatermark, end))
    if (isSlow) queue.after(slowMs, show)
    else show()
    for (const batch of this.batches) {
      const last = lastOffset(batch, 0)
      if (last >= before && last < end) onCommit(batch)
    }
    const done = this.#waiting.filter((one) => one.lastOffset < this.#committed)
    this.#waiting = this.#waiting.filter((one) => one.lastOffset >= this.#committed)
    for (const one of done) one.onCommit(null)
  }

  committed(offset: number): Promise<'NOT_LEADER_OR_FOLLOWER' | null> {
    if (offset < this.#committed || this.#options.isHasty) return Promise.resolve(null)
    return new Promise((onCommit) => {
      this.#waiting.push({ lastOffset: offset, onCommit })
    })
  }

  /** Elects a new leader, which keeps and commits part of the old leader's uncommitted batches. */
  elect(): void {
    const ended = this.#waiting.splice(0)
    const { random } = this.#options
    while (this.endOffset > this.#committed && random.chance(0.5)) this.batches.pop()
    this.epoch++
    this.#commitTo(this.endOffset)
    for (const { onCommit } of ended) onCommit('NOT_LEADER_OR_FOLLOWER')
  }
}

/** The parts of one node's replica that the product's code uses. */
export interface ReplicaModel {
  readonly partition: Partition
  readonly directory: string
  lead(): void
  resign(): void
  /** Notifies listeners of a commit. */
  advance(): void
  /** Retention, which would delete all before `offset`. */
  expire(offset: number): void
}

export function replicaOf(
  model: HoldLogModel,
  directory: string,
  appendedMs: () => number,
  logStartOffset: number,
): ReplicaModel {
  const listeners = new Set<AdvanceListener>()
  const emit = (how: (listener: AdvanceListener) => void) => {
    for (const listener of listeners) how(listener)
  }
  const log = logOf(model, directory)
  log.logStartOffset = logStartOffset
  const partition = {
    topic: 'later',
    topicId: '',
    index: 0,
    log,
    leading: null as object | null,
    listen: (listener: AdvanceListener) => listeners.add(listener),
    unlisten: (listener: AdvanceListener) => listeners.delete(listener),
  }
  return {
    partition: partition as unknown as Partition,
    directory,
    lead() {
      partition.leading = leadingOf(model, log, appendedMs)
      emit((listener) => listener.onAdvance(1))
    },
    resign() {
      partition.leading = null
      emit((listener) => listener.onUnavailable())
    },
    advance: () => emit((listener) => listener.onAdvance(1)),
    expire(offset) {
      const upTo = Math.min(offset, log.keepFrom)
      const first = model.batches.findLast((batch) => baseOffset(batch, 0) <= upTo)
      log.logStartOffset = Math.max(log.logStartOffset, first ? baseOffset(first, 0) : 0)
      if (log.keepFrom < offset) log.onOverdue?.({ offset, bytes: 1e9 })
    },
  }
}

function logOf(model: HoldLogModel, directory: string) {
  return {
    directory,
    online: true,
    logStartOffset: 0,
    keepFrom: 0,
    onOverdue: null as ((overdue: Overdue) => void) | null,
    pendingBytes: 0,
    flush: async () => undefined,
    get highWatermark() {
      return model.highWatermark
    },
    get logEndOffset() {
      return model.endOffset
    },
    async read(options: ReadOptions) {
      if (options.offset >= this.logStartOffset) return read(model.batches, options)
      throw new BrokerError('OFFSET_OUT_OF_RANGE', 'retention has deleted the batch')
    },
    readExcerpt: async () => null,
    epochForOffset(offset: number) {
      const batch = model.batches.find((one) => lastOffset(one, 0) >= offset)
      return batch === undefined ? -1 : leaderEpoch(batch, 0)
    },
  }
}

function leadingOf(model: HoldLogModel, log: object, appendedMs: () => number): object {
  const { epoch } = model
  const isOver = () => epoch !== model.epoch
  return {
    log,
    index: 0,
    leaderEpoch: epoch,
    isUnderMinIsr: false,
    whenCaughtUp: async () => (isOver() ? 'NOT_LEADER_OR_FOLLOWER' : null),
    committed: async ({ lastOffset: last }: Pick<Append, 'lastOffset'>) =>
      isOver() ? 'NOT_LEADER_OR_FOLLOWER' : model.committed(last),
    append(batch: Buffer) {
      if (isOver()) throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'another one leads')
      return { lastOffset: model.append(batch, appendedMs()), written: Promise.resolve() }
    },
  }
}

function read(batches: readonly Buffer[], { offset, maxBytes, upTo }: ReadOptions): LogRead {
  const found: Buffer[] = []
  let bytes = 0
  let nextOffset = offset
  for (const batch of batches) {
    const last = lastOffset(batch, 0)
    if (last < offset) continue
    if (last >= upTo || (found.length > 0 && bytes + batch.length > maxBytes)) break
    found.push(batch)
    bytes += batch.length
    nextOffset = last + 1
  }
  return { records: Buffer.concat(found), nextOffset, abortedTransactions: null }
}
