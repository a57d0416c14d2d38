// The registry's leader in moments that real nodes cannot be held in: deposed without knowing it,
// newly elected, after a write that timed out, and behind compaction.

import type { Change } from '@samsa/broker/features/schemas/core/records'
import { Leader, type LeaderOptions, type Question } from '@samsa/broker/features/schemas/leader'
import { Ownership, type OwnershipOptions } from '@samsa/broker/features/schemas/ownership'
import { claimConfig } from '@samsa/controller/schemas-topic'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { batchRecords } from '@samsa/proto/record/records'
import { expect, it, vi } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'
import { avroSchema, foreignVersion, inlineThreads } from '../../../../support/registry-driver.ts'

/** Stands in for a Leading and its log. */
class Partition {
  readonly topicId = 't'
  readonly leaderEpoch = 1
  readonly logStartOffset = 0
  readonly log = this
  /** Null where compaction has removed one. */
  readonly records: ({ key: Buffer | null; value: Buffer | null } | null)[] = []
  highWatermark = 0
  isCaughtUp = true
  commits = true

  get logEndOffset() {
    return this.records.length
  }

  add({ key, value }: Change) {
    this.highWatermark = this.records.push({
      key: Buffer.from(key),
      value: Buffer.from(`${value}`),
    })
  }

  append(batch: Buffer) {
    const wait = (waiter: { onWriteEnd(failure: null): void }) => waiter.onWriteEnd(null)
    return { lastOffset: this.records.push(...batchRecords(batch)) - 1, write: { wait } }
  }

  whenCommitted(_: unknown, __: number, waiter: { onCommit(error: string | null): void }) {
    if (this.commits) this.highWatermark = this.logEndOffset
    waiter.onCommit(this.commits ? null : 'REQUEST_TIMED_OUT')
  }

  async read({ offset, upTo }: { offset: number; upTo: number }) {
    const left = this.records.slice(offset, upTo).filter((one) => one !== null)
    const records = encodeBatch(
      left.map(({ key, value }) => ({ key, value, timestampMs: 0 })),
      {},
    )
    records.writeBigInt64BE(BigInt(offset), 0)
    return { records, nextOffset: upTo }
  }
}

function setUp() {
  const partition = new Partition()
  partition.add(foreignVersion('a', 1, { ...avroSchema(1), id: 1 }))
  const peer = { topicId: 't', leaderEpoch: 1 }
  const image = {
    brokers: new Map([[2, { id: 2, fenced: false }]]),
    topicsByName: new Map([['_schemas', { partitions: [{ replicas: [1, 2] }] }]]),
    configs: new Map([['topic:_schemas', new Map([[claimConfig, 'true']])]]),
    mirrorTopics: new Map(),
  }
  const options = {
    image: () => image,
    gateway: { serve: () => ({ linkTo: () => ({ call: async () => peer }) }) },
    replicas: {
      leader: () => ({ lead: () => partition }),
      mayWrite: () => true,
      untilSure: () => null,
    },
    authorizer: () => null,
    audit: { isEnabledFor: () => false },
    logger: console,
    lookUps: { decompressorOf: () => vi.fn() },
    threads: inlineThreads(),
    clock: new FakeTime(),
    bytesMax: 2 ** 30,
  } as unknown as LeaderOptions & OwnershipOptions
  const leader = new Leader(options, new Ownership(options))
  const call = async (name: Question['name'], request: Question['request']) => {
    const reply = await leader.respond({ caller: null, name, request })
    return 'answer' in reply ? reply.answer : reply.refusal
  }
  const register = (n: number) => call('register', { subject: 'a', schema: avroSchema(n) })
  return { partition, peer, image, call, register }
}

it('answers only with known ids once a replica knows of a later leader', async () => {
  const { peer, call } = setUp()
  expect(await call('getById', { id: 2 })).toBe('schemaNotFound')
  peer.leaderEpoch++
  expect(await call('getById', { id: 2 })).toBe('noLeader')
  expect(await call('getVersion', { subject: 'a', version: -1 })).toBe('noLeader')
  expect(await call('getById', { id: 1 })).toMatchObject(avroSchema(1))
})

it('does not say "not found" while only other brokers know of the topic', async () => {
  const { image, call } = setUp()
  image.topicsByName.clear()
  expect(await call('getById', { id: 1 })).toBe('noLeader')
})

it("gives no id before its predecessor's records are committed (Confluent #893)", async () => {
  const { partition, call, register } = setUp()
  Object.assign(partition, { highWatermark: 0, isCaughtUp: false })
  expect([await register(2), await call('getById', { id: 1 })]).toEqual(['noLeader', 'noLeader'])
})

it('does not give away the id of a write that timed out', async () => {
  const { partition, register } = setUp()
  await register(2)
  partition.commits = false
  expect(await register(3)).toBe('timeout')
  partition.commits = true
  expect(await register(4)).toMatchObject({ id: 4, version: 4 })
})

it('loads again if compaction has removed a tombstone that it had not read', async () => {
  const { partition, call } = setUp()
  expect(await call('listSubjects', {})).toEqual(['a'])
  partition.records.splice(0, 1, null, null)
  partition.add(foreignVersion('b', 1, { ...avroSchema(2), id: 2 }))
  expect(await call('listSubjects', {})).toEqual(['b'])
})
