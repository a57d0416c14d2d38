// Appends to any queue, and asks its leader for offsets. Answers such questions where this node
// leads. Keeps no state.

import { refuse } from '@samsa/proto/rocketmq/codes'
import { wholeLog } from '../../../log/partition-log.ts'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import { requireNewCalls } from '../../../peer/gateway/new-calls.ts'
import type { Producer } from '../../../peer/gateway/producer.ts'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import type { TypeOf } from '../../../peer/gateway/shapes.ts'
import { appendRecord } from '../../../protocols/shared/rules/appends.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { calls, type LogOffsets } from '../calls.ts'
import { patienceMs } from '../limits.ts'
import type { Queue } from '../messages/locator.ts'
import type { NewRecord } from '../messages/records.ts'

export interface QueuesOptions {
  readonly services: BrokerServices
  readonly gateway: Gateway
  readonly leaders: Leaders
  readonly producer: Pick<Producer, 'append'>
}

export const topicGone = () => refuse('TOPIC_NOT_EXIST', 'the topic has been deleted')

export class Queues {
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
    return appendRecord(producer, { topicId: topic.id, partition }, record)
  }

  /** As for a consumer of committed records. */
  async offsets({ topic, partition }: Queue, timestampMs?: number): Promise<LogOffsets> {
    const { leaders, services } = this.#options
    const request = { topicId: topic.id, partition, timestampMs }
    const call = async ({ leader }: { leader: number }) => {
      requireNewCalls(services.metadata(), leader)
      return await this.#links.linkTo(leader).call(request)
    }
    const deadlineMs = services.clock.monotonicMs() + patienceMs
    return (await leaders.call(request, call, deadlineMs)) ?? topicGone()
  }
}

async function offsetsHere(
  { topicId, partition: index, timestampMs }: TypeOf<typeof calls.offsets.request>,
  { metadata, replicas, lookUps }: BrokerServices,
): Promise<LogOffsets> {
  const partition = replicas.writable(metadata().topicsById.get(topicId), index)
  if (typeof partition === 'string') {
    throw new BrokerError(partition, 'this node does not lead the partition')
  }
  // The end comes first, so that a record that arrives meanwhile is not skipped.
  const endOffset = (await lookUps.find(partition, 'latest', true))?.offset ?? 0
  const found = timestampMs === undefined ? null : await lookUps.find(partition, timestampMs, true)
  const { log } = await partition.lead()
  const startOffset = wholeLog(log).logStartOffset
  return { startOffset, endOffset, sizeBytes: log.sizeBytes, offset: found?.offset ?? endOffset }
}
