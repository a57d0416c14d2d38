// Streams: topics of one partition, which each consumer reads from an offset of its own.
// Owns a feed for each stream, and the turns of this node's consumers. No share group is involved.

import { LimitedTasks } from '@samsa/proto/limited-tasks'
import type { Logger } from '@samsa/proto/logger'
import type { MemoryBudgets } from '../../config/memory-budgets.ts'
import type { TopicConfig } from '../../config/topic-configs.ts'
import type { LookUps } from '../../partition/io/look-up.ts'
import { calls } from '../../peer/calls.ts'
import { Leaders } from '../../peer/gateway/leaders.ts'
import type { AnyPartition } from '../../peer/gateway/partitions.ts'
import type { Gateway, LinksOf } from '../../peer/gateway/service.ts'
import type { Clock } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { nextIteration, TimeSlices } from '../../runtime/time-slices.ts'
import type { LockBudget } from '../push/budgets.ts'
import type { QueueStats } from '../push/types.ts'
import type { StreamConsumer } from './consumer.ts'
import { Feed } from './feed.ts'
import {
  type LogCall,
  type LogResponse,
  respondLocally,
  type StreamLeaderOptions,
} from './leader.ts'
import { cachedBytesMax, cachedFraction, concurrentReadsMax, readBytes } from './limits.ts'
import { PageCache, parsePage } from './pages.ts'
import { StreamReceiver } from './receiver.ts'
import type { Start, StreamSpec } from './types.ts'

export interface StreamsOptions extends StreamLeaderOptions, Pick<AnyPartition, 'read'> {
  readonly gateway: Gateway
  readonly lookUps: Pick<LookUps, 'find' | 'decompressorOf'>
  readonly locks: LockBudget
  readonly config: () => { readonly memory: Pick<MemoryBudgets, 'limitBytes'> }
  readonly topicConfig: (topic: string) => TopicConfig
  readonly clock: Clock
  readonly logger: Logger
}

type Use = Pick<QueueStats, 'consumers' | 'delivered' | 'acked'>

const noUse: Use = { consumers: 0, delivered: 0, acked: 0 }
const noStream = () => new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', 'the stream was deleted')

export class Streams {
  readonly #options: StreamsOptions
  readonly #leaders: Leaders
  readonly #logs: LinksOf<typeof calls.streamLogs>
  readonly #uses: LinksOf<typeof calls.streamUses>
  readonly #cache: PageCache
  readonly #feeds = new Map<string, Feed>()
  /** By leader, so that one that hangs holds up no other. */
  readonly #reads = new Map<number, LimitedTasks>()
  readonly #due = new Set<StreamConsumer>()
  #isRunning = false

  constructor(options: StreamsOptions) {
    const { gateway, config } = options
    this.#options = options
    this.#leaders = new Leaders(options)
    this.#logs = gateway.serve(calls.streamLogs, {
      onCall: (_, call) => respondLocally(call, options),
    })
    this.#uses = gateway.serve(calls.streamUses, {
      onCall: (_, { queueId }) => {
        const feed = this.#feeds.get(queueId)
        return feed ? { ...feed.totals, consumers: feed.consumerCount } : noUse
      },
    })
    const limitBytes = config().memory.limitBytes ?? Number.POSITIVE_INFINITY
    this.#cache = new PageCache(Math.min(cachedBytesMax, limitBytes * cachedFraction))
  }

  has(queueId: string): boolean {
    return this.#feeds.has(queueId)
  }

  set(stream: StreamSpec): void {
    const { id, store } = stream
    if (store.kind === 'topic' && !this.has(id))
      this.#feeds.set(id, this.#feedOf(stream, store.topicId))
  }

  remove(queueId: string): void {
    const feed = this.#feeds.get(queueId)
    this.#feeds.delete(queueId)
    feed?.close()
  }

  onMetadata(): void {
    this.#leaders.onMetadata()
  }

  receiver(roomBytes: () => number): StreamReceiver {
    return new StreamReceiver({
      roomBytes,
      locks: this.#options.locks,
      schedule: (consumer) => this.#schedule(consumer),
      seek: (queueId, start) => this.#find(queueId, start),
    })
  }

  /** As in RabbitMQ, all messages are ready. Only the leader is asked, so it shows no consumer. */
  async touch(queueId: string, timeoutMs?: number): Promise<QueueStats> {
    const { offset, endOffset, sizeBytes } = await this.#find(queueId, 'first', timeoutMs)
    const none = {
      unacked: 0,
      paused: 0,
      unackedBytes: 0,
      refused: 0,
      redelivered: 0,
      deadLettered: 0,
    }
    return {
      ...noUse,
      ...none,
      ready: endOffset - offset,
      readyBytes: sizeBytes,
      published: endOffset,
    }
  }

  async stats(queueId: string, timeoutMs?: number): Promise<QueueStats> {
    const live = [...this.#options.image().brokers.values()].filter(({ fenced }) => !fenced)
    const [stats, ...uses] = await Promise.all([
      this.touch(queueId, timeoutMs),
      ...live.map(({ id }) => this.#uses.linkTo(id).call({ queueId }, timeoutMs)),
    ])
    const sum = (name: keyof Use) => uses.reduce((all, use) => all + use[name], 0)
    return {
      ...stats,
      consumers: sum('consumers'),
      delivered: sum('delivered'),
      acked: sum('acked'),
    }
  }

  async #find(queueId: string, start: Start, timeoutMs?: number) {
    const feed = this.#feeds.get(queueId)
    const response = feed && (await this.#call({ topicId: feed.topicId, start }, timeoutMs))
    if (!feed || !response || !this.has(queueId)) throw noStream()
    return { ...response, feed }
  }

  #call(call: Omit<LogCall, 'leaderEpoch'>, timeoutMs?: number): Promise<LogResponse | null> {
    return this.#leaders.call(
      { topicId: call.topicId, partition: 0 },
      ({ leader, leaderEpoch }) =>
        this.#logs.linkTo(leader).call({ ...call, leaderEpoch }, timeoutMs),
      timeoutMs === undefined ? undefined : this.#options.clock.monotonicMs() + timeoutMs,
    )
  }

  #feedOf(stream: StreamSpec, topicId: string): Feed {
    const { read, lookUps, topicConfig, logger } = this.#options
    const { vhost, name: queue, topic } = stream
    const topicPartition = { topicId, partition: 0 }
    const readFrom = (offset: number, leader: number) => {
      const reads = this.#reads.get(leader) ?? new LimitedTasks(concurrentReadsMax)
      this.#reads.set(leader, reads)
      const call = { ...topicPartition, offset, maxBytes: readBytes, committed: true, waitMs: 0 }
      return reads.run(() => read(call))
    }
    const retrying = async <Response>(request: Promise<Response | null>) => {
      const response = await request.catch((error: unknown) => {
        if (!(error instanceof BrokerError)) throw error
        if (!this.#leaders.isClosed) logger.warn({ vhost, queue, error }, 'a stream is unavailable')
        return null
      })
      if (response === null) await this.#leaders.pause()
      return response
    }
    return new Feed({
      topicId,
      cache: this.#cache,
      read: (offset) =>
        retrying(this.#leaders.call(topicPartition, ({ leader }) => readFrom(offset, leader))),
      wait: (knownEnd) => retrying(this.#call({ topicId, knownEnd })),
      parse: (from, response) =>
        parsePage(from, response, (batch) =>
          lookUps.decompressorOf({ config: topicConfig(topic) })(batch),
        ),
      onError: (error) => logger.error({ vhost, queue, error }, "a stream's consumer is cancelled"),
    })
  }

  #schedule(consumer: StreamConsumer): void {
    this.#due.add(consumer)
    // It never rejects.
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    // The acknowledgements of one read of a socket then share a turn.
    await nextIteration()
    const slices = new TimeSlices()
    // The loop also visits those that it adds again.
    for (const consumer of this.#due) {
      this.#due.delete(consumer)
      consumer.turn()
      if (slices.isOver) await slices.next()
    }
    this.#isRunning = false
  }

  /** Call when the receivers are closed. */
  close(): void {
    this.#leaders.close()
  }
}
