// Ends an import: reads Kafka's logs and the imported ones without the log's own code, and requires
// the same batches, the planned metadata, and groups that the coordinators find.

import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { imageOfCopy } from '@samsa/controller/recovery/copy'
import { batchHeaderBytes, lastOffset } from '@samsa/proto/record/batch'
import { nodeDisk as disk } from '../disk/node-disk.ts'
import { logStartOffsetFile, swapSuffix } from '../log/file-names.ts'
import { scanBatches } from '../log/segment/segment-scan.ts'
import { ImportError } from '../node/import-marks.ts'
import { readCopyFile } from '../recovery/copy-file.ts'
import { CoordinatorCheck, type CoordinatorFindings } from './coordinator-check.ts'
import { checkpointOf, isSegment } from './kafka-directory.ts'
import { type ImportPlan, metadataFilesOf } from './plan.ts'

export interface Comparison extends CoordinatorFindings {
  readonly replicaCount: number
}

export interface CompareOptions {
  readonly logger: Logger
  readonly signal: AbortSignal
  /** The comparison of one more log has begun. */
  readonly onComparing: () => void
}

const comparedMetadata = [
  'clusterId',
  'topicsByName',
  'configs',
  'accessControlEntries',
  'scramCredentials',
  'clientQuotas',
  'features',
] as const satisfies readonly (keyof MetadataImage)[]

export async function compareImport(
  plan: ImportPlan,
  { logger, signal, onComparing }: CompareOptions,
): Promise<Comparison> {
  for (const file of metadataFilesOf(plan.config)) await compareMetadata(file, plan.image)
  const coordinators = new CoordinatorCheck(plan.image)
  let replicaCount = 0
  for (const { from, to } of plan.logDirectories) {
    const theirStarts = await checkpointOf(from.path, logStartOffsetFile, logger)
    const ourStarts = await checkpointOf(to, logStartOffsetFile, logger)
    for (const log of from.logs) {
      onComparing()
      const [source, target] = [join(from.path, log.folder), join(to, log.folder)]
      const check = coordinators.of(log)
      const names = await disk.list(target)
      const [theirs, ours] = await Promise.all([
        digestOf(source, {
          names: log.files.map(({ name }) => name),
          startOffset: theirStarts.get(log.folder) ?? 0,
          signal,
        }),
        digestOf(target, {
          names,
          startOffset: ourStarts.get(log.folder) ?? 0,
          signal,
          onBatch: check?.onBatch,
        }),
      ])
      if (theirs !== ours) {
        // Its files may have the sizes and times by which a repeated import would keep them.
        await disk.remove(target)
        throw new ImportError(
          `${target} did not have the records of ${source}: check both disks, and import again`,
        )
      }
      check?.end()
      replicaCount++
    }
  }
  return { ...coordinators.findings, replicaCount }
}

async function compareMetadata(file: string, planned: MetadataImage): Promise<void> {
  const copy = await readCopyFile(disk, file)
  const stored = copy && imageOfCopy(copy)
  const differing = comparedMetadata.find((key) => !isDeepStrictEqual(stored?.[key], planned[key]))
  if (differing === undefined) return
  throw new ImportError(`${file} lacks Kafka's ${differing}: check the disk, and import again`)
}

interface DigestOptions {
  readonly names: readonly string[]
  readonly startOffset: number
  readonly signal: AbortSignal
  readonly onBatch?: ((batch: Buffer) => void) | undefined
}

/** Of the headers of the sound batches; each has the checksum of its records. */
async function digestOf(folder: string, options: DigestOptions): Promise<string> {
  const hash = createHash('sha256')
  const onBatch = (buffer: Buffer, at: number, _position: number, size: number) => {
    options.signal.throwIfAborted()
    if (lastOffset(buffer, at) < options.startOffset) return
    hash.update(buffer.subarray(at, at + batchHeaderBytes))
    options.onBatch?.(buffer.subarray(at, at + size))
  }
  const names = options.names.filter(isSegment).toSorted()
  let nextOffset = 0
  for (const name of names) {
    // The cleaner's finished output replaces the segments whose offsets it covers.
    if (names.includes(name + swapSuffix) || Number.parseInt(name, 10) < nextOffset) continue
    const opened = await disk.open(join(folder, name), 'read')
    try {
      const whole = { from: 0, to: await opened.sizeBytes(), nextOffset, checkCrc: true, onBatch }
      const scan = await scanBatches({ ...whole, file: { use: (work) => work(opened) } })
      nextOffset = scan.nextOffset
    } finally {
      await opened.close()
    }
  }
  return hash.digest('hex')
}
