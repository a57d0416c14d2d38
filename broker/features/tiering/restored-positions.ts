// Rewrites the batches of the topics of positions while they are restored, so that no
// coordinator ever loads a position beyond a restored log's end.

import { remoteLogKey } from '@samsa/controller/bucket/fields'
import { offsetsTopic, shareStateTopic } from '@samsa/controller/topic-names'
import * as batch from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { batchPositions } from '@samsa/proto/record/batches'
import { batchRecords, type DecodedRecord } from '@samsa/proto/record/records'
import { DecodeError } from '@samsa/proto/wire/errors'
import { loweredOffset, loweredShareState } from '../../coordinator/restored-positions.ts'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import type { LedLog, RestoreLowering } from './context.ts'

export async function withRestoredPositions(
  { log, image, loweringOf }: Pick<LedLog, 'log' | 'image' | 'loweringOf'>,
  records: Buffer,
): Promise<Buffer> {
  const lowering = await loweringOf?.(log.topic)
  if (!lowering && log.topic !== offsetsTopic && log.topic !== shareStateTopic) return records
  const { remoteLogs, topicsByName, backup } = image()
  const endById = (topicId: string, partition: number) =>
    remoteLogs.get(remoteLogKey({ topicId, partition }))?.restoredEnd ?? 0
  const endByName = (topic: string, partition: number) =>
    endById(topicsByName.get(topic)?.id ?? '', partition)
  const restore: Parameters<RestoreLowering>[1] = {
    restores: backup.formerClusters.length,
    endOf: ({ topicId, partition }) => endById(topicId, partition),
  }
  const lower = ({ key, value }: DecodedRecord) => {
    if (key === null || value === null) return null
    try {
      if (lowering) return lowering({ key, value }, restore)
      return log.topic === offsetsTopic
        ? loweredOffset({ key, value }, endByName)
        : loweredShareState({ key, value }, endById)
    } catch (error) {
      // The coordinator reports it.
      if (error instanceof DecodeError || error instanceof SyntaxError) return null
      throw error
    }
  }
  const batches = await mapInTimeSlices([...batchPositions(records)], (at) =>
    rewritten(records.subarray(at, at + batch.batchSize(records, at)), lower),
  )
  return Buffer.concat(batches)
}

function rewritten(stored: Buffer, lower: (record: DecodedRecord) => Buffer | null): Buffer {
  if (batch.isControl(stored, 0)) return stored
  const records = [...batchRecords(stored)]
  const values = records.map(lower)
  if (values.every((value) => value === null)) return stored
  const changed = records.map((record, at) => ({ ...record, value: values[at] ?? record.value }))
  return encodeBatch(changed, {
    baseOffset: batch.baseOffset(stored, 0),
    lastOffset: batch.lastOffset(stored, 0),
    leaderEpoch: batch.leaderEpoch(stored, 0),
    producerId: batch.producerId(stored, 0),
    producerEpoch: batch.producerEpoch(stored, 0),
    baseSequence: batch.baseSequence(stored, 0),
    isTransactional: batch.isTransactional(stored, 0),
  })
}
