// Fetch responses whose records go from the page cache to the socket: the same bytes, in order with
// other responses, for clients that read slowly or not at all.

import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { apis } from '@samsa/proto/kafka/apis'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { native } from '@samsa/proto/record/native'
import { Reader } from '@samsa/proto/wire/reader'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { sendsFromFiles } from '../../support/disk/file-ranges.ts'
import { type KafkaClient, requestFrame } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const MiB = 1024 * 1024
/** In total more data than the kernel buffers for a socket. */
const partitions = [0, 1, 2, 3, 4]
const partitionMaxBytes = 4 * MiB
const sendSpans = native.sendSpans === undefined ? null : vi.spyOn(native, 'sendSpans')
const timeout = 60_000
let node: TestNode
let client: KafkaClient
let isSent: boolean

beforeAll(async () => {
  node = await startTestNode(['log.segment.delete.delay.ms=0'])
  client = await node.connect()
  isSent = await sendsFromFiles(node.dataDir)
}, timeout)
afterAll(() => node.close())

const segmentOf = (topic: string, partition: number) =>
  join(node.dataDir, `${topic}-${partition}`, '00000000000000000000.log')

async function fill(name: string): Promise<void> {
  const topic = { name, numPartitions: partitions.length, replicationFactor: 1 }
  const topics = [{ ...topic, assignments: [], configs: [] }]
  await client.send('createTopics', 7, { topics, timeoutMs: 30_000 })
  for (const partition of partitions) {
    for (let count = 0; count < 10; count++) {
      const record = { key: null, value: randomBytes(MiB / 2 - 1000), timestampMs: Date.now() }
      const sent = { topic: name, partition, records: encodeBatch([record]) }
      expect((await produceRaw(client, sent)).error).toBe('NONE')
    }
  }
}

/** Sends a fetch and a second request, and resolves when the first response has begun. */
async function beginFetch(topic: string, minBytes = 1): Promise<Socket> {
  const asked = partitions.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes }))
  const limits = { maxWaitMs: 0, minBytes, maxBytes: 50 * MiB, forgottenTopicsData: [] }
  const fetch = { ...limits, topics: [{ topic, partitions: asked }] }
  const socket = connect(node.port, '127.0.0.1').on('error', () => {})
  socket.write(requestFrame('fetch', 11, fetch, { correlationId: 1, clientId: 'slow' }))
  socket.write(requestFrame('apiVersions', 0, {}, { correlationId: 2, clientId: 'slow' }))
  await once(socket, 'readable')
  return socket
}

/** The complete frames, until there are two or the connection ends. */
async function framesOf(socket: Socket): Promise<Buffer[]> {
  const received = Buffer.alloc(25 * MiB)
  const frames: Buffer[] = []
  let [start, end] = [0, 0]
  for await (const chunk of socket) {
    end += chunk.copy(received, end)
    while (end - start >= 4 && end - start >= 4 + received.readInt32BE(start)) {
      frames.push(received.subarray(start + 4, start + 4 + received.readInt32BE(start)))
      start += 4 + received.readInt32BE(start)
    }
    if (frames.length === 2) break
  }
  return frames
}

function expectStored(topic: string, frames: readonly Buffer[]): void {
  expect(frames.map((frame) => frame.readInt32BE(0))).toEqual([1, 2])
  const { responses } = apis.fetch.response.decode(new Reader(frames[0] as Buffer, 4), 11)
  const areStored = responses[0]?.partitions.map(({ partitionIndex, records }) => {
    const stored = readFileSync(segmentOf(topic, partitionIndex))
    return records?.equals(stored.subarray(0, (stored.length / 10) * 8))
  })
  expect(areStored).toEqual(partitions.map(() => true))
}

it.each([1, 2])('sends the stored bytes (minBytes %i)', { timeout }, async (minBytes) => {
  const topic = `stored-${minBytes}`
  await fill(topic)
  sendSpans?.mockClear()
  expectStored(topic, await framesOf(await beginFetch(topic, minBytes)))
  expect((sendSpans?.mock.calls.length ?? 0) > 0).toBe(isSent)
})

it('sends all records despite a page cache eviction', { timeout }, async () => {
  await fill('evicted')
  const socket = await beginFetch('evicted')
  for (const partition of partitions) {
    const file = segmentOf('evicted', partition)
    execFileSync('sync', [file])
    execFileSync('dd', [`if=${file}`, 'iflag=nocache', 'count=0', 'status=none'])
  }
  expectStored('evicted', await framesOf(socket))
})

it('a stalled client keeps no file of a deleted topic open', { timeout }, async () => {
  await fill('deleted')
  const socket = await beginFetch('deleted')
  await client.send('deleteTopics', 4, { topicNames: ['deleted'], timeoutMs: 30_000 })
  const opened = () =>
    execFileSync('ls', ['-l', `/proc/${process.pid}/fd`]).toString() +
    readFileSync('/proc/self/maps', 'utf8')
  await vi.waitFor(() => expect(opened()).not.toContain('/deleted-'), { timeout: 30_000 })
  // Records that were read into memory still arrive; otherwise the connection ends.
  const frames = await framesOf(socket).catch(() => [])
  expect(frames.length).toBe(isSent ? 0 : 2)
  expect((await client.send('apiVersions', 0, {})).errorCode).toBe(0)
})
