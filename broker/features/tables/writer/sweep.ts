// Deletes the files that no snapshot has: those of expired snapshots, and of commits that failed.
// A file goes only if the previous sweep found it unused, too, so that running queries can finish.
// First a commit bars all older files from the table, so that no clock decides what is safe.

import { readManifest, statuses } from '../iceberg/manifests.ts'
import { type Context, nameOf, stampOf } from './context.ts'
import { takeErrors } from './errors.ts'
import { isCollected } from './expiry.ts'
import { properties } from './layout.ts'
import { pointerOf } from './own-catalog.ts'
import type { IcebergTable } from './table.ts'

/** What a sweep leaves for the next one. */
export interface Swept {
  readonly atMs: number
  /** Paths in the table's folder. */
  readonly unused: ReadonlySet<string>
}

export async function sweep(
  context: Context,
  rows: IcebergTable,
  openErrors: () => Promise<IcebergTable | null>,
  previous: Swept | undefined,
): Promise<Swept> {
  const [atMs, beforeMs] = [context.nowMs(), previous?.atMs ?? 0]
  const bar = (table: IcebergTable) =>
    table.commit(() => ({
      properties: { [properties.sweptBefore]: Math.max(beforeMs, table.sweptBeforeMs) },
    }))
  if (previous !== undefined) await bar(rows)
  // In this order: errors that the rows have committed before the bar are in use.
  const errors = await openErrors()
  if (errors !== null) await takeErrors(context, rows.metadata, errors)
  if (errors !== null && previous !== undefined) await bar(errors)
  const unused = new Set<string>()
  for (const table of errors === null ? [rows] : [rows, errors]) {
    if (!isCollected(table.metadata)) continue
    const used = await usedNames(context, table)
    for await (const paths of context.folder.list(`${table.part}/`)) {
      const garbage = paths.filter((path) => stampOf(path) >= 0 && !used.has(nameOf(path)))
      const isDue = (path: string) => stampOf(path) < beforeMs && previous?.unused.has(path)
      for (const path of garbage) if (!isDue(path)) unused.add(path)
      await context.folder.remove(garbage.filter(isDue))
      await context.pace()
    }
  }
  return { atMs, unused }
}

async function usedNames({ folder, record, pace }: Context, table: IcebergTable) {
  const used = new Set([nameOf(record.table[pointerOf(table.part)])])
  for (const snapshot of table.metadata.snapshots ?? []) {
    used.add(nameOf(snapshot['manifest-list']))
    for (const { manifest_path: url } of await table.manifests(snapshot)) {
      if (used.has(nameOf(url))) continue
      used.add(nameOf(url))
      for (const { status, data_file } of readManifest(await folder.get(url))) {
        if (status !== statuses.deleted) used.add(nameOf(data_file.file_path))
      }
      await pace()
    }
  }
  return used
}
