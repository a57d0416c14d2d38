// The client of `npm run bench -- held`: sends numbered records to a topic with delivery.target,
// and notes when each arrives at the target.

import { setTimeout as delay } from 'node:timers/promises'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster } from '@samsa/kafka-client/cluster'
import { heldRecords } from '@samsa/kafka-client/queues/held'
import { Consumer } from '@samsa/kafka-client/records/consumer'
import { Producer } from '@samsa/kafka-client/records/producer'
import { readRecords } from '@samsa/kafka-client/records/read-records'
import { createTopics, waitForLeaders } from '@samsa/kafka-client/topics/topics'
import { delayHeaders } from '@samsa/proto/record/delay'

export const laterTopic = 'later'
const target = 'target'
const deadlineMs = 600_000
/** After this long without a record, the remaining ones count as lost. */
const silenceMs = 120_000
/** Upper bound of the rate at which a node indexes or delivers records. */
const recordsPerMsMax = 400

export interface Arrivals {
  /** From the due time to the consumer, sorted; below 0 for an early record. */
  readonly lateMs: Float64Array
  readonly lost: number
  readonly twice: number
}

export class HeldLoad {
  readonly #client: Cluster

  constructor(bootstrap: string) {
    const { signal } = new AbortController()
    const addresses = parseAddresses(bootstrap)
    this.#client = new Cluster({ bootstrap: addresses, requestTimeoutMs: deadlineMs, signal })
  }

  close(): void {
    this.#client.close()
  }

  async createTopics(): Promise<void> {
    const size = { partitions: 1, replicationFactor: -1, assignments: [] }
    const configs = [['delivery.target', target]] as const
    await createTopics(this.#client, [{ name: target, ...size, configs: [] }], false)
    await createTopics(this.#client, [{ name: laterTopic, ...size, configs }], false)
    await waitForLeaders(this.#client, [target, laterTopic])
  }

  async send(
    { records, bytes }: { readonly records: number; readonly bytes: number },
    headersOf: (number: number) => Record<string, number>,
  ): Promise<void> {
    const settings = { acks: 'all', compression: 'none', deliveryTimeoutMs: deadlineMs } as const
    const producer = await Producer.open(this.#client, { topic: laterTopic, ...settings })
    const value = Buffer.alloc(bytes, 'x')
    for (let number = 0; number < records; number++) {
      const headers = Object.entries(headersOf(number)).map(([key, given]) => {
        return { key, value: Buffer.from(String(Math.floor(given))) }
      })
      const key = Buffer.from(String(number))
      producer.add({ key, value, headers, timestampMs: undefined, partition: 0 })
      if (!producer.hasRoom) await producer.room()
    }
    await producer.flush()
  }

  async untilHeld(count: number): Promise<void> {
    const endMs = performance.now() + deadlineMs
    for (let held = await this.#held(); held !== count; held = await this.#held()) {
      if (performance.now() > endMs) throw new Error(`the node does not hold ${count} records`)
      // Poll rarely while far from `count`: each request delays a bystander in this process.
      await delay(Math.max(50, Math.abs((held ?? count) - count) / recordsPerMsMax))
    }
  }

  async #held(): Promise<number | undefined> {
    return (await heldRecords(this.#client, laterTopic, { name: null, limit: 0 }))?.count
  }

  /** Reads the target until all records are there and no more follow. */
  async receive(records: number): Promise<Arrivals> {
    const isolation = 'read_uncommitted'
    const consumer = new Consumer(this.#client, {
      topics: [target],
      partitions: undefined,
      from: { kind: 'earliest' },
      isolation,
      group: undefined,
      untilEnd: false,
      onGap: () => {},
    })
    const lateMs = new Float64Array(records).fill(Number.NaN)
    let [lost, twice] = [records, 0]
    for (;;) {
      const chunk = await consumer.next(lost > 0 ? silenceMs : 2_000)
      if (chunk === undefined) break
      const nowMs = Date.now()
      for (const { key, headers } of readRecords(chunk, isolation)) {
        const number = Number(String(key))
        if (Number.isNaN(lateMs[number])) lost--
        else twice++
        const due = headers.find((header) => header.key === delayHeaders.deliverAt)
        lateMs[number] = nowMs - Number(String(due?.value))
      }
    }
    await consumer.close()
    return { lateMs: lateMs.sort().subarray(0, records - lost), lost, twice }
  }
}
