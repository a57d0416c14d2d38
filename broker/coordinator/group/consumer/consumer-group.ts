// A group of the consumer protocol (KIP-848): the contents of its records, and counts derived from
// them. Only apply.ts changes these; fields that are not stored, such as deadlines, are set by the
// code that handles requests and timeouts.

import { noDeadline } from '../classic/classic-member.ts'
import type { MemberDeadlines } from '../member-deadlines.ts'
import { type ConsumerMember, isReconciled, regexOf } from './consumer-member.ts'
import type { AssignedPartitions, Partitions } from './partitions.ts'

export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable'

/** The topics that a pattern matched when it was last resolved. */
export interface ResolvedRegex {
  readonly topics: ReadonlySet<string>
  /** The TopicsView.version of the topics that the pattern was matched against. */
  readonly version: number
  readonly timestampMs: number
}

interface Subscribers {
  /** Number of members that subscribe to the topic by name. */
  readonly byName: number
  /** Number of patterns that match it. */
  readonly byRegex: number
}

const noSubscribers: Subscribers = { byName: 0, byRegex: 0 }

export class ConsumerGroup {
  readonly type = 'consumer'
  readonly groupId: string
  groupEpoch = 0
  metadataHash = 0n
  assignmentEpoch = 0
  assignmentTimestampMs = 0
  readonly members = new Map<string, ConsumerMember>()
  readonly targets = new Map<string, Partitions>()
  readonly regexes = new Map<string, ResolvedRegex>()
  /** Whether the group has a record of type 4, which Kafka wrote before 4.1. */
  hasPartitionMetadata = false
  /** Member ids by group.instance.id. */
  readonly staticMembers = new Map<string, string>()
  readonly deadlines = new Map<string, MemberDeadlines>()
  /** The write that deletes the group, while it is in progress; most requests wait for it. */
  deletionWriteId: number | null = null
  /** When the group's timer fires. */
  timerAtMs = noDeadline
  /** The TopicsView.version for which metadataHash was last checked. */
  topicsVersion = -1
  /** Whether the group's patterns are being matched against the topics (see regex.ts). */
  resolvingRegexes = false
  #classicCount = 0
  readonly #classicProtocols = new Map<string, number>()
  readonly #assignors = new Map<string, number>()
  readonly #regexMembers = new Map<string, number>()
  readonly #subscribers = new Map<string, Subscribers>()
  /**
   * Above one only in compacted records, and if members of a classic group shared the partition
   * before its upgrade.
   */
  readonly #ownerCounts = new Map<string, Map<number, number>>()

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get state(): ConsumerGroupState {
    if (this.members.size === 0) return 'Empty'
    if (this.groupEpoch > this.assignmentEpoch) return 'Assigning'
    for (const member of this.members.values()) {
      if (!isReconciled(member, this.assignmentEpoch)) return 'Reconciling'
    }
    return 'Stable'
  }

  get classicCount(): number {
    return this.#classicCount
  }

  /** Number of members of the classic protocol that support each of its protocols. */
  get classicProtocols(): ReadonlyMap<string, number> {
    return this.#classicProtocols
  }

  /** Number of members that subscribe to each pattern. */
  get regexMembers(): ReadonlyMap<string, number> {
    return this.#regexMembers
  }

  /** Topics that a member subscribes to by name or pattern. */
  get subscribedTopics(): Iterable<string> {
    return this.#subscribers.keys()
  }

  isSubscribedTo(topic: string): boolean {
    return this.#subscribers.has(topic)
  }

  /** True if all members have the same subscription, as far as that can be checked quickly. */
  get isHomogeneous(): boolean {
    const subscribers = [...this.#subscribers.values()]
    const [first] = this.#regexMembers.values()
    if (first === undefined) return subscribers.every((s) => s.byName === this.members.size)
    if (first !== this.members.size) return false
    return subscribers.every(({ byName, byRegex }) => byRegex === 1 && byName === 0)
  }

  /** The assignor that most members request. */
  get preferredAssignor(): string | null {
    let preferred: string | null = null
    let most = 0
    for (const [name, count] of this.#assignors) {
      if (count < most) continue
      preferred = name
      most = count
    }
    return preferred
  }

  /** The current member id for a request: a static member may rejoin with a new one. */
  effectiveMemberId(memberId: string, instanceId: string | null): string {
    return instanceId === null ? memberId : (this.staticMember(instanceId)?.memberId ?? memberId)
  }

  staticMember(instanceId: string): ConsumerMember | undefined {
    const memberId = this.staticMembers.get(instanceId)
    return memberId === undefined ? undefined : this.members.get(memberId)
  }

  /** The number of members that have the partition, also while they are giving it up. */
  ownerCount(topicId: string, partition: number): number {
    return this.#ownerCounts.get(topicId)?.get(partition) ?? 0
  }

  target(memberId: string): Partitions | undefined {
    return this.targets.get(memberId)
  }

  setMember(member: ConsumerMember): void {
    this.removeMember(member.memberId)
    this.members.set(member.memberId, member)
    if (member.instanceId !== null) this.staticMembers.set(member.instanceId, member.memberId)
    this.#count(member, 1)
  }

  removeMember(memberId: string): void {
    const member = this.members.get(memberId)
    if (member === undefined) return
    this.members.delete(memberId)
    const { instanceId } = member
    // The instance may already belong to another member id.
    if (instanceId !== null && this.staticMembers.get(instanceId) === memberId) {
      this.staticMembers.delete(instanceId)
    }
    this.#count(member, -1)
  }

  setRegex(regex: string, resolved: ResolvedRegex | null): void {
    for (const topic of this.regexes.get(regex)?.topics ?? []) this.#subscribe(topic, 'byRegex', -1)
    if (resolved === null) this.regexes.delete(regex)
    else this.regexes.set(regex, resolved)
    for (const topic of resolved?.topics ?? []) this.#subscribe(topic, 'byRegex', 1)
  }

  #count(member: ConsumerMember, change: 1 | -1): void {
    for (const topic of member.subscribedTopics) this.#subscribe(topic, 'byName', change)
    this.#countOwner(member.assigned, change)
    this.#countOwner(member.pendingRevocation, change)
    const regex = regexOf(member)
    if (regex !== null) add(this.#regexMembers, regex, change)
    if (member.serverAssignor !== null) add(this.#assignors, member.serverAssignor, change)
    if (member.classic === null) return
    this.#classicCount += change
    for (const name of new Set(member.classic.protocols.map((protocol) => protocol.name))) {
      add(this.#classicProtocols, name, change)
    }
  }

  #subscribe(topic: string, how: 'byName' | 'byRegex', change: 1 | -1): void {
    const before = this.#subscribers.get(topic) ?? noSubscribers
    const after = { ...before, [how]: before[how] + change }
    if (after.byName === 0 && after.byRegex === 0) this.#subscribers.delete(topic)
    else this.#subscribers.set(topic, after)
  }

  #countOwner(partitions: AssignedPartitions, change: 1 | -1): void {
    for (const [topicId, indexes] of partitions) {
      const counts = this.#ownerCounts.get(topicId) ?? new Map<number, number>()
      for (const index of indexes.keys()) add(counts, index, change)
      if (counts.size === 0) this.#ownerCounts.delete(topicId)
      else this.#ownerCounts.set(topicId, counts)
    }
  }
}

function add<Key>(counts: Map<Key, number>, name: Key, change: number): void {
  const count = (counts.get(name) ?? 0) + change
  if (count === 0) counts.delete(name)
  else counts.set(name, count)
}
