// The share sessions of a broker (KIP-932): the partitions that each group member fetches here, and
// the epoch that its next request must have. Pure. A session lives at most as long as its
// connection; the caller that closes one must release its acquired records.

import { PartitionMap } from './partition-map.ts'

export interface ShareSession {
  readonly groupId: string
  readonly memberId: string
  /** The id under which it acquires records. */
  readonly owner: number
  /** Identifies its connection. */
  readonly connection: object
  readonly epoch: number
  readonly partitions: Pick<PartitionMap<SessionPartition>, 'size' | 'values'>
  readonly rotation: Rotation
}

export interface Rotation {
  /** The position of the partition that the next fetch tries first, modulo their number. */
  next: number
}

export interface SessionPartition {
  readonly topicId: string
  readonly index: number
  /** Whether the member's last response for this partition had no error. */
  isKnown: boolean
}

interface Entry extends ShareSession {
  epoch: number
  readonly partitions: PartitionMap<SessionPartition>
}

export type ShareSessionError =
  'INVALID_SHARE_SESSION_EPOCH' | 'SHARE_SESSION_LIMIT_REACHED' | 'SHARE_SESSION_NOT_FOUND'

export interface ShareSessionsOptions {
  /** group.share.max.share.sessions */
  readonly sessionsMax: () => number
  /** Limit for all sessions together. */
  readonly partitionsMax: number
}

export const firstEpoch = 0
export const lastEpoch = -1
const epochMax = 0x7fff_ffff

export class ShareSessions {
  readonly #options: ShareSessionsOptions
  readonly #groups = new Map<string, Map<string, Entry>>()
  #count = 0
  #partitionCount = 0
  #owners = 0

  constructor(options: ShareSessionsOptions) {
    this.#options = options
  }

  get count(): number {
    return this.#count
  }

  get partitionCount(): number {
    return this.#partitionCount
  }

  *all(): Generator<ShareSession, void> {
    for (const members of this.#groups.values()) yield* members.values()
  }

  find(groupId: string, memberId: string): ShareSession | undefined {
    return this.#groups.get(groupId)?.get(memberId)
  }

  /** Whether the group has a session on this broker. */
  has(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  /**
   * Opens a session; returns null at the session limit. `owner` is that of the replaced session if
   * the member keeps its acquired records, otherwise null.
   */
  open(
    { groupId, memberId }: Pick<ShareSession, 'groupId' | 'memberId'>,
    connection: object,
    owner: number | null,
  ): ShareSession | null {
    if (this.#count >= this.#options.sessionsMax()) return null
    const partitions = new PartitionMap<SessionPartition>()
    const members = this.#groups.get(groupId) ?? new Map<string, Entry>()
    if (members.size === 0) this.#groups.set(groupId, members)
    const session = { groupId, memberId, connection, epoch: 1, partitions }
    const id = owner ?? ++this.#owners
    // Members start at different partitions: each is read for one member at a time.
    const entry = { ...session, owner: id, rotation: { next: id } }
    members.set(memberId, entry)
    this.#count++
    return entry
  }

  /** Returns the session of a request and advances its epoch, or returns the error. */
  resume(groupId: string, memberId: string, epoch: number): ShareSession | ShareSessionError {
    const entry = this.#groups.get(groupId)?.get(memberId)
    if (entry === undefined) return 'SHARE_SESSION_NOT_FOUND'
    if (epoch === lastEpoch) return entry
    if (entry.epoch !== epoch) return 'INVALID_SHARE_SESSION_EPOCH'
    entry.epoch = epoch === epochMax ? 1 : epoch + 1
    return entry
  }

  /** Returns false if the limit of partitions is reached. */
  addPartition(session: ShareSession, topicId: string, index: number): boolean {
    const partitions = this.#entryOf(session)?.partitions
    if (partitions === undefined || partitions.get(topicId, index) !== undefined) return true
    if (this.#partitionCount >= this.#options.partitionsMax) return false
    partitions.set(topicId, index, { topicId, index, isKnown: false })
    this.#partitionCount++
    return true
  }

  /** Stops fetching the partition; the member keeps the records that it has acquired there. */
  removePartition(session: ShareSession, topicId: string, index: number): void {
    const partitions = this.#entryOf(session)?.partitions
    if (partitions?.delete(topicId, index) === true) this.#partitionCount--
  }

  isOpen(session: ShareSession): boolean {
    return this.#entryOf(session) !== undefined
  }

  /** Returns false if the session was already closed. */
  close(session: ShareSession): boolean {
    const entry = this.#entryOf(session)
    const members = this.#groups.get(session.groupId)
    if (entry === undefined || members === undefined) return false
    members.delete(session.memberId)
    if (members.size === 0) this.#groups.delete(session.groupId)
    this.#count--
    this.#partitionCount -= entry.partitions.size
    return true
  }

  #entryOf(session: ShareSession): Entry | undefined {
    const entry = this.#groups.get(session.groupId)?.get(session.memberId)
    return entry === session ? entry : undefined
  }
}
