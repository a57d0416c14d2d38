// Eight topics, each filled with its own byte, while clients disconnect mid-request and
// mid-response: reused memory must never leak one topic's bytes into another.

import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { batchPositions } from '@samsa/proto/record/batches'
import { batchRecords } from '@samsa/proto/record/records'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { AttackedNode } from '../../support/conformance/attacked-node.ts'
import { createTopic } from '../../support/conformance/kafkajs-client.ts'
import { SeededRandom } from '../../support/conformance/random.ts'
import { openRaw } from '../../support/conformance/raw-connections.ts'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { sizeFromEnvironment } from '../../support/conformance/target.ts'
import { KafkaClient, requestFrame } from '../../support/kafka-client.ts'

const canaries = [11, 22, 33, 44, 55, 66, 77, 88]
const rounds = sizeFromEnvironment('SAMSA_HOSTILE_ROUNDS', 150)
const topicOf = (canary: number) => `canary-${canary}`

conformanceSuite('13. reused memory', [], () => {
  let node: AttackedNode

  beforeAll(async () => {
    node = await AttackedNode.start()
    await node.prepare(async ({ bootstrap }) => {
      for (const canary of canaries) await createTopic(bootstrap, topicOf(canary), 1)
    })
  })
  afterAll(() => node?.close())

  it('never leaks the bytes of one topic into another', async () => {
    const random = new SeededRandom(20_261_218)
    let read = 0
    await node.withstands({
      name: `${canaries.length * rounds} producers and readers that go away`,
      peakMiBMax: 250,
      async run({ port }) {
        // Records read from the other node do not count.
        read = 0
        await Promise.all(
          canaries.map(async (canary) => {
            for (let round = 0; round < rounds; round++) {
              await comeAndGo(port, canary, random)
              if (round % 10 === 0) read += await readAll(port, canary, 1_000_000)
            }
          }),
        )
      },
    })
    for (const canary of canaries) read += await readAll(node.port, canary, 50_000_000)
    console.log(`${read} records, each of its topic's bytes only`)
    expect(read).toBeGreaterThan(canaries.length)
  })
})

/** Sends one complete and one truncated batch, and a fetch that disconnects before its response. */
async function comeAndGo(port: number, canary: number, random: SeededRandom): Promise<void> {
  const topic = topicOf(canary)
  const value = Buffer.alloc(1 + random.below(60_000), canary)
  const records = encodeBatch([{ key: null, value, timestampMs: 1 }])
  const client = await KafkaClient.connect({ port })
  const acks = random.pick([1, -1])
  if (random.next() < 0.5) await produceRaw(client, { topic, records, acks })
  else void produceRaw(client, { topic, records, acks }).catch(() => {})
  await client.close()
  const partitionData = [{ index: 0, records }]
  const topicData = [{ name: topic, partitionData }]
  const frame = requestFrame('produce', 9, { acks, timeoutMs: 1, topicData, transactionalId: null })
  const cut = await openRaw(port, frame.subarray(0, random.below(frame.length)))
  cut.resetAndDestroy()
  const reader = await openRaw(port, requestFrame('fetch', 11, fetchOf(topic, 0, 1_000_000)))
  reader.resetAndDestroy()
}

/** Counts the records; fails if one contains a byte from another topic. */
async function readAll(port: number, canary: number, bytesMax: number): Promise<number> {
  const client = await KafkaClient.connect({ port })
  let offset = 0
  let count = 0
  for (;;) {
    const { responses } = await client.send('fetch', 11, fetchOf(topicOf(canary), offset, bytesMax))
    const records = responses[0]?.partitions[0]?.records ?? Buffer.alloc(0)
    for (const position of batchPositions(records)) {
      for (const record of batchRecords(records, position)) {
        const { value } = record
        const isOwn = value !== null && value.equals(Buffer.alloc(value.length, canary))
        if (!isOwn) throw new Error(`${topicOf(canary)} has foreign bytes at ${record.offset}`)
        offset = record.offset + 1
        count++
      }
    }
    if (records.length === 0 || bytesMax <= 1_000_000) break
  }
  await client.close()
  return count
}

function fetchOf(topic: string, fetchOffset: number, partitionMaxBytes: number) {
  return {
    maxWaitMs: 10,
    minBytes: 1,
    maxBytes: 50_000_000,
    isolationLevel: 0,
    topics: [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes }] }],
    forgottenTopicsData: [],
  }
}
