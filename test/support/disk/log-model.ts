// A log as a list of batches with one record each, and the answers that follow from them. A real
// log takes its answers from indexes, snapshots and checkpoints, which a crash may leave outdated.

import { ok, deepStrictEqual as same } from 'node:assert'
import type { LogRead, PartitionLog } from '@samsa/broker/log/partition-log'
import { batchField, writeInt64 } from '@samsa/proto/record/batch'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { decodeRecords } from '@samsa/proto/record/records'
import { keyed } from './compacted-log.ts'

export interface ModelBatch {
  readonly type: 'idempotent' | 'transactional' | 'commit' | 'abort'
  readonly offset: number
  readonly leaderEpoch: number
  readonly producerId: number
  readonly sequence: number
  readonly timestampMs: number
  readonly valueBytes?: number
  /** The cleaner may have removed or rewritten it. */
  readonly mayBeCleaned?: boolean
}

const isMarker = ({ type }: ModelBatch) => type === 'commit' || type === 'abort'
const keyOf = ({ sequence }: ModelBatch) => `key-${sequence % 3}`

/** Marks the batches that a compaction of these need not keep as they are. */
export function afterCleaning(batches: readonly ModelBatch[]): ModelBatch[] {
  const isFinal = (batch: ModelBatch) =>
    batch.type === 'idempotent' || outcomeOf(batch, batches) === 'commit'
  const latest = new Map(batches.filter(isFinal).map((batch) => [keyOf(batch), batch]))
  return batches.map((batch) => {
    const isNeeded = latest.get(keyOf(batch)) === batch || outcomeOf(batch, batches) === 'open'
    return isNeeded ? batch : { ...batch, mayBeCleaned: true }
  })
}

export function bytesOf(batch: ModelBatch): Buffer {
  const { type, producerId, sequence: baseSequence, timestampMs } = batch
  const fields = { producerId, producerEpoch: 0, timestampMs }
  // Sizes differ, so that an outdated index points into the middle of a batch.
  const value = 'v'.repeat(batch.valueBytes ?? 1 + (baseSequence % 7))
  const bytes =
    type === 'commit' || type === 'abort'
      ? encodeEndTransactionMarker({ type, coordinatorEpoch: 0 }, fields)
      : keyed([[keyOf(batch), value]], {
          ...fields,
          baseSequence,
          isTransactional: type === 'transactional',
        })
  writeInt64(bytes, batch.offset, batchField.baseOffset)
  bytes.writeInt32BE(batch.leaderEpoch, batchField.leaderEpoch)
  return bytes
}

/** `batches` may begin before the log's start. All of the log must be committed. */
export async function expectLogOf(log: PartitionLog, batches: readonly ModelBatch[]) {
  const { logStartOffset, logEndOffset: upTo, lastStableOffset } = log
  const reads = await readEach(log, batches)
  const kept = [...reads.keys()]
  for (const [batch, read] of reads) {
    const { offset, producerId, timestampMs } = batch
    same(log.epochForOffset(offset), batch.leaderEpoch, `epoch of ${offset}`)
    const first = kept.find((other) => other.timestampMs >= timestampMs)
    same((await log.offsetForTimestamp(timestampMs))?.offset, first?.offset, `time of ${offset}`)
    if (isMarker(batch)) continue
    const isAborted = read.abortedTransactions?.some(
      (aborted) => aborted.producerId === producerId && aborted.firstOffset <= offset,
    )
    same(isAborted, outcomeOf(batch, batches) === 'abort', `whether ${offset} is aborted`)
  }
  // What only deleted batches tell may be forgotten, but nothing may be made up.
  const firstOpen = (some: readonly ModelBatch[]) =>
    some.find((batch) => outcomeOf(batch, batches) === 'open')?.offset ?? upTo
  ok(lastStableOffset <= firstOpen(kept), 'an open transaction is visible')
  ok(lastStableOffset >= firstOpen(batches), 'a transaction hangs')
  const known = new Map(log.activeProducers().map((one) => [one.producerId, one.lastSequence]))
  for (const id of new Set([...known.keys(), ...kept.map(({ producerId }) => producerId)])) {
    const last = batches.findLast((batch) => batch.producerId === id && !isMarker(batch))
    const sequence = known.get(id) ?? -1
    if (last?.mayBeCleaned && !reads.has(last) && sequence < last.sequence) continue
    if (sequence < 0 && (last?.offset ?? -1) < logStartOffset) continue
    same(sequence, last?.sequence, `last sequence of producer ${id}`)
  }
}

/** Checks the content of the batches, and returns those that the log has. */
async function readEach(log: PartitionLog, batches: readonly ModelBatch[]) {
  const within = batches.filter(({ offset }) => offset >= log.logStartOffset)
  same(log.logEndOffset - log.logStartOffset, within.length, 'number of batches')
  const reads = new Map<ModelBatch, LogRead>()
  for (const batch of within) {
    const { offset } = batch
    const one = { offset, upTo: offset + 1, maxBytes: 1, minOneBatch: true }
    const read = await log.read({ ...one, abortedTransactions: true })
    if (batch.mayBeCleaned) {
      const records = [...decodeRecords(read.records)]
      if (records[0]?.offset !== offset) continue
      same(records, [...decodeRecords(bytesOf(batch))], `record ${offset}`)
    } else {
      same(read.records, bytesOf(batch), `batch ${offset}`)
    }
    reads.set(batch, read)
  }
  return reads
}

function outcomeOf(batch: ModelBatch, batches: readonly ModelBatch[]) {
  if (batch.type !== 'transactional') return 'none'
  const marker = batches.find(
    (other) =>
      other.offset > batch.offset && other.producerId === batch.producerId && isMarker(other),
  )
  return marker?.type ?? 'open'
}
