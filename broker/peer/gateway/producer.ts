// Writes records to any partition, with acks=all: in the order of the calls and once, also through
// lost streams and changes of the leader. Owns the node's producer id and a lane for each
// partition. The caller limits the bytes that wait.

import type { Logger } from '@samsa/base/logger'
import type { MetadataDelta, MetadataImage } from '@samsa/controller/image'
import type { RecordInput } from '@samsa/proto/record/batch-builder'
import { recordHeadersMax } from '@samsa/proto/record/limits'
import type { ProducerIds } from '../../coordinator/producer-ids.ts'
import { Lane, type LaneHost } from './lane.ts'
import type { TopicIdPartition } from './leader.ts'
import type { OnAppended } from './pending-batch.ts'

export interface ProducerOptions extends Pick<LaneHost, 'links' | 'clock' | 'timers' | 'lingerMs'> {
  readonly image: () => MetadataImage
  readonly producerIds: Pick<ProducerIds, 'next'>
  readonly logger: Logger
}

const warnEveryMs = 10_000

export class Producer {
  readonly #options: ProducerOptions
  readonly #host: LaneHost
  /** By topic id and partition. */
  readonly #lanes = new Map<string, Map<number, Lane>>()
  /** Above those of the lanes of deleted topics, which can be restored with their ids. */
  #firstSerial = 0
  #producerId: number | 'asked' | null = null
  #warnedMs = Number.NEGATIVE_INFINITY
  #isClosed = false

  constructor(options: ProducerOptions) {
    this.#options = options
    this.#host = {
      ...options,
      busy: new Set(),
      producerId: () => this.#id(),
      leaderOf: ({ topicId, partition }) =>
        options.image().topicsById.get(topicId)?.partitions[partition]?.leader,
      onFailed: (topicPartition, reason) => this.#warn(topicPartition, reason),
    }
  }

  /** Copies the record at once. May call `onDone` before it returns. */
  append(topicPartition: TopicIdPartition, record: RecordInput, onDone: OnAppended): void {
    if (this.#isClosed) return onDone('failed')
    // A batch with such a record could not even be read again, to be split.
    if ((record.headers?.length ?? 0) > recordHeadersMax) {
      this.#warn(topicPartition, `a record has more than ${recordHeadersMax} headers`)
      return onDone('invalid')
    }
    const lane =
      this.#lanes.get(topicPartition.topicId)?.get(topicPartition.partition) ??
      this.#open(topicPartition)
    if (lane === null) onDone('deleted')
    else lane.append(record, onDone)
  }

  #open(topicPartition: TopicIdPartition): Lane | null {
    if (this.#host.leaderOf(topicPartition) === undefined) return null
    const lane = new Lane(topicPartition, this.#firstSerial, this.#host)
    const lanes = this.#lanes.get(topicPartition.topicId) ?? new Map<number, Lane>()
    this.#lanes.set(topicPartition.topicId, lanes.set(topicPartition.partition, lane))
    return lane
  }

  #id(): number | null {
    if (this.#producerId === null) {
      this.#producerId = 'asked'
      this.#options.producerIds.next().then(
        (id) => {
          this.#producerId = id
          this.resume()
        },
        // The lanes ask again, and report it if their time runs out.
        () => {
          this.#producerId = null
        },
      )
    }
    return this.#producerId === 'asked' ? null : this.#producerId
  }

  #warn({ topicId, partition }: TopicIdPartition, reason: string): void {
    const { clock, logger, image } = this.#options
    if (clock.monotonicMs() - this.#warnedMs < warnEveryMs) return
    this.#warnedMs = clock.monotonicMs()
    const topic = image().topicsById.get(topicId)?.name
    logger.warn({ topic, partition, reason }, 'published messages could not be stored')
  }

  /** Call when a stream has room again. */
  resume(): void {
    for (const lane of Array.from(this.#host.busy)) lane.resume()
  }

  onMetadata({ deletedTopics }: Pick<MetadataDelta, 'deletedTopics'>): void {
    for (const { id } of deletedTopics) {
      const lanes = this.#lanes.get(id)?.values() ?? []
      this.#lanes.delete(id)
      for (const lane of lanes) {
        this.#firstSerial = Math.max(this.#firstSerial, lane.nextSerial)
        lane.end('deleted')
      }
    }
    this.resume()
  }

  close(): void {
    this.#isClosed = true
    for (const lane of this.#host.busy) lane.end('failed')
  }
}
