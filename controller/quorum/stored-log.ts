// The files of a metadata log whose voter is not running: reads what it has committed, or starts
// it from a snapshot. The caller holds the directory's lock.

import { noVoters, votersOf } from '@samsa/raft/core/configuration'
import type { VoterId } from '@samsa/raft/core/types'
import type { RaftDirectory } from '@samsa/raft/driver/directory'
import { FileStorage } from '@samsa/raft/driver/file-storage'
import { emptyImage, MetadataDraft } from '../image/draft.ts'
import type { MetadataImage } from '../image.ts'
import type { MetadataSnapshot } from '../metadata-log.ts'
import { decodeRecord } from '../records/record.ts'
import { replay } from '../replay.ts'
import { decodeBatch } from './batch-format.ts'
import { readSnapshot, snapshotChunks } from './snapshot-format.ts'

/** Small enough for a segment to be read in milliseconds at start. */
const segmentBytesMax = 8 * 1024 * 1024

export function logStorage(directory: RaftDirectory): FileStorage {
  return new FileStorage(directory, { segmentBytesMax })
}

export interface StoredLog {
  readonly image: MetadataImage
  readonly epoch: number
  readonly voters: readonly VoterId[]
  /** It has lost entries, and does not vote. */
  readonly isDamaged: boolean
}

export async function readStoredLog(directory: RaftDirectory): Promise<StoredLog> {
  const storage = logStorage(directory)
  try {
    const { snapshot, entries, commit, hardState, damaged } = (await storage.open()).state
    const draft = new MetadataDraft(emptyImage)
    const base = snapshot === null ? null : await readSnapshot(storage.snapshotChunks(snapshot))
    for (const record of base?.records ?? []) replay(draft, decodeRecord(record))
    let offset = base?.offset ?? -1
    let configuration = snapshot?.configuration ?? noVoters
    for (const entry of entries.filter(({ index }) => index > (snapshot?.index ?? 0))) {
      if (entry.type === 'configuration') configuration = entry.configuration
      if (entry.type !== 'data' || entry.index > commit) continue
      const records = decodeBatch(entry.data)
      for (const record of records) replay(draft, decodeRecord(record))
      offset += records.length
    }
    return {
      image: draft.finish(offset, -1).image,
      epoch: hardState?.term ?? 0,
      voters: [...votersOf(configuration)],
      isDamaged: damaged || (hardState?.damagedInTerm ?? null) !== null,
    }
  } finally {
    await storage.close()
  }
}

/** Makes an empty directory the log of a quorum with one voter. Not atomic. */
export async function seedLog(
  directory: RaftDirectory,
  voter: VoterId,
  snapshot: MetadataSnapshot,
): Promise<void> {
  const storage = logStorage(directory)
  try {
    await storage.open()
    const term = snapshot.epoch
    const hardState = { term, votedFor: null, damagedInTerm: null }
    await storage.persist([{ type: 'persist', token: 0, hardState, entries: [], commit: 0 }])
    const configuration = { ...noVoters, voters: [voter] }
    await storage.writeSnapshot({ index: 1, term, configuration }, snapshotChunks(snapshot))
  } finally {
    await storage.close()
  }
}
