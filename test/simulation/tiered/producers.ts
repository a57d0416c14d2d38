// Producers of the simulation: idempotent and transactional ones, with odd timestamps. They go on
// from their last batch in the plain log.

import { BrokerError } from '@samsa/broker/runtime/errors'
import { baseOffset, lastSequence } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { rowsOf } from '../../support/tiering/contents.ts'
import type { ModelCluster } from '../../support/tiering/model-cluster.ts'
import { violated } from '../shared/violation.ts'
import type { PlainLog } from './plain-log.ts'

const idCount = 8
const transactionalCount = 2

export class Producers {
  readonly #plain: PlainLog
  readonly #cluster: () => ModelCluster
  #firstId = 0
  #values = 0

  constructor(plain: PlainLog, cluster: () => ModelCluster) {
    this.#plain = plain
    this.#cluster = cluster
  }

  #last(id: number) {
    return this.#plain.rows.findLast((row) => row.producerId === id)
  }

  async produce(): Promise<void> {
    const { random, nowMs } = this.#cluster().world
    // The last ones write seldom, so that only the bucket has their batches.
    const index = random.integer(0, random.chance(0.2) ? idCount - 1 : transactionalCount)
    const producerId = this.#firstId + index
    const inTransaction = index < transactionalCount
    const last = this.#last(producerId)
    const isOpen = inTransaction && last !== undefined && !last.marker
    if (isOpen && random.chance(0.6)) return this.#end(producerId)
    const isDoomed = isOpen ? last.isDoomed : inTransaction && random.chance(0.5)
    const now = Math.floor(nowMs())
    const records = Array.from({ length: random.integer(1, 3) }, () => ({
      key: Buffer.from(`k${random.integer(0, 15)}`),
      value: random.chance(0.15) ? null : Buffer.from(`v${this.#values++}`),
      timestampMs: random.chance(0.1) ? random.pick([-1, 0, now - 9000, now + 9000]) : now,
      headers: isDoomed ? [{ key: 'doomed', value: null }] : [],
    }))
    const before = this.#plain.rows.findLast((row) => row.producerId === producerId && !row.marker)
    const baseSequence = before === undefined ? 0 : lastSequence(before.bytes, 0) + 1
    const producer = { producerId, producerEpoch: 0, baseSequence, isTransactional: inTransaction }
    await this.#append(encodeBatch(records, producer)).catch((error: unknown) => {
      if (!(error instanceof BrokerError)) throw error
      if (before && this.#mayBeForgotten(before.bytes)) return this.replace()
      return violated(5, error.message)
    })
  }

  #mayBeForgotten(batch: Buffer): boolean {
    const { compact } = this.#cluster().leader.log.config.cleanupPolicy
    return compact || baseOffset(batch, 0) < this.#plain.deletableEnd()
  }

  async #append(batch: Buffer): Promise<void> {
    await this.#cluster().append(batch)
    this.#plain.rows.push(...rowsOf(batch))
    this.#plain.deletableEnd()
  }

  #end(producerId: number): Promise<void> {
    const type = this.#last(producerId)?.isDoomed ? 'abort' : 'commit'
    const timestampMs = Math.floor(this.#cluster().world.nowMs())
    const producer = { producerId, producerEpoch: 0, timestampMs }
    return this.#append(encodeEndTransactionMarker({ type, coordinatorEpoch: 0 }, producer))
  }

  /** Resolves with whether the repeated batch had left the leader's disk. */
  async retry(): Promise<boolean> {
    const { leader } = this.#cluster()
    // The oldest is the likeliest to be forgotten.
    const [last] = Array.from({ length: idCount }, (_, index) => this.#last(this.#firstId + index))
      .slice(transactionalCount)
      .flatMap((row) => (row === undefined || this.#mayBeForgotten(row.bytes) ? [] : [row]))
      .sort((a, b) => a.offset - b.offset)
    if (last === undefined) return false
    const append = await this.#cluster()
      .append(Buffer.from(last.bytes).fill(0, 0, 8))
      .catch(() => null)
    if (!append?.duplicate) violated(5, `the retry of offset ${last.offset} is not recognised`)
    return last.offset < leader.log.logStartOffset
  }

  /** Ends the open transactions, and goes on with new ids. */
  async replace(): Promise<void> {
    for (let id = this.#firstId; id < this.#firstId + transactionalCount; id++) {
      const last = this.#last(id)
      if (last && !last.marker) await this.#end(id)
    }
    this.#firstId += idCount
  }

  /** As people would: they end what the leader shows as hanging. */
  async replaceAfterLoss(): Promise<void> {
    const { leader, metadata } = this.#cluster()
    const { startOffset = 0, endOffset = 0 } = metadata.state ?? {}
    for (const { producerId, currentTxnStartOffset: first } of leader.log.activeProducers()) {
      if (first >= startOffset && first < endOffset) violated(5, `offset ${first} has no marker`)
      if (first >= 0) await this.#end(producerId)
    }
    this.#firstId += idCount
  }
}
