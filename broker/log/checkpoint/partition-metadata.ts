// A partition folder's `partition.metadata`: the id of the topic that the data belongs to
// (KIP-516).

import { join } from 'node:path'
import { readFileIfExists, replaceFile } from '../../disk/atomic-file.ts'
import type { Disk } from '../../disk/disk.ts'
import { partitionMetadataFile } from '../file-names.ts'
import type { TopicId } from '../partition-log.ts'

/**
 * Null if the file is missing or incomplete, because the node stopped while creating the folder.
 */
export async function readPartitionMetadata(
  disk: Disk,
  directory: string,
  readAhead?: Buffer,
): Promise<TopicId | null> {
  const content =
    readAhead ?? (await readFileIfExists(disk, join(directory, partitionMetadataFile)))
  const match = /^topic_id: ([A-Za-z0-9_-]{22})$/m.exec(content?.toString('utf8') ?? '')
  return match?.[1] ?? null
}

export function partitionMetadataText(id: TopicId): string {
  return `version: 0\ntopic_id: ${id}\n`
}

export function writePartitionMetadata(
  disk: Disk,
  directory: string,
  id: TopicId,
  durability: 'durable' | 'rebuildable' = 'durable',
): Promise<void> {
  const content = Buffer.from(partitionMetadataText(id))
  return replaceFile(disk, join(directory, partitionMetadataFile), content, durability)
}
