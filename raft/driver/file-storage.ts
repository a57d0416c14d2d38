// RaftStorage in a directory: the hard state, the log's segments and snapshots. Combines what they
// recover at start; each kind of file has its own module under storage/.

import { assert } from '../core/assert.ts'
import type { Persist } from '../core/effects.ts'
import type { Entry, LogPosition, SnapshotDescriptor } from '../core/types.ts'
import type { RaftDirectory } from './directory.ts'
import { isDiskFull } from './errors.ts'
import { FileLog } from './storage/file-log.ts'
import { HardStateFile } from './storage/hard-state-file.ts'
import type { RecoveredLog } from './storage/log-recovery.ts'
import { SnapshotFiles, type SnapshotPoint } from './storage/snapshot-files.ts'
import { damagedSuffix, StorageDamagedError, temporarySuffix } from './storage/whole-file.ts'
import type { RaftStorage, StoredState } from './storage.ts'

export interface FileStorageOptions {
  /** A new segment starts at this size; compaction removes whole segments. */
  readonly segmentBytesMax: number
}

export class FileStorage implements RaftStorage {
  readonly #directory: RaftDirectory
  readonly #hardState: HardStateFile
  readonly #log: FileLog
  readonly #snapshots: SnapshotFiles
  /**
   * File name of a damaged snapshot that must stay until the voter has persisted that it lost data.
   */
  #damagedSnapshot: string | null = null

  constructor(directory: RaftDirectory, options: FileStorageOptions) {
    this.#directory = directory
    this.#hardState = new HardStateFile(directory)
    this.#log = new FileLog(directory, options.segmentBytesMax)
    this.#snapshots = new SnapshotFiles(directory)
  }

  async open(): Promise<{ state: StoredState; damage: string | null }> {
    const names = await this.#directory.list()
    // A crash may have come between a renaming and its sync; make it durable before the files that
    // it replaced are removed.
    await this.#directory.syncDirectory()
    for (const name of names) {
      if (name.endsWith(temporarySuffix)) await this.#directory.remove(name)
    }
    const hardState = await this.#hardState.open(names)
    const damagedSnapshot = await this.#snapshots.open(names)
    const snapshot = this.#snapshots.newest
    const log = await this.#log.open(names)
    if (hardState === null && (snapshot !== null || log.entries.length > 0)) {
      throw new StorageDamagedError('there is a log, but the term and vote of its voter are gone')
    }
    const isGone = hardState !== null && log.segments.length === 0
    const damage = log.damage ?? (isGone ? 'the log is gone' : this.#gap(snapshot))
    const { base, entries } = await this.#startAt(log, snapshot, damage !== null)
    await this.#setAside(damagedSnapshot, damage !== null)
    if (damage === null) await this.#leaveOpenFiles(entries)
    const last = entries.at(-1) ?? base
    const commit = Math.max(snapshot?.index ?? 0, Math.min(log.commit, last.index))
    const state = { hardState, snapshot, base, entries, commit, damaged: damage !== null }
    const inSnapshot = damagedSnapshot === null ? null : `${damagedSnapshot} is damaged`
    return { state, damage: inSnapshot ?? damage }
  }

  /** Moves the log to a new file, as an earlier process may still write to the old ones. */
  async #leaveOpenFiles(entries: readonly Entry[]): Promise<void> {
    if (this.#directory.formerMayWrite !== true) return
    try {
      await this.#log.rewrite(entries)
    } catch (error) {
      // On a full disk, keep the old files: a late write would be detected as damage.
      if (!isDiskFull(error)) throw error
    }
  }

  /** Describes the entries missing between the snapshot and the log; null when there is no gap. */
  #gap(snapshot: SnapshotDescriptor | null): string | null {
    const start = this.#log.base.index
    const end = snapshot?.index ?? 0
    return start <= end
      ? null
      : `the log begins after index ${start}, but the entries before it end at ${end}`
  }

  /**
   * The base and entries to start from: those of the log if it contains the snapshot's position,
   * otherwise none after the snapshot.
   */
  async #startAt(
    log: RecoveredLog,
    snapshot: SnapshotDescriptor | null,
    isDamaged: boolean,
  ): Promise<{ base: LogPosition; entries: readonly Entry[] }> {
    const start = snapshot ?? { index: 0, term: 0 }
    if (this.#log.contains(start)) return log
    const base = { index: start.index, term: start.term }
    if (isDamaged) this.#log.forgetAll(base)
    // The snapshot was received, and a crash came before the older log was removed.
    else await this.#log.reset(base)
    return { base, entries: [] }
  }

  /**
   * Sets a damaged snapshot aside at once when it is not needed; otherwise keeps it in place until
   * the voter has persisted that it lost data.
   */
  async #setAside(damagedSnapshot: string | null, isNeeded: boolean): Promise<void> {
    if (isNeeded) this.#damagedSnapshot = damagedSnapshot
    else if (damagedSnapshot !== null) {
      await this.#directory.rename(damagedSnapshot, `${damagedSnapshot}${damagedSuffix}`)
      await this.#directory.syncDirectory()
    }
  }

  async persist(persists: readonly Persist[]): Promise<void> {
    const hardState = persists.findLast((each) => each.hardState !== undefined)?.hardState
    // The hard state comes before the log, as no entry may have a later term than the voter; and
    // the loss of data must be recorded before the damaged files that show it are moved.
    await this.#log.createIfNone()
    if (hardState !== undefined) await this.#hardState.write(hardState)
    await this.#repair(hardState !== undefined)
    // A received snapshot replaces the log and all entries of earlier persists.
    const last = persists.findLastIndex((each) => each.snapshot !== undefined)
    const snapshot = persists[last]?.snapshot
    if (snapshot !== undefined) {
      await this.#snapshots.install(snapshot)
      await this.#log.reset(snapshot)
    }
    await this.#log.append(persists.slice(Math.max(0, last)))
  }

  async #repair(isNoted: boolean): Promise<void> {
    const snapshot = this.#damagedSnapshot
    if (snapshot === null && !this.#log.needsRepair) return
    assert(isNoted, 'a voter notes first that it has forgotten something')
    if (snapshot !== null) await this.#directory.rename(snapshot, `${snapshot}${damagedSuffix}`)
    this.#damagedSnapshot = null
    await this.#log.repair()
  }

  idle(): Promise<void> {
    return this.#log.needsRepair ? Promise.resolve() : this.#log.mark()
  }

  compact(throughIndex: number): Promise<void> {
    return this.#log.compact(throughIndex)
  }

  writeSnapshot(
    point: SnapshotPoint,
    chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
  ): Promise<SnapshotDescriptor> {
    return this.#snapshots.write(point, chunks)
  }

  readSnapshot(
    snapshot: SnapshotDescriptor,
    position: number,
    maxBytes: number,
  ): Promise<Buffer | null> {
    return this.#snapshots.read(snapshot, position, maxBytes)
  }

  snapshotChunks(snapshot: SnapshotDescriptor): AsyncIterable<Buffer> {
    return this.#snapshots.chunks(snapshot)
  }

  receiveSnapshot(
    snapshot: SnapshotDescriptor,
    position: number,
    bytes: Buffer,
    last: boolean,
  ): Promise<{ receivedBytes: number; intact: boolean }> {
    return this.#snapshots.receive(snapshot, position, bytes, last)
  }

  discardReceived(): Promise<void> {
    return this.#snapshots.discardIncoming()
  }

  pruneSnapshots(inUse: readonly SnapshotDescriptor[]): Promise<void> {
    return this.#snapshots.prune(inUse)
  }

  async close(): Promise<void> {
    await this.#snapshots.close()
    await this.#log.close()
  }
}
