// A classic consumer group: its members, and the counts that decide whether a rebalance can
// continue. Time, records and responses are handled by join.ts, sync.ts and the other files here.

import { assert } from '../../../runtime/assert.ts'
import type { JoinGroupResponse } from '../messages.ts'
import type { Token } from '../token.ts'
import { type ClassicMember, type MemberProtocol, noDeadline } from './classic-member.ts'
import { subscribedTopics } from './subscription.ts'

/** A deleted group is Dead for clients, but no longer exists here. */
export type ClassicGroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable'

/** For each state, the states that it can follow. */
const previousStates: Record<ClassicGroupState, readonly ClassicGroupState[]> = {
  Empty: ['PreparingRebalance'],
  PreparingRebalance: ['Stable', 'CompletingRebalance', 'Empty'],
  CompletingRebalance: ['PreparingRebalance'],
  Stable: ['CompletingRebalance'],
}

/** What a rebalance waits for before members are answered. */
export type JoinPhase =
  /**
   * The first rebalance of an empty group: waits as long as members keep joining, but `remainingMs`
   * at most.
   */
  | { type: 'initial'; deadlineMs: number; delayMs: number; remainingMs: number }
  | { type: 'rejoin'; deadlineMs: number }

export const consumerProtocolType = 'consumer'

export class ClassicGroup {
  readonly type = 'classic'
  readonly groupId: string
  state: ClassicGroupState = 'Empty'
  previousState: ClassicGroupState = 'Empty'
  /** Wall-clock time of the last change of state; null if an old record does not have it. */
  stateTimestampMs: number | null
  generationId = 0
  /** The generation in the record that the group was loaded from; null if it was not loaded. */
  loadedGenerationId: number | null = null
  protocolType: string | null = null
  protocolName: string | null = null
  /**
   * Of the last generation with members. Kafka and format 9 store none for an empty group, so it is
   * null, too, if they were the last to write the group.
   */
  lastProtocolName: string | null = null
  leaderId: string | null = null
  /**
   * The group was converted from a consumer group (consumer/downgrade.ts) and is stable, but its
   * members lack their assignments until it rebalances. Its record has no field for the state, so
   * this is stored as members without a leader.
   */
  needsRebalance = false
  readonly members = new Map<string, ClassicMember>()
  /** Member ids by group.instance.id. */
  readonly staticMembers = new Map<string, string>()
  /**
   * Member ids that were assigned with MEMBER_ID_REQUIRED (KIP-394) and not used yet, with their
   * expiry times.
   */
  readonly pendingMembers = new Map<string, number>()
  /** Members of this generation that have not sent SyncGroup yet. */
  readonly pendingSync = new Set<string>()
  syncDeadlineMs = noDeadline
  joinPhase: JoinPhase | null = null
  /** The generation whose assignment is being written. */
  assignmentInFlight: number | null = null
  newMemberAdded = false
  /**
   * Subscribed topics of this generation; null if unknown, because of another protocol type or
   * unreadable metadata.
   */
  subscribedTopics: ReadonlySet<string> | null = null
  /** Whether `__consumer_offsets` has a record of this group, or one is being written. */
  persisted = false
  /** The write that deletes the group, while it is in progress; requests wait for it. */
  deletionWriteId: number | null = null
  /** When the group's timer fires. */
  timerAtMs = noDeadline
  #awaitingJoinCount = 0
  readonly #protocolCounts = new Map<string, number>()

  constructor(groupId: string, wallMs: number | null) {
    this.groupId = groupId
    this.stateTimestampMs = wallMs
  }

  get awaitingJoinCount(): number {
    return this.#awaitingJoinCount
  }

  get allMembersJoined(): boolean {
    return this.members.size === this.#awaitingJoinCount && this.pendingMembers.size === 0
  }

  /** The maximum of the members' timeouts. */
  get rebalanceTimeoutMs(): number {
    let timeoutMs = 0
    for (const member of this.members.values()) {
      timeoutMs = Math.max(timeoutMs, member.rebalanceTimeoutMs)
    }
    return timeoutMs
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === consumerProtocolType
  }

  /**
   * A group of protocol type `consumer` with unknown subscriptions counts as subscribed to all
   * topics, so that no offsets are removed. A group of another type is subscribed to none.
   */
  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopics?.has(topic) ?? this.usesConsumerProtocol
  }

  transitionTo(state: ClassicGroupState, wallMs: number): void {
    assert(previousStates[state].includes(this.state), `${this.state} to ${state}`)
    this.previousState = this.state
    this.state = state
    this.stateTimestampMs = wallMs
  }

  add(member: ClassicMember): void {
    assert(!this.members.has(member.memberId), 'a member is added once')
    if (member.groupInstanceId !== null) {
      assert(!this.staticMembers.has(member.groupInstanceId), 'a static member is replaced')
      this.staticMembers.set(member.groupInstanceId, member.memberId)
    }
    this.leaderId ??= member.memberId
    this.members.set(member.memberId, member)
    this.#countProtocols(member.protocols, 1)
    if (member.awaitingJoin !== null) this.#awaitingJoinCount++
    this.pendingMembers.delete(member.memberId)
  }

  remove(memberId: string): void {
    const member = this.members.get(memberId)
    this.pendingMembers.delete(memberId)
    this.pendingSync.delete(memberId)
    if (member === undefined) return
    assert(member.awaitingJoin === null, 'a member leaves with its JoinGroup answered')
    this.members.delete(memberId)
    this.#countProtocols(member.protocols, -1)
    if (member.groupInstanceId !== null) this.staticMembers.delete(member.groupInstanceId)
    if (this.leaderId === memberId) this.leaderId = this.members.keys().next().value ?? null
  }

  /** Replaces a member by a new one with the same instance id, also as leader. */
  replace(old: ClassicMember, replacement: ClassicMember): void {
    assert(old.groupInstanceId !== null, 'only static members are replaced')
    assert(old.groupInstanceId === replacement.groupInstanceId, 'the instance stays the same')
    assert(replacement.awaitingJoin === null, 'the replacement is not counted as waiting')
    const wasLeader = this.leaderId === old.memberId
    this.remove(old.memberId)
    this.add(replacement)
    if (wasLeader) this.leaderId = replacement.memberId
  }

  setProtocols(member: ClassicMember, protocols: readonly MemberProtocol[]): void {
    this.#countProtocols(member.protocols, -1)
    member.protocols = protocols
    this.#countProtocols(protocols, 1)
  }

  /**
   * Sets or clears the JoinGroup that the member waits for. Returns the previous one, which is not
   * answered yet.
   */
  setAwaitingJoin(
    member: ClassicMember,
    token: Token<JoinGroupResponse> | null,
  ): Token<JoinGroupResponse> | null {
    const before = member.awaitingJoin
    member.awaitingJoin = token
    this.#awaitingJoinCount += (token === null ? 0 : 1) - (before === null ? 0 : 1)
    return before
  }

  #countProtocols(protocols: readonly MemberProtocol[], change: 1 | -1): void {
    // Count repeated names once.
    for (const name of new Set(protocols.map((protocol) => protocol.name))) {
      const count = (this.#protocolCounts.get(name) ?? 0) + change
      if (count === 0) this.#protocolCounts.delete(name)
      else this.#protocolCounts.set(name, count)
    }
  }

  /**
   * Whether all members would still have a protocol in common if this member had these. Ignores the
   * protocols of a static member's previous process.
   */
  supportsProtocols(
    protocolType: string,
    protocols: readonly MemberProtocol[],
    former?: ClassicMember,
  ): boolean {
    if (this.state === 'Empty') return protocolType !== '' && protocols.length > 0
    const others = this.members.size - (former === undefined ? 0 : 1)
    const formerNames = new Set(former?.protocols.map(({ name }) => name))
    return (
      protocolType === this.protocolType &&
      protocols.some(({ name }) => {
        const count = this.#protocolCounts.get(name) ?? 0
        return count - (formerNames.has(name) ? 1 : 0) === others
      })
    )
  }

  /** The member of a request; a static member may rejoin without its member id. */
  memberOfRequest(memberId: string, groupInstanceId: string | null): ClassicMember | undefined {
    if (memberId !== '' || groupInstanceId === null) return this.members.get(memberId)
    return this.members.get(this.staticMembers.get(groupInstanceId) ?? '')
  }

  /** The common protocol with the most votes; each member votes for its first one. */
  selectProtocol(): string {
    const votes = new Map<string, number>()
    for (const member of this.members.values()) {
      const vote = member.protocols.find(
        ({ name }) => this.#protocolCounts.get(name) === this.members.size,
      )
      assert(vote !== undefined, 'every member supports a common protocol')
      votes.set(vote.name, (votes.get(vote.name) ?? 0) + 1)
    }
    let selected = ''
    let most = 0
    for (const [name, count] of votes) {
      if (count <= most) continue
      selected = name
      most = count
    }
    return selected
  }

  /**
   * Keeps the leader if it has joined, otherwise chooses a member that has. False if there is none.
   */
  electJoinedLeader(): boolean {
    if (this.leaderId === null) return false
    const leader = this.members.get(this.leaderId)
    assert(leader !== undefined, 'the leader is a member')
    if (leader.awaitingJoin !== null) return true
    for (const member of this.members.values()) {
      if (member.awaitingJoin === null) continue
      this.leaderId = member.memberId
      return true
    }
    return false
  }

  /** Call this when the members or the protocol of a generation are final. */
  updateSubscribedTopics(): void {
    this.subscribedTopics = this.usesConsumerProtocol
      ? subscribedTopics(this.members.values(), this.protocolName)
      : null
  }
}
