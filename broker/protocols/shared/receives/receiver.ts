// Receives the messages of a share group through any node, as in SQS. Records are locked only by a
// take, which waits for nothing and goes to one leader at a time: so no message is locked for a
// response that has others already. Owns the lines of the receives that wait.

import type { TopicImage } from '@samsa/controller/image'
import { batchRecords, type DecodedRecord } from '@samsa/proto/record/records'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import { BrokerError, isRetriable } from '../../../runtime/errors.ts'
import { pause } from '../../../runtime/pause.ts'
import type { BrokerServices } from '../services.ts'
import { leaderWaitMs, patienceMs, retryMs, takeMsMax } from './limits.ts'
import type { QueueId, TakeCall, Taken, TakeTerms, WaitCall } from './shapes.ts'

export interface Delivery {
  readonly partition: number
  readonly offset: number
  readonly deliveryCount: number
  /** Below -1: the owners from there on are sessions and dispatchers. */
  readonly owner: number
}

export type Message = DecodedRecord & Delivery
export type Take = Omit<TakeCall, 'partitions'> & TakeTerms
type Source = QueueId & Pick<TakeTerms, 'partition'>

interface Links<Request, Response> {
  linkTo(nodeId: number): { call(request: Request, timeoutMs: number): Promise<Response> }
}

export interface ReceiverOptions<T extends Take> {
  readonly services: Pick<BrokerServices, 'metadata' | 'clock' | 'timers'> & {
    readonly isGroupIdTaken: (groupId: string) => Promise<boolean>
  }
  readonly leaders: Leaders
  readonly takes: Links<T & TakeCall, Taken>
  readonly waits: Links<WaitCall, { readonly isReady: boolean }>
}

/** The receives that wait for a queue share one wait at each leader, and are woken one by one. */
interface Line {
  readonly wakers: Set<() => void>
  readonly waits: Set<string>
}

/** A receive waits for the end of a lock as for a message. */
const atLimit = 'SHARE_SESSION_LIMIT_REACHED'

const keyOf = ({ topicId, partition, groupId }: Source) => `${topicId}:${partition}:${groupId}`

export class Receiver<T extends Take = Take> {
  readonly #options: ReceiverOptions<T>
  readonly #lines = new Map<string, Line>()

  constructor(options: ReceiverOptions<T>) {
    this.#options = options
  }

  /**
   * The messages of one leader. None only if all leaders have none. Null if the topic has been
   * deleted. Rejects with a BrokerError.
   */
  async receive(take: T, waitMs: number, signal: AbortSignal): Promise<Message[] | null> {
    const { clock, timers, metadata } = this.#options.services
    const beganMs = clock.monotonicMs()
    let found: Message[] | BrokerError = unavailable('the request has been ended')
    try {
      while (!signal.aborted) {
        const topic = metadata().topicsById.get(take.topicId)
        if (topic === undefined) return null
        found = await this.#takeFromAny(take, topic)
        const passedMs = clock.monotonicMs() - beganMs
        if (found instanceof BrokerError && found.kafkaError !== atLimit) {
          if (passedMs >= Math.max(waitMs, patienceMs)) break
          await pause(timers, retryMs, signal)
        } else if ((Array.isArray(found) && found.length > 0) || passedMs >= waitMs) break
        else await this.#waitInLine(take, waitMs - passedMs, signal)
      }
      if (found instanceof BrokerError) throw found
      return found
    } finally {
      // There may be more for the next in line.
      this.#watch(take)
    }
  }

  /** Returns the error if another attempt may help. */
  async #takeFromAny(take: T, topic: TopicImage): Promise<Message[] | BrokerError> {
    const { services } = this.#options
    let failure: BrokerError | null = null
    for (const [leader, partitions] of byLeader(topic, take.partition)) {
      const found = await this.#takeFrom(leader, { ...take, partitions }).catch(expected)
      if (found instanceof BrokerError) failure = found
      else if (found.length > 0) return found
    }
    if (failure === null) return []
    if (isRetriable(failure) || failure.kafkaError === 'BROKER_NOT_AVAILABLE') return failure
    if (!(await services.isGroupIdTaken(take.groupId))) throw failure
    const text = `${take.groupId} is not a share group: name another group`
    throw new BrokerError('INCONSISTENT_GROUP_PROTOCOL', text)
  }

  async #takeFrom(leader: number, call: T & TakeCall): Promise<Message[]> {
    const { takes } = this.#options
    if (leader < 0) throw unavailable(`partition ${call.partitions[0]} has no leader`)
    // The leader may search twice, and then store the locks, which a lost response would leave.
    const taken = await takes.linkTo(leader).call(call, 2 * takeMsMax + patienceMs)
    const { owner, parts, bytes, isComplete, isAtLimit } = taken
    if (parts.length === 0 && !isComplete) {
      throw unavailable(`node ${leader} is busy with the group, or has not loaded it: try again`)
    }
    if (parts.length === 0 && isAtLimit === true) {
      const fix = 'acknowledge messages, or raise share.partition.max.record.locks'
      throw new BrokerError(atLimit, `the group ${call.groupId} has too many locks: ${fix}`)
    }
    return parts.flatMap(({ partition, deliveryCounts }, part) =>
      Array.from(batchRecords(bytes[part] as Buffer), (record, at) => {
        const { offset, timestampMs, key, value, headers } = record
        const deliveryCount = deliveryCounts[at] ?? 0
        return { offset, timestampMs, key, value, headers, partition, owner, deliveryCount }
      }),
    )
  }

  async #waitInLine(queue: Source, durationMs: number, signal: AbortSignal): Promise<void> {
    const line = this.#lines.get(keyOf(queue)) ?? { wakers: new Set(), waits: new Set() }
    this.#lines.set(keyOf(queue), line)
    const woken = pause(this.#options.services.timers, durationMs, signal, line.wakers)
    this.#watch(queue)
    await woken
  }

  /** Has each leader tell of messages while somebody waits, and removes a line that is over. */
  #watch({ topicId, groupId, partition }: Source): void {
    const { services, waits, leaders } = this.#options
    const queue = { topicId, groupId, partition }
    const line = this.#lines.get(keyOf(queue))
    if (line === undefined || leaders.isClosed) return
    if (line.wakers.size + line.waits.size === 0) this.#lines.delete(keyOf(queue))
    if (line.wakers.size === 0) return
    const wakeFirst = () => line.wakers.values().next().value?.()
    const topic = services.metadata().topicsById.get(topicId)
    if (topic === undefined) return wakeFirst()
    for (const [leader, partitions] of byLeader(topic, partition)) {
      const name = `${leader}:${partitions.join()}`
      if (line.waits.has(name)) continue
      line.waits.add(name)
      const wait = () =>
        waits.linkTo(leader).call({ topicId, groupId, partitions }, leaderWaitMs + patienceMs)
      const onEnd = (isReady: boolean) => {
        line.waits.delete(name)
        if (isReady && line.wakers.size > 0) wakeFirst()
        else this.#watch(queue)
      }
      // After a failure or a change of the leader, the take of the first in line finds the reason.
      leaders.call({ topicId, partition: partitions[0] ?? 0 }, wait, 0).then(
        (response) => onEnd(response?.isReady ?? true),
        () => onEnd(true),
      )
    }
  }
}

const unavailable = (text: string) => new BrokerError('LEADER_NOT_AVAILABLE', text)

function expected(error: unknown): BrokerError {
  if (error instanceof BrokerError) return error
  throw error
}

/** A random partition decides which leader is first, so that all partitions get their turns. */
function byLeader(topic: TopicImage, only?: number): [leader: number, partitions: number[]][] {
  const partitions = only === undefined ? topic.partitions : topic.partitions.slice(only, only + 1)
  const first = partitions[Math.floor(Math.random() * partitions.length)]?.leader
  return [...Map.groupBy(partitions, ({ leader }) => leader)]
    .map(([leader, led]): [number, number[]] => [leader, led.map(({ index }) => index)])
    .sort(([a], [b]) => Number(b === first) - Number(a === first))
}
