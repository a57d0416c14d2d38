// Appends the records of a request to its partition. Appends keep the order of the calls: offsets
// are assigned before `append` first awaits, unless the leadership has yet to start or a large
// batch is being checked (partition/io/client-appends.ts keeps the order then).

import { Acks, type AppendResponseInit, type CancelRequest } from '@samsa/proto/grpc/gen/storage'
import { batchHeaderBytes, isTransactional } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { delayHeaders } from '@samsa/proto/record/delay'
import { acked } from '../../partition/io/append.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { onlyAuthor } from '../shared/rules/appends.ts'
import type { Caller } from '../shared/rules/caller.ts'
import { refuseInternal } from '../shared/rules/topics.ts'
import type { AppendMessage } from './append-decoding.ts'
import { StorageError } from './failure.ts'
import { appendTimeoutMsDefault, appendTimeoutMsMax } from './limits.ts'
import { ledPartition } from './partitions.ts'
import { batchOfRecords } from './records-to-batch.ts'
import type { Services } from './services.ts'

const notWaitedFor: AppendResponseInit = { baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 }

export class Appender {
  readonly #services: Services

  constructor(services: Services) {
    this.#services = services
  }

  /** An error names the leader by its address for the caller's listener. */
  async append(message: AppendMessage, caller: Caller): Promise<AppendResponseInit> {
    const partition = ledPartition(this.#services, message, caller.identity.listener)
    if (!this.#services.replicas.mayWrite(partition)) {
      const text = 'this broker has lost the controller: another may lead by now'
      throw new StorageError('NOT_LEADER_OR_FOLLOWER', text)
    }
    check(message)
    refuseInternal(this.#services, partition.topic)
    const batch = this.#batchOf(message, partition)
    const found = partition.lead()
    const leading = found instanceof Promise ? await found : found
    const acks = message.acks === Acks.ACKS_ALL ? 'all' : 'leader'
    const checks = { author: onlyAuthor(this.#services, caller, partition.topic) }
    const begun = this.#services.appends.append(leading, { batch, acks, checks })
    const append = begun instanceof Promise ? await begun : begun
    if (message.acks === Acks.ACKS_NONE) {
      // The response lets the caller send more, so it waits while the disks are far behind. With
      // acks 0 the result is not reported.
      const { grpcAppendBytes } = this.#services.config().memory
      const isBehind = this.#services.replicas.logs.pendingBytes > grpcAppendBytes
      if (isBehind) await append.write.promise.catch(() => undefined)
      return notWaitedFor
    }
    const timeoutMs = message.timeoutMs === 0 ? appendTimeoutMsDefault : message.timeoutMs
    await acked(leading, append, { acks, timeoutMs })
    const { baseOffset, logAppendTimeMs, logStartOffset } = append
    return { baseOffset, logAppendTimeMs, logStartOffset }
  }

  /**
   * Appends the record that cancels a delayed one by its delay id
   * (docs/guides/delayed-messages.md).
   */
  async cancel(request: CancelRequest, caller: Caller): Promise<void> {
    const { topicId, partition, delayId, timeoutMs } = request
    const { topic } = ledPartition(this.#services, request, caller.identity.listener)
    if (delayId === '') throw new StorageError('INVALID_REQUEST', 'delay_id is empty')
    const { holdsRecords } = this.#services.topicConfig(topic)
    // On such a topic, consumers would get the cancel record as an ordinary one.
    if (!holdsRecords) {
      const text = `${topic} has neither delivery.target nor queue.enable`
      throw new StorageError('INVALID_REQUEST', text)
    }
    const headers = [
      { key: delayHeaders.id, value: Buffer.from(delayId) },
      { key: delayHeaders.cancel, value: Buffer.from('1') },
    ]
    const timestampMs = this.#services.clock.nowMs()
    const batch = encodeBatch([{ key: null, value: null, headers, timestampMs }])
    const topicPartition = { topic, topicId, partition }
    const message = { ...topicPartition, acks: Acks.ACKS_ALL, timeoutMs, batch, records: null }
    await this.append(message, caller)
  }

  #batchOf({ batch, records }: AppendMessage, partition: Partition): Buffer {
    if (batch !== null) return checkedBatch(batch)
    if (records === null) throw new StorageError('INVALID_REQUEST', 'there is nothing to append')
    const { maxMessageBytes: batchBytesMax } = this.#services.topicConfig(partition.topic)
    const rules = { batchBytesMax, nowMs: this.#services.clock.nowMs() }
    try {
      return batchOfRecords(records, rules)
    } catch (error) {
      if (error instanceof BrokerError) throw error
      throw new StorageError('INVALID_REQUEST', 'the records cannot be read', { cause: error })
    }
  }
}

function check({ acks, timeoutMs }: AppendMessage): void {
  if (acks !== Acks.ACKS_ALL && acks !== Acks.ACKS_LEADER && acks !== Acks.ACKS_NONE) {
    throw new StorageError('INVALID_REQUIRED_ACKS', `acks ${acks} has no meaning`)
  }
  if (timeoutMs < 0 || timeoutMs > appendTimeoutMsMax) {
    const text = `timeout_ms is ${timeoutMs}, not between 0 and ${appendTimeoutMsMax}`
    throw new StorageError('INVALID_REQUEST', text)
  }
}

/** The log checks everything else. */
function checkedBatch(batch: Buffer): Buffer {
  if (batch.length < batchHeaderBytes) {
    throw new StorageError('INVALID_RECORD', 'an append must hold exactly one record batch')
  }
  // There are no transactions here: the API hands out no transactional ids.
  if (isTransactional(batch, 0)) {
    throw new StorageError('INVALID_TXN_STATE', 'the batch belongs to no open transaction')
  }
  return batch
}
