// Streams: topics of one partition, which each consumer reads from an offset of its own.
// Owns a feed for each stream, and the turns of this node's consumers. No share group is involved.

import type { Logger } from '@samsa/base/logger'
import { calls } from '../../peer/calls.ts'
import { Leaders } from '../../peer/gateway/leaders.ts'
import type { Gateway, LinksOf } from '../../peer/gateway/service.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { nextIteration, TimeSlices } from '../../runtime/time-slices.ts'
import type { LockBudget } from '../push/budgets.ts'
import type { QueueStats } from '../push/types.ts'
import type { PartitionReader } from '../read/reader.ts'
import type { StreamConsumer } from './consumer.ts'
import { Feed } from './feed.ts'
import {
  type LogCall,
  type LogResponse,
  respondLocally,
  type StreamLeaderOptions,
} from './leader.ts'
import { StreamReceiver } from './receiver.ts'
import type { Start, StreamSpec } from './types.ts'

export interface StreamsOptions extends StreamLeaderOptions {
  readonly gateway: Gateway
  readonly reader: PartitionReader
  readonly locks: LockBudget
  readonly clock: Clock
  readonly timers: Timers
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
  readonly #feeds = new Map<string, Feed>()
  readonly #due = new Set<StreamConsumer>()
  #isRunning = false

  constructor(options: StreamsOptions) {
    const { gateway } = options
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
    const { reader, logger } = this.#options
    const { vhost, name: queue } = stream
    return new Feed({
      topicId,
      reader,
      pause: () => this.#leaders.pause(),
      onUnavailable: (error) => {
        if (!this.#leaders.isClosed) logger.warn({ vhost, queue, error }, 'a stream is unavailable')
      },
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
