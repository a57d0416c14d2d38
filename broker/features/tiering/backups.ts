// Finds the copies of the metadata in a bucket, and reads what they say about their clusters.
//
//   backups/NAME/SEQUENCE-OFFSET-RANDOM-line-LINE   the format of controller/recovery/copy.ts
//
// A line is a founded cluster and all that were restored from it. Up to format 8, keys lack it.

import { type Backup, noBackup } from '@samsa/controller/bucket/fields'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { MetadataRecordError } from '@samsa/controller/errors'
import type { MetadataImage } from '@samsa/controller/image'
import { decodeRecord, recordTypeId } from '@samsa/controller/records/record'
import { recordTypes } from '@samsa/controller/records/records'
import { decodeCopyFile, type MetadataCopy } from '@samsa/controller/recovery/copy'
import { auditTopic } from '@samsa/controller/topic-names'
import { crc32c } from '@samsa/proto/record/crc32c'
import { inTimeSlices } from '../../runtime/time-slices.ts'
import { type Bucket, BucketError, keysOf, ObjectError } from './bucket/bucket.ts'
import { padded } from './log/formats.ts'
import { missing } from './log/manifests.ts'

export interface Source {
  readonly store: { readonly bucket: Pick<Bucket, 'get' | 'list'> }
}

export interface Listed {
  readonly key: string
  readonly name: string
  readonly sequence: number
  /** Equal for relatives; null if it is not known. */
  readonly line: string | null
}

export interface Summary extends Backup {
  /** Deleted ones, too. The audit log is left out, because a node writes it from its start on. */
  readonly topicIds: ReadonlySet<string>
  /** By the folders whose objects they may name. */
  readonly manifests: ReadonlyMap<string, readonly string[]>
}

/** A cluster's latest copy. One that cannot be read has a problem instead of a summary. */
export interface Found extends Listed {
  readonly summary: Summary | null
  readonly problem: string | null
}

export function lineFoundedBy(name: string): string {
  return crc32c(Buffer.from(name)).toString(16)
}

export function lineOf(image: MetadataImage): string {
  return lineFoundedBy(image.backup.formerClusters.at(-1) ?? nameInBucket(image))
}

/** Copies with one stem have the same metadata. */
export function stemOf(image: MetadataImage, sequence: number): string {
  return `backups/${nameInBucket(image)}/${padded(sequence)}-${padded(image.offset)}-`
}

export function backupKey(image: MetadataImage, sequence: number, random: string): string {
  return `${stemOf(image, sequence)}${random}-line-${lineOf(image)}`
}

const keyForm = /^backups\/([^/]+)\/(\d{16})-\d{16}-[\w-]+?(?:-line-([\da-f]+))?$/

/** The oldest of each cluster comes first. Without a name, those of all clusters. */
export async function listBackups({ store }: Source, only?: string): Promise<Listed[]> {
  const keys = await keysOf(store.bucket, only ? `backups/${only}/` : 'backups/')
  return keys.flatMap((key) => {
    const [, name, sequence, line = null] = keyForm.exec(key) ?? []
    return name === undefined ? [] : [{ key, name, sequence: Number(sequence), line }]
  })
}

/** The latest copy of each cluster. */
export async function latestBackups(source: Source): Promise<Listed[]> {
  return [...new Map((await listBackups(source)).map((one) => [one.name, one])).values()]
}

export async function readCopy({ store }: Source, { key }: Listed): Promise<MetadataCopy> {
  const content = await store.bucket.get(key)
  if (content === null) throw missing(key)
  return decodeCopyFile(content)
}

/**
 * The latest copy of a cluster that is neither damaged nor archived, and why it is not the last.
 */
export async function latestIntactCopy(source: Source, name: string) {
  let damaged: ObjectError | null = null
  for (const listed of (await listBackups(source, name)).toReversed()) {
    try {
      return { copy: await readCopy(source, listed), damaged }
    } catch (error) {
      // With the right key, the later copy can be had.
      if (!(error instanceof ObjectError && ['damaged', 'archived'].includes(error.defect)))
        throw error
      damaged ??= error
    }
  }
  throw damaged ?? new BucketError(`the bucket has no backup of cluster ${name}`)
}

/** For restores. Deletions must not go by an older copy, which needs other objects. */
export async function readIntactCopy(source: Source, { name }: Listed): Promise<MetadataCopy> {
  return (await latestIntactCopy(source, name)).copy
}

/** Clusters that share a bucket may have other keys, or a newer release. */
export async function examine(source: Source, listed: Listed, read = readCopy): Promise<Found> {
  try {
    const summary = await inTimeSlices(summaryOf(await read(source, listed)))
    const line = lineFoundedBy(summary.formerClusters.at(-1) ?? listed.name)
    return { ...listed, line, summary, problem: null }
  } catch (error) {
    if (!(error instanceof BucketError || error instanceof MetadataRecordError)) throw error
    return { ...listed, summary: null, problem: error.message }
  }
}

/** One after the other, because copies can be large. */
export async function examineAll(source: Source, listed: readonly Listed[]): Promise<Found[]> {
  const found: Found[] = []
  for (const one of listed) found.push(await examine(source, one, readIntactCopy))
  return found
}

const summarized = new Set<number>(
  (['topic', 'deletedTopic', 'remoteLog', 'backup'] as const).map((type) => recordTypes[type].id),
)

function* summaryOf({ records }: MetadataCopy): Generator<void, Summary, void> {
  const [topicIds, manifests] = [new Set<string>(), new Map<string, string[]>()]
  let backup = noBackup
  for (const bytes of records) {
    yield
    if (!summarized.has(recordTypeId(bytes))) continue
    const record = decodeRecord(bytes)
    if (record.type === 'backup') backup = record
    else if (record.type === 'remoteLog') {
      for (const folder of [record.folder, ...record.sources]) {
        manifests.set(folder, [...(manifests.get(folder) ?? []), record.manifest])
      }
    } else if (record.type === 'deletedTopic') topicIds.add(record.topicId)
    else if (record.type === 'topic' && record.name !== auditTopic) topicIds.add(record.topicId)
  }
  return { ...backup, topicIds, manifests }
}
