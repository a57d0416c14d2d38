// Lists what a data directory of Apache Kafka holds. Only reads.

import { join } from 'node:path'
import type { Logger } from '@samsa/base/logger'
import { batchField, batchMagic } from '@samsa/proto/record/batch'
import { isLockedByOther } from '../disk/foreign-files.ts'
import { nodeDisk as disk } from '../disk/node-disk.ts'
import { type MetaProperties, readMetaProperties } from '../log/checkpoint/meta-properties.ts'
import { OffsetCheckpoint } from '../log/checkpoint/offset-checkpoint.ts'
import { readPartitionMetadata } from '../log/checkpoint/partition-metadata.ts'
import {
  cleanedSuffix,
  isDeletedDirectory,
  leaderEpochFile,
  metadataLogFolder,
  parsePartitionDirectory,
  recoveryPointFile,
  swapSuffix,
} from '../log/file-names.ts'
import { ImportError } from '../node/import-marks.ts'
import { brokerCopyFile } from '../recovery/copy-file.ts'

export interface KafkaFile {
  readonly name: string
  readonly sizeBytes: number
  readonly modifiedMs: number
}

export interface KafkaLog {
  readonly folder: string
  readonly topic: string
  readonly partition: number
  /** Null if Kafka stopped before it wrote the id. */
  readonly topicId: string | null
  /** By name, without the indexes: those are built again. */
  readonly files: readonly KafkaFile[]
}

export interface MetadataFolder {
  readonly folder: string
  /** Segments and snapshots. */
  readonly files: readonly KafkaFile[]
}

export interface KafkaDirectory extends MetaProperties {
  readonly path: string
  /** False for a directory that has only the metadata log. */
  readonly isLogDirectory: boolean
  readonly logs: readonly KafkaLog[]
  readonly metadata: MetadataFolder | null
  /** Folders that Kafka does not serve either: strays, unfinished moves, and whatever else. */
  readonly others: readonly string[]
}

export async function readKafkaDirectory(path: string): Promise<KafkaDirectory> {
  const identity = await identityOf(path)
  if (await isLockedByOther(join(path, '.lock'))) {
    throw new ImportError(`Kafka is running on ${path}: stop it, or use samsa mirror`)
  }
  const names = (await disk.list(path)).toSorted()
  if (names.includes(brokerCopyFile)) {
    throw new ImportError(`${path} is a directory of Samsa: name those of Kafka's log.dirs`)
  }
  const logs: KafkaLog[] = []
  const others: string[] = []
  let metadata: MetadataFolder | null = null
  for (const folder of names) {
    const at = join(path, folder)
    const parsed = parsePartitionDirectory(folder)
    if ((await disk.status(at))?.kind !== 'directory' || isDeletedDirectory(folder)) continue
    if (folder === metadataLogFolder) {
      metadata = await readMetadataFolder(at)
    } else if (parsed !== null) {
      const topicId = await readPartitionMetadata(disk, at)
      logs.push({ ...parsed, folder, topicId, files: await logFilesOf(at) })
    } else if (folder !== 'lost+found') others.push(at)
  }
  const isLogDirectory = logs.length > 0 || names.includes(recoveryPointFile)
  return { ...identity, path, isLogDirectory, logs, metadata, others }
}

/** `path` is the folder, or the directory that has it. */
export async function readMetadataFolder(path: string): Promise<MetadataFolder> {
  const names = await disk.list(path)
  if (names.includes(metadataLogFolder)) return readMetadataFolder(join(path, metadataLogFolder))
  return { folder: path, files: await filesOf(path, names.filter(isOfMetadata)) }
}

export async function checkpointOf(directory: string, name: string, logger: Logger) {
  // Kafka creates these files empty, and the cleaner's stays so until it has compacted a log.
  if ((await disk.status(join(directory, name)))?.sizeBytes === 0) return new Map<string, number>()
  const warn = (error: Error) => logger.warn({ error }, 'a checkpoint is damaged and not used')
  return new OffsetCheckpoint(disk, directory, name).read(warn)
}

async function identityOf(path: string): Promise<MetaProperties> {
  const found = await readMetaProperties(disk, path)
  if (found === null) {
    throw new ImportError(
      `${path} has no meta.properties: name the directories of Kafka's log.dirs`,
    )
  }
  const { clusterId, nodeId, directoryId } = found
  if (nodeId === undefined || clusterId === undefined) {
    throw new ImportError(`${path} is of a cluster with ZooKeeper: move it by samsa mirror`)
  }
  if (directoryId === undefined) {
    throw new ImportError(
      `${path} is of a Kafka before 3.7: upgrade it, or move it by samsa mirror`,
    )
  }
  return { clusterId, nodeId, directoryId }
}

const isOfMetadata = (name: string) => /^\d{20}(\.log|-\d{10}\.checkpoint)$/.test(name)
export const isSegment = (name: string) => /^\d{20}\.log(\.swap)?$/.test(name)

async function logFilesOf(folder: string): Promise<KafkaFile[]> {
  const names = (await disk.list(folder)).toSorted()
  // Kafka's rule: from the first unfinished file of the cleaner on, no swap counts.
  const cleanedFrom = names.find((name) => name.endsWith(cleanedSuffix))?.slice(0, 20)
  const isUnfinished = (name: string) =>
    name.endsWith(swapSuffix) && cleanedFrom !== undefined && name >= cleanedFrom
  const segments = names.filter((name) => isSegment(name) && !isUnfinished(name))
  for (const name of segments) await refuseOldFormat(join(folder, name))
  const state = names.filter((name) => name === leaderEpochFile || /^\d{20}\.snapshot$/.test(name))
  return filesOf(folder, [...segments, ...state])
}

async function filesOf(folder: string, names: readonly string[]): Promise<KafkaFile[]> {
  const files: KafkaFile[] = []
  for (const name of names.toSorted()) {
    const { sizeBytes = 0, modifiedMs = 0 } = (await disk.status(join(folder, name))) ?? {}
    files.push({ name, sizeBytes, modifiedMs })
  }
  return files
}

/** Recovery would take such records for a torn end. */
async function refuseOldFormat(path: string): Promise<void> {
  const head = Buffer.alloc(batchField.magic + 1)
  const file = await disk.open(path, 'read')
  try {
    if ((await file.read(head, 0, head.length, 0)) < head.length) return
  } finally {
    await file.close()
  }
  if (head.readInt32BE(batchField.batchLength) === 0) return
  if (head.readUInt8(batchField.magic) >= batchMagic) return
  throw new ImportError(
    `${path} has records in a format from before Kafka 0.11: copy that topic with MirrorMaker`,
  )
}
