// Writes and loads of coordinators while leadership changes.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { alreadyWritten } from '../../../../../broker/log/append/pending-write.ts'
import { InternalTopic } from '../../../../../broker/partition/io/internal-topic.ts'
import type { CommitWaiter } from '../../../../../broker/partition/replica/commit-waits.ts'
import type { Leading } from '../../../../../broker/partition/replica/leading.ts'
import type { ReplicaManager } from '../../../../../broker/partition/replica/replica-manager.ts'

const record = { key: Buffer.from('k'), value: Buffer.from('v') }

/** A partition whose next leadership begins while an append is waiting. */
function beginning(leaderEpoch: number) {
  const appended: Buffer[] = []
  const { promise, resolve } = Promise.withResolvers<Leading>()
  const append = { lastOffset: 3, write: alreadyWritten }
  const leading = {
    leaderEpoch,
    isUnderMinIsr: false,
    append: (batch: Buffer) => {
      appended.push(batch)
      return append
    },
    whenCommitted: (_: unknown, __: number, waiter: CommitWaiter) => waiter.onCommit(null),
  }
  const replicas = { leader: () => ({ lead: () => promise }) } as unknown as ReplicaManager
  const topic = new InternalTopic(
    () => undefined,
    () => replicas,
  )
  return { topic, appended, begin: () => resolve(leading as unknown as Leading) }
}

describe('a write of a coordinator', () => {
  it('from an earlier leader epoch is refused', async () => {
    const { topic, appended, begin } = beginning(6)
    const append = topic.append(0, [record], { timestampMs: 0, leaderEpoch: 5 })
    begin()
    await expect(append).rejects.toMatchObject({ kafkaError: 'NOT_LEADER_OR_FOLLOWER' })
    expect(appended).toEqual([])
  })

  it('succeeds with the current leader epoch, or without an epoch', async () => {
    const { topic, appended, begin } = beginning(6)
    begin()
    expect(await topic.append(0, [record], { timestampMs: 0, leaderEpoch: 6 })).toBe(3)
    expect(await topic.append(0, [record], { timestampMs: 0 })).toBe(3)
    expect(appended).toHaveLength(2)
  })
})

/** A topic whose partitions all have this many batches of one record, returned by a single read. */
function filled(count: number): InternalTopic {
  const batches = Array.from({ length: count }, (_, at) =>
    encodeBatch([record], { baseOffset: at }),
  )
  const read = () => Promise.resolve({ records: Buffer.concat(batches), nextOffset: count })
  const leading = {
    whenCaughtUp: () => Promise.resolve(null),
    log: { logStartOffset: 0, logEndOffset: count, highWatermark: count, read },
    committed: () => Promise.resolve(null),
  }
  const replicas = { leader: () => ({ lead: () => leading }) } as unknown as ReplicaManager
  return new InternalTopic(
    () => undefined,
    () => replicas,
  )
}

/** A clock that only the test advances. */
function stoppedClock() {
  const clock = { nowMs: performance.now() }
  const now = vi.spyOn(performance, 'now').mockImplementation(() => clock.nowMs)
  onTestFinished(() => now.mockRestore())
  return clock
}

describe('a coordinator that loads a partition', () => {
  it('lets the event loop serve others, however many partitions load at once', async () => {
    const clock = stoppedClock()
    const topic = filled(100)
    const offsets = Array.from({ length: 50 }, (): number[] => [])
    const loads = offsets.map((seen, index) => {
      const onRecord = (_: unknown, { offset }: { offset: number }) => {
        clock.nowMs += 1
        seen.push(offset)
      }
      return topic.readAll(index, { onRecord }, new AbortController().signal)
    })
    let longestMs = 0
    while (offsets.some((seen) => seen.length < 100)) {
      const beforeMs = clock.nowMs
      await new Promise((done) => setImmediate(done))
      longestMs = Math.max(longestMs, clock.nowMs - beforeMs)
    }
    await Promise.all(loads)
    expect(longestMs).toBeLessThanOrEqual(11)
    for (const seen of offsets) expect(seen).toEqual(Array.from({ length: 100 }, (_, at) => at))
  })

  it('stops at the next batch when it has resigned', async () => {
    const abort = new AbortController()
    const onRecord = vi.fn(() => abort.abort())
    await expect(filled(100).readAll(0, { onRecord }, abort.signal)).rejects.toThrow('aborted')
    expect(onRecord).toHaveBeenCalledOnce()
  })

  it('waits until the whole log is committed, and fails if leadership is lost', async () => {
    const { promise, resolve } = Promise.withResolvers<KafkaErrorName | null>()
    const asked: number[] = []
    const leading = {
      whenCaughtUp: () => Promise.resolve(null),
      log: { logStartOffset: 0, logEndOffset: 5, highWatermark: 0 },
      committed: ({ lastOffset }: { lastOffset: number }) => {
        asked.push(lastOffset)
        return promise
      },
    } as unknown as Leading
    const replicas = { leader: () => ({ lead: () => leading }) } as unknown as ReplicaManager
    const topic = new InternalTopic(
      () => undefined,
      () => replicas,
    )
    const reading = topic.readAll(0, { onRecord: () => {} }, new AbortController().signal)
    await new Promise((done) => setImmediate(done))
    expect(asked).toEqual([4])
    resolve('NOT_LEADER_OR_FOLLOWER')
    await expect(reading).rejects.toMatchObject({ kafkaError: 'NOT_LEADER_OR_FOLLOWER' })
  })
})
