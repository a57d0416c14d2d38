// The storage of a voter's driver. Persists and complete snapshots are durable when their method
// returns; deletions and the work of `idle` need not be. Calls that change the log never overlap.
// After an error other than a full disk (`isDiskFull`) the disk's contents are unknown, so the
// voter must stop.

import type { Persist } from '../core/effects.ts'
import type { RestoredState, SnapshotDescriptor } from '../core/types.ts'
import type { SnapshotPoint } from './storage/snapshot-files.ts'

export type StoredState = Omit<RestoredState, 'bootstrap'>

/** The recovered state; `damage` describes damaged files, for a log line. */
export interface OpenedStorage {
  readonly state: StoredState
  readonly damage: string | null
}

export interface RaftStorage {
  open(): Promise<OpenedStorage>
  /** Carries out the persists in order, with one sync for all where possible. */
  persist(persists: readonly Persist[]): Promise<void>
  /** Called when no persist is waiting: time for deferred work. */
  idle(): Promise<void>
  compact(throughIndex: number): Promise<void>
  writeSnapshot(
    point: SnapshotPoint,
    chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
  ): Promise<SnapshotDescriptor>
  /** Null when that snapshot is no longer stored. */
  readSnapshot(
    snapshot: SnapshotDescriptor,
    position: number,
    maxBytes: number,
  ): Promise<Buffer | null>
  snapshotChunks(snapshot: SnapshotDescriptor): AsyncIterable<Buffer>
  receiveSnapshot(
    snapshot: SnapshotDescriptor,
    position: number,
    bytes: Buffer,
    last: boolean,
  ): Promise<{ readonly receivedBytes: number; readonly intact: boolean }>
  discardReceived(): Promise<void>
  /** Deletes snapshots that are neither the newest nor in use. */
  pruneSnapshots(inUse: readonly SnapshotDescriptor[]): Promise<void>
  close(): Promise<void>
}
