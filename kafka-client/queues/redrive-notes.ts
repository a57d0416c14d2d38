// The notes in a dead-letter topic that say which of its letters were sent back, so that a later
// redrive continues with the rest. They follow their letters, and so are retained as long.

import { rangesText, redrivenHeaders } from '@samsa/proto/record/dead-letter'
import type { Cluster } from '../cluster.ts'
import { KafkaError } from '../errors.ts'
import { Producer } from '../records/producer.ts'

interface Owner {
  readonly deadLetterTopic: string
  readonly group: string
}

export class RedriveNotes {
  readonly #cluster: Cluster
  readonly #owner: Owner
  #producer: Producer | null = null
  #isCompacted = false

  constructor(cluster: Cluster, owner: Owner) {
    this.#cluster = cluster
    this.#owner = owner
  }

  /**
   * Call before a message is sent. The first call writes a note of no letters: if notes are
   * refused, each run would send the same messages again.
   */
  async check(partition: number, timestampMs: number): Promise<void> {
    if (this.#producer !== null) return
    try {
      await this.write(partition, [], timestampMs)
    } catch (error) {
      if (!(error instanceof KafkaError) || error.kafkaError !== 'INVALID_RECORD') throw error
      this.close()
      this.#isCompacted = true
      await this.write(partition, [], timestampMs)
    }
  }

  async write(partition: number, offsets: readonly number[], timestampMs: number): Promise<void> {
    const { deadLetterTopic: topic, group } = this.#owner
    const ranges = rangesText(offsets.toSorted((a, b) => a - b))
    const headers = [
      { key: redrivenHeaders.group, value: Buffer.from(group) },
      { key: redrivenHeaders.offsets, value: Buffer.from(ranges) },
    ]
    // Compaction keeps a record that has a value and a key of its own.
    const content = this.#isCompacted
      ? { key: Buffer.from(`__dlq.redriven:${group}:${ranges}`), value: Buffer.alloc(0) }
      : { key: null, value: null }
    const options = { topic, acks: 'all', compression: 'none', deliveryTimeoutMs: 120_000 } as const
    this.#producer ??= await Producer.open(this.#cluster, options)
    this.#producer.add({ ...content, headers, timestampMs, partition })
    await this.#producer.flush()
  }

  close(): void {
    this.#producer?.close()
    this.#producer = null
  }
}
