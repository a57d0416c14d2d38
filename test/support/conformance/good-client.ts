// An honest client (kafkajs) that produces and consumes continuously. If other clients harm the
// broker, this one sees errors, slow responses or missing records.

import type { Consumer, Producer } from 'kafkajs'
import { kafkaJs } from './kafkajs-client.ts'
import { waitFor } from './wait.ts'

const recordsPerSend = 20

export class GoodClient {
  /** `sent` counts the acknowledged values, which start at 0; `read` holds the values read. */
  sent = 0
  readonly read = new Set<number>()
  /** Duration of each send. */
  readonly sendMs: number[] = []
  readonly #topic: string
  readonly #producer: Producer
  readonly #consumer: Consumer
  #isStopping = false
  #work: Promise<void> | undefined

  constructor(bootstrap: string, topic: string) {
    this.#topic = topic
    const kafka = kafkaJs(bootstrap)
    this.#producer = kafka.producer({ idempotent: true, allowAutoTopicCreation: false })
    this.#consumer = kafka.consumer({ groupId: `good-${topic}`, maxWaitTimeInMs: 100 })
  }

  async start(): Promise<void> {
    await this.#producer.connect()
    await this.#consumer.connect()
    await this.#consumer.subscribe({ topics: [this.#topic], fromBeginning: true })
    await this.#consumer.run({
      eachMessage: ({ message }) => {
        this.read.add(Number(message.value?.toString()))
        return Promise.resolve()
      },
    })
    this.#work = this.#produce()
    // stop() reports the error; without this an early one would end the test process.
    this.#work.catch(() => {})
    await waitFor(() => this.read.size > 0, { what: 'the first record', timeoutMs: 60_000 })
  }

  /** Stops producing, waits until everything is read, and closes; throws errors of sends. */
  async stop(): Promise<void> {
    this.#isStopping = true
    try {
      await this.#work
      await waitFor(() => this.read.size >= this.sent, {
        what: `${this.sent} records to be read`,
        timeoutMs: 60_000,
      })
    } finally {
      await this.#consumer.disconnect()
      await this.#producer.disconnect()
    }
  }

  async #produce(): Promise<void> {
    while (!this.#isStopping) {
      const messages = Array.from({ length: recordsPerSend }, (_, n) => ({
        partition: 0,
        value: String(this.sent + n),
      }))
      const startMs = performance.now()
      await this.#producer.send({ topic: this.#topic, messages, acks: -1, timeout: 10_000 })
      this.sendMs.push(performance.now() - startMs)
      this.sent += recordsPerSend
      // Pauses, so that the broker also has time to serve the attacker.
      await new Promise((resolve) => setTimeout(resolve, 5))
    }
  }
}
