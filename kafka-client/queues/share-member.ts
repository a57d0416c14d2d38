// Membership in a share group (KIP-932): joins, receives assignments and leaves, all by heartbeats.
// Brokers do not check the membership on a fetch, so the member keeps its acquired records while
// the coordinator is unavailable.

import { backoffMs as doubledMs } from '@samsa/base/backoff'
import { setTimeout } from '@samsa/base/timers'
import type { Cluster } from '../cluster.ts'
import { isRetriable, KafkaError, throwIfError } from '../errors.ts'
import { findCoordinator } from '../groups/groups.ts'
import { closeTimeoutMs, firstHeartbeatMs } from '../limits.ts'
import { backoffMs, withRetries } from '../retry.ts'
import type { SharePartition } from './share-acknowledgements.ts'

export interface ShareMemberOptions {
  readonly groupId: string
  readonly topics: readonly string[]
  /** Called with each new assignment. */
  readonly onAssigned: (partitions: readonly SharePartition[]) => void
  /** Called when the group refuses the member permanently. */
  readonly onRefused: (error: unknown) => void
  /**
   * Called after a temporary error, such as an unreachable coordinator; the heartbeat is retried.
   */
  readonly onRetrying: (error: unknown, failingSinceMs: number) => void
}

const lane = 'group'
const joinEpoch = 0
const leaveEpoch = -1

export class ShareMember {
  readonly memberId = crypto.randomUUID()
  readonly #cluster: Cluster
  readonly #options: ShareMemberOptions
  #epoch = joinEpoch
  /** -1 while it is unknown. */
  #coordinator = -1
  #isAssigned = false
  #beats = 0
  #failures = 0
  #failingSinceMs = 0
  #timer: NodeJS.Timeout | undefined
  #beating: Promise<void> | undefined
  #hasLeft = false

  constructor(cluster: Cluster, options: ShareMemberOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  start(): void {
    // Errors are handled in #beat.
    this.#beating = this.#beat()
  }

  /** Leaves the group, so that the others get its partitions at once. */
  async leave(): Promise<void> {
    this.#hasLeft = true
    clearTimeout(this.#timer)
    await this.#beating
    if (this.#epoch === joinEpoch) return
    const leave = async () => {
      await this.#call(leaveEpoch)
    }
    const beforeRetry = async () => {
      this.#coordinator = -1
    }
    // Own signal, as leaving must also work after the user has stopped the command.
    const signal = AbortSignal.timeout(closeTimeoutMs)
    try {
      await withRetries(leave, { timeoutMs: closeTimeoutMs, signal, beforeRetry })
    } catch (error) {
      if (!isFenced(error)) throw error
    }
  }

  async #beat(): Promise<void> {
    let waitMs: number
    try {
      waitMs = await this.#heartbeat()
      this.#failures = 0
    } catch (error) {
      if (this.#hasLeft) return
      if (this.#failures === 0) this.#failingSinceMs = performance.now()
      if (isFenced(error)) {
        this.#epoch = joinEpoch
      } else if (isRetriable(error)) {
        this.#coordinator = -1
        this.#options.onRetrying(error, this.#failingSinceMs)
      } else {
        return this.#options.onRefused(error)
      }
      waitMs = backoffMs(this.#failures++)
    }
    if (this.#hasLeft) return
    this.#timer = setTimeout(() => this.start(), waitMs)
  }

  /** Sends a heartbeat, and returns the milliseconds until the next one. */
  async #heartbeat(): Promise<number> {
    const isJoining = this.#epoch === joinEpoch
    const { memberEpoch, assignment, heartbeatIntervalMs } = await this.#call(this.#epoch)
    this.#epoch = memberEpoch
    if (isJoining) this.#beats = 0
    if (assignment !== null) {
      const partitions = assignment.topicPartitions.flatMap(({ topicId, partitions: indexes }) =>
        indexes.map((partition) => ({ topicId, partition })),
      )
      this.#isAssigned = partitions.length > 0
      this.#options.onAssigned(partitions)
    }
    // A group sets up its first member's partitions only after responding, so ask again soon.
    if (this.#isAssigned) return heartbeatIntervalMs
    return doubledMs(this.#beats++, [firstHeartbeatMs, heartbeatIntervalMs])
  }

  async #call(memberEpoch: number) {
    const { groupId, topics } = this.#options
    if (this.#coordinator < 0) this.#coordinator = await findCoordinator(this.#cluster, groupId)
    const body = {
      groupId,
      memberId: this.memberId,
      memberEpoch,
      subscribedTopicNames: memberEpoch === joinEpoch ? topics : null,
    }
    const options = { lane }
    const response = await this.#cluster.toBroker(
      this.#coordinator,
      'shareGroupHeartbeat',
      body,
      options,
    )
    const { errorCode, errorMessage } = response.response
    throwIfError(errorCode, `group ${groupId}`, errorMessage)
    return response.response
  }
}

/** Whether the member must join again; it keeps its acquired records until their locks expire. */
function isFenced(error: unknown): boolean {
  if (!(error instanceof KafkaError)) return false
  return error.kafkaError === 'UNKNOWN_MEMBER_ID' || error.kafkaError === 'FENCED_MEMBER_EPOCH'
}
