// Appends batches that the cluster itself writes exactly once, even if another node resends them.
// Their producer has a permanent id and writes one batch at a time; each request names the
// producer's previous batch. If the log's last batch of that producer is a different one, it is
// returned and nothing is appended. So a producer learns what was written after a restart or a lost
// response.

import type { TopicImage } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { addToSequence, batchField, producerId, updateCrc } from '@samsa/proto/record/batch'
import { type Append, wholeLog } from '../../log/partition-log.ts'
import type { ProducedBatch } from '../../log/producer/producer-entry.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { Leading } from '../replica/leading.ts'
import type { Partition } from '../replica/partition.ts'
import { acked } from './append.ts'
import type { ClientAppend, ClientAppends } from './client-appends.ts'
import { readStored } from './read.ts'

export interface AppendOnceRequest {
  readonly topicId: string
  readonly partition: number
  /** One batch with a producer id; its sequence is set here. */
  readonly records: Buffer
  /** Last offset of the producer's previous batch; -1 if there is none. */
  readonly afterOffset: number
}

export interface AppendedOnce {
  /** Last offset of the producer's last batch; -1 if none is known. */
  readonly lastOffset: number
  /**
   * Null if the batch was appended. Otherwise the producer's last batch, which is committed; empty
   * if it is not in the log.
   */
  readonly other: Buffer | null
}

export interface AppendOnceOptions {
  readonly topic: (topicId: string) => TopicImage | undefined
  /** The partition that this node leads. */
  readonly partition: (topic: TopicImage | undefined, index: number) => Partition | KafkaErrorName
  readonly appends: Pick<ClientAppends, 'append'>
}

/** The default request.timeout.ms of producers. */
const timeoutMs = 30_000

/** Rejects with a BrokerError if the batch is refused or the outcome is unknown. */
export async function appendOnce(
  { topicId, partition: index, records, afterOffset }: AppendOnceRequest,
  options: AppendOnceOptions,
): Promise<AppendedOnce> {
  const partition = options.partition(options.topic(topicId), index)
  if (typeof partition === 'string') throw new BrokerError(partition, partition)
  const leading = await partition.lead()
  const id = producerId(records, 0)
  const last = leading.log.lastBatchOf(id)
  if ((last?.lastOffset ?? -1) !== afterOffset) return lastWritten(leading, id, last)
  const sequence = last === null ? 0 : addToSequence(last.lastSequence, 1)
  records.writeInt32BE(sequence, batchField.baseSequence)
  updateCrc(records, 0)
  const request = { batch: records, acks: 'all', checks: { isBackground: true } } as const
  const append = await appendAfter(last, leading, request, options)
  if (append === null) return lastWritten(leading, id, leading.log.lastBatchOf(id))
  await acked(leading, append, { acks: 'all', timeoutMs })
  return { lastOffset: append.lastOffset, other: null }
}

/** Null if another batch of the producer was appended while this one was being checked. */
async function appendAfter(
  last: ProducedBatch | null,
  leading: Leading,
  append: ClientAppend,
  { appends }: AppendOnceOptions,
): Promise<Append | null> {
  try {
    const begun = await appends.append(leading, append)
    if (!begun.duplicate) return begun
    throw new BrokerError('DUPLICATE_SEQUENCE_NUMBER', 'the log has a batch with this sequence')
  } catch (error) {
    const found = leading.log.lastBatchOf(producerId(append.batch, 0))
    if (found !== null && found.lastOffset !== last?.lastOffset) return null
    throw error
  }
}

async function lastWritten(
  leading: Leading,
  id: number,
  last: ProducedBatch | null,
): Promise<AppendedOnce> {
  const none = Buffer.alloc(0)
  if (last === null) return { lastOffset: -1, other: none }
  const { lastOffset, baseOffset } = last
  const error = await leading.committed({ lastOffset }, timeoutMs)
  if (error !== null) throw new BrokerError(error, 'the batch before is not known to be committed')
  const { log } = leading
  if (baseOffset < wholeLog(log).logStartOffset) return { lastOffset, other: none }
  const { records } = await readStored(log, { offset: baseOffset, maxBytes: 1 })
  const isThere = records.length > 0 && producerId(records, 0) === id
  return { lastOffset, other: isThere ? records : none }
}
