// The node's producer against the rules of real producer states, with leaders that fail.

import { noRoomError } from '@samsa/broker/log/log-errors'
import { ProducerState } from '@samsa/broker/log/producer/producer-state'
import { serialFields } from '@samsa/broker/log/producer/serials'
import { calls } from '@samsa/broker/peer/calls'
import type { AppendCall, AppendResponse } from '@samsa/broker/peer/gateway/leader'
import { deliveryTimeoutMs } from '@samsa/broker/peer/gateway/limits'
import { Producer } from '@samsa/broker/peer/gateway/producer'
import { BrokerError } from '@samsa/broker/runtime/errors'
import type { MetadataImage } from '@samsa/controller/image'
import { decodeRecords } from '@samsa/proto/record/records'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { batchOf, RecordingLogger } from '../../../../support/disk/log-fixture.ts'
import { FakeTime } from '../../../../support/fake-time.ts'
import { TestGateways } from '../../../../support/peer/gateways.ts'
import { turns } from '../../../../support/turns.ts'

const place = { topicId: 'topic', partition: 0 }
const valuesIn = (batch: Buffer) => [...decodeRecords(batch)].map(({ value }) => String(value))

/** The producer is on node 1. Nodes 1 and 2 share a log, whose uncommitted end can be lost. */
class Stage {
  readonly time = new FakeTime()
  readonly gateways = new TestGateways(this.time)
  readonly logger = new RecordingLogger()
  readonly producers = new ProducerState()
  readonly partition = { leader: 2 }
  readonly topicsById = new Map([[place.topicId, { partitions: [this.partition] }]])
  readonly batches: Buffer[] = []
  readonly results: string[] = []
  readonly producer: Producer
  room = Number.POSITIVE_INFINITY
  failures = 0
  lingerMs = 0
  isDiskFull = false
  #committed = 0
  #waits: PromiseWithResolvers<AppendResponse>[] = []

  constructor() {
    const serve = (nodeId: number) =>
      this.gateways.of(nodeId).serve(calls.appends, {
        onCall: (_, call) => this.#append(nodeId, call),
      })
    serve(2)
    this.producer = new Producer({
      links: serve(1),
      image: () => this as unknown as MetadataImage,
      producerIds: { next: async () => 7 },
      lingerMs: () => this.lingerMs,
      clock: this.time,
      timers: this.time,
      logger: this.logger,
    })
  }

  get values(): string[] {
    return this.batches.flatMap(valuesIn)
  }

  async #append(
    nodeId: number,
    { bytes: [batch], afterSerial }: AppendCall,
  ): Promise<AppendResponse> {
    const values = valuesIn(batch)
    if (nodeId !== this.partition.leader || this.failures-- > 0) {
      throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'not now')
    }
    if (this.isDiskFull) throw noRoomError('/data is full')
    if (values.includes('bad')) throw new BrokerError('INVALID_RECORD', 'a bad record')
    if (this.producers.check(batch, 'client', 0, { afterSerial }) === undefined) {
      if (values.length > this.room) return { alikeCount: this.room || values.length }
      this.room -= values.length
      this.batches.push(batch)
      this.producers.apply(batch, 0, 0)
    }
    const wait = Promise.withResolvers<AppendResponse>()
    this.#waits.push(wait)
    return wait.promise
  }

  send(...values: string[]): void {
    for (const value of values) {
      const record = { key: null, value: Buffer.from(value) }
      this.producer.append(place, record, (result) => this.results.push(result))
    }
  }

  commit(): void {
    this.#committed = this.batches.length
    for (const wait of this.#waits.splice(0)) wait.resolve({})
  }

  /** The former leader never answers. */
  elect(keptCount: number): void {
    this.batches.splice(this.#committed + keptCount)
    this.producers.clear(0)
    for (const batch of this.batches) this.producers.apply(batch, 0, 0)
    this.#waits = []
    this.partition.leader = 3 - this.partition.leader
    this.producer.onMetadata({ deletedTopics: [] })
  }

  async until(resultCount: number, stepMs = 20): Promise<string[]> {
    for (let step = 0; step < 10_000 && this.results.length < resultCount; step++) {
      this.time.advance(stepMs)
      this.commit()
      await turns(1)
    }
    return this.results
  }
}

describe('with a linger time', () => {
  /** Sends records at intervals; returns the sizes of their batches. */
  async function stream(stage: Stage, count: number, gapMs: number): Promise<number[]> {
    stage.partition.leader = 1
    for (let index = 0; index < count; index++) {
      stage.send(String(index))
      await turns(3)
      stage.commit()
      stage.time.advance(gapMs)
    }
    await stage.until(count)
    expect(stage.values).toEqual(Array.from({ length: count }, (_, index) => String(index)))
    return stage.batches.map((batch) => valuesIn(batch).length)
  }
  const stageWith = (lingerMs: number) => Object.assign(new Stage(), { lingerMs })

  it.each([
    { lingerMs: 2, gapMs: 0.5, size: 4 },
    { lingerMs: 0, gapMs: 0.5, size: 1 },
    { lingerMs: 2, gapMs: 3, size: 1 },
    { lingerMs: 100, gapMs: 2, size: 16 },
  ])('of $lingerMs ms, records $gapMs ms apart make batches of $size', async (row) => {
    const sizes = await stream(stageWith(row.lingerMs), 200, row.gapMs)
    expect(new Set(sizes.slice(2, -1))).toEqual(new Set([row.size]))
  })

  it.each([
    [1, 2],
    [3, 2],
    [1, 100],
  ])('%i publishers that wait for their results seldom wait %i ms', async (count, lingerMs) => {
    const stage = stageWith(lingerMs)
    stage.partition.leader = 1
    for (let round = 1; round <= 200; round++) {
      stage.send(...Array<string>(count).fill('x'))
      await turns(3)
      if (stage.batches.length < round) stage.time.advance(lingerMs)
      await stage.until(round * count, 0)
      stage.time.advance(lingerMs / 2)
    }
    expect(stage.results).toHaveLength(200 * count)
    expect(stage.time.monotonicMs()).toBeLessThan(200 * lingerMs * (0.5 + 0.15))
  })
})

describe("a node's producer", () => {
  it('stores what fits of a batch, and fails a bad record alone', async () => {
    const stage = new Stage()
    stage.room = 3
    stage.send('a', 'bad', 'b', 'c', 'd', 'e')
    expect(await stage.until(6)).toEqual(['stored', 'invalid', 'stored', 'stored', 'full', 'full'])
    stage.room = 1
    stage.send('f')
    await stage.until(7)
    expect(stage.values).toEqual(['a', 'b', 'c', 'f'])
  })

  it('has as many batches in flight as a log remembers, and gathers the rest', async () => {
    const stage = new Stage()
    stage.partition.leader = 1
    for (const value of 'abcdefg') {
      stage.send(value)
      await turns(2)
    }
    await stage.until(7)
    expect(stage.batches.map((batch) => valuesIn(batch).join(''))).toEqual([
      'a',
      'b',
      'c',
      'd',
      'e',
      'fg',
    ])
  })

  it('goes on in order when the log has forgotten it', async () => {
    const stage = new Stage()
    stage.partition.leader = 1
    for (const value of 'abc') {
      stage.send(value)
      await turns(2)
      stage.producers.expire(1, 0)
    }
    expect(await stage.until(3)).toEqual(['stored', 'stored', 'stored'])
    expect(stage.values).toEqual(['a', 'b', 'c'])
  })

  it('gives records up after its time limit, and with their topic', async () => {
    const stage = new Stage()
    stage.partition.leader = -1
    stage.send('a')
    await stage.until(1, 1000)
    expect(stage.time.monotonicMs()).toBeGreaterThan(deliveryTimeoutMs)
    stage.send('b')
    stage.topicsById.clear()
    expect(await stage.until(2)).toEqual(['failed', 'deleted'])
    expect([stage.logger.messages('warn').length, stage.time.pending]).toEqual([1, 0])
  })

  it('waits for room on a disk beyond that limit', async () => {
    const stage = new Stage()
    stage.isDiskFull = true
    stage.send('a')
    for (let step = 0; step < 200; step++) {
      await turns(3)
      stage.time.advance(deliveryTimeoutMs / 60)
    }
    stage.isDiskFull = false
    expect(await stage.until(1)).toEqual(['stored'])
  })

  it('is recognized where its serial numbers pass into the next epoch', () => {
    const producers = new ProducerState()
    for (const serial of [2 ** 30 - 1, 2 ** 30 + 1]) {
      const batch = batchOf(['a', 'b'], { producerId: 7, ...serialFields(serial) })
      const afterSerial = serial < 2 ** 30 ? -1 : serial - 1
      expect(producers.check(batch, 'client', 0, { afterSerial })).toBeUndefined()
      producers.apply(batch, 0, 0)
      expect(producers.check(batch, 'client', 0, { afterSerial })).toBeDefined()
    }
  })

  it('stores exactly what it reports, in order, through elections and lost streams', async () => {
    const kinds = [
      'send',
      'send',
      'send',
      'bad',
      'commit',
      'commit',
      'cut',
      'elect',
      'fail',
      'room',
    ]
    const step = fc.tuple(fc.constantFrom(...kinds), fc.nat(4), fc.nat(3))
    const property = fc.property(
      fc.array(step, { minLength: 40, maxLength: 80 }),
      fc.constantFrom(0, 2, 50),
      async (steps, lingerMs) => {
        const stage = Object.assign(new Stage(), { lingerMs })
        const sent: string[] = []
        for (const [kind, count, waits] of steps) {
          const before = sent.length
          if (kind === 'send') for (let i = 0; i <= count; i++) sent.push(String(sent.length))
          else if (kind === 'bad') sent.push('bad')
          else if (kind === 'commit') stage.commit()
          else if (kind === 'cut') stage.gateways.cut(1, 2)
          else if (kind === 'elect') stage.elect(count)
          else if (kind === 'fail') stage.failures = 1
          else stage.room = count ** 3
          stage.send(...sent.slice(before))
          stage.time.advance(50)
          await turns(waits)
        }
        const results = await stage.until(sent.length, 10)
        expect(results.map((one) => one === 'invalid')).toEqual(sent.map((one) => one === 'bad'))
        // An attempt that was given up may store a refused record after all.
        const values = stage.values.filter((value) => results[Number(value)] !== 'full')
        expect(values).toEqual(sent.filter((_, index) => results[index] === 'stored'))
      },
    )
    await fc.assert(property, { numRuns: 50 })
  }, 120_000)
})
