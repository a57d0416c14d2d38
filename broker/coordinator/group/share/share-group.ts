// A share group (KIP-932): its members and targets, and which share partitions have a state at the
// share coordinator. Only apply.ts changes these; fields that are not stored, such as deadlines,
// are set by the code that handles requests and timeouts.

import { noDeadline } from '../classic/classic-member.ts'
import { noPartitions, type Partitions } from '../consumer/partitions.ts'
import type { MemberDeadlines } from '../member-deadlines.ts'
import type { ShareMember } from './share-member.ts'

export interface StateTopic {
  readonly name: string
  readonly partitions: ReadonlySet<number>
}

/** The share partitions with stored state, by topic id. Immutable. */
export interface StatePartitions {
  /** States that were requested and may not exist yet. */
  readonly initializing: ReadonlyMap<string, StateTopic>
  /** Only these share partitions can be assigned. */
  readonly initialized: ReadonlyMap<string, StateTopic>
  /** Names of topics whose state is being deleted. */
  readonly deleting: ReadonlyMap<string, string>
  /** How many partitions each topic had when the group began to use it; 0 if it did not exist. */
  readonly firstCounts: ReadonlyMap<string, number>
}

export const noState: StatePartitions = {
  initializing: new Map(),
  initialized: new Map(),
  deleting: new Map(),
  firstCounts: new Map(),
}

/** The last request for the state of a partition; responses to earlier ones are ignored. */
interface StateRequest {
  readonly atMs: number
  readonly stateEpoch: number
}

export class ShareGroup {
  readonly type = 'share'
  readonly groupId: string
  groupEpoch = 0
  metadataHash = 0n
  assignmentEpoch = 0
  assignmentTimestampMs = 0
  readonly members = new Map<string, ShareMember>()
  readonly targets = new Map<string, Partitions>()
  statePartitions = noState
  readonly deadlines = new Map<string, MemberDeadlines>()
  /** By topic id: partitions whose state was requested; empty after loading. */
  readonly requested = new Map<string, Map<number, StateRequest>>()
  /** Subscribed topics that were seen not to exist; empty after loading. */
  readonly awaitedTopics = new Set<string>()
  /** The last request for a state failed, so members use the normal heartbeat interval. */
  hasFailedState = false
  /** The states of the group's partitions are being deleted, and then the group. */
  isBeingDeleted = false
  /** The write that deletes the group, while it is in progress; most requests wait for it. */
  deletionWriteId: number | null = null
  /** When the group's timer fires. */
  timerAtMs = noDeadline
  /** The TopicsView.version for which metadataHash was last checked. */
  topicsVersion = -1
  readonly #subscribers = new Map<string, number>()

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get state(): 'Empty' | 'Stable' {
    return this.members.size === 0 ? 'Empty' : 'Stable'
  }

  get subscribedTopics(): Iterable<string> {
    return this.#subscribers.keys()
  }

  isSubscribedTo(topic: string): boolean {
    return this.#subscribers.has(topic)
  }

  target(memberId: string): Partitions {
    return this.targets.get(memberId) ?? noPartitions
  }

  setMember(member: ShareMember): void {
    // Counted first, so that a topic which the member keeps is never without a subscriber.
    for (const topic of member.subscribedTopics) this.#count(topic, 1)
    this.removeMember(member.memberId)
    this.members.set(member.memberId, member)
  }

  removeMember(memberId: string): void {
    const member = this.members.get(memberId)
    if (member === undefined) return
    this.members.delete(memberId)
    for (const topic of member.subscribedTopics) this.#count(topic, -1)
  }

  #count(topic: string, change: 1 | -1): void {
    const count = (this.#subscribers.get(topic) ?? 0) + change
    this.#subscribers.set(topic, count)
    if (count > 0) return
    this.#subscribers.delete(topic)
    this.awaitedTopics.delete(topic)
  }
}
