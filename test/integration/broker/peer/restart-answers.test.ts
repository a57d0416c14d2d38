// Metadata responses around a restart. A response without brokers or without live leaders is fatal
// to some clients (librdkafka 2.10 to 2.16), so every response must be complete.

import { EncodeError } from '@samsa/proto/wire/errors'
import { expect, it } from 'vitest'
import { freePort } from '../../../support/conformance/ports.ts'
import { waitFor } from '../../../support/conformance/wait.ts'
import { KafkaClient } from '../../../support/kafka-client.ts'
import { startTestNode } from '../../../support/node.ts'

const topic = 'orders'

/** Requests metadata repeatedly, over old and new connections, and keeps the distinct responses. */
class Asker {
  readonly told = new Set<string>()
  responses = 0
  #stopped = false

  async run(port: number): Promise<void> {
    while (!this.#stopped) {
      try {
        const client = await KafkaClient.connect({ port })
        while (!this.#stopped) await this.#call(client)
        await client.close()
      } catch (error) {
        if (error instanceof EncodeError) throw error
        // Refused or closed mid-request: a client would try another node or retry.
        await new Promise((resolve) => setImmediate(resolve))
      }
    }
  }

  async #call(client: KafkaClient): Promise<void> {
    const { brokers, topics } = await client.send('metadata', 12, { topics: [{ name: topic }] })
    const leaders = topics.flatMap(({ partitions }) => partitions.map(({ leaderId }) => leaderId))
    const ids = brokers.map(({ nodeId }) => nodeId)
    this.told.add(`brokers ${ids.join()}, leaders ${leaders.join()}`)
    this.responses++
  }

  stop(): void {
    this.#stopped = true
  }
}

it('a single node is broker and leader in every Metadata response around a restart', async () => {
  const port = await freePort()
  const node = await startTestNode([`listeners=PLAINTEXT://127.0.0.1:${port}`])
  const asker = new Asker()
  try {
    const client = await node.connect()
    const made = {
      name: topic,
      numPartitions: 2,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }
    await client.send('createTopics', 7, { topics: [made], timeoutMs: 10_000 })
    const asking = Promise.all([asker.run(port), asker.run(port)])
    for (let round = 0; round < 4; round++) {
      const { responses } = asker
      const what = 'an answer'
      await waitFor(async () => asker.responses > responses, { what, timeoutMs: 20_000 })
      if (round < 3) await node.restart()
    }
    asker.stop()
    await asking
    expect([...asker.told]).toEqual(['brokers 1, leaders 1,1'])
  } finally {
    asker.stop()
    await node.close()
  }
}, 120_000)
