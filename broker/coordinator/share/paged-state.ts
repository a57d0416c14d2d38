// The state of one share partition in its coordinator's memory, and how a write changes it. Pure.

import { type BatchPages, mergePages } from './batch-pages.ts'
import type { StoredState } from './events.ts'
import type { Update } from './state-records.ts'

/** A state with more batches gets a snapshot less often: one update later for each few more. */
const smallStateBatchesMax = 20_000
const batchesPerUpdate = 10

export interface PagedState extends Omit<StoredState, 'batches'> {
  readonly pages: BatchPages
}

/** A leader epoch, start offset or mark of -1 means unchanged. */
export type Change = Omit<Update, 'snapshotEpoch'>

export function changed(known: PagedState, change: Change): PagedState {
  // Neither start offset nor mark decreases: a lower one comes from a late write.
  const startOffset = Math.max(known.startOffset, change.startOffset)
  const { deliveryMark = -1 } = change
  const { recentDeliveries } = change.recentDeliveries?.length ? change : known
  const holders = change.holders ?? known.holders
  return {
    ...(holders && { holders }),
    ...(recentDeliveries && { recentDeliveries }),
    stateEpoch: known.stateEpoch,
    leaderEpoch: change.leaderEpoch === -1 ? known.leaderEpoch : change.leaderEpoch,
    startOffset,
    deliveryCompleteCount: change.deliveryCompleteCount,
    deliveryMark: deliveryMark === 0 ? -1 : Math.max(known.deliveryMark ?? -1, deliveryMark),
    pages: mergePages(known.pages, change.batches, startOffset),
  }
}

export function stateOf(known: PagedState, { withBatches = false } = {}): StoredState {
  const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, deliveryMark = -1 } = known
  const batches = withBatches ? known.pages.flat() : []
  const state = { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, batches }
  const recentDeliveries = withBatches ? known.recentDeliveries : undefined
  if (recentDeliveries !== undefined) Object.assign(state, { recentDeliveries })
  if (withBatches && known.holders) Object.assign(state, { holders: known.holders })
  return deliveryMark > 0 ? { ...state, deliveryMark } : state
}

/** How many updates later than usual a large state gets its next snapshot. */
export function extraUpdates({ pages }: PagedState): number {
  const batches = pages.reduce((sum, { length }) => sum + length, 0)
  return Math.max(0, batches - smallStateBatchesMax) / batchesPerUpdate
}
