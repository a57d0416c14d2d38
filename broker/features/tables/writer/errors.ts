// Passes undecodable records on to the table of errors. Two tables cannot commit together, so the
// table of rows decides: with its offsets it commits a numbered manifest of the errors. Any broker
// then adds that to the table of errors, which remembers the last number that it has taken.

import { addedEntry, readManifest } from '../iceberg/manifests.ts'
import type { Metadata } from '../iceberg/metadata.ts'
import type { Context } from './context.ts'
import { properties, propertyOf } from './layout.ts'
import type { IcebergTable } from './table.ts'

export type Pending = readonly (readonly [number: number, manifestUrl: string])[]

export const lastNumberOf = (metadata: Metadata) => propertyOf(metadata, properties.lastErrors, 0)

export function pendingOf(rows: Metadata, taken = 0): Pending {
  return propertyOf<Pending>(rows, properties.pendingErrors, []).filter(([one]) => one > taken)
}

/** The properties of the table of rows that add a manifest, and forget those that were taken. */
export function withPending(rows: Metadata, taken: number, manifestUrl: string | null) {
  const [pending, number] = [pendingOf(rows, taken), lastNumberOf(rows) + 1]
  if (manifestUrl === null) return { [properties.pendingErrors]: pending }
  return {
    [properties.pendingErrors]: [...pending, [number, manifestUrl]],
    [properties.lastErrors]: number,
  }
}

export async function filesOf({ folder }: Pick<Context, 'folder'>, pending: Pending) {
  const manifests = await Promise.all(pending.map(([, url]) => folder.get(url)))
  return manifests.flatMap((bytes) => Array.from(readManifest(bytes), (one) => one.data_file))
}

export async function takeErrors(context: Context, rows: Metadata, errors: IcebergTable) {
  const pending = () => pendingOf(rows, lastNumberOf(errors.metadata))
  if (pending().length === 0) return
  await errors.commit(async () => {
    const addedFiles = await filesOf(context, pending())
    if (addedFiles.length === 0) return null
    const added = [await errors.putManifest(addedFiles.map(addedEntry))]
    return { added, addedFiles, properties: { [properties.lastErrors]: lastNumberOf(rows) } }
  })
}
