// A real node with a folder as its bucket and quick rounds, and the requests that its tests make.

import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import type { BucketResponse } from '@samsa/proto/kafka/bucket'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { isControl, nextOffset } from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import { batchRecords } from '@samsa/proto/record/records'
import { onTestFinished, vi } from 'vitest'
import { keylessBatch } from '../batches.ts'
import { produceRaw } from '../conformance/raw-produce.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { startTestNode, type TestNodeOptions } from '../node.ts'

export const quickRounds = [
  'remote.log.manager.task.interval.ms=100',
  'log.retention.check.interval.ms=100',
  'log.segment.delete.delay.ms=0',
]

/** All records leave the disk as soon as they are uploaded. */
export const remoteOnly = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }

export const eventually = <T>(check: () => T | Promise<T>) =>
  vi.waitFor(check, { timeout: 60_000, interval: 100 })

/** Removed after the test. */
export function makeBucket(): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-bucket-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

export function keysIn(bucket: string): string[] {
  return readdirSync(bucket, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(bucket, join(entry.parentPath, entry.name)))
    .sort()
}

/** Closed after the test, at the latest. */
export async function startTieredNode(
  bucket: string,
  overrides: readonly string[] = [],
  options: TestNodeOptions = {},
) {
  const node = await startTestNode(
    [`samsa.bucket=${bucket}`, ...quickRounds, ...overrides],
    options,
  )
  let closing: Promise<void> | null = null
  const close = () => (closing ??= node.close())
  onTestFinished(close)
  return { node, close, ...tieredRequests(await node.connect()) }
}

/** All for partition 0. */
export function tieredRequests(client: KafkaClient) {
  const produce = async (topic: string, values: readonly string[], timestampMs = Date.now()) => {
    const records = keylessBatch(values, { timestampMs })
    const { error, baseOffset } = await produceRaw(client, { topic, records })
    if (error !== 'NONE') throw new Error(error)
    return baseOffset
  }
  const offsetOf = async (name: string, timestamp: number) => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp }] }]
    const response = await client.send('listOffsets', 11, { replicaId: -1, topics })
    const { errorCode = -1, offset = -1 } = response.topics[0]?.partitions[0] ?? {}
    if (errorCode !== 0) throw new Error(errorByCode(errorCode).name)
    return offset
  }
  const fetch = async (offsets: Readonly<Record<string, number>>, isolationLevel = 0) => {
    const topics = Object.entries(offsets).map(([topic, fetchOffset]) => ({
      topic,
      partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }],
    }))
    const terms = { maxWaitMs: 30_000, minBytes: 1, maxBytes: 1 << 24, sessionEpoch: -1 }
    const { responses } = await client.send('fetch', 12, { ...terms, isolationLevel, topics })
    return responses
      .flatMap(({ partitions }) => partitions)
      .map((row) => {
        const batches = row.records ?? Buffer.alloc(0)
        const positions = [...batchPositions(batches)]
        const records = positions.flatMap((at) =>
          isControl(batches, at) ? [] : [...batchRecords(batches, at)],
        )
        const next = positions.length === 0 ? -1 : nextOffset(batches, positions.at(-1) ?? 0)
        return { ...row, error: errorByCode(row.errorCode).name, records, next }
      })
  }
  /** The values from the log's start to its end. */
  const values = async (topic: string) => {
    const found: (string | undefined)[] = []
    for (let [at, end] = [await offsetOf(topic, -2), await offsetOf(topic, -1)]; at < end;) {
      const [row] = await fetch({ [topic]: at })
      if (row?.error !== 'NONE') throw new Error(row?.error)
      for (const { offset, value } of row.records) if (offset >= at) found.push(value?.toString())
      at = Math.max(at, row.next)
    }
    return found
  }
  /** Resolves once the disk has no record of the topic. */
  const offDisk = (topic: string) =>
    eventually(async () => {
      const [start, end] = [await offsetOf(topic, -4), await offsetOf(topic, -1)]
      if (start < end) throw new Error(`the disk has offsets ${start} to ${end}`)
    })
  return { client, produce, offsetOf, fetch, values, offDisk, ...bucketRequests(client) }
}

function bucketRequests(client: KafkaClient) {
  const checked = (response: BucketResponse | null) => {
    if (response?.errorCode !== 0) throw new Error(String(response?.errorMessage))
    return response
  }
  const report = async (...topics: string[]) => {
    const asked = { includeClusterAuthorizedOperations: false, samsaBucket: { topics } }
    return checked((await client.send('describeCluster', 2, asked)).samsaBucket)
  }
  const act = async (samsaBucket: { action: string; topicId?: string; name?: string }) =>
    checked((await client.send('alterReplicaLogDirs', 2, { dirs: [], samsaBucket })).samsaBucket)
  const backUp = async () => {
    const { nowMs } = await act({ action: 'positions' })
    await act({ action: 'records' })
    await eventually(async () => {
      const behind = (await report()).topics.find(({ completeAtMs }) => completeAtMs < nowMs)
      if (behind !== undefined) throw new Error(`${behind.name} is behind: ${behind.problem}`)
    })
    await eventually(() => act({ action: 'metadata' }))
  }
  return { report, act, backUp }
}
