// Merges the small files of each day, and the manifests that commits have left. Only touches what
// brokers have written. Files that are finished go into full manifests, which are never read again,
// so the work does not grow with the table.

import {
  addedEntry,
  type Entry,
  liveEntries,
  type Manifest,
  statuses,
} from '../iceberg/manifests.ts'
import { schemaOf } from '../iceberg/metadata.ts'
import { readParquet } from '../iceberg/parquet.ts'
import { fileBytesMax, smallFileBytes } from '../limits.ts'
import { type Context, stampOf } from './context.ts'
import { DataFiles } from './data-files.ts'
import { dayOf } from './layout.ts'
import type { IcebergTable } from './table.ts'

/** While a day goes on, it is merged when it has this many small files. So are manifests. */
const mergedCountMin = 8
/** Of one merge. */
const filesMax = 500
const manifestsMax = 500
/** Below this size, rewriting a file costs less than the request for it. */
const tinyFileBytes = 1024 * 1024
const manifestFilesMax = 200
export const fullSuffix = '-full.avro'

const sizeOf = ({ data_file }: Entry) => Number(data_file.file_size_in_bytes)
const sizeOfAll = (entries: readonly Entry[]) => entries.reduce((sum, one) => sum + sizeOf(one), 0)
const dayOfFile = ({ data_file }: Entry) => data_file.partition.record_day

/** Groups of files that each become one. Pure. */
export function planMerges(entries: readonly Entry[], today: number): Entry[][] {
  const small = entries.filter((one) => sizeOf(one) < smallFileBytes)
  const ascending = small.sort((a, b) => sizeOf(a) - sizeOf(b))
  const groups: Entry[][] = []
  const room = { bytes: fileBytesMax, files: filesMax }
  for (const [day, files] of Map.groupBy(ascending, dayOfFile)) {
    let bytes = 0
    const group = files.slice(0, room.files).filter((one) => (bytes += sizeOf(one)) <= room.bytes)
    // A file is rewritten only if it grows by a quarter, so that each row is rewritten a few times.
    for (let last = group.at(-1); last !== undefined; last = group.at(-1)) {
      if (sizeOf(last) <= Math.max(tinyFileBytes, 0.8 * sizeOfAll(group))) break
      group.pop()
    }
    if (group.length < (day < today ? 2 : mergedCountMin)) continue
    groups.push(group)
    room.bytes -= sizeOfAll(group)
    room.files -= group.length
  }
  return groups
}

/** Rows that another engine has deleted by their positions would come back in a new file. */
const hasDeletes = (manifests: readonly Manifest[]) =>
  manifests.some((one) => one.content !== 0 && one.added_files_count + one.existing_files_count > 0)

const isOpen = ({ manifest_path: url }: Manifest) => stampOf(url) >= 0 && !url.endsWith(fullSuffix)

/** Resolves with whether there may be more to merge. */
export async function merge(context: Context, table: IcebergTable): Promise<boolean> {
  const before = await table.manifests()
  const open = before.filter(isOpen).slice(-manifestsMax)
  const entries: Entry[] = []
  for (const manifest of open) {
    entries.push(...liveEntries(manifest, await context.folder.get(manifest.manifest_path)))
    await context.pace()
  }
  const today = dayOf(context.nowMs())
  const groups = hasDeletes(before) ? [] : planMerges(entries, today)
  const needed = Math.ceil(entries.length / manifestFilesMax)
  if (groups.length === 0 && open.length < needed + mergedCountMin) return false
  const [replaced, addedFiles] = [new Set(groups.flat()), await rewrite(context, table, groups)]
  const kept = entries.filter((one) => !replaced.has(one))
  const isFinished = (one: Entry) => sizeOf(one) >= smallFileBytes || dayOfFile(one) < today - 1
  // While merges are due, a small file of an old day may not have had its turn.
  const finished =
    groups.length === 0
      ? kept.filter(isFinished)
      : kept.filter((one) => sizeOf(one) >= smallFileBytes)
  const full = new Set(finished.slice(finished.length % manifestFilesMax))
  const rest = [
    ...kept.filter((one) => !full.has(one)),
    ...addedFiles.map(addedEntry),
    ...Array.from(replaced, (one) => ({ ...one, status: statuses.deleted, snapshot_id: null })),
  ]
  const added = [
    ...(await putManifests(table, [...full], fullSuffix)),
    ...(await putManifests(table, rest)),
  ]
  const removed = open.map(({ manifest_path }) => manifest_path)
  const removedFiles = Array.from(replaced, ({ data_file }) => data_file)
  const urls = [...addedFiles.map((one) => one.file_path), ...added.map((one) => one.manifest_path)]
  const isCommitted = await table.commit((manifests) => {
    const current = new Set(manifests.map(({ manifest_path }) => manifest_path))
    const isOutdated = removed.some((url) => !current.has(url)) || table.isTooLateFor(urls)
    if (isOutdated || (groups.length > 0 && hasDeletes(manifests))) return null
    return { operation: 'replace', added, removed, addedFiles, removedFiles }
  })
  return isCommitted
}

export async function putManifests(
  table: IcebergTable,
  entries: readonly Entry[],
  suffix?: string,
) {
  const manifests = []
  for (let at = 0; at < entries.length; at += manifestFilesMax) {
    manifests.push(await table.putManifest(entries.slice(at, at + manifestFilesMax), suffix))
  }
  return manifests
}

async function rewrite({ folder, pace }: Context, table: IcebergTable, groups: readonly Entry[][]) {
  const { fields } = schemaOf(table.metadata)
  const files = new DataFiles((bytes) => table.put('data', '.parquet', bytes))
  for (const group of groups) {
    await files.use(fields)
    // In the order in which they were written, so that row groups have narrow bounds.
    for (const entry of group.toSorted(
      (a, b) => stampOf(a.data_file.file_path) - stampOf(b.data_file.file_path),
    )) {
      const bytes = await folder.get(entry.data_file.file_path)
      for await (const { rows, cells, sizeBytes } of readParquet(bytes, fields)) {
        for (const row of rows)
          files.add(dayOfFile(entry), row, cells / rows.length, sizeBytes / rows.length)
        await pace()
      }
    }
  }
  const stored = await files.finish()
  const countOf = (all: readonly Entry['data_file'][]) =>
    all.reduce((sum, one) => sum + one.record_count, 0n)
  if (countOf(stored) === countOf(groups.flat().map(({ data_file }) => data_file))) return stored
  throw new Error('small files do not have the rows that their manifests state')
}
