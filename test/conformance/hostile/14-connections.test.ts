// Clients that tie up a node's connections, memory or CPU: half frames, single bytes, unread
// responses, a million requests at once.

import { setTimeout as delay } from 'node:timers/promises'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { AttackedNode } from '../../support/conformance/attacked-node.ts'
import { createTopic } from '../../support/conformance/kafkajs-client.ts'
import { exchangeRaw, openMany, openRaw } from '../../support/conformance/raw-connections.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { KafkaClient, requestFrame } from '../../support/kafka-client.ts'

const MiB = 1024 * 1024
/** Upper bound on the freed buffers that the C allocator keeps for reuse. */
const keptMiBMax = 250
const apiVersions = requestFrame('apiVersions', 0, {})
let apiVersionsResponseBytes: number

conformanceSuite('14. connections', [], () => {
  let node: AttackedNode

  beforeAll(async () => {
    node = await AttackedNode.start()
    apiVersionsResponseBytes = (await exchangeRaw(node.port, apiVersions, 100)).length
  })
  afterAll(() => node?.close())

  it('withstands incomplete 1 MiB frames on 500 connections', async () => {
    const half = Buffer.alloc(MiB)
    half.writeInt32BE(MiB + 1, 0)
    const name = '500 half frames of 1 MiB'
    await node.withstands({
      name,
      // The memory budget for large frames is 128 MiB.
      peakMiBMax: 200,
      async run({ port }) {
        const sockets = await openMany(port, 500, half)
        await delay(4_000)
        for (const socket of sockets) socket.destroy()
      },
    })
  })

  it('withstands frames sent byte by byte on 500 connections', async () => {
    await node.withstands({
      name: '500 connections that send a byte at a time',
      async run({ port }) {
        const sockets = await openMany(port, 500, Buffer.alloc(0))
        for (const byte of apiVersions.subarray(0, -1)) {
          for (const socket of sockets) socket.write(Buffer.of(byte))
          await delay(200)
        }
        for (const socket of sockets) socket.destroy()
      },
    })
  })

  it('withstands up to a million pipelined requests on one connection', async () => {
    const many = Buffer.concat(Array.from({ length: 10_000 }, () => apiVersions))
    let answered = 0
    await node.withstands({
      name: 'a million pipelined requests',
      async run({ port }) {
        // Responses from the other node do not count.
        answered = 0
        const socket = await openRaw(port, Buffer.alloc(0))
        socket.on('data', (bytes: Buffer) => {
          answered += bytes.length / apiVersionsResponseBytes
        })
        const endMs = performance.now() + 10_000
        for (let sent = 0; sent < 100 && performance.now() < endMs; sent++) {
          await Promise.race([
            new Promise<void>((resolve) => socket.write(many, () => resolve())),
            delay(endMs - performance.now()),
          ])
        }
        await waitFor(() => answered > 1_000, { what: 'a thousand answers', timeoutMs: 60_000 })
        socket.destroy()
      },
    })
    console.log(`${Math.floor(answered)} of them were answered`)
    expect(answered).toBeGreaterThan(1_000)
  })

  it('withstands unread 50 MiB responses on 100 connections', async () => {
    const partitions = 60
    await node.prepare(async ({ bootstrap, port }) => {
      await createTopic(bootstrap, 'large', partitions)
      await fill(port, 'large', partitions)
    })
    const asked = requestFrame('fetch', 11, fetchAll('large', partitions))
    await node.withstands({
      name: '100 readers that take nothing',
      peakMiBMax: 350,
      keptMiBMax,
      async run({ port }) {
        const sockets = await openMany(port, 100, asked, { isRead: false })
        await delay(5_000)
        for (const socket of sockets) socket.destroy()
      },
    })
  })
})

async function fill(port: number, topic: string, partitions: number): Promise<void> {
  const client = await KafkaClient.connect({ port })
  const records = encodeBatch([{ key: null, value: Buffer.alloc(900_000, 1), timestampMs: 1 }])
  for (let index = 0; index < partitions; index++) {
    const { responses } = await client.send('produce', 9, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: topic, partitionData: [{ index, records }] }],
    })
    expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(0)
  }
  await client.close()
}

function fetchAll(topic: string, partitions: number) {
  const all = Array.from({ length: partitions }, (_, partition) => ({
    partition,
    fetchOffset: 0,
    partitionMaxBytes: MiB,
  }))
  return {
    maxWaitMs: 100,
    minBytes: 1,
    maxBytes: 50 * MiB,
    isolationLevel: 0,
    topics: [{ topic, partitions: all }],
    forgottenTopicsData: [],
  }
}
