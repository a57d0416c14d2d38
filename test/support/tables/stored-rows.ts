// Reads a table by Samsa's own code. test/conformance/tables has other readers.

import { readFileSync } from 'node:fs'
import { liveEntries, readManifestList } from '@samsa/broker/features/tables/iceberg/manifests'
import { type Metadata, schemaOf, snapshotOf } from '@samsa/broker/features/tables/iceberg/metadata'
import { readParquet } from '@samsa/broker/features/tables/iceberg/parquet'

export type ReadFile = (url: string) => Buffer

export const readFile: ReadFile = (url) => readFileSync(url.replace('file://', ''))

export function dataFilesOf(read: ReadFile, snapshot: { 'manifest-list': string } | undefined) {
  const manifests = snapshot ? readManifestList(read(snapshot['manifest-list'])) : []
  return manifests.flatMap((manifest) =>
    Array.from(liveEntries(manifest, read(manifest.manifest_path)), (entry) => entry.data_file),
  )
}

/** By the names of the columns. Strings and bytes both become text. */
export async function storedRows(read: ReadFile, metadata: Metadata) {
  const { fields } = schemaOf(metadata)
  const found: Record<string, unknown>[] = []
  for (const { file_path } of dataFilesOf(read, snapshotOf(metadata))) {
    for await (const { rows } of readParquet(read(file_path), fields)) {
      for (const row of rows) {
        found.push(Object.fromEntries(fields.map(({ name }, at) => [name, asText(row[at])])))
      }
    }
  }
  const order = (row: Record<string, unknown>) =>
    Number(row['record_partition']) * 2 ** 32 + Number(row['record_offset'])
  return found.sort((a, b) => order(a) - order(b))
}

function asText(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString()
  if (Array.isArray(value)) return value.map(asText)
  if (value === null || typeof value !== 'object') return value
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, asText(one)]))
}
