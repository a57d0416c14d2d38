// 10,000 idle and 500 constantly producing connections on one node: no request fails, and memory
// stays below 400 MB. A node that gets no CPU for a second loses its session, which forces its
// clients to retry.

import type { Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { AttackedNode } from '../../support/conformance/attacked-node.ts'
import { createTopic } from '../../support/conformance/kafkajs-client.ts'
import { openMany } from '../../support/conformance/raw-connections.ts'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { sizeFromEnvironment } from '../../support/conformance/target.ts'
import { KafkaClient, requestFrame } from '../../support/kafka-client.ts'

const idle = sizeFromEnvironment('SAMSA_HOSTILE_IDLE', 10_000)
const busy = 500
const busyMs = 10_000
const memoryMiBMax = 400e6 / 1024 / 1024

conformanceSuite('14. ten thousand connections', [], () => {
  let node: AttackedNode
  let sockets: Socket[] = []

  beforeAll(async () => {
    node = await AttackedNode.start()
    await node.prepare(({ bootstrap }) => createTopic(bootstrap, 'busy', 12))
  })
  afterAll(() => node?.close())

  it(`holds ${idle} idle connections within the memory limit`, async () => {
    await node.withstands({
      name: `${idle} idle connections`,
      totalMiBMax: memoryMiBMax,
      async run({ port }) {
        // Close the sockets to the other node: one process has too few descriptors for both.
        for (const socket of sockets) socket.destroy()
        const question = requestFrame('apiVersions', 0, {})
        sockets = await openMany(port, idle, question, { hasResponse: true })
      },
    })
  })

  it(`serves ${busy} producing connections beside the idle ones`, async () => {
    let produced = 0
    await node.withstands({
      name: `${idle} idle and ${busy} busy connections`,
      totalMiBMax: memoryMiBMax,
      async run({ port }) {
        // Records produced to the other node do not count.
        produced = 0
        const clients = await Promise.all(
          Array.from({ length: busy }, () => KafkaClient.connect({ port })),
        )
        const endMs = performance.now() + busyMs
        const errors = new Set<string>()
        let again = 0
        await Promise.all(
          clients.map(async (client, index) => {
            const value = Buffer.alloc(10_000, index)
            // At least two batches on each connection, however slow the machine is.
            let own = 0
            while (own < 2 || performance.now() < endMs) {
              const records = encodeBatch([{ key: null, value, timestampMs: Date.now() }])
              const partition = index % 12
              const { error } = await produceRaw(client, { topic: 'busy', partition, records })
              if (error === 'NOT_LEADER_OR_FOLLOWER') {
                again++
                await delay(100)
                continue
              }
              errors.add(error)
              own++
              produced++
            }
          }),
        )
        console.log(`${again} requests had to be sent again`)
        expect([...errors]).toEqual(['NONE'])
        expect(sockets).toHaveLength(idle)
        expect(sockets.filter((socket) => socket.destroyed)).toHaveLength(0)
        for (const client of clients) await client.close()
      },
    })
    for (const socket of sockets) socket.destroy()
    console.log(`${produced} batches of 10 kB were produced by ${busy} connections`)
    expect(produced).toBeGreaterThan(busy)
  })
})
