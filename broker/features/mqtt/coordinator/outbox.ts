// Passes a shard's wills and messages of QoS 2 to their topics, exactly once. Each is first stored
// in the outbox, together with the change of its session. A batch of them is recorded before it is
// sent, so the next leader sends the same one, and the partition recognizes it (append-once.ts).

import { mqttSessionsTopic } from '@samsa/controller/topic-names'
import type { Message } from '@samsa/proto/mqtt/message'
import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type { KeyValueRecord } from '../../../coordinator/partition-writer.ts'
import type { TopicIdPartition } from '../../../peer/gateway/leader.ts'
import type { Targets } from '../../../queues/held/targets.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { toRecord } from '../feed/records.ts'
import type { Publishing } from '../feed/types.ts'
import { messageBytes } from '../session/protocol.ts'
import type { OnResponse } from '../session/types.ts'
import { batchReserveBytes, laneBatchBytes, laneBytesMax } from './limits.ts'
import { fromStored, record, type Stored, toStored, type Values } from './records.ts'
import { storedBytes, type WriteQueue } from './write-queue.ts'

export interface OutboxOptions {
  readonly writes: WriteQueue
  /** Of the sessions' topic. */
  readonly batchBytesMax: () => number
  readonly publisher: Pick<Publishing, 'partitionFor' | 'hasExchange' | 'passOn'>
  readonly targets: Pick<Targets, 'deliver'>
  /** Undefined once the signal has aborted. */
  readonly nextProducerId: () => Promise<number | undefined>
  readonly clock: Clock
  readonly signal: AbortSignal
  /** The item has left the outbox. `refusal` is null if it is in its topic. */
  readonly onDone: (item: OutboxItem, refusal: string | null) => void
}

export type OutboxItem = Values['outbox'] & {
  readonly bytes: number
  readonly waiting: OnResponse[]
}

/** The items for one partition. It is sending while it has any. */
interface Lane {
  readonly items: OutboxItem[]
  bytes: number
  /** The one under way, or the last. Its producer id is -1 if the next needs a new one. */
  batch: Values['batch']
}

const tooLarge = new MqttError(
  reasons.packetTooLarge,
  'The message is too large for QoS 2 in a persistent session: use QoS 1, or raise segment.bytes ' +
    `of the Kafka topic ${mqttSessionsTopic}.`,
)

export class Outbox {
  readonly #options: OutboxOptions
  readonly #lanes = new Map<string, Lane>()
  readonly #byClient = new Map<string, Set<OutboxItem>>()
  #lastSerial = 0

  constructor(options: OutboxOptions) {
    this.#options = options
  }

  get bytes(): number {
    return [...this.#lanes.values()].reduce((sum, { bytes }) => sum + bytes, 0)
  }

  load(stored: Stored): void {
    for (const [batch] of stored('batch')) {
      this.#laneOf(batch.place).batch = batch
      this.#lastSerial = Math.max(this.#lastSerial, batch.lastSerial)
    }
    for (const [item] of [...stored('outbox')].sort(([a], [b]) => a.serial - b.serial)) {
      this.#lastSerial = Math.max(this.#lastSerial, item.serial)
      this.#queue({ ...item, bytes: messageBytes(fromStored(item.message)), waiting: [] })
    }
  }

  itemsOf(clientId: string): ReadonlySet<OutboxItem> | undefined {
    return this.#byClient.get(clientId)
  }

  /** `session` writes the item with its own changes. */
  post(
    message: Message,
    from: Pick<OutboxItem, 'clientId' | 'packetId'>,
    session: { save(record: KeyValueRecord): void },
  ): OutboxItem | MqttError {
    const found = this.#options.publisher.partitionFor(message, from.clientId)
    if (found instanceof MqttError) return found
    const place = { topicId: found.topicId, partition: found.partition }
    if (from.packetId !== 0 && this.#laneOf(place).bytes > laneBytesMax) {
      return new MqttError(reasons.serverBusy, 'Too many messages wait for the partition.')
    }
    // A write that the topic refuses would hold up all sessions of the shard.
    const batchBytesMax = this.#options.batchBytesMax()
    const bytesMax = Math.max(batchBytesMax - batchReserveBytes, batchBytesMax / 2)
    if (message.payload.length > bytesMax) return tooLarge
    const [serial, timestampMs] = [++this.#lastSerial, this.#options.clock.nowMs()]
    const stored = { ...from, serial, place, timestampMs, message: toStored(message) }
    const created = record(['outbox', serial], stored)
    if (storedBytes(created) > bytesMax) return tooLarge
    session.save(created)
    return this.#queue({ ...stored, bytes: messageBytes(message), waiting: [] })
  }

  #laneOf(place: TopicIdPartition): Lane {
    const key = `${place.topicId}/${place.partition}`
    const batch = { place, producerId: -1, afterOffset: -1, lastSerial: 0 }
    const lane = this.#lanes.get(key) ?? { items: [], bytes: 0, batch }
    this.#lanes.set(key, lane)
    return lane
  }

  #queue(item: OutboxItem): OutboxItem {
    const lane = this.#laneOf(item.place)
    const { clientId } = item
    this.#byClient.set(clientId, (this.#byClient.get(clientId) ?? new Set<OutboxItem>()).add(item))
    lane.bytes += item.bytes
    if (lane.items.push(item) > 1) return item
    // Later, so that the items that arrive or are loaded together share a batch.
    Promise.resolve()
      .then(() => this.#run(lane))
      .catch((error: unknown) => {
        if (!this.#options.signal.aborted) throw error
      })
    return item
  }

  async #run(lane: Lane): Promise<void> {
    const { writes, nextProducerId } = this.#options
    const key = ['batch', lane.batch.place.topicId, lane.batch.place.partition] as const
    let countMax = Number.POSITIVE_INFINITY
    while (lane.items.length > 0) {
      const { producerId: known, lastSerial: recorded } = lane.batch
      let items = lane.items.filter(({ serial }) => serial <= recorded)
      if (items.length === 0) {
        const producerId = known >= 0 ? known : await nextProducerId()
        if (producerId === undefined) return
        items = firstBatch(lane.items, countMax)
        lane.batch = { ...lane.batch, producerId, lastSerial: items.at(-1)?.serial ?? 0 }
        writes.put([record(key, lane.batch)])
        await new Promise<void>((resolve) => writes.afterCommit(resolve))
      }
      const refusal = await this.#send(lane, items)
      // A refused batch is halved until the item at fault is alone.
      countMax = refusal === null ? 2 * countMax : Math.ceil(items.length / 2)
      if (refusal !== null && items.length > 1) continue
      const refusals = refusal === null ? await this.#passOn(items) : [refusal]
      for (const [at, item] of items.entries()) this.#finish(lane, item, refusals[at] ?? null)
      lane.items.splice(0, items.length)
      const removals = items.map(({ serial }) => record(['outbox', serial], null))
      writes.put([...removals, record(key, null)])
      // Answers follow the removal: an item that was reported as refused is never sent again.
      for (const [at, { waiting }] of items.entries()) {
        for (const respond of waiting) respond([reasonOf(refusals[at] ?? null)])
      }
    }
  }

  /** Before their removal, so the next leader repeats it. Returns why each is refused, or null. */
  async #passOn(items: readonly OutboxItem[]): Promise<(string | null)[]> {
    const { publisher } = this.#options
    if (!items.some(({ message }) => publisher.hasExchange(message.name))) return []
    const errors = await Promise.all(items.map((one) => publisher.passOn(fromStored(one.message))))
    return errors.map((error) => error?.message ?? null)
  }

  /** Returns why the partition refuses the items; null once it has them. */
  async #send(lane: Lane, items: readonly OutboxItem[]): Promise<string | null> {
    const { targets, signal } = this.#options
    const { place, producerId, afterOffset } = lane.batch
    const records = encodeBatch(
      items.map((one) => toRecord(fromStored(one.message), one.clientId, one.timestampMs)),
      { producerId, producerEpoch: 0, baseSequence: 0 },
    )
    let refusal: string | null = null
    const result = await targets.deliver({ ...place, records, afterOffset }, signal, (error) => {
      refusal = error
    })
    // An earlier attempt of a refused batch may still arrive, and must not pass for the next one.
    lane.batch =
      typeof result === 'string'
        ? { place, producerId: -1, afterOffset: -1, lastSerial: 0 }
        : { place, producerId, afterOffset: result.lastOffset, lastSerial: 0 }
    return refusal
  }

  #finish(lane: Lane, item: OutboxItem, refusal: string | null): void {
    const ofClient = this.#byClient.get(item.clientId)
    ofClient?.delete(item)
    if (ofClient?.size === 0) this.#byClient.delete(item.clientId)
    lane.bytes -= item.bytes
    this.#options.onDone(item, refusal)
  }
}

function reasonOf(refusal: string | null): number {
  if (refusal === 'INVALID_RECORD') return reasons.payloadFormatInvalid
  return refusal === null ? reasons.success : reasons.implementationSpecificError
}

function firstBatch(items: readonly OutboxItem[], countMax: number): OutboxItem[] {
  let bytes = 0
  return items.filter((item, index) => {
    bytes += item.bytes
    return index === 0 || (index < countMax && bytes <= laneBatchBytes)
  })
}
