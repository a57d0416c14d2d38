// The brokers' catalog, for writers. A commit writes a new metadata file, and swaps its URL into
// the table's record, so Raft decides between writers, and the store needs no conditional writes.

import {
  exactJson,
  firstMetadata,
  type Metadata,
  parseMetadata,
  updated,
} from '../iceberg/metadata.ts'
import type { TablePart } from '../types.ts'
import {
  type Catalog,
  type Environment,
  type Folder,
  newName,
  type TableRecord,
} from './context.ts'
import { properties, propertyOf } from './layout.ts'

export const pointerOf = (part: TablePart) => `${part}Metadata` as const

/** By the number in its name, a restored cluster finds the latest one. */
export function putMetadata(
  { nowMs, newId }: Environment,
  folder: Folder,
  part: TablePart,
  metadata: Metadata,
): Promise<string> {
  const stampMs = Math.max(nowMs(), propertyOf(metadata, properties.sweptBefore, 0))
  const name = newName(stampMs, newId(), `-v${metadata['last-sequence-number']}.metadata.json`)
  return folder.put(`${part}/metadata/${name}`, Buffer.from(exactJson(metadata)))
}

/** NaN for any other file. */
export const sequenceOf = (path: string) => Number(/-v(\d+)\.metadata\.json$/.exec(path)?.[1])

export function ownCatalog(environment: Environment, record: TableRecord, folder: Folder): Catalog {
  const urls = new WeakMap<Metadata, string>()

  async function swap(part: TablePart, baseUrl: string | undefined, next: Metadata) {
    const [url, field] = [await putMetadata(environment, folder, part, next), pointerOf(part)]
    await record.change((table) => (table[field] === baseUrl ? { ...table, [field]: url } : null))
    urls.set(next, url)
    return record.table[field] === url ? next : null
  }

  return {
    async load(part) {
      const url = record.table[pointerOf(part)]
      if (url === '') return null
      const metadata = parseMetadata((await folder.get(url)).toString())
      urls.set(metadata, url)
      return metadata
    },
    create: (part, table) =>
      swap(part, '', firstMetadata(table, environment.newId(), environment.nowMs())),
    commit: (part, base, updates) => swap(part, urls.get(base), updates.reduce(updated, base)),
    // Readers have lost the table when its record was marked as dropped.
    drop: async () => {},
  }
}
