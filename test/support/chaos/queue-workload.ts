// The queue clients of a run. Jobs go to a topic with queue.enable, directly and through a topic
// with delivery.target. One share group processes them and produces dead letters; a second one,
// with changing members, accepts them all. Plain consumers read the jobs and the dead letters.
// A third group works on the steps of another topic, in the order of their keys.

import { setTimeout as delay } from 'node:timers/promises'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { Cluster } from '@samsa/kafka-client/cluster'
import { isRetriable, UnreachableError } from '@samsa/kafka-client/errors'
import { heldRecords } from '@samsa/kafka-client/queues/held'
import { ShareConsumer } from '@samsa/kafka-client/queues/share-consumer'
import { fetchShareOffsets } from '@samsa/kafka-client/queues/share-groups'
import { ShareMember } from '@samsa/kafka-client/queues/share-member'
import { changeConfigs } from '@samsa/kafka-client/topics/configs'
import { SeededRandom } from '../conformance/random.ts'
import { waitFor } from '../conformance/wait.ts'
import { lateMsMax } from './check-queues.ts'
import { ClusterView } from './cluster-view.ts'
import { readLeaders } from './final-copies.ts'
import { History } from './history.ts'
import { produceJobs, produceSteps } from './job-producer.ts'
import { deliveriesMax, lockMs } from './queue-events.ts'
import { RawPoller } from './raw-poller.ts'
import { work } from './raw-worker.ts'
import type { TestBed } from './test-bed.ts'

const [jobs, laterJobs, deadJobs, steps] = ['jobs', 'jobs.later', 'dlq.jobs', 'steps']
const partitions = [0, 1, 2]
const auditorLifeMs = 30_000

export const queueNodeConfigs = {
  'group.share.min.record.lock.duration.ms': String(lockMs),
  'share.coordinator.state.topic.num.partitions': '6',
  // Snapshots are written, and their log is pruned, many times in a run.
  'share.coordinator.state.topic.prune.interval.ms': '20000',
}

const groupConfigs = {
  workers: {
    'share.record.lock.duration.ms': String(lockMs),
    'share.delivery.count.limit': String(deliveriesMax),
    'errors.deadletterqueue.topic.name': deadJobs,
    'errors.deadletterqueue.copy.record.enable': 'true',
  },
  auditors: { 'share.delivery.count.limit': '10' },
  ordered: {
    'share.delivery.order': 'key',
    'share.retry.delays': '100ms,1s',
    'share.delivery.count.limit.enable': 'false',
    'share.record.lock.duration.ms': String(lockMs),
  },
}

export class QueueWorkload {
  readonly #history: History
  readonly #bed: TestBed
  readonly #client: Cluster
  readonly #producing = new AbortController()
  readonly #working = new AbortController()
  readonly #producers: Promise<void>[] = []
  readonly #workers: Promise<void>[] = []
  readonly #closers: (() => Promise<void>)[] = []

  private constructor(history: History, bed: TestBed) {
    this.#history = history
    this.#bed = bed
    this.#client = this.#connect()
  }

  /** Resolves after the first dead letter, which shows that every part has worked once. */
  static async start(history: History, bed: TestBed, seed: number): Promise<QueueWorkload> {
    const workload = new QueueWorkload(history, bed)
    let hasDeadLetter = false
    history.onEvent((event) => {
      if (event.type === 'jobRead' && event.isDeadLetter) hasDeadLetter = true
    })
    await workload.#setUp()
    await workload.#start(new SeededRandom(seed))
    await waitFor(() => hasDeadLetter, { what: 'a dead letter', timeoutMs: lateMsMax })
    return workload
  }

  #connect(): Cluster {
    const bootstrap = parseAddresses(this.#bed.cluster.bootstrap)
    return new Cluster({ bootstrap, requestTimeoutMs: 5_000, signal: new AbortController().signal })
  }

  async #setUp(): Promise<void> {
    const { admin } = this.#bed
    const count = partitions.length
    await admin.createTopic(jobs, count, { 'queue.enable': 'true' })
    await admin.createTopic(laterJobs, count - 1, { 'delivery.target': jobs })
    await admin.createTopic(deadJobs, count, { 'errors.deadletterqueue.group.enable': 'true' })
    await admin.createTopic(steps, count)
    for (const [group, configs] of Object.entries(groupConfigs)) {
      const all = Object.entries({ 'share.auto.offset.reset': 'earliest', ...configs })
      const changes = all.map(([name, value]) => ({ name, value }))
      await changeConfigs(this.#client, { type: 'group', name: group }, changes)
    }
  }

  async #start(random: SeededRandom): Promise<void> {
    const history = this.#history
    const producing = { history, client: this.#client, random, signal: this.#producing.signal }
    for (const topic of [jobs, laterJobs])
      this.#producers.push(produceJobs({ ...producing, topic }))
    this.#producers.push(produceSteps({ ...producing, topic: steps }))
    await this.#work('workers', jobs, random, 'job')
    await this.#work('ordered', steps, random, 'step')
    this.#workers.push(this.#audit())
    this.#closers.push(this.#read(jobs), this.#read(deadJobs))
  }

  async #work(groupId: string, topic: string, random: SeededRandom, kind: 'job' | 'step') {
    const [history, client] = [this.#history, this.#client]
    // Leaders do not check membership, so one member keeps the group alive for all raw workers.
    const member = new ShareMember(client, {
      groupId,
      topics: [topic],
      onAssigned: () => {},
      onRetrying: () => {},
      onRefused: (error) => this.#complain(error),
    })
    member.start()
    const { id: topicId } = await client.topic(topic)
    const view = new ClusterView(topic, this.#bed.cluster.brokers)
    const { signal } = this.#working
    for (const partition of [...partitions, ...partitions]) {
      this.#workers.push(work({ history, view, groupId, topicId, partition, random, signal, kind }))
    }
    this.#closers.push(() => member.leave().catch(() => {}))
  }

  /** Reads a topic as it grows. Returns a function that reads the rest, and stops. */
  #read(topic: string): () => Promise<void> {
    const view = new ClusterView(topic, this.#bed.cluster.brokers)
    const seen = new History()
    const known = new Set<string>()
    const isDeadLetter = topic === deadJobs
    seen.onEvent((event) => {
      if (event.type === 'complaint') this.#complain(event.detail)
      if (event.type !== 'polled' && event.type !== 'final') return
      const { partition, records } = event
      for (const [offset, job] of records) {
        const place = `${partition} ${offset} ${job}`
        if (!known.has(place)) this.#history.add({ type: 'jobRead', job, partition, isDeadLetter })
        known.add(place)
      }
    })
    const poller = new RawPoller(seen, view, { name: `the reader of ${topic}`, partitions })
    poller.start()
    return async () => {
      await poller.stop()
      await readLeaders(seen, view, partitions)
    }
  }

  async #audit(): Promise<void> {
    const { signal } = this.#working
    while (!signal.aborted) {
      const client = this.#connect()
      const consumer = new ShareConsumer(client, {
        groupId: 'auditors',
        topics: [jobs],
        acknowledgement: 'implicit',
        onRefused: () => {},
      })
      const over = AbortSignal.timeout(auditorLifeMs)
      try {
        while (!signal.aborted && !over.aborted) {
          for (const { key } of await consumer.poll(500)) {
            this.#history.add({ type: 'jobAudited', job: String(key) })
          }
          await delay(100)
        }
      } catch (error) {
        if (!isRetriable(error) && !(error instanceof UnreachableError)) this.#complain(error)
        await delay(100)
      }
      // The coordinator may be unavailable; the member's session then expires.
      await consumer.close().catch(() => {})
      client.close()
    }
  }

  #complain(error: unknown): void {
    this.#history.add({ type: 'complaint', partition: -1, detail: `queues: ${String(error)}` })
  }

  /** Stops the producers, then the other clients once all jobs are done. */
  async stop(): Promise<void> {
    this.#producing.abort()
    await Promise.all(this.#producers)
    await waitFor(() => this.#isDrained().catch(() => false), {
      what: 'all jobs to be done',
      timeoutMs: lateMsMax,
    }).catch((error: unknown) => this.#complain(error))
    this.#working.abort()
    await Promise.all(this.#workers)
    for (const close of this.#closers) await close()
    this.#client.close()
  }

  async #isDrained(): Promise<boolean> {
    for (const topic of [laterJobs, jobs]) {
      const held = await heldRecords(this.#client, topic, { name: null, limit: 100 })
      // A producer that gave up may have left half messages.
      if (held?.records.every(({ isUndecided }) => isUndecided) !== true) return false
    }
    for (const group of Object.keys(groupConfigs)) {
      const offsets = await fetchShareOffsets(this.#client, group)
      if (offsets.some(({ lag }) => lag !== 0)) return false
    }
    return true
  }
}
