// Rows of `npm run bench -- scale`: requests for thousands of partitions while producers leave the
// node no idle time.

import { KafkaClient } from '../test/support/kafka-client.ts'
import { bystanderTimes } from './bystander.ts'
import { produceFrame, quantile, ReadyConnection } from './ready-requests.ts'
import { check, fillPartitions, readFromEach } from './scale-clients.ts'
import { createTopic } from './topics.ts'

const producers = 100
const producesInFlight = 5
const recordBytes = 100
const repeats = 11

export async function measureSaturated(port: number, count: number): Promise<void> {
  const place = await createTopic(port, 'busy', { partitions: 1, replicas: 1 })
  const { topicId } = await createTopic(port, 'wide', { partitions: count, replicas: 1 })
  const client = await KafkaClient.connect({ port })
  await fillPartitions(client, 'wide', count)
  const indexes = Array.from({ length: count }, (_, index) => index)
  const requests = {
    Fetch: () => readFromEach(client, { topicId, indexes }, 0),
    Metadata: async () => {
      check('Metadata', (await client.send('metadata', 12, { topics: null })).topics)
    },
  }
  await besideProducers(port, place.topicId, async () => {
    for (const [title, request] of Object.entries(requests)) {
      const tookMs = new Float64Array(repeats)
      const waitsMs = await bystanderTimes(place, async () => {
        for (let at = 0; at < repeats; at++) {
          const beganMs = performance.now()
          await request()
          tookMs[at] = performance.now() - beganMs
        }
      })
      const [took, waits] = [tookMs.sort(), waitsMs].map((ms) => quantile(ms, 0.5).toFixed(0))
      const medians = `${took} ms; a producer waits ${waits} ms (medians)`
      console.log(`a saturated node, ${title} for ${count} partitions: ${medians}`)
    }
  })
  await client.close()
}

async function besideProducers(port: number, topicId: string, work: () => Promise<void>) {
  const frame = produceFrame(topicId, 0, recordBytes)
  const failed = Promise.withResolvers<never>()
  const onResponse = (connection: ReadyConnection) => connection.send(frame)
  const connections: ReadyConnection[] = []
  try {
    while (connections.length < producers) {
      connections.push(await ReadyConnection.open(port, { onResponse, onError: failed.reject }))
    }
    for (const connection of connections) {
      for (let sent = 0; sent < producesInFlight; sent++) connection.send(frame)
    }
    await Promise.race([work(), failed.promise])
  } finally {
    for (const connection of connections) connection.close()
  }
}
