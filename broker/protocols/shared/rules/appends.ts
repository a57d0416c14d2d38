// What holds for a client's records in every protocol: the right to write, the author that they may
// name, and one kind of error for an append through the gateway.

import { queuesOnTopic } from '@samsa/controller/topology/state'
import { authorHeader, authorProblem } from '@samsa/proto/record/author'
import type { RecordInput } from '@samsa/proto/record/batch-builder'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import { schedulesConfig } from '@samsa/proto/schedule-times'
import { QueueFullError } from '../../../partition/io/full-error.ts'
import type { TopicIdPartition } from '../../../peer/gateway/leader.ts'
import type { AppendResult } from '../../../peer/gateway/pending-batch.ts'
import type { Producer } from '../../../peer/gateway/producer.ts'
import { assert } from '../../../runtime/assert.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { BrokerServices } from '../services.ts'
import type { Caller } from './caller.ts'
import type { ConfigValue } from './changes.ts'

type Services = Pick<BrokerServices, 'authorizer' | 'metadata' | 'topicConfig'>

/**
 * The only user whom the caller's records may name as their author; undefined if any. Other topics
 * than queues are not checked, because stream processors copy headers, and have no such consumers.
 */
export function onlyAuthor(services: Services, caller: Caller, topic: string): string | undefined {
  if (services.authorizer() === null) return undefined
  const isQueue =
    services.topicConfig(topic).holdsRecords || queuesOnTopic(services.metadata(), topic).length > 0
  // As RabbitMQ's impersonators: an administrator moves and restores the messages of others.
  if (!isQueue || caller.mayQuietly('ALTER', 'CLUSTER')) return undefined
  return caller.identity.principal.replace(/^User:/, '')
}

/** For single records. A whole batch is checked by its log, which takes `onlyAuthor`. */
export function checkAuthor(
  services: Services,
  caller: Caller,
  { topic, headers = [] }: { topic: string; headers?: readonly RecordHeader[] | undefined },
): void {
  if (!headers.some(({ key }) => key === authorHeader)) return
  const author = onlyAuthor(services, caller, topic)
  const problem = author === undefined ? null : authorProblem(headers, author)
  if (problem !== null) throw new BrokerError('INVALID_RECORD', problem)
}

/** Whether the brokers would write records with an author, whom nobody checks then. */
export function namesAuthor({ name, value }: ConfigValue): boolean {
  // JSON may spell any character by its code.
  const plain = value?.replace(/\\u(\w{4})/g, (_, hex) => String.fromCharCode(Number(`0x${hex}`)))
  return name === schedulesConfig && plain?.includes(`"${authorHeader}"`) === true
}

/**
 * Records are stored in the order of the calls, with acks=all. Resolves with the offset, or with -1
 * if the leader has not told it. Rejects with a BrokerError.
 */
export function appendRecord(
  producer: Pick<Producer, 'append'>,
  partition: TopicIdPartition,
  record: RecordInput,
): Promise<number> {
  return new Promise((resolve, reject) => {
    appendThen(producer, partition, record, (outcome) =>
      typeof outcome === 'number' ? resolve(outcome) : reject(outcome),
    )
  })
}

/** The same without a promise, for requests with many records. `onDone` may be called at once. */
export function appendThen(
  producer: Pick<Producer, 'append'>,
  partition: TopicIdPartition,
  record: RecordInput,
  onDone: (offset: number | BrokerError) => void,
): void {
  let isSettled = false
  producer.append(partition, record, (result, offset = -1, refusal) => {
    assert(!isSettled, 'a record has one outcome')
    isSettled = true
    onDone(result === 'stored' ? offset : appendError(result, refusal))
  })
}

export function appendError(result: AppendResult, refusal?: BrokerError): BrokerError {
  if (result === 'deleted') return new BrokerError('UNKNOWN_TOPIC_ID', 'the topic has been deleted')
  if (result === 'full') return new QueueFullError('the queue is full: try again later', 1)
  if (refusal !== undefined) return refusal
  if (result === 'invalid') return new BrokerError('INVALID_RECORD', 'the topic refuses the record')
  return new BrokerError('BROKER_NOT_AVAILABLE', 'the node is stopping')
}
