// A member of a group of the consumer protocol. Immutable, so that the previous state can be
// restored if a write fails.

import type { MemberProtocol } from '../classic/classic-member.ts'
import { sameProtocols } from '../classic/classic-member.ts'
import { type AssignedPartitions, noPartitions } from './partitions.ts'

/** The index is the number in the records. */
export const memberStates = ['Stable', 'UnrevokedPartitions', 'UnreleasedPartitions'] as const
export type MemberState = (typeof memberStates)[number] | 'Unknown'

/** The metadata of a member that joined by the classic protocol. */
export interface ClassicMetadata {
  readonly sessionTimeoutMs: number
  readonly protocols: readonly MemberProtocol[]
}

export interface ConsumerMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** -1 until the member sends it. */
  readonly rebalanceTimeoutMs: number
  /** Sorted, without duplicates. */
  readonly subscribedTopics: readonly string[]
  /** '' for none. */
  readonly subscribedRegex: string
  readonly serverAssignor: string | null
  /** null for members of the consumer protocol. */
  readonly classic: ClassicMetadata | null
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: MemberState
  readonly assigned: AssignedPartitions
  /** Partitions that the member must give up; no other member gets them until it confirms that. */
  readonly pendingRevocation: AssignedPartitions
}

export function newMember(memberId: string): ConsumerMember {
  return {
    memberId,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    subscribedTopics: [],
    subscribedRegex: '',
    serverAssignor: null,
    classic: null,
    memberEpoch: 0,
    previousMemberEpoch: -1,
    state: 'Stable',
    assigned: noPartitions,
    pendingRevocation: noPartitions,
  }
}

export function sortedTopics(topics: readonly string[]): readonly string[] {
  return [...new Set(topics)].sort()
}

export function regexOf({ subscribedRegex }: ConsumerMember): string | null {
  return subscribedRegex === '' ? null : subscribedRegex
}

export function sameNames(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((name, index) => name === b[index]))
}

function sameClassic(a: ClassicMetadata | null, b: ClassicMetadata | null): boolean {
  if (a === null || b === null) return a === b
  return a.sessionTimeoutMs === b.sessionTimeoutMs && sameProtocols(a.protocols, b.protocols)
}

/** Whether two members have the same metadata; ignores their assignments. */
export function sameSubscription(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    sameNames(a.subscribedTopics, b.subscribedTopics) &&
    a.subscribedRegex === b.subscribedRegex &&
    a.serverAssignor === b.serverAssignor &&
    sameClassic(a.classic, b.classic)
  )
}

export function isReconciled(member: ConsumerMember, assignmentEpoch: number): boolean {
  return member.state === 'Stable' && member.memberEpoch === assignmentEpoch
}
