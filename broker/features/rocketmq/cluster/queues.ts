// Appends to any queue, reads it, and asks its leader for offsets. Answers such questions where
// this node leads. Owns only the list of the topics that it has written.

import type { DecodedRecord } from '@samsa/proto/record/records'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { wholeLog } from '../../../log/partition-log.ts'
import { ledPartition } from '../../../peer/gateway/leader.ts'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { Producer } from '../../../peer/gateway/producer.ts'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import type { TypeOf } from '../../../peer/gateway/shapes.ts'
import { appendRecord } from '../../../protocols/shared/rules/appends.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import type { LogPage, PartitionReader, ReadTerms } from '../../../queues/read/reader.ts'
import { Waiters } from '../../../runtime/pause.ts'
import { calls, type LogOffsets } from '../calls.ts'
import { patienceMs } from '../limits.ts'
import type { Queue } from '../messages/locator.ts'
import type { NewRecord } from '../messages/records.ts'

export interface QueuesOptions {
  readonly services: BrokerServices
  readonly gateway: Gateway
  readonly leaders: Leaders
  readonly producer: Pick<Producer, 'append'>
  readonly reader: PartitionReader
}

export const topicGone = () => refuse('TOPIC_NOT_EXIST', 'the topic has been deleted')

export class Queues {
  #written = new Set<string>()
  readonly #options: QueuesOptions
  readonly #links: LinksOf<typeof calls.offsets>

  constructor(options: QueuesOptions) {
    this.#options = options
    this.#links = options.gateway.serve(calls.offsets, {
      onCall: (_, call) => offsetsHere(call, options.services),
    })
  }

  append({ topic, partition }: Queue, { key, value, headers }: NewRecord): Promise<number> {
    const { producer, services } = this.#options
    const record = { key, value, headers, timestampMs: services.clock.nowMs() }
    this.#written.add(topic.id)
    return appendRecord(producer, { topicId: topic.id, partition }, record)
  }

  /** The ids of the topics that were appended to since the last call. */
  takeWritten(): ReadonlySet<string> {
    const written = this.#written
    this.#written = new Set()
    return written
  }

  /** Rejects with a BrokerError or a RocketMqError. */
  async read({ topic, partition }: Queue, offset: number, terms?: ReadTerms): Promise<LogPage> {
    const { reader, services } = this.#options
    const deadlineMs = services.clock.monotonicMs() + patienceMs
    const position = { topicId: topic.id, partition, offset }
    const page = (await reader.read(position, { deadlineMs, ...terms })) ?? topicGone()
    if (page.damagedTo === null || page.to > offset) return page
    const text = `the batch at offset ${page.to} of ${topic.name}-${partition} is damaged`
    return refuse('SYSTEM_ERROR', text)
  }

  /** Like `read`, but waits at the end. Null if the time has passed, or `own` were woken. */
  async next(
    queue: Queue,
    offset: number,
    { waitMs, own, ...terms }: ReadTerms & { readonly waitMs: number; readonly own: Waiters },
  ): Promise<LogPage | null> {
    const { reader, services } = this.#options
    const position = { topicId: queue.topic.id, partition: queue.partition, offset }
    if (waitMs <= 0 || !reader.isAtEnd(position)) return this.read(queue, offset, terms)
    const arrival = new Waiters(services.timers)
    let hasChanged = false
    const cancel = reader.watch(position, () => {
      hasChanged = true
      arrival.wake()
    })
    await arrival.wait(waitMs, own)
    cancel()
    return hasChanged ? this.read(queue, offset) : null
  }

  /** The first record from the offset on, unless other batches come before it. */
  async recordFrom(queue: Queue, offset: number): Promise<DecodedRecord | undefined> {
    const [record] = (await this.read(queue, offset, { maxBytes: 1 })).records(offset)
    return record
  }

  /** As for a consumer of committed records. */
  async offsets({ topic, partition }: Queue, timestampMs?: number): Promise<LogOffsets> {
    const { leaders, services } = this.#options
    const request = { topicId: topic.id, partition, timestampMs }
    const call = ({ leader }: { leader: number }) => this.#links.linkTo(leader).call(request)
    const deadlineMs = services.clock.monotonicMs() + patienceMs
    return (await leaders.call(request, call, deadlineMs)) ?? topicGone()
  }
}

async function offsetsHere(
  { timestampMs, ...place }: TypeOf<typeof calls.offsets.request>,
  { metadata, replicas, lookUps }: BrokerServices,
): Promise<LogOffsets> {
  const partition = ledPartition(place, { image: metadata, replicas })
  // The end comes first, so that a record that arrives meanwhile is not skipped.
  const endOffset = (await lookUps.find(partition, 'latest', true))?.offset ?? 0
  const found = timestampMs === undefined ? null : await lookUps.find(partition, timestampMs, true)
  const { log } = await partition.lead()
  const startOffset = wholeLog(log).logStartOffset
  return { startOffset, endOffset, sizeBytes: log.sizeBytes, offset: found?.offset ?? endOffset }
}
