// A wide session that checks only marked partitions, compared with one that checks all: on real
// replicas and logs, both get the same answers at the same time. The clock never reaches the
// periodic check of all partitions, and the metadata keeps its offset: neither hides a lost mark.

import type { Leading } from '@samsa/broker/partition/replica/leading'
import { lookAtAllMs } from '@samsa/broker/protocols/kafka/fetch-sessions/limits'
import { batchSize, lastOffset } from '@samsa/proto/record/batch'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import {
  batchOf,
  otherTopicId,
  sequencedBatch,
  topicId,
} from '../../../../../../support/disk/log-fixture.ts'
import { imageWith, LoneBroker, quiet } from '../../../../../../support/replica/lone-broker.ts'
import {
  type Asking,
  askedAt,
  type RequestedPartition,
  SessionConsumer,
} from '../../../../../../support/replica/session-consumer.ts'

const partitionCount = 19
const waitMs = 20
const events = { topic: 'events', topicId: '' }

/** Few partitions are busy, so that steps meet. Odd ones commit only when their follower has. */
const partition = fc.integer({ min: 0, max: 3 })
const weighted = <T>(weight: number, arbitrary: fc.Arbitrary<T>) => ({ weight, arbitrary })
const on = <const Kind extends string>(...kinds: Kind[]) =>
  fc.record({ kind: fc.constantFrom(...kinds), partition })
const step = fc.oneof(
  weighted(
    30,
    fc.record({
      kind: fc.constant('fetch' as const),
      minBytes: fc.constantFrom(0, 1, 1, 1, 200),
      maxBytes: fc.constantFrom(1, 200, 1 << 20),
      maxWaitMs: fc.constantFrom(0, waitMs),
      /** Whether the client continues after the records that it got. */
      advances: fc.constantFrom(true, true, true, false),
    }),
  ),
  weighted(20, on('append', 'append', 'append in a transaction', 'commit', 'abort', 'replicate')),
  weighted(5, on('trim')),
  weighted(4, on('seek back', 'seek too far', 'name the epoch', 'forget', 'ask again')),
  weighted(3, on('other leader', 'new epoch')),
  weighted(5, on('isolation', 'isolation', 'rights', 'rights', 'rack', 'version', 'as replica')),
  weighted(1, on('replace the topic', 'end the session', 'fail the disk')),
)
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never
type Fetch = Extract<Step, { kind: 'fetch' }>
type Change = Exclude<Step, Fetch>

class World {
  readonly broker: LoneBroker
  readonly marking: SessionConsumer
  readonly walking: SessionConsumer
  readonly #images = Array.from({ length: partitionCount }, (_, index) => {
    const replicas = index % 2 === 0 ? [1] : [1, 2]
    return { replicas, isr: replicas, leader: 1, leaderEpoch: 0 }
  })
  #topicId = topicId
  /** Whether a log start may have moved since the last fetch began. */
  #isTrimmed = false
  #settings = { isolationLevel: 0, isRefused: false, rackId: '', apiVersion: 12, replicaId: -1 }
  readonly #sequences = new Map<number, number>()
  /** The changes that the next request names; null to forget the partition. */
  readonly #changes = new Map<number, RequestedPartition | null>()

  constructor(broker: LoneBroker) {
    this.broker = broker
    this.marking = new SessionConsumer(broker)
    this.walking = new SessionConsumer(broker)
    const { sessions } = this.walking
    const keep = sessions.keep.bind(sessions)
    // A closed session has no watch.
    vi.spyOn(sessions, 'keep').mockImplementation((session, ...rest) => {
      session.close()
      return keep(session, ...rest)
    })
  }

  start(): Promise<void> {
    return this.broker.start(imageWith(this.#images))
  }

  fetch({ advances, minBytes, maxBytes, maxWaitMs }: Fetch): void {
    const both = [this.marking, this.walking]
    this.#isTrimmed = false
    if (advances) this.#advance()
    if (this.walking.sessionId === 0) {
      for (const consumer of both) consumer.restart()
      for (const index of this.#images.keys()) this.#changes.set(index, askedAt(index))
    }
    const changes = [...this.#changes]
    this.#changes.clear()
    const forgotten = changes.flatMap(([index, requested]) => (requested === null ? [index] : []))
    const asking: Asking = {
      ...this.#settings,
      minBytes,
      maxBytes,
      maxWaitMs,
      topics: [{ ...events, partitions: changes.flatMap(([, requested]) => requested ?? []) }],
      forgottenTopicsData: [{ ...events, partitions: forgotten }],
    }
    // The answers are compared after each step.
    for (const consumer of both) void consumer.fetch(asking)
  }

  /** Continues after the records, and at the high watermark after an error. */
  #advance(): void {
    for (const { partitionIndex: index, records, errorCode } of this.walking.rows) {
      if (this.#changes.has(index)) continue
      const offset = this.broker.partition(index, this.#topicId).log?.highWatermark
      if (errorCode !== 0 && !this.#settings.isRefused)
        this.#changes.set(index, askedAt(index, offset))
      const batches = records as Buffer
      for (let at = 0; at < batches.length; at += batchSize(batches, at)) {
        this.#changes.set(index, askedAt(index, lastOffset(batches, at) + 1))
      }
    }
  }

  async change(change: Change): Promise<void> {
    const { leading } = this.broker.partition(change.partition, this.#topicId)
    this.#changeRequests(change)
    this.#changeMetadata(change)
    if (leading?.log.online === true) await this.#changeLog(change, leading)
    // New logs take longer to open than `quiet` waits; the next step must not overlap with that.
    if (change.kind === 'replace the topic') await this.#logsOpened()
  }

  async #logsOpened(): Promise<void> {
    const partitions = [...this.broker.replicas.all()]
    await Promise.allSettled(partitions.map(async (each) => each.openLog()))
  }

  #changeRequests({ kind, partition: index }: Change): void {
    const settings = this.#settings
    const { log, leaderEpoch } = this.broker.partition(index, this.#topicId)
    const atEnd = askedAt(index, log?.highWatermark)
    if (kind === 'isolation') settings.isolationLevel = 1 - settings.isolationLevel
    if (kind === 'rights') settings.isRefused = !settings.isRefused
    if (kind === 'rack') settings.rackId = settings.rackId === '' ? 'east' : ''
    if (kind === 'version') settings.apiVersion = settings.apiVersion === 12 ? 10 : 12
    if (kind === 'as replica') settings.replicaId = settings.replicaId < 0 ? 2 : -1
    if (kind === 'seek back') this.#changes.set(index, askedAt(index))
    if (kind === 'seek too far') this.#changes.set(index, askedAt(index, 1000))
    if (kind === 'ask again') this.#changes.set(index, atEnd)
    if (kind === 'forget') this.#changes.set(index, null)
    if (kind === 'name the epoch') {
      this.#changes.set(index, { ...atEnd, currentLeaderEpoch: leaderEpoch })
    }
    if (kind === 'trim') this.#isTrimmed = true
    // Ending a session makes only a watching fetch look again, which would report the trim early.
    if (kind !== 'end the session' || this.#isTrimmed) return
    for (const { sessions, sessionId, principal } of [this.marking, this.walking]) {
      sessions.end(sessionId, principal)
    }
  }

  #changeMetadata({ kind, partition: index }: Change): void {
    const image = this.#images[index]
    if (image === undefined) return
    if (kind === 'replace the topic' && this.#topicId === topicId) {
      this.#topicId = otherTopicId
      this.#sequences.clear()
    } else if (kind === 'other leader' || kind === 'new epoch') {
      image.leaderEpoch++
      if (kind === 'other leader') image.leader = image.leader === 1 ? (image.replicas[1] ?? -1) : 1
    } else return
    this.broker.apply(imageWith(this.#images, this.#topicId))
  }

  async #changeLog({ kind, partition: index }: Change, leading: Leading): Promise<void> {
    const { log, leaderEpoch } = leading
    const producer = { producerId: 1, producerEpoch: 0 }
    const append = (batch: Buffer) => leading.append(batch, 'coordinator').written
    if (kind === 'append') await append(batchOf(['a record']))
    if (kind === 'append in a transaction') {
      const sequence = this.#sequences.get(index) ?? 0
      this.#sequences.set(index, sequence + 1)
      await append(sequencedBatch({ ...producer, sequence, isTransactional: true }))
    }
    if (kind === 'commit' || kind === 'abort') {
      const marker = { type: kind, coordinatorEpoch: 0 }
      await append(encodeEndTransactionMarker(marker, { ...producer, timestampMs: 0 }))
    }
    if (kind === 'replicate') {
      const feed = { brokerId: 2, onUpdate: () => {}, onEnd: () => {} }
      const { logEndOffset } = log
      const lastEpoch = logEndOffset === 0 ? -1 : log.epochForOffset(logEndOffset - 1)
      leading.follow(
        feed,
        { brokerId: 2, brokerEpoch: -1 },
        { leaderEpoch, logEndOffset, lastEpoch },
      )
      leading.progressed(feed, logEndOffset)
    }
    if (kind === 'trim')
      await log.deleteRecords(Math.min(log.logStartOffset + 1, log.highWatermark))
    if (kind === 'fail the disk') {
      this.broker.disk.onOperation = () => ({ kind: 'error', code: 'EIO' })
      await expect(append(batchOf(['lost']))).rejects.toThrow()
    }
  }
}

const looks = { marking: 0, walking: 0 }

async function run(steps: readonly Step[]): Promise<void> {
  const world = new World(await LoneBroker.open())
  const { broker, marking, walking } = world
  const beganMs = broker.time.monotonicMs()
  await world.start()
  const compare = async () => {
    await quiet()
    expect(marking.response).toEqual(walking.response)
  }
  const opening: Step = { kind: 'fetch', minBytes: 1, maxBytes: 1, maxWaitMs: 0, advances: true }
  for (const each of [opening, opening, ...steps, opening, opening]) {
    if (each.kind === 'fetch') {
      broker.time.advance(waitMs)
      await compare()
      world.fetch(each)
    } else await world.change(each)
    await compare()
  }
  expect(broker.time.monotonicMs() - beganMs).toBeLessThan(lookAtAllMs)
  looks.marking += marking.looks
  looks.walking += walking.looks
  await broker.replicas.close()
}

it('answers as if it checked all partitions', { timeout: 60_000 }, async () => {
  const steps = fc.array(step, { maxLength: 60, size: 'max' })
  await fc.assert(fc.property(steps, run), { numRuns: 120 })
  expect(looks.marking).toBeLessThan(0.75 * looks.walking)
})
