// Where a table's files belong. Iceberg names each file by its whole URL, so a table that is
// anywhere else, after a restore or a move of the bucket, needs new manifests.

import { resolve } from 'node:path'
import { isNamed, nameInBucket } from '@samsa/controller/bucket/name'
import type { Table } from '@samsa/controller/tables/fields'
import type { FeatureContext } from '../feature.ts'
import { bucketConfig } from '../tiering/config.ts'

type Node = Pick<FeatureContext, 'metadata' | 'config'>

/** In this cluster. Readers need rights only below `tables/`. A new name moves no files. */
export function ownLocation(node: Node, table: Pick<Table, 'name' | 'id' | 'folder'>) {
  const prefix = `tables/${nameInBucket(node.metadata())}/`
  const stem = table.name.replaceAll('.', '_').slice(0, 100)
  const folder = table.folder.startsWith(prefix) ? table.folder : `${prefix}${stem}-${table.id}`
  return { folder, location: urlOf(node, folder) ?? '' }
}

/** Whether this broker's samsa.bucket has another URL than the table's files state. */
export function isMoved(node: Node, { folder, location }: Table): boolean {
  return (urlOf(node, folder) ?? location) !== location
}

export function needsCopy(node: Node, table: Table): boolean {
  if (table.catalog !== '') return false
  // Only a restored cluster has tables before it has a name.
  if (!isNamed(node.metadata())) return true
  return table.folder !== ownLocation(node, table).folder || isMoved(node, table)
}

/** Iceberg's readers take the path of a file as it is, without percent-encoding. */
function urlOf({ config }: Node, key: string): string | undefined {
  const location = config().of(bucketConfig).bucket?.location
  if (location?.kind === 'folder') return `file://${resolve(location.path, key)}`
  return location && `s3://${location.name}/${location.prefix}${key}`
}
