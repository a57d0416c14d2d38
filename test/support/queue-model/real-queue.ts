// A queue on a real node, as its users reach it: its topic, one that delivers to it, a dead-letter
// topic and a share group. Sends requests and commands, and judges nothing.

import { errorByCode } from '@samsa/proto/kafka/errors'
import { isControl, nextOffset } from '@samsa/proto/record/batch'
import { type BatchOptions, encodeBatch, type RecordInput } from '@samsa/proto/record/batch-builder'
import { batchPositions } from '@samsa/proto/record/batches'
import { batchRecords, type DecodedRecord } from '@samsa/proto/record/records'
import { samsaOutput } from '../cli/run-cli.ts'
import { produceRow } from '../conformance/raw-produce.ts'
import { waitFor } from '../conformance/wait.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { TestNode } from '../node.ts'
import { ShareWorker } from '../share-worker.ts'
import { createTopic } from '../topics.ts'
import type { Rules } from './group-model.ts'
import { type Message, shortDelayMs } from './held-model.ts'

const ttlMs = 1_800_000
const resourceTypes = { topic: 2, group: 32 }

export type Ending = 'none' | 'commit' | 'abort'

export class RealQueue {
  readonly topics: { readonly queue: string; readonly later: string; readonly letters: string }
  readonly worker: ShareWorker
  partitions = 1
  readonly #node: TestNode
  readonly #group: string
  #client: KafkaClient
  /** The next offset to read, by topic and partition. */
  readonly #positions = new Map<string, number>()

  constructor(node: TestNode, client: KafkaClient, name: string) {
    this.#node = node
    this.#client = client
    this.#group = name
    this.topics = { queue: name, later: `${name}.later`, letters: `dlq.${name}` }
    this.worker = new ShareWorker(client, name, name)
  }

  async create(ofLetters: Readonly<Record<string, string>>): Promise<void> {
    const { queue, later, letters } = this.topics
    await createTopic(this.#client, queue, { configs: { 'queue.enable': 'true' } })
    await createTopic(this.#client, later, { configs: { 'delivery.target': queue } })
    const configs = { 'errors.deadletterqueue.group.enable': 'true', ...ofLetters }
    await createTopic(this.#client, letters, { configs })
  }

  async configure(rules: Rules): Promise<void> {
    await this.#alter('topic', {
      'queue.enable': rules.isQueue,
      'message.ttl.ms': rules.hasTopicTtl ? ttlMs : -1,
    })
    await this.#alter('group', {
      'share.filter': rules.tag === null ? '' : `tag = '${rules.tag}'`,
      'share.priority.enable': rules.hasPriorities,
      'share.isolation.level': rules.isReadCommitted ? 'read_committed' : 'read_uncommitted',
      'share.delivery.count.limit': rules.deliveryLimit,
      'share.record.lock.duration.ms': 60_000,
      'share.delivery.order': rules.isOrdered ? 'key' : 'none',
      'share.retry.delays': rules.hasRetryDelays ? `${rules.backoffMs}ms` : '',
      'share.release.backoff.mode': rules.backoffMs === 0 || rules.hasRetryDelays ? 'off' : 'fixed',
      'share.release.backoff.ms': Math.max(1, rules.backoffMs),
      'errors.deadletterqueue.topic.name': this.topics.letters,
      'errors.deadletterqueue.expired.enable': rules.takesExpired,
      'errors.deadletterqueue.copy.record.enable': rules.copies,
    })
  }

  async #alter(type: keyof typeof resourceTypes, values: object): Promise<void> {
    const configs = Object.entries(values).map(([name, value]) => {
      return { name, configOperation: 0, value: String(value) }
    })
    const resources = [{ resourceType: resourceTypes[type], resourceName: this.#group, configs }]
    const { responses } = await this.#client.send('incrementalAlterConfigs', 1, {
      resources,
      validateOnly: false,
    })
    throwOn(responses[0])
  }

  /** The messages must be for one partition. */
  async send(messages: readonly Message[], options: BatchOptions, ending: Ending): Promise<void> {
    const [{ via, partition } = { via: 'queue', partition: 0 } as const] = messages
    const topic = this.topics[via]
    const transaction = ending === 'none' ? null : await this.#begin(topic, partition)
    const own = transaction && { ...transaction, baseSequence: 0, isTransactional: true }
    const records = encodeBatch(messages.map(recordOf), { ...options, ...own })
    const transactionalId = transaction?.transactionalId ?? null
    throwOn(await produceRow(this.#client, { topic, partition, records, transactionalId }))
    if (transaction === null) return
    const committed = ending === 'commit'
    throwOn(await this.#client.send('endTxn', 3, { ...transaction, committed }))
    await eventually('the end of the transaction', async () => {
      const row = await this.#fetch(topic, partition, 0, 1)
      return row?.lastStableOffset === row?.highWatermark
    })
  }

  async #begin(name: string, partition: number) {
    const transactionalId = this.#group
    const { producerId, producerEpoch } = await eventually('a producer id', async () => {
      const coordinatorKeys = [transactionalId]
      await this.#client.send('findCoordinator', 4, { keyType: 1, coordinatorKeys })
      const asked = { transactionalId, transactionTimeoutMs: 60_000 }
      const response = await this.#client.send('initProducerId', 2, asked)
      return response.errorCode === 0 && response
    })
    await this.#client.send('addPartitionsToTxn', 3, {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name, partitions: [partition] }],
    })
    return { transactionalId, producerId, producerEpoch }
  }

  /** The records that a consumer with read_uncommitted has got since the last call. */
  async readOn(topic: string, partition: number): Promise<DecodedRecord[]> {
    const key = `${topic}:${partition}`
    const found: DecodedRecord[] = []
    for (;;) {
      const from = this.#positions.get(key) ?? 0
      const batches = (await this.#fetch(topic, partition, from))?.records ?? Buffer.alloc(0)
      for (const at of batchPositions(batches)) {
        if (!isControl(batches, at)) found.push(...batchRecords(batches, at))
        this.#positions.set(key, nextOffset(batches, at))
      }
      if ((this.#positions.get(key) ?? 0) === from) return found
    }
  }

  async #fetch(topic: string, partition: number, fetchOffset: number, maxBytes = 1 << 20) {
    const topics = [
      { topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: maxBytes }] },
    ]
    const { responses } = await this.#client.send('fetch', 12, {
      maxWaitMs: 0,
      minBytes: 0,
      topics,
    })
    return responses[0]?.partitions[0]
  }

  /** Whether the group has a start offset in each partition, and no lag. */
  async hasNoLag(): Promise<boolean> {
    const partitions = Array.from({ length: this.partitions }, (_, index) => index)
    const asked = { groupId: this.#group, topics: [{ topicName: this.topics.queue, partitions }] }
    const { groups } = await this.#client.send('describeShareGroupOffsets', 1, { groups: [asked] })
    return groups[0]?.topics[0]?.partitions.every(({ lag }) => lag === 0) === true
  }

  /** Resolves with the name of the error. */
  async grow(): Promise<string> {
    const topics = [{ name: this.topics.queue, count: this.partitions + 1, assignments: null }]
    const { results } = await this.#client.send('createPartitions', 3, {
      topics,
      timeoutMs: 30_000,
      validateOnly: false,
    })
    if (results[0]?.errorCode === 0) this.partitions++
    return errorByCode(results[0]?.errorCode ?? -1).name
  }

  async pendingIn(via: Message['via']): Promise<number> {
    const shown = await samsaOutput(this.#node.port, ['topic', 'held', this.topics[via], '--json'])
    return (JSON.parse(shown) as { count: number }).count
  }

  async redrive(): Promise<void> {
    await samsaOutput(this.#node.port, ['group', 'redrive', this.#group, '--execute'])
  }

  async restart(): Promise<void> {
    await this.#node.restart()
    this.#client = await this.#node.connect()
    this.worker.reconnect(this.#client)
  }
}

export function eventually<T>(what: string, probe: () => Promise<T | false>): Promise<T> {
  return waitFor(probe, { what, timeoutMs: 30_000, everyMs: 5 })
}

function throwOn(response?: { errorCode: number; errorMessage?: string | null }): void {
  if (response?.errorCode === 0) return
  throw new Error(`${errorByCode(response?.errorCode ?? -1).name}: ${response?.errorMessage}`)
}

function recordOf({ id, key, hold, name, ttl, isOld, priority, tag }: Message): RecordInput {
  const texts = {
    ...{
      none: {},
      short: { 'x-delay-ms': shortDelayMs, 'x-delay-id': name },
      long: { 'x-delay-ms': 86_400_000, 'x-delay-id': name },
      cancel: { 'x-delay-cancel': 'yes', 'x-delay-id': name },
      half: { 'x-half-id': name },
      commit: { 'x-half-commit': name },
      rollback: { 'x-half-rollback': name },
    }[hold],
    'x-ttl-ms': { none: null, instant: 0, minutes: ttlMs }[ttl],
    'x-priority': priority === 0 ? null : priority,
    'x-tag': tag,
  }
  const headers = Object.entries(texts)
    .filter(([, value]) => value !== null)
    .map(([header, value]) => ({ key: header, value: Buffer.from(String(value)) }))
  const timestampMs = Date.now() - (isOld ? 2 * ttlMs : 0)
  return {
    key: key === null ? null : Buffer.from(key),
    value: Buffer.from(id),
    headers,
    timestampMs,
  }
}
