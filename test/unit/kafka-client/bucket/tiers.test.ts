// An empty fetch below the end: a download in progress, or a gap that compaction has left.

import { Fetcher } from '@samsa/kafka-client/records/fetcher'
import { readRecord } from '@samsa/kafka-client/records/record-pages'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it } from 'vitest'
import { keylessBatch } from '../../../support/batches.ts'
import { fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'

const place = { topic: 'old', partition: 0, offset: 0 }
const down = { errorCode: errorCodes.KAFKA_STORAGE_ERROR }
const served = { records: keylessBatch(['a']) }

function clusterOf(localStart: object, next: () => object | undefined) {
  const row = { partitionIndex: 0, errorCode: 0, highWatermark: 1, records: null }
  const responses = {
    fetch: () => ({
      errorCode: 0,
      responses: [{ topic: 'old', partitions: [{ ...row, ...next() }] }],
    }),
    listOffsets: () => ({ topics: [{ name: 'old', partitions: [{ ...row, ...localStart }] }] }),
  }
  const cluster = fakeCluster({ topics: [fakeTopic('old')], responses })
  return Object.assign(cluster, { requestTimeoutMs: 60_000, knownTopic: () => fakeTopic('old') })
}

it.each([
  ['is repeated below the local start', { offset: 1 }, 0],
  ['is the end on the disk', { offset: 0 }, undefined],
  ['is the end without tiers', { errorCode: errorCodes.UNSUPPORTED_VERSION }, undefined],
])('%s', async (_, localStart, offset) => {
  const script = [{}, down, served]
  const cluster = clusterOf(localStart, () => script.shift())
  expect((await readRecord(cluster, 'old', place))?.offset).toBe(offset)
})

it("leaves a consumer's partition unread, and does not end its failure", async () => {
  const script = [{}, down, {}, { errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }]
  const seen: string[] = []
  const cluster = clusterOf({ offset: 1 }, () => {
    seen.push(...fetcher.unread.map(({ error }) => String(error)))
    return script.shift()
  })
  const fetcher: Fetcher = new Fetcher(cluster, {
    isolation: 'read_uncommitted',
    onGap() {},
    onNewTopic() {},
    notice: { failed() {} } as never,
    unread: () => [],
    retryTimeoutMs: 60_000,
  })
  fetcher.assign([place])
  await expect(fetcher.next(60_000)).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED')
  const texts = ['still waits', 'KAFKA_STORAGE_ERROR', 'KAFKA_STORAGE_ERROR']
  expect(seen).toEqual(texts.map((text) => expect.stringContaining(text)))
})
