// This broker's counters for share groups; metrics.ts reads them on request.

import { type AcknowledgementBatch, type AckType, ackTypes } from './acknowledgements.ts'
import type { Acquired } from './acquire.ts'
import { countedGroupsMax } from './limits.ts'

export interface GroupCounts {
  expiredLocks: number
  deadLetters: number
  deadLetterWrites: number
  failedDeadLetterWrites: number
}

export class ShareMetrics {
  readonly acknowledgedRecords = new Map<AckType, number>(ackTypes.map((type) => [type, 0]))
  acquiredRecords = 0
  /** In the order of their last changes. */
  readonly groups = new Map<string, GroupCounts>()
  emptyFetches = 0
  loads = 0
  loadMs = 0
  writes = 0
  failedWrites = 0
  writeMs = 0
  /** Longest write since queues/share-partition/metrics.ts last reset this. */
  writeMsMax = 0
  /** Sessions whose connections closed. */
  evictedSessions = 0

  onAcquired({ records }: Acquired): void {
    this.acquiredRecords += records
  }

  onAcknowledged(batches: readonly AcknowledgementBatch[]): void {
    for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
      const each = types.length === 1 ? lastOffset - firstOffset + 1 : 1
      for (const number of types) this.#count(ackTypes[number] ?? 'gap', each)
    }
  }

  #count(type: AckType, records: number): void {
    this.acknowledgedRecords.set(type, (this.acknowledgedRecords.get(type) ?? 0) + records)
  }

  /** Returns the group's counters, to change them. */
  of(groupId: string): GroupCounts {
    const none = { expiredLocks: 0, deadLetters: 0, deadLetterWrites: 0, failedDeadLetterWrites: 0 }
    const counts = this.groups.get(groupId) ?? none
    this.groups.delete(groupId)
    this.groups.set(groupId, counts)
    const [idlest] = this.groups.keys()
    if (this.groups.size > countedGroupsMax && idlest !== undefined) this.groups.delete(idlest)
    return counts
  }

  onWritten(ms: number, isStored: boolean): void {
    this.writes++
    this.writeMs += ms
    this.writeMsMax = Math.max(this.writeMsMax, ms)
    if (!isStored) this.failedWrites++
  }

  onLoaded(ms: number): void {
    this.loads++
    this.loadMs += ms
  }
}
