// Tells a data directory of Apache Kafka from one of ours. Their logs have the same layout, but
// Kafka's metadata cannot be read here, and our files would keep Kafka from starting. Only reads.

import { join } from 'node:path'
import { hardStateNames } from '@samsa/raft/driver/storage/hard-state-file'
import { readFileIfExists } from '../disk/atomic-file.ts'
import { isSystemError } from '../disk/disk-errors.ts'
import { nodeDisk as disk } from '../disk/node-disk.ts'
import { ForeignDirectoryError } from '../log/checkpoint/meta-properties.ts'
import {
  metadataLogFolder,
  metaPropertiesFile,
  parseOffsetFileName,
  parsePartitionDirectory,
  partitionMetadataFile,
} from '../log/file-names.ts'

const wayOn =
  'Nothing was changed. Give Samsa an empty directory, which needs no formatting; to bring ' +
  'records along, use samsa import or samsa mirror (docs/guides/migrate-from-kafka.md)'

/** Java's `Properties.store` writes the date as a comment. */
const javaDate = /^#\w{3} \w{3} \d\d \d\d:\d\d:\d\d /m

/**
 * Rejects with a ForeignDirectoryError. A missing or unreadable directory is left to its opener.
 */
export async function refuseForeignDirectory(path: string): Promise<void> {
  const sign = await signOfKafka(path).catch((error: unknown) => {
    if (isSystemError(error)) return null
    throw error
  })
  if (sign === null) return
  throw new ForeignDirectoryError(`${path} is a data directory of Apache Kafka: ${sign}. ${wayOn}`)
}

async function signOfKafka(path: string): Promise<string | null> {
  const names = await disk.list(path)
  const inMetadata = names.includes(metadataLogFolder)
    ? await disk.list(join(path, metadataLogFolder))
    : []
  if (hardStateNames.some((name) => inMetadata.includes(name))) return null
  const ofKraft = inMetadata.find((name) => name === 'quorum-state' || parseOffsetFileName(name))
  if (ofKraft !== undefined) return `it has ${metadataLogFolder}/${ofKraft}`
  const meta = (await readFileIfExists(disk, join(path, metaPropertiesFile)))?.toString()
  if (meta !== undefined && /^broker\.id=/m.test(meta) && !/^node\.id=/m.test(meta)) {
    return `its ${metaPropertiesFile} is that of a broker with ZooKeeper`
  }
  const isFormatted = names.includes('bootstrap.checkpoint') || javaDate.test(meta ?? '')
  if (meta !== undefined && !isFormatted) return null
  // Up to format 2, nodes ran on directories that Kafka's tool had formatted.
  const logs = await writerOfLogs(path, names)
  if (logs === 'samsa') return null
  if (logs === 'kafka') return 'it has logs that Kafka wrote'
  const wasUsed = names.some((name) => name.startsWith('.samsa-'))
  return isFormatted && !wasUsed ? "Kafka's storage tool has formatted it" : null
}

/** Our partition.metadata ends with a line feed; Kafka's does not, and before 2.8 it has none. */
async function writerOfLogs(
  path: string,
  names: readonly string[],
): Promise<'samsa' | 'kafka' | null> {
  let writer: 'kafka' | null = null
  for (const name of names) {
    if (name === metadataLogFolder || parsePartitionDirectory(name) === null) continue
    const folder = join(path, name)
    if ((await disk.status(folder))?.kind !== 'directory') continue
    const metadata = await readFileIfExists(disk, join(folder, partitionMetadataFile))
    if (metadata?.toString().endsWith('\n') === true) return 'samsa'
    if ((await disk.list(folder)).some(parseOffsetFileName)) writer = 'kafka'
  }
  return writer
}
