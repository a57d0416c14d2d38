// This broker's counters for share groups; broker/admin reads them on request.

import { type AcknowledgementBatch, type AckType, ackTypes } from './acknowledgements.ts'
import type { Acquired } from './acquire.ts'

export class ShareMetrics {
  readonly acknowledgedRecords = new Map<AckType, number>(ackTypes.map((type) => [type, 0]))
  acquiredRecords = 0
  expiredLocks = 0
  deadLetters = 0
  failedDeadLetterWrites = 0
  loads = 0
  loadMs = 0
  writes = 0
  failedWrites = 0
  writeMs = 0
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

  onLocksExpired(records: number): void {
    this.expiredLocks += records
  }

  onWritten(ms: number, isStored: boolean): void {
    this.writes++
    this.writeMs += ms
    if (!isStored) this.failedWrites++
  }

  onLoaded(ms: number): void {
    this.loads++
    this.loadMs += ms
  }
}
