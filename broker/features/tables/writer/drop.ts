// Removes a table from its catalog, and deletes those of its files that nobody else may need.

import type { JobResult, TablePart } from '../types.ts'
import type { Context, Folder } from './context.ts'
import { isCollected } from './expiry.ts'
import { properties } from './layout.ts'

/** The count of the record's progress that is above 0 once the part has something to lose. */
const counts = { rows: 'sequence', errors: 'errorRows' } as const

/** `own` is this cluster's folder: a table that is not yet copied is still its origin's. */
export async function drop(context: Context, own: Folder): Promise<JobResult> {
  const { catalog, record, pace } = context
  const keptUrls: string[] = []
  for (const part of ['rows', 'errors'] as const) {
    const mayDelete = await claimFiles(context, part)
    await catalog.drop(part)
    if (!mayDelete) {
      keptUrls.push(`${record.table.location}/${part}`)
      continue
    }
    for await (const paths of own.list(`${part}/`)) {
      await own.remove(paths)
      await pace()
    }
  }
  await record.change((table) => ({ ...table, isRemoved: true }))
  return { hasMore: false, keptUrls }
}

/**
 * A table that an outside catalog no longer has may live on under another name. So the record
 * notes that the files are ours before the drop makes the catalog look just like that.
 */
async function claimFiles({ catalog, record }: Context, part: TablePart): Promise<boolean> {
  if (record.table.catalog === '' || record.table.progress[counts[part]] === 0) return true
  const metadata = await catalog.load(part)
  const isOwn = metadata?.properties?.[properties.id] === record.table.id
  if (!isOwn || !isCollected(metadata)) return false
  await record.change((table) => ({ ...table, progress: { ...table.progress, [counts[part]]: 0 } }))
  return true
}
