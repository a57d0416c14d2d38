// The status of the backup, and bringing it up to date, on two brokers whose clocks differ.

import { Backup } from '@samsa/kafka-client/bucket/backup'
import { bucketStatus } from '@samsa/kafka-client/bucket/requests'
import { waitUntilDone } from '@samsa/kafka-client/bucket/wait'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { ConnectionError, KafkaError } from '@samsa/kafka-client/errors'
import type { BucketResponse } from '@samsa/proto/kafka/bucket'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { describe, expect, it, onTestFinished, vi } from 'vitest'

type Topic = BucketResponse['topics'][number]

function topic(atMs: number, given: Partial<Topic> = {}): Topic {
  const kind = { name: 'a', isTiered: true, isPaused: false, partitionCount: 2, ledCount: 1 }
  const sizes = {
    localBytes: 1,
    remoteBytes: 2,
    pendingBytes: 3,
    partitions: [],
    ledIndexes: [],
    verified: { atMs: -1, bytes: 0, mendedCount: 0, keyIds: [] },
  }
  return { ...kind, ...sizes, completeAtMs: atMs, backedUpAtMs: atMs, problem: null, ...given }
}

function respond(nowMs: number, ...topics: Topic[]): BucketResponse {
  const ok = { errorCode: 0, errorMessage: null, problem: null, restoredFrom: '' }
  const lists = {
    localTopics: [],
    deletedTopics: [],
    restoreReport: [],
    keptClusters: [],
    notes: [],
    versioning: '',
  }
  return { ...ok, ...lists, bucket: '/b', nowMs, maxLagMs: 100, metadataAtMs: nowMs - 5, topics }
}

function clusterOf(responses: (BucketResponse | null | 'silent')[], asked: string[] = []): Cluster {
  return {
    brokers: responses.map((_, id) => ({ id })),
    serves: async () => true,
    refresh: async () => [],
    retrying: (action: () => unknown) => action(),
    async toBroker(id: number, _: string, { samsaBucket }: { samsaBucket: { action?: string } }) {
      if (responses[id] === 'silent') throw new ConnectionError('closed')
      if (samsaBucket.action) asked.push(`${samsaBucket.action} ${id}`)
      return { response: { samsaBucket: responses[id] } }
    },
  } as unknown as Cluster
}

it("lets no deposed leader's report stand in for another partition's", async () => {
  const same = respond(1000, topic(1000, { ledIndexes: [0] }))
  expect(await bucketStatus(clusterOf([same, same]))).toMatchObject({
    lagMs: null,
    problems: [expect.stringContaining('no broker reports 1 partition')],
  })
})

describe('the status', () => {
  const first = respond(1000, topic(980))
  const unreported = 'topic a: no broker reports 1 partition (is a leader down?)'
  const late = 'is further behind'

  it.each([
    ['is well', respond(5000, topic(4970)), 30, []],
    ['does not know yet', respond(5000, topic(-1)), null, []],
    ['is late', respond(5000, topic(4000)), 1000, [`topic a: the backup ${late}`]],
    ['has old metadata', { ...respond(5000, topic(5000)), metadataAtMs: 4000 }, 1000, [late]],
    ['has paused', respond(50, topic(50), topic(-1, { name: 'p', isPaused: true })), 20, []],
    ['fails', { ...first, problem: 'denied' }, 20, ['broker 1: denied']],
    ['leads nothing', respond(1000, topic(1000, { ledCount: 0 })), null, [unreported]],
    ['is silent', 'silent', null, ['broker 1 does not answer', unreported]],
    ['is older', null, null, ['broker 1 has no bucket', unreported]],
    ['differs', { ...first, bucket: '/c' }, null, ['another bucket, /c', unreported]],
  ] as const)('tells that the second broker %s', async (_, second, lagMs, texts) => {
    const problems = texts.map((text) => expect.stringContaining(text))
    expect(await bucketStatus(clusterOf([first, second]))).toMatchObject({ lagMs, problems })
  })

  it('is null without a bucket, even if a broker is silent', async () => {
    expect(await bucketStatus(clusterOf([null, { ...first, bucket: '' }, 'silent']))).toBeNull()
  })
})

describe('a backup', () => {
  it('takes positions, records and metadata in turn, and keeps its first goals', async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    onTestFinished(() => void vi.useRealTimers())
    const positions = topic(1, { name: '__consumer_offsets', ledCount: 2 })
    const [here, there] = [topic(1), topic(1)]
    const [first, second] = [respond(1000, here), respond(5000, there, positions)]
    const asked: string[] = []
    const backup = new Backup(clusterOf([first, second], asked))
    const step = async () => {
      const waits = await backup.step()
      vi.advanceTimersByTime(2_000)
      for (const one of [first, second]) one.nowMs += 10
      return waits.length === 0 ? 'done' : asked.splice(0).join()
    }
    expect([await step(), await step()]).toEqual(['positions 1', 'positions 1'])
    positions.completeAtMs = positions.backedUpAtMs = 5000
    expect(await step()).toBe('records 0,records 1')
    here.completeAtMs = here.backedUpAtMs = 1020
    expect(await step()).toBe('records 1')
    there.ledCount = 0
    expect(await step()).toBe('')
    Object.assign(there, { ledCount: 1, completeAtMs: 5020 })
    expect(await step()).toBe('metadata 0')
    first.metadataAtMs = 1050
    expect(await step()).toBe('metadata 0')
    there.backedUpAtMs = 5020
    expect(await step()).toBe('done')
  })

  const options = { timeoutMs: 60_000, signal: new AbortController().signal, onWait() {} }

  it("goes on after another broker's copy of the metadata", async () => {
    const fenced = new KafkaError(errorCodes.FENCED_STATE_EPOCH, 'broker 1')
    const step = vi.fn(async () => []).mockRejectedValueOnce(fenced)
    expect(await waitUntilDone(step, options)).toEqual([])
    expect(step).toHaveBeenCalledTimes(2)
  })

  it('ends at its timeout, though a request hangs', async () => {
    const left = await waitUntilDone(() => new Promise(() => {}), { ...options, timeoutMs: 5 })
    expect(left).toHaveLength(1)
  })
})
