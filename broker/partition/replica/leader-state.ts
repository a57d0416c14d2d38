// The state of a led partition in one leader epoch, as a pure state machine: each follower's
// progress, the high watermark and the wanted ISR. Time and events are passed in; no log, clock,
// promise or network inside. The high watermark is the smallest log end among the maximal ISR and
// the followers that may join it, does not move while the ISR is smaller than min.insync.replicas
// (KIP-966), and never decreases.

import type { BrokerId, PartitionImage } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { assert } from '../../runtime/assert.ts'
import { type IsrMember, type IsrProposal, IsrState } from './isr-state.ts'

/** The brokers according to the current metadata. */
export interface BrokersView {
  /** -1 for a broker that is not registered. */
  epochOf(brokerId: BrokerId): number
  /** Unfenced, and not in a controlled shutdown. */
  isActive(brokerId: BrokerId): boolean
  /** On how many nodes these brokers are (samsa.brokers). */
  nodesAmong(brokerIds: readonly BrokerId[]): number
}

export interface LeaderStateOptions {
  readonly nodeId: BrokerId
  readonly image: PartitionImage
  readonly brokers: BrokersView
  /** replica.lag.time.max.ms, read at each use. */
  readonly lagTimeMaxMs: () => number
  /** min.insync.replicas of the topic, read at each use. */
  readonly minInsyncReplicas: () => number
  /** The log's end at the election, where this epoch starts. */
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly nowMs: number
}

interface Follower {
  readonly id: BrokerId
  /** The follower's broker epoch; -1 before it followed in this leader epoch. */
  brokerEpoch: number
  /** -1 before it followed in this leader epoch. */
  logEndOffset: number
  /** False after its stream broke or it stopped following. */
  isFollowing: boolean
  /** Last time at which the follower had all records that the leader had at that time. */
  caughtUpMs: number
  /** The leader's log end when the follower last reported, and the time of that report. */
  leaderEndWhenHeard: number
  heardMs: number
  /** The same at an earlier report, kept until the follower has reached that offset. */
  goalOffset: number
  goalMs: number
}

/** A follower's progress, for metrics and APIs. */
export interface FollowerProgress {
  readonly brokerId: BrokerId
  readonly logEndOffset: number
  readonly caughtUpMs: number
  readonly isFollowing: boolean
}

/**
 * A replica outside the ISR that reaches its `goalOffset` within this time counts as caught up:
 * commits then wait for it, so that it can join. Longer than a round trip between regions, and far
 * shorter than the timeouts of producers.
 */
const joiningLagMsMax = 1000

function newFollower(id: BrokerId, nowMs: number): Follower {
  const unknown = { brokerEpoch: -1, logEndOffset: -1, isFollowing: false, leaderEndWhenHeard: -1 }
  const never = Number.NEGATIVE_INFINITY
  return { id, ...unknown, caughtUpMs: never, heardMs: nowMs, goalOffset: -1, goalMs: never }
}

export class LeaderState {
  readonly leaderEpoch: number
  /** The log's end at the election. */
  readonly epochStartOffset: number
  readonly #options: LeaderStateOptions
  readonly #isr: IsrState
  readonly #followers = new Map<BrokerId, Follower>()
  #image: PartitionImage
  #logEndOffset: number
  #highWatermark: number

  constructor(options: LeaderStateOptions) {
    const { image, nodeId, nowMs } = options
    assert(image.leader === nodeId, `broker ${nodeId} is not the leader`)
    this.leaderEpoch = image.leaderEpoch
    this.epochStartOffset = options.logEndOffset
    this.#options = options
    this.#image = image
    this.#isr = new IsrState(image)
    this.#logEndOffset = options.logEndOffset
    this.#highWatermark = options.highWatermark
    this.#setReplicas(image, nowMs)
    this.#advance(nowMs)
  }

  get highWatermark(): number {
    return this.#highWatermark
  }

  get logEndOffset(): number {
    return this.#logEndOffset
  }

  /** The ISR committed by the controller. */
  get isr(): readonly BrokerId[] {
    return this.#isr.committed
  }

  get maximalIsr(): readonly BrokerId[] {
    return this.#isr.maximal
  }

  get pendingProposal(): IsrProposal | null {
    return this.#isr.pending
  }

  /**
   * The smallest ISR that can commit records: min.insync.replicas, or the number of replicas if
   * lower. Replicas being added do not count, or writes would stop until they caught up; but they
   * do count while replicas outside the ISR are eligible leaders.
   */
  get isrSizeMin(): number {
    const { replicas, addingReplicas, elr } = this.#image
    const countsAll = elr.length > 0 || addingReplicas.length === 0
    const counted = countsAll ? replicas : replicas.filter((id) => !addingReplicas.includes(id))
    return Math.min(this.#options.minInsyncReplicas(), Math.max(1, this.#nodesAmong(counted)))
  }

  /** Two replicas on one node fail together, so they count as one. */
  get isrSize(): number {
    return this.#nodesAmong(this.#isr.committed)
  }

  /** Each append asks, and replicas share a node only while one moves within it. */
  #nodesAmong(replicas: readonly BrokerId[]): number {
    const { addingReplicas, removingReplicas } = this.#image
    const isSettled = addingReplicas.length === 0 && removingReplicas.length === 0
    return isSettled ? replicas.length : this.#options.brokers.nodesAmong(replicas)
  }

  get isUnderMinIsr(): boolean {
    return this.isrSize < this.isrSizeMin
  }

  /** Whether all records that the log had at the election are committed. */
  get isCaughtUp(): boolean {
    return this.#highWatermark >= this.epochStartOffset
  }

  /** Whether each member of the ISR has the log up to this offset, which is committed if it can be. */
  isReplicated(endOffset: number): boolean {
    if (!this.isUnderMinIsr) return this.#highWatermark >= endOffset
    return this.isr.every((id) => (this.#followers.get(id)?.logEndOffset ?? endOffset) >= endOffset)
  }

  *followers(): Generator<FollowerProgress> {
    for (const { id, logEndOffset, caughtUpMs, isFollowing } of this.#followers.values()) {
      yield { brokerId: id, logEndOffset, caughtUpMs, isFollowing }
    }
  }

  #setReplicas(image: PartitionImage, nowMs: number): void {
    const isrBefore = this.#image === image ? [] : this.#image.isr
    this.#image = image
    for (const id of this.#followers.keys()) {
      if (!image.replicas.includes(id)) this.#followers.delete(id)
    }
    for (const id of image.replicas) {
      if (id === this.#options.nodeId) continue
      const follower = this.#followers.get(id) ?? newFollower(id, nowMs)
      this.#followers.set(id, follower)
      // A new ISR member has the full lag time to report; other replicas must catch up first.
      if (image.isr.includes(id) && !isrBefore.includes(id)) follower.caughtUpMs = nowMs
    }
  }

  /** The leader's log was written up to this offset. True when the high watermark moved. */
  appended(nowMs: number, logEndOffset: number): boolean {
    assert(logEndOffset >= this.#logEndOffset, 'a leader never truncates its log')
    for (const follower of this.#followers.values()) {
      if (follower.logEndOffset === this.#logEndOffset) follower.caughtUpMs = nowMs
    }
    this.#logEndOffset = logEndOffset
    return this.#advance(nowMs)
  }

  /**
   * A replica follows in this leader epoch from `logEndOffset`; follow-check.ts has found that its
   * log does not diverge. True when the high watermark moved.
   */
  followed(nowMs: number, member: IsrMember, logEndOffset: number): boolean {
    const follower = this.#followers.get(member.brokerId)
    if (follower === undefined) return false
    follower.brokerEpoch = member.brokerEpoch
    follower.isFollowing = true
    return this.#heard(nowMs, follower, logEndOffset)
  }

  /** The follower has written up to this offset. True when the high watermark moved. */
  progressed(nowMs: number, brokerId: BrokerId, logEndOffset: number): boolean {
    const follower = this.#followers.get(brokerId)
    if (follower === undefined || !follower.isFollowing) return false
    return this.#heard(nowMs, follower, logEndOffset)
  }

  #heard(nowMs: number, follower: Follower, logEndOffset: number): boolean {
    const has = logEndOffset
    if (has >= this.#logEndOffset) follower.caughtUpMs = nowMs
    // Under constant writes a follower never has all records. It suffices that it has all that
    // existed at its previous report.
    else if (has >= follower.leaderEndWhenHeard && follower.leaderEndWhenHeard >= 0) {
      follower.caughtUpMs = Math.max(follower.caughtUpMs, follower.heardMs)
    }
    follower.logEndOffset = logEndOffset
    follower.leaderEndWhenHeard = this.#logEndOffset
    follower.heardMs = nowMs
    this.#checkGoal(nowMs, follower)
    return this.#advance(nowMs)
  }

  /**
   * Records are pushed without waiting for reports. While several writes are on their way, a
   * follower reaches the log end of one report only some reports later.
   */
  #checkGoal(nowMs: number, follower: Follower): void {
    const { id, logEndOffset, goalOffset, goalMs } = follower
    const isMissed = nowMs - goalMs > joiningLagMsMax && !this.#isr.maximal.includes(id)
    if (!isMissed) {
      if (logEndOffset < goalOffset) return
      follower.caughtUpMs = Math.max(follower.caughtUpMs, goalMs)
    }
    follower.goalOffset = this.#logEndOffset
    follower.goalMs = nowMs
  }

  /**
   * The follower's stream broke, or it stopped following. It stays in the ISR until it has lagged
   * for replica.lag.time.max.ms.
   */
  unfollowed(brokerId: BrokerId): void {
    const follower = this.#followers.get(brokerId)
    if (follower !== undefined) follower.isFollowing = false
  }

  /** The follower's log is damaged: it counts as lagging until it follows again. */
  left(brokerId: BrokerId): void {
    const follower = this.#followers.get(brokerId)
    if (follower === undefined) return
    follower.isFollowing = false
    follower.logEndOffset = -1
    follower.caughtUpMs = Number.NEGATIVE_INFINITY
  }

  /** Applies a metadata update in the same leader epoch. True when the high watermark moved. */
  updated(nowMs: number, image: PartitionImage): boolean {
    assert(image.leaderEpoch === this.leaderEpoch, 'another leader epoch needs another state')
    if (this.#isr.updated(image)) this.#setReplicas(image, nowMs)
    return this.#advance(nowMs)
  }

  /** Call after changes of configs, brokers or time. True when the high watermark moved. */
  reconsider(nowMs: number): boolean {
    return this.#advance(nowMs)
  }

  #advance(nowMs: number): boolean {
    if (this.isUnderMinIsr) return false
    let committed = this.#logEndOffset
    for (const follower of this.#followers.values()) {
      if (follower.logEndOffset >= committed) continue
      if (this.#isWaitedFor(nowMs, follower)) committed = follower.logEndOffset
    }
    if (committed <= this.#highWatermark) return false
    this.#highWatermark = committed
    return true
  }

  /**
   * Whether the high watermark waits for this follower: members of the ISR, and replicas about to
   * join it. If it did not wait for those, it would always be ahead of them on a busy partition,
   * and they could never join.
   */
  #isWaitedFor(nowMs: number, follower: Follower): boolean {
    if (this.#isr.maximal.includes(follower.id)) return true
    return this.#mayJoin(follower) && this.#isKeepingUp(nowMs, follower)
  }

  #isKeepingUp(nowMs: number, { logEndOffset, caughtUpMs }: Follower): boolean {
    if (logEndOffset >= this.#logEndOffset) return true
    return nowMs - caughtUpMs <= this.#options.lagTimeMaxMs()
  }

  /**
   * Whether the replica follows, and its broker is active in the epoch in which it followed. The
   * controller lets no fenced, stopping or restarted broker join the ISR (KIP-841, KIP-903).
   */
  #mayJoin({ id, brokerEpoch, isFollowing }: Follower): boolean {
    const { brokers } = this.#options
    return isFollowing && brokers.isActive(id) && brokers.epochOf(id) === brokerEpoch
  }

  /** It has all committed records, and all that the log had at the election. */
  #isInSync({ logEndOffset }: Follower): boolean {
    return logEndOffset >= this.#highWatermark && logEndOffset >= this.epochStartOffset
  }

  /**
   * Whether all other replicas follow this leader, and have received what was sent within
   * `lagMsMax`. Then there is no other leader, because that would be one of them.
   */
  isFollowedByAll(nowMs: number, lagMsMax: number): boolean {
    for (const { isFollowing, logEndOffset, caughtUpMs } of this.#followers.values()) {
      if (!isFollowing) return false
      if (logEndOffset < this.#logEndOffset && nowMs - caughtUpMs > lagMsMax) return false
    }
    return true
  }

  /**
   * The ISR change to send to the controller, new or repeated; null if there is none. Call it after
   * a follower's progress, after metadata updates, and regularly.
   */
  propose(nowMs: number): IsrProposal | null {
    const resent = this.#isr.resend(nowMs)
    if (resent !== null || !this.#isr.mayPropose(nowMs)) return resent
    const { committed } = this.#isr
    const desired = committed.filter((id) => {
      const follower = this.#followers.get(id)
      return follower === undefined || this.#isKeepingUp(nowMs, follower)
    })
    let isNew = desired.length < committed.length || this.#image.recovering
    for (const follower of this.#followers.values()) {
      if (committed.includes(follower.id)) continue
      if (!this.#isInSync(follower) || !this.#mayJoin(follower)) continue
      desired.push(follower.id)
      isNew = true
    }
    if (!isNew) return null
    return this.#isr.propose(
      this.leaderEpoch,
      desired.map((id) => this.#member(id)),
    )
  }

  #member(brokerId: BrokerId): IsrMember {
    const follower = this.#followers.get(brokerId)
    const known = follower?.brokerEpoch ?? -1
    return { brokerId, brokerEpoch: known >= 0 ? known : this.#options.brokers.epochOf(brokerId) }
  }

  /** The controller's response to a proposal. True when the high watermark moved. */
  onResponse(nowMs: number, proposal: IsrProposal, error: KafkaErrorName): boolean {
    this.#isr.onResponse(nowMs, proposal, error)
    return this.#advance(nowMs)
  }
}
