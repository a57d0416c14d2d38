// The records that the application works on, in groups whose locks outlive a stream or its leader.
// Tells the new leader of them, repeats there the acknowledgements that the old one left open, and
// then says that this was all: until then, the leader holds back whatever this worker may have.

import { type AcknowledgementInit, AcknowledgeType } from '@samsa/proto/grpc/gen/storage'
import { errorOfCall, SamsaError } from './errors.ts'
import { keptLocksMax } from './limits.ts'
import { backoffMs, pause } from './retry.ts'
import { partitionKeyOf, type WorkLink } from './work-link.ts'

export interface TopicIdPartition {
  readonly topicId: string
  readonly partition: number
}

export interface Lock extends TopicIdPartition {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
}

export interface KeptLocksOptions {
  /** Resolves with the stream to the partition's leader. */
  readonly linkFor: (partition: TopicIdPartition) => Promise<WorkLink>
  /** Called when what is known of the leader may be wrong. */
  readonly onFailed: (partition: TopicIdPartition) => void
  readonly retryTimeoutMs: number
  readonly signal: AbortSignal
}

const renewal = { type: AcknowledgeType.ACKNOWLEDGE_RENEW }
const claimed = { type: AcknowledgeType.ACKNOWLEDGE_CLAIMED }

/** A lock, and the stream on which a broker was last told of it. */
interface Linked {
  readonly lock: Lock
  link: WorkLink | null
}

interface Held extends Linked {
  readonly onLost: (error: unknown) => void
}

export function endsLock({ type }: AcknowledgementInit): boolean {
  return type !== renewal.type && type !== AcknowledgeType.ACKNOWLEDGE_DEFER
}

export class KeptLocks {
  readonly #options: KeptLocksOptions
  /** By partition and offset, so that a redelivery replaces a lock that was left to expire. */
  readonly #held = new Map<string, Held>()
  /** The acknowledgements that have no result yet. */
  readonly #open = new Map<Promise<void>, Linked>()
  /** The partitions whose leaders may count on this worker; without a link while it claims. */
  readonly #served = new Map<string, TopicIdPartition & { link: WorkLink | null }>()

  constructor(options: KeptLocksOptions) {
    this.#options = options
  }

  add(held: Held): void {
    this.#held.set(keyOf(held.lock), held)
    // An application may leave any number of locks to expire.
    if (this.#held.size > keptLocksMax) this.#held.delete(this.#held.keys().next().value ?? '')
  }

  /** Call when the partition's records may come by this stream. Returns where its locks are. */
  serve(link: WorkLink, { topicId, partition }: TopicIdPartition): WorkLink | null {
    const key = partitionKeyOf({ topicId, partition })
    const served = this.#served.get(key) ?? { topicId, partition, link }
    this.#served.set(key, served)
    return served.link
  }

  /** Claims the locks that a stream has lost, at their new leaders. */
  move(from: WorkLink, isLost: (partition: TopicIdPartition) => boolean): void {
    this.#renew(({ link, lock }) => link === from && isLost(lock))
    for (const [key, served] of this.#served) {
      if (served.link !== from || !isLost(served)) continue
      served.link = null
      // After a failure the leader waits until its reservation ends.
      this.#endClaims(served).then(
        (link) => (served.link = link),
        () => this.#served.delete(key),
      )
    }
  }

  #renew(applies: (held: Held) => boolean): void {
    for (const held of this.#held.values()) {
      if (!applies(held)) continue
      held.link = null
      this.acknowledge(held.lock, renewal).catch(held.onLost)
    }
  }

  /** Resolves with the stream to the leader that knows all locks of the partition. */
  #endClaims({ topicId, partition }: TopicIdPartition): Promise<WorkLink> {
    const isHere = ({ lock }: Linked) => lock.topicId === topicId && lock.partition === partition
    return this.#retry({ topicId, partition }, async () => {
      const link = await this.#options.linkFor({ topicId, partition })
      const isElsewhere = (one: Linked) => isHere(one) && one.link !== link
      this.#renew((held) => held.link !== null && isElsewhere(held))
      const open = [...this.#open].filter(([, one]) => isHere(one))
      await Promise.allSettled(open.map(([result]) => result))
      // Locks without a link are in `#open`, or lost.
      const linked = [...this.#held.values()].filter((held) => held.link !== null)
      const all = [...linked, ...this.#open.values(), ...open.map(([, one]) => one)]
      if (!link.isOpen || all.some(isElsewhere)) {
        throw new SamsaError('NOT_LEADER_OR_FOLLOWER', 'the leader has changed', {
          retriable: true,
        })
      }
      await link.acknowledge({ topicId, partition, ...claimed })
      return link
    })
  }

  async acknowledge(lock: Lock, what: AcknowledgementInit): Promise<void> {
    const known = this.#held.get(keyOf(lock))
    // The broker would take it for an answer to the later delivery.
    if (known !== undefined && known.lock !== lock) {
      throw new SamsaError('INVALID_RECORD_STATE', 'the record has been delivered again')
    }
    const held: Linked = known ?? { lock, link: null }
    if (endsLock(what)) this.#held.delete(keyOf(lock))
    const send = async () => {
      if (held.link?.isOpen !== true) held.link = await this.#options.linkFor(lock)
      return held.link.acknowledge({ ...lock, ...what })
    }
    const result = this.#retry(lock, send, () => (held.link = null))
    this.#open.set(result, held)
    try {
      await result
    } finally {
      this.#open.delete(result)
    }
  }

  async #retry<T>(at: TopicIdPartition, send: () => Promise<T>, onRetry?: () => void): Promise<T> {
    const { onFailed, retryTimeoutMs, signal } = this.#options
    const endMs = performance.now() + retryTimeoutMs
    for (let attempt = 0; ; attempt++) {
      try {
        return await send()
      } catch (cause) {
        const error = errorOfCall(cause)
        if (!error.retriable || signal.aborted || performance.now() > endMs) throw error
      }
      onRetry?.()
      onFailed(at)
      await pause(backoffMs(attempt), signal)
    }
  }
}

function keyOf(lock: Lock): string {
  return `${partitionKeyOf(lock)}:${lock.firstOffset}`
}
