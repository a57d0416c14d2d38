// Gives a restored cluster a table of its own, as a copy of the latest one in its origin's folder.
// It only reads there: the origin may still be running, and deletes files as it likes. A table
// whose bucket has moved is copied onto itself, which leaves its data files as they are.

import { addedEntry, type DataFile, liveEntries, type NewManifest } from '../iceberg/manifests.ts'
import { type Metadata, parseMetadata, updated } from '../iceberg/metadata.ts'
import { fileBytesMax } from '../limits.ts'
import type { TablePart } from '../types.ts'
import { type Catalog, type Context, Folder } from './context.ts'
import { filesOf, lastNumberOf, pendingOf } from './errors.ts'
import { properties } from './layout.ts'
import { fullSuffix, putManifests } from './merge.ts'
import { putMetadata, sequenceOf } from './own-catalog.ts'
import { type Change, IcebergTable } from './table.ts'

/** After this much, other tables get their turn. */
const stepBytes = 8 * fileBytesMax

/** A copy that fails can be begun again, and keeps the data files that it has. */
export async function* copy(context: Context, target: { folder: string; location: string }) {
  const folder = new Folder(context.store, target)
  const from = context.record.table
  const metadataOf = (part: TablePart) =>
    from.folder === target.folder ? context.catalog.load(part) : latestMetadata(context, part)
  // The rows first: whatever errors they have forgotten, the other table has by then.
  const rows = await metadataOf('rows')
  const errors = await metadataOf('errors')
  const pointers = { rowsMetadata: '', errorsMetadata: '' }
  if (rows !== null) {
    pointers.rowsMetadata = yield* copyPart(context, folder, 'rows', rows, [], {
      [properties.pendingErrors]: [],
    })
  }
  if (rows !== null && errors !== null) {
    const pending = await filesOf(context, pendingOf(rows, lastNumberOf(errors)))
    pointers.errorsMetadata = yield* copyPart(context, folder, 'errors', errors, pending, {
      [properties.lastErrors]: lastNumberOf(rows),
    })
  }
  await context.record.change((table) =>
    table.rowsMetadata === from.rowsMetadata && table.location === from.location
      ? { ...table, ...target, ...pointers }
      : null,
  )
}

/**
 * The backup's pointer is older than the table. The latest file may have lost against another of
 * its number, but it is a whole table all the same, with the positions of its rows.
 */
async function latestMetadata({ folder }: Context, part: TablePart): Promise<Metadata | null> {
  let latest: string | null = null
  for await (const paths of folder.list(`${part}/metadata/`)) {
    for (const path of paths)
      if (sequenceOf(path) > (latest ? sequenceOf(latest) : -1)) latest = path
  }
  return latest === null
    ? null
    : parseMetadata((await folder.get(`${folder.url}/${latest}`)).toString())
}

/** Returns the URL of the new metadata file. The copy has a single snapshot. */
async function* copyPart(
  context: Context,
  folder: Folder,
  part: TablePart,
  origin: Metadata,
  further: readonly DataFile[],
  changed: NonNullable<Change['properties']>,
): AsyncGenerator<void, string> {
  const present = new Set((await Array.fromAsync(folder.list(`${part}/data/`))).flat())
  const history = { snapshots: [], 'snapshot-log': [], refs: {}, 'current-snapshot-id': null }
  const empty = { ...origin, ...history, location: `${folder.url}/${part}` }
  // Nobody sees the copy until the record is swapped.
  const catalog: Catalog = {
    ...context.catalog,
    commit: async (_, base, all) => all.reduce(updated, base),
  }
  const table = new IcebergTable({ ...context, folder, catalog }, part, empty, null)
  const [added, addedFiles]: [NewManifest[], NonNullable<Change['addedFiles']>[number][]] = [[], []]
  let copiedBytes = 0
  for await (const [files, suffix] of originFiles(context, part, origin, further)) {
    const copies: DataFile[] = []
    for (const file of files) {
      const path = context.folder.pathOf(file.file_path)
      const { record_count, file_size_in_bytes } = file
      if (!present.has(path)) {
        await folder.put(path, await context.folder.get(file.file_path))
        copiedBytes += Number(file_size_in_bytes)
      }
      copies.push({ ...file, file_path: `${folder.url}/${path}` })
      addedFiles.push({ file_path: path, record_count, file_size_in_bytes })
      await context.pace()
      if (copiedBytes < stepBytes) continue
      copiedBytes = 0
      yield
    }
    added.push(...(await putManifests(table, copies.map(addedEntry), suffix)))
  }
  await table.commit(() => ({ added, addedFiles, properties: changed }))
  return putMetadata(context, folder, part, table.metadata)
}

async function* originFiles(
  context: Context,
  part: TablePart,
  origin: Metadata,
  further: readonly DataFile[],
) {
  for (const manifest of await new IcebergTable(context, part, origin, null).manifests()) {
    const url = manifest.manifest_path
    const entries = [...liveEntries(manifest, await context.folder.get(url))]
    yield [
      entries.map(({ data_file }) => data_file),
      url.endsWith(fullSuffix) ? fullSuffix : undefined,
    ] as const
  }
  yield [further, undefined] as const
}
