// The Persister: routing, batching and retries.

import type { StateQuestion, StateResult } from '@samsa/broker/coordinator/share/events'
import { StatePersister } from '@samsa/broker/coordinator/share/state-persister'
import { expect, it, vi } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'

const done: StateResult = { error: null, state: null }
const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ'
const key = (partition: number) => ({ groupId: 'g', topicId, partition })

/** Node 1 of a cluster; each share partition's state is in the partition of the same number. */
class Surroundings {
  readonly time = new FakeTime()
  leaders: (number | null)[] | null = [1, 2, 2]
  readonly here: StateQuestion[] = []
  readonly calls: { readonly broker: number; readonly partitions: number[] }[] = []
  topicsMade = 0
  respond: () => StateResult = () => done
  isReachable = true

  readonly persister = new StatePersister({
    nodeId: 1,
    partitionFor: (text) => Number(text.split(':').at(-1)) % 3,
    leaderOf: (partition) =>
      this.leaders === null ? undefined : (this.leaders[partition] ?? null),
    makeTopic: async () => {
      this.topicsMade++
      this.leaders = [1, 2, 2]
    },
    hasPartition: (id) => id === topicId,
    callLocally: async (question) => {
      this.here.push(question)
      return this.respond()
    },
    callBroker: async (broker, questions) => {
      this.calls.push({ broker, partitions: questions.map((one) => one.key.partition) })
      if (!this.isReachable) throw new Error('connection refused')
      return questions.map(() => this.respond())
    },
    clock: this.time,
    timers: this.time,
  })

  /** Advances time until the promise settles. */
  async settled<T>(asked: Promise<T>): Promise<T> {
    const end = { isThere: false }
    void asked.then(() => {
      end.isThere = true
    })
    while (!end.isThere) {
      await new Promise((resolve) => setImmediate(resolve))
      this.time.advance(10)
    }
    return asked
  }
}

it('creates the missing state topic, and asks the leader locally or remotely', async () => {
  const around = new Surroundings()
  around.leaders = null
  expect(await around.persister.delete(key(0))).toBeNull()
  expect(await around.persister.delete(key(1))).toBeNull()
  expect(around.topicsMade).toBe(1)
  expect(around.here).toHaveLength(1)
  expect(around.calls).toEqual([{ broker: 2, partitions: [1] }])
})

it('batches remote requests by partition of the state topic', async () => {
  const { persister, calls } = new Surroundings()
  await Promise.all([1, 4, 7, 2].map((partition) => persister.delete(key(partition))))
  expect(calls).toEqual([
    { broker: 2, partitions: [1, 4, 7] },
    { broker: 2, partitions: [2] },
  ])
})

it('retries while the coordinator is unreachable, and follows a leader change', async () => {
  const around = new Surroundings()
  around.isReachable = false
  const asked = around.persister.delete(key(1))
  await vi.waitUntil(() => around.calls.length > 0)
  around.leaders = [1, 3, 3]
  around.isReachable = true
  expect(await around.settled(asked)).toBeNull()
  expect(around.calls.at(0)?.broker).toBe(2)
  expect(around.calls.at(-1)?.broker).toBe(3)
})

it('gives up retrying after half a minute, and returns a final error at once', async () => {
  const around = new Surroundings()
  around.respond = () => ({ error: 'NOT_COORDINATOR', state: null })
  expect(await around.settled(around.persister.read(key(0), 1))).toBe('NOT_COORDINATOR')
  expect(around.time.monotonicMs()).toBeGreaterThan(25_000)
  expect(around.here.length).toBeLessThan(50)
  around.respond = () => ({ error: 'FENCED_LEADER_EPOCH', state: null })
  expect(await around.persister.read(key(0), 1)).toBe('FENCED_LEADER_EPOCH')
})

it('reports a topic as unknown only if this node does not know it either', async () => {
  const around = new Surroundings()
  const responses: StateResult[] = [{ error: 'UNKNOWN_TOPIC_OR_PARTITION', state: null }, done]
  around.respond = () => responses.shift() ?? done
  expect(await around.settled(around.persister.delete(key(0)))).toBeNull()
  around.respond = () => ({ error: 'UNKNOWN_TOPIC_OR_PARTITION', state: null })
  const gone = { ...key(0), topicId: 'AAAAAAAAAAAAAAAAAAAAAg' }
  expect(await around.persister.delete(gone)).toBe('UNKNOWN_TOPIC_OR_PARTITION')
})

it('fails waiting requests when it closes', async () => {
  const around = new Surroundings()
  around.leaders = [null, null, null]
  const asked = around.persister.delete(key(0))
  await new Promise((resolve) => setImmediate(resolve))
  around.persister.close()
  expect(await asked).toBe('COORDINATOR_NOT_AVAILABLE')
})

it('calls no other node after it has closed', async () => {
  const { persister, calls } = new Surroundings()
  const asked = persister.delete(key(1))
  persister.close()
  expect(await asked).not.toBeNull()
  expect(calls).toEqual([])
})
