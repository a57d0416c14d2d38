// Repeats a request until a partition's leader has answered it. Owns the attempts in progress, and
// gives one up when the leader changes, so that nobody waits for a node that hangs.

import { backoffMs } from '@samsa/base/backoff'
import type { MetadataImage, PartitionImage } from '@samsa/controller/image'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { InFlightSet } from '../../runtime/in-flight-map.ts'
import { pause } from '../../runtime/pause.ts'
import type { TopicIdPartition } from './leader.ts'
import { leaderTimeoutMs, retryMsMax, retryMsMin } from './limits.ts'

export interface LeadersOptions {
  readonly image: () => MetadataImage
  readonly clock: Clock
  readonly timers: Timers
}

export class Leaders {
  readonly #options: LeadersOptions
  readonly #checks = new InFlightSet<() => void>()
  #isClosed = false

  constructor(options: LeadersOptions) {
    this.#options = options
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** For a request that begins now. */
  deadlineMs(): number {
    return this.#options.clock.monotonicMs() + leaderTimeoutMs
  }

  /** Null if the partition does not exist. */
  async call<Response>(
    topicPartition: TopicIdPartition,
    request: (partition: PartitionImage) => Promise<Response>,
    deadlineMs = this.deadlineMs(),
  ): Promise<Response | null> {
    for (let retries = 0; ; retries++) {
      const partition = this.#find(topicPartition)
      if (partition === undefined) return null
      const { promise, resolve, reject } = Promise.withResolvers<Response>()
      const giveUp = () => reject(new BrokerError('LEADER_NOT_AVAILABLE', 'no leader answers'))
      const check = () => {
        if (this.#isClosed || this.#find(topicPartition)?.leaderEpoch !== partition.leaderEpoch)
          giveUp()
      }
      if (this.#isClosed || partition.leader < 0) giveUp()
      else request(partition).then(resolve, reject)
      this.#checks.add(check)
      try {
        return await promise
      } catch (error) {
        if (this.#isClosed || this.#options.clock.monotonicMs() >= deadlineMs) throw error
      } finally {
        this.#checks.delete(check)
      }
      await this.pause(backoffMs(retries, [retryMsMin, retryMsMax]))
    }
  }

  pause(durationMs = retryMsMax): Promise<void> {
    return pause(this.#options.timers, durationMs)
  }

  #find({ topicId, partition }: TopicIdPartition): PartitionImage | undefined {
    return this.#options.image().topicsById.get(topicId)?.partitions[partition]
  }

  onMetadata(): void {
    for (const check of this.#checks) check()
  }

  close(): void {
    this.#isClosed = true
    this.onMetadata()
  }
}
