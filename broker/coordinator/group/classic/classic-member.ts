// A member of a classic group: its metadata, its assignment, and its waiting requests. Only
// ClassicGroup may change `protocols` and `awaitingJoin`, because it keeps counts of them.

import { protocolOverheadBytes } from '../limits.ts'
import type { JoinGroupResponse, SyncGroupResponse } from '../messages.ts'
import type { Token } from '../token.ts'

export interface MemberProtocol {
  readonly name: string
  readonly metadata: Buffer
}

/** Value of a deadline that is not set. */
export const noDeadline = Number.POSITIVE_INFINITY

export interface ClassicMember {
  readonly memberId: string
  /** group.instance.id of a static member (KIP-345). */
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  rebalanceTimeoutMs: number
  sessionTimeoutMs: number
  protocols: readonly MemberProtocol[]
  assignment: Buffer
  /**
   * True until its first JoinGroup is answered. The client may not know its member id yet, and
   * cannot send heartbeats.
   */
  isNew: boolean
  /**
   * Whether the client got this member id before it joined (KIP-394), so that it can rejoin with
   * it.
   */
  readonly knowsItsId: boolean
  awaitingJoin: Token<JoinGroupResponse> | null
  awaitingSync: Token<SyncGroupResponse> | null
  /** Monotonic time at which the member is considered dead without another sign of life. */
  deadlineMs: number
}

export const noAssignment = Buffer.alloc(0)

export function sameProtocols(a: readonly MemberProtocol[], b: readonly MemberProtocol[]): boolean {
  return (
    a.length === b.length &&
    a.every((protocol, index) => {
      const other = b[index]
      return (
        other !== undefined &&
        protocol.name === other.name &&
        protocol.metadata.equals(other.metadata)
      )
    })
  )
}

export function metadataFor(member: ClassicMember, protocolName: string | null): Buffer {
  return (
    member.protocols.find((protocol) => protocol.name === protocolName)?.metadata ?? noAssignment
  )
}

/** Copies the protocols, so that they do not keep the request's buffer in memory. */
export function keptProtocols(protocols: readonly MemberProtocol[]): readonly MemberProtocol[] {
  return protocols.map(({ name, metadata }) => ({ name, metadata: Buffer.from(metadata) }))
}

/** Approximate memory that a member's protocols use. */
export function protocolsBytes(protocols: readonly MemberProtocol[]): number {
  let bytes = protocols.length * protocolOverheadBytes
  for (const { name, metadata } of protocols) bytes += name.length + metadata.length
  return bytes
}
