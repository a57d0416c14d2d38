// A partition folder's `partition.metadata`: the id of the topic that the data belongs to
// (KIP-516), and the log's `assignedEpoch`, in a third line that is absent up to format 2.

import { join } from 'node:path'
import { readFileIfExists, replaceFile } from '../../disk/atomic-file.ts'
import type { Disk } from '../../disk/disk.ts'
import { partitionMetadataFile } from '../file-names.ts'
import type { TopicId } from '../partition-log.ts'

export interface PartitionMetadata {
  readonly topicId: TopicId
  readonly assignedEpoch?: number
}

/**
 * Null if the file is missing or incomplete, because the node stopped while creating the folder.
 */
export async function readPartitionMetadata(
  disk: Disk,
  directory: string,
  known?: Buffer | null,
): Promise<TopicId | null> {
  const content = known ?? (await readFileIfExists(disk, join(directory, partitionMetadataFile)))
  const match = /^topic_id: ([A-Za-z0-9_-]{22})$/m.exec(content?.toString('utf8') ?? '')
  return match?.[1] ?? null
}

/** -1 if the file has none. */
export function assignedEpochIn(content: Buffer | null): number {
  return Number(/^assigned_epoch: (\d{1,10})\n/m.exec(content?.toString('utf8') ?? '')?.[1] ?? -1)
}

export function partitionMetadataText({ topicId, assignedEpoch = -1 }: PartitionMetadata): string {
  const mark = assignedEpoch < 0 ? '' : `assigned_epoch: ${assignedEpoch}\n`
  return `version: 0\ntopic_id: ${topicId}\n${mark}`
}

export function writePartitionMetadata(
  disk: Disk,
  directory: string,
  metadata: PartitionMetadata,
  durability: 'durable' | 'rebuildable' = 'durable',
): Promise<void> {
  const content = Buffer.from(partitionMetadataText(metadata))
  return replaceFile(disk, join(directory, partitionMetadataFile), content, durability)
}
