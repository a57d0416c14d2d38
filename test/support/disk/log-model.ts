// A log as a list of batches with one record each, and the answers that follow from them. A real
// log takes its answers from indexes, snapshots and checkpoints, which a crash may leave outdated.

import { ok, deepStrictEqual as same } from 'node:assert'
import type { PartitionLog } from '@samsa/broker/log/partition-log'
import { batchField, writeInt64 } from '@samsa/proto/record/batch'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { batchOf } from './log-fixture.ts'

export interface ModelBatch {
  readonly type: 'idempotent' | 'transactional' | 'commit' | 'abort'
  readonly offset: number
  readonly leaderEpoch: number
  readonly producerId: number
  readonly sequence: number
  readonly timestampMs: number
  readonly valueBytes?: number
}

const isMarker = ({ type }: ModelBatch) => type === 'commit' || type === 'abort'

export function bytesOf(batch: ModelBatch): Buffer {
  const { type, producerId, sequence: baseSequence, timestampMs } = batch
  const fields = { producerId, producerEpoch: 0, timestampMs }
  // Sizes differ, so that an outdated index points into the middle of a batch.
  const value = 'v'.repeat(batch.valueBytes ?? 1 + (baseSequence % 7))
  const bytes =
    type === 'commit' || type === 'abort'
      ? encodeEndTransactionMarker({ type, coordinatorEpoch: 0 }, fields)
      : batchOf([value], { ...fields, baseSequence, isTransactional: type === 'transactional' })
  writeInt64(bytes, batch.offset, batchField.baseOffset)
  bytes.writeInt32BE(batch.leaderEpoch, batchField.leaderEpoch)
  return bytes
}

/** `batches` may begin before the log's start. All of the log must be committed. */
export async function expectLogOf(log: PartitionLog, batches: readonly ModelBatch[]) {
  const { logStartOffset, logEndOffset: upTo, lastStableOffset } = log
  const kept = batches.filter(({ offset }) => offset >= logStartOffset)
  same(upTo - logStartOffset, kept.length, 'number of batches')
  for (const batch of kept) {
    const { offset, producerId, timestampMs } = batch
    const one = { offset, upTo: offset + 1, maxBytes: 1, minOneBatch: true }
    const read = await log.read({ ...one, abortedTransactions: true })
    same(read.records, bytesOf(batch), `batch ${offset}`)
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
    if (sequence < 0 && (last?.offset ?? -1) < logStartOffset) continue
    same(sequence, last?.sequence, `last sequence of producer ${id}`)
  }
}

function outcomeOf(batch: ModelBatch, batches: readonly ModelBatch[]) {
  if (batch.type !== 'transactional') return 'none'
  const marker = batches.find(
    (other) =>
      other.offset > batch.offset && other.producerId === batch.producerId && isMarker(other),
  )
  return marker?.type ?? 'open'
}
