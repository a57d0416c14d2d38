// The names of a log's files and folders, as in Kafka, so that its tools can read them.

import { directoryNameMax } from './limits.ts'

export const fileSuffix = {
  log: '.log',
  offsetIndex: '.index',
  timeIndex: '.timeindex',
  transactionIndex: '.txnindex',
  producerSnapshot: '.snapshot',
} as const

export type FileSuffix = (typeof fileSuffix)[keyof typeof fileSuffix]

/** Appended to the name of a file that is no longer part of the log and will be deleted. */
export const deletedSuffix = '.deleted'
/** A segment that the cleaner is writing; discarded after a crash. */
export const cleanedSuffix = '.cleaned'
/** A finished segment of the cleaner that is about to replace others; a restart completes that. */
export const swapSuffix = '.swap'
/** Ends the name of a partition's folder that will be deleted. */
const deletedDirectorySuffix = '-delete'
/**
 * Ends the name of the folder that a replica is copied to when it moves between log directories.
 */
const futureDirectorySuffix = '-future'
/** Ends the name of a folder without a partition, which is kept for the operator to inspect. */
const strayDirectorySuffix = '-stray'
/** Ends the name of a folder that differs from another only in case; Kafka has no such folder. */
const caseDirectorySuffix = '-case'
const caseDigestChars = 12

export const leaderEpochFile = 'leader-epoch-checkpoint'
export const partitionMetadataFile = 'partition.metadata'
/** Kafka has no such file. */
export const recoverySnapshotFile = 'recovery-snapshot'
/**
 * The index of held records, by the config that makes them wait; it appears with the first such
 * record. Changing between the two configs builds a new index.
 */
export const heldIndexFiles = { 'delivery.target': 'held.index', 'queue.enable': 'delayed.index' }
/** Only in the folder of a stray log. */
export const strayNoteFile = 'stray.json'
export const recoveryPointFile = 'recovery-point-offset-checkpoint'
export const logStartOffsetFile = 'log-start-offset-checkpoint'
export const highWatermarkFile = 'replication-offset-checkpoint'
export const cleanerCheckpointFile = 'cleaner-offset-checkpoint'
export const metaPropertiesFile = 'meta.properties'
export const cleanShutdownFile = '.kafka_cleanshutdown'
/** The controller's log; named like a partition, as in Kafka, but not managed here. */
export const metadataLogFolder = '__cluster_metadata-0'

const offsetDigits = 20
const zeros = '0'.repeat(offsetDigits)
const suffixes = Object.values(fileSuffix)

/** The name without its suffix. Not by `padStart`, whose result is many linked strings. */
export function offsetFileStem(offset: number): string {
  const digits = String(offset)
  return zeros.slice(digits.length) + digits
}

export function offsetFileName(offset: number, suffix: FileSuffix): string {
  return offsetFileStem(offset) + suffix
}

/** Null unless the name is an offset with a known suffix. */
export function parseOffsetFileName(name: string): { offset: number; suffix: FileSuffix } | null {
  if (!/^\d{20}\./.test(name)) return null
  const suffix = suffixes.find(
    (each) => name.length === offsetDigits + each.length && name.endsWith(each),
  )
  const offset = Number.parseInt(name, 10)
  return suffix !== undefined && Number.isSafeInteger(offset) ? { offset, suffix } : null
}

export function partitionDirectoryName(topic: string, partition: number): string {
  return `${topic}-${partition}`
}

/** `digest` is hexadecimal, and differs for names that differ in case. */
export function caseDirectoryName(name: string, digest: string): string {
  return `${name}.${digest.slice(0, caseDigestChars)}${caseDirectorySuffix}`
}

/** The `partitionDirectoryName` of a log's folder, by which tables and checkpoints know the log. */
export function logNameOf(folder: string): string {
  return folder.endsWith(caseDirectorySuffix) ? folder.replace(/\.[0-9a-f]+-case$/, '') : folder
}

/** Null for other folders, including those to be deleted. */
export function parsePartitionDirectory(name: string): { topic: string; partition: number } | null {
  const match = /^([a-zA-Z0-9._-]+)-(\d{1,10})$/.exec(logNameOf(name))
  if (match === null || match[1] === undefined) return null
  return { topic: match[1], partition: Number(match[2]) }
}

/** A name that no live partition has; `unique` distinguishes several deletions of a partition. */
export function deletedDirectoryName(topic: string, partition: number, unique: string): string {
  const end = `-${partition}.${unique}${deletedDirectorySuffix}`
  return topic.slice(0, directoryNameMax - end.length) + end
}

/** May exceed `directoryNameMax` if the topic's name is very long. */
export function futureDirectoryName(topic: string, partition: number, unique: string): string {
  return `${topic}-${partition}.${unique}${futureDirectorySuffix}`
}

/** Null for other folders. */
export function parseFutureDirectory(name: string): { topic: string; partition: number } | null {
  const match = /^(.+)\.[^.]+-future$/.exec(name)
  return match?.[1] === undefined ? null : parsePartitionDirectory(match[1])
}

export function strayDirectoryName(topic: string, partition: number, unique: string): string {
  const end = `-${partition}.${unique}${strayDirectorySuffix}`
  return topic.slice(0, directoryNameMax - end.length) + end
}

/** Null for other folders. A very long topic name is cut short. */
export function parseStrayDirectory(name: string): { topic: string; partition: number } | null {
  const match = /^(.+)\.[^.]+-stray$/.exec(name)
  return match?.[1] === undefined ? null : parsePartitionDirectory(match[1])
}

/** Only names that `deletedDirectoryName` makes: a folder `backup.to-delete` is not ours. */
export function isDeletedDirectory(name: string): boolean {
  return /-\d+\.[0-9a-f]+-delete$/.test(name)
}
