// Simulates a hold log under faults: leader changes, kills, power loss, full disks, wrong clocks,
// lost requests and responses. Meanwhile clients send, replace and cancel records, and retention
// has them carried forward. The product's code runs on models of the log and of the target topic,
// which check the deliveries.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { AppendedOnce, AppendOnceRequest } from '@samsa/broker/partition/io/append-once'
import { BrokerError } from '@samsa/broker/runtime/errors'
import {
  batchAttribute,
  batchField,
  isCarried,
  isControl,
  maxTimestamp,
  recordCount,
  setHoldBits,
} from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { delayOf, dueMs as dueMsOf } from '@samsa/proto/record/delay'
import { decodeRecords } from '@samsa/proto/record/records'
import { drain } from '../shared/drain.ts'
import { EventQueue } from '../shared/event-queue.ts'
import { Random } from '../shared/random.ts'
import { Violation } from '../shared/violation.ts'
import { HoldLogModel } from './hold-log.ts'
import type { Mistake } from './mistakes.ts'
import { HoldNode, later, targetTopic, type World } from './node.ts'
import { type Sent, TargetModel } from './target.ts'

export interface Report {
  readonly delivered: number
  readonly cancelled: number
  readonly elections: number
  readonly carried: number
  /** The offsets that retention has deleted on every node. */
  readonly deleted: number
}

const startMs = 1_000_000
const busyMs = 10_000
/** Every due record must have arrived after this long without faults. */
const quietMs = 30_000
const never = Number.POSITIVE_INFINITY

export class HeldSimulation {
  readonly #random: Random
  readonly #queue = new EventQueue()
  readonly #mistake: Mistake | null
  readonly #directory = mkdtempSync(join(tmpdir(), 'samsa-held-'))
  readonly #world: World
  readonly #target: TargetModel
  readonly #sent = new Map<number, Sent>()
  readonly #nodes: readonly HoldNode[]
  #leader = 0
  #elections = 0
  #carried = 0
  #pauses = 0
  #nextProducerId = 1
  #isCalm = false
  #isDiskFull = false
  #fault: unknown = null

  constructor(seed: number, mistake: Mistake | null = null) {
    this.#random = new Random(seed)
    this.#mistake = mistake
    const isDiskFull = () => this.#isDiskFull
    const [queue, random] = [this.#queue, this.#random]
    const log = new HoldLogModel({
      queue,
      random,
      isDiskFull,
      onCommit: (batch) => this.#committed(batch),
      isHasty: mistake === 'does not wait for the journal',
      isSlow: mistake === 'plans before it has read the log',
    })
    this.#target = new TargetModel(targetTopic.partitions.length, this.#sent)
    this.#world = {
      queue,
      random,
      log,
      mistake,
      isDiskFull,
      nowMs: () => this.#nowMs,
      nextProducerId: () => this.#nextProducerId++,
      deliver: (request) => this.#deliver(request),
      pause: (work) => {
        this.#pauses++
        return work().finally(() => this.#pauses--)
      },
      onFault: (error) => {
        if (!(error instanceof BrokerError)) this.#fault ??= error
      },
    }
    this.#nodes = [0, 1].map((id) => new HoldNode(this.#world, join(this.#directory, `${id}`)))
  }

  get #nowMs(): number {
    return startMs + this.#queue.nowMs
  }

  /** Requests and responses may be lost; a request may arrive long after its sender died. */
  #deliver(request: AppendOnceRequest): Promise<AppendedOnce> {
    const [isLost, isResponseLost] = [0, 0].map(() => !this.#isCalm && this.#random.chance(0.2))
    const given = { ...request, records: Buffer.from(request.records) }
    if (this.#mistake === 'is a new producer at each attempt') {
      given.records.writeBigInt64BE(BigInt(this.#nextProducerId++), batchField.producerId)
      given.afterOffset = -1
    }
    const maxMs = this.#isCalm ? 3 : this.#random.pick([3, 3, 3, 2_000])
    return later(this.#world, maxMs, () => {
      if (isLost && isResponseLost) {
        throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', 'the node has stale metadata')
      }
      if (isLost) throw new BrokerError('NETWORK_EXCEPTION', 'the request is lost')
      const response = this.#arrive(given)
      if (isResponseLost) throw new BrokerError('NETWORK_EXCEPTION', 'the answer is lost')
      return response
    })
  }

  #arrive(request: AppendOnceRequest): AppendedOnce {
    try {
      return this.#target.append(request, this.#nowMs)
    } catch (error) {
      this.#fault ??= error
      throw error
    }
  }

  #produce(): void {
    const random = this.#random
    // Some batches get past a pause, as transaction markers do.
    if (this.#pauses > 0 && random.chance(0.7)) return
    const number = this.#sent.size
    const name = random.chance(0.3) ? `name-${random.integer(0, 9)}` : null
    const isCancel = name !== null && random.chance(0.4)
    const delayMs = random.pick([0, 1, 50, 50, 1_000, 1_000, 5_000, 10_000])
    const dueMs = delayMs === 0 ? 0 : this.#nowMs + delayMs
    const timing = random.chance(0.5) ? ['x-delay-ms', delayMs] : ['x-deliver-at', dueMs]
    const headers = [
      ...(delayMs === 0 ? [] : [timing]),
      ...(name === null ? [] : [['x-delay-id', name]]),
      ...(isCancel ? [['x-delay-cancel', 1]] : []),
    ].map(([key, value]) => ({ key: String(key), value: Buffer.from(String(value)) }))
    const key = random.chance(0.5) ? String(random.integer(0, name === null ? 9 : 1)) : null
    // The cluster is upgraded after a while.
    const isKeyed = this.#queue.nowMs > busyMs / 4
    const matchesAnyKey = !isKeyed || (isCancel && key === null)
    const times = { orderMs: 0, committedMs: never, deliveredMs: -1 }
    const cancelledMs = isCancel ? -1 : never
    this.#sent.set(number, { number, name, key, matchesAnyKey, dueMs, ...times, cancelledMs })
    const value = Buffer.from(String(number))
    const record = { key: key === null ? null : Buffer.from(key), value, headers, timestampMs: 1 }
    const batch = encodeBatch([record])
    if (isKeyed) setHoldBits(batch, 0, batchAttribute.keyedNames)
    try {
      this.#nodes[this.#leader]?.leading?.append(batch, 'client')
    } catch (error) {
      // The disk is full: the client gets the error.
      if (!(error instanceof BrokerError)) throw error
    }
  }

  /** Marks the batch's records as committed; each cancels earlier records with the same name. */
  #committed(batch: Buffer): void {
    if (isControl(batch, 0)) return
    if (isCarried(batch, 0)) this.#carried += recordCount(batch, 0)
    for (const { value, headers } of isCarried(batch, 0) ? [] : decodeRecords(batch)) {
      const sent = this.#sent.get(Number(value))
      if (sent === undefined) continue
      sent.committedMs = this.#nowMs
      sent.orderMs = dueMsOf(delayOf(headers), Number(maxTimestamp(batch, 0)))
      if (sent.name === null) continue
      for (const other of this.#sent.values()) {
        const isBefore = other.name === sent.name && other.number < sent.number
        const isMatch = sent.matchesAnyKey || other.key === sent.key
        if (isBefore && isMatch && other.cancelledMs === never) other.cancelledMs = this.#nowMs
      }
    }
    this.#queue.after(0, () => {
      for (const node of this.#nodes) node.advance()
    })
  }

  /** The leader dies or only loses leadership; then any node, possibly the same, takes over. */
  #elect(): void {
    const before = this.#nodes[this.#leader]
    before?.resign()
    if (this.#random.chance(0.7)) before?.kill(this.#random.chance(0.3))
    this.#world.log.elect()
    this.#elections++
    this.#leader = this.#random.integer(0, 1)
    this.#nodes[this.#leader]?.lead()
  }

  /** Calls `action` at random intervals from `fromMs` until the faults end. */
  #often(fromMs: number, pauseMsMax: number, action: () => void): void {
    for (let atMs = fromMs; atMs < busyMs; atMs += this.#random.integer(1, pauseMsMax)) {
      this.#queue.after(atMs, action)
    }
  }

  async run(): Promise<Report> {
    try {
      this.#elect()
      this.#often(0, 70, () => this.#produce())
      this.#often(500, 2_000, () => this.#elect())
      this.#often(500, 400, () => {
        const offset = this.#world.log.highWatermark - this.#random.integer(0, 30)
        for (const node of this.#nodes) node.expire(offset)
      })
      this.#often(500, 3_000, () => void (this.#isDiskFull = !this.#isDiskFull))
      this.#queue.after(busyMs, () => {
        this.#isDiskFull = false
        this.#isCalm = true
      })
      await this.#until(busyMs + quietMs)
      return this.#report()
    } finally {
      for (const node of this.#nodes) void node.close()
      this.#fault = null
      await this.#until(this.#queue.nowMs + 1_000)
      rmSync(this.#directory, { recursive: true })
    }
  }

  async #until(ms: number): Promise<void> {
    while (this.#queue.next(ms)) {
      await drain()
      if (this.#fault !== null) throw this.#fault
    }
  }

  #report(): Report {
    const all = [...this.#sent.values()].filter(({ committedMs }) => committedMs < never)
    for (const { number, deliveredMs, cancelledMs } of all) {
      if (deliveredMs < 0 && cancelledMs === never) throw new Violation(`record ${number} is lost`)
    }
    const delivered = all.filter(({ deliveredMs }) => deliveredMs >= 0).length
    const deleted = Math.min(...this.#nodes.map((node) => node.logStartOffset))
    const counts = { elections: this.#elections, carried: this.#carried, deleted }
    return { delivered, cancelled: all.length - delivered, ...counts }
  }
}
