// Which snapshots of a table may go. The topic states an age; the table's owner can keep more by
// Iceberg's own properties, tags and branches. Pure.

import type { Metadata, Ref, Snapshot, SnapshotId } from '../iceberg/metadata.ts'
import { snapshotsMax } from '../limits.ts'

/** False if other tables, such as clones, may need the files: then nothing is ever deleted. */
export function isCollected({ properties }: Metadata): boolean {
  return (properties?.['gc.enabled'] ?? 'true').toLowerCase() === 'true'
}

/** For a commit that adds one snapshot to the main branch. */
export function expiredSnapshots(metadata: Metadata, nowMs: number, retentionMs: number) {
  if (!isCollected(metadata)) return []
  const { snapshots = [], refs = {} } = metadata
  const byId = new Map(snapshots.map((one) => [one['snapshot-id'], one]))
  const kept = new Set<SnapshotId>()
  for (const [name, ref] of Object.entries(refs)) {
    kept.add(ref['snapshot-id'])
    if (ref.type !== 'branch') continue
    const ageMs =
      stated(metadata, ref, 'max-snapshot-age-ms') ?? (name === 'main' ? 0 : retentionMs)
    const count = stated(metadata, ref, 'min-snapshots-to-keep') ?? 1
    for (const [at, one] of ancestry(byId, ref['snapshot-id']).entries()) {
      if (at < count || one['timestamp-ms'] > nowMs - ageMs) kept.add(one['snapshot-id'])
    }
  }
  return snapshots
    .toSorted((a, b) => b['sequence-number'] - a['sequence-number'])
    .filter((one, at) => at + 1 >= snapshotsMax || one['timestamp-ms'] < nowMs - retentionMs)
    .map((one) => one['snapshot-id'])
    .filter((id) => !kept.has(id))
}

/** A value that is no number keeps everything. */
function stated(
  { properties }: Metadata,
  ref: Ref,
  name: 'max-snapshot-age-ms' | 'min-snapshots-to-keep',
): number | undefined {
  const value = ref[name] ?? properties?.[`history.expire.${name}`]
  if (value === undefined) return undefined
  return Number.isNaN(Number(value)) ? Number.POSITIVE_INFINITY : Number(value)
}

/** The latest first. */
function ancestry(byId: ReadonlyMap<SnapshotId, Snapshot>, head: SnapshotId): Snapshot[] {
  const line: Snapshot[] = []
  let next = byId.get(head)
  while (next !== undefined && line.length < byId.size) {
    line.push(next)
    next = byId.get(next['parent-snapshot-id'] ?? -1)
  }
  return line
}
