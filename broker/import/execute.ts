// Carries out an import: copies the segments, has the node's recovery check them and build their
// indexes, leaves the metadata from which the controllers found their quorum, and compares it all.
// Writes only into the plan's targets, and can be interrupted and repeated at any point.

import { dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { forEachLimited } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import { emptyImage } from '@samsa/controller/image/draft'
import { copyOf } from '@samsa/controller/recovery/copy'
import { CurrentConfig } from '../config/current-config.ts'
import { copyUnlessSame } from '../disk/foreign-files.ts'
import { nodeDisk as disk } from '../disk/node-disk.ts'
import { writeMetaProperties } from '../log/checkpoint/meta-properties.ts'
import { OffsetCheckpoint } from '../log/checkpoint/offset-checkpoint.ts'
import { writePartitionMetadata } from '../log/checkpoint/partition-metadata.ts'
import {
  cleanerCheckpointFile,
  cleanShutdownFile,
  highWatermarkFile,
  logStartOffsetFile,
  parsePartitionDirectory,
  recoveryPointFile,
} from '../log/file-names.ts'
import { openFilesReserved } from '../log/limits.ts'
import type { LogManager } from '../log/log-manager.ts'
import { heapBytesMax } from '../node/heap-limit.ts'
import { cleanStopEpoch } from '../node/identity.ts'
import { doneMark, ImportError, unfinishedMark } from '../node/import-marks.ts'
import { openNodeLogs } from '../node/logs.ts'
import { writeCopyFile } from '../recovery/copy-file.ts'
import { systemClock } from '../runtime/system-time.ts'
import { randomUuid } from '../runtime/uuid.ts'
import { type CompareOptions, type Comparison, compareImport } from './compare.ts'
import { checkpointOf, isSegment, type KafkaLog, readKafkaDirectory } from './kafka-directory.ts'
import { checkTarget, type DirectoryImport, type ImportPlan, metadataFilesOf } from './plan.ts'

const concurrentCopiesMax = 4

export interface ImportOptions extends CompareOptions {
  readonly onCopied: (bytes: number) => void
  /** The check of one more log has begun. */
  readonly onChecking: () => void
}

export async function executeImport(plan: ImportPlan, options: ImportOptions): Promise<Comparison> {
  for (const target of plan.targets) await claim(target, plan)
  for (const directory of plan.logDirectories) await copyDirectory(directory, plan, options)
  if (plan.config.isBroker) await checkLogs(plan, options)
  await writeMetadata(plan)
  const comparison = await compareImport(plan, options).catch(async (error: unknown) => {
    // A running Kafka also explains a difference.
    await requireUnchanged(plan)
    throw error
  })
  await requireUnchanged(plan)
  for (const target of plan.targets) {
    await disk.rename(join(target, unfinishedMark), join(target, doneMark))
    await disk.syncDirectory(target)
  }
  return comparison
}

async function requireUnchanged({ sources }: ImportPlan): Promise<void> {
  for (const source of sources) {
    if (isDeepStrictEqual(await readKafkaDirectory(source.path), source)) continue
    throw new ImportError(`${source.path} has changed meanwhile: stop Kafka, and import again`)
  }
}

async function claim(target: string, plan: ImportPlan): Promise<void> {
  await checkTarget(target, plan.sources)
  await disk.makeDirectory(target)
  await (await disk.open(join(target, unfinishedMark), 'create')).close()
  const from = plan.logDirectories.find(({ to }) => to === target)?.from
  await writeMetaProperties(disk, target, {
    clusterId: plan.image.clusterId,
    nodeId: plan.config.nodeId,
    directoryId: from?.directoryId ?? randomUuid(),
  })
  // Of an earlier import, after which Kafka has run again.
  const requested = new Set(from?.logs.map(({ folder }) => folder))
  for (const name of await disk.list(target)) {
    const isGone = parsePartitionDirectory(name) !== null && !requested.has(name)
    if (isGone || name === cleanShutdownFile) await disk.remove(join(target, name))
  }
}

async function copyDirectory(
  { from, to }: DirectoryImport,
  { image }: ImportPlan,
  options: ImportOptions,
): Promise<void> {
  await forEachLimited(
    from.logs,
    concurrentCopiesMax,
    async ({ folder, files, topic, topicId }) => {
      const target = join(to, folder)
      await disk.makeDirectory(target)
      const requested = new Set(files.map(({ name }) => name))
      for (const name of await disk.list(target)) {
        if (!requested.has(name)) await disk.remove(join(target, name))
      }
      for (const { name, sizeBytes } of files) {
        options.signal.throwIfAborted()
        await copyUnlessSame(join(from.path, folder, name), join(target, name))
        options.onCopied(sizeBytes)
      }
      // With an id that no topic has, it is kept as a stray.
      const id = topicId ?? image.topicsByName.get(topic)?.id ?? randomUuid()
      await writePartitionMetadata(disk, target, { topicId: id }, 'durable')
    },
  )
  for (const name of [logStartOffsetFile, highWatermarkFile, cleanerCheckpointFile]) {
    const offsets = await checkpointOf(from.path, name, options.logger)
    await new OffsetCheckpoint(disk, to, name).write(() => offsets)
  }
  // Kafka's cleaner leaves gaps between segments, which recovery accepts only below this point.
  const points = new Map(from.logs.map((log) => [log.folder, lastBaseOffset(log)]))
  await new OffsetCheckpoint(disk, to, recoveryPointFile).write(() => points)
}

function lastBaseOffset({ files }: KafkaLog): number {
  return Number.parseInt(files.findLast(({ name }) => isSegment(name))?.name ?? '0', 10)
}

async function checkLogs(plan: ImportPlan, options: ImportOptions): Promise<void> {
  const { config: file, image, logDirectories } = plan
  const current = new CurrentConfig(file, () => image)
  const topic = (name: string) => {
    options.onChecking()
    return current.topic(name)
  }
  const logs = await openNodeLogs({
    staticConfig: file,
    current: { broker: file, topic },
    // Without topics, so that retention and compaction leave the logs alone.
    image: () => ({ ...emptyImage, clusterId: image.clusterId }),
    clock: systemClock,
    heapBytesMax: heapBytesMax(''),
    openFilesMax: openFilesReserved,
    logger: options.logger,
  })
  try {
    for (const directory of logDirectories) await requireWhole(directory, logs, options.logger)
  } finally {
    // After Kafka's clean stop, its replicas stay eligible leaders.
    const brokerEpoch = await cleanStopEpoch(logDirectories.map(({ from }) => from.path))
    await logs.close({ brokerEpoch })
  }
}

/** A crash may have torn only what Kafka had not flushed. */
async function requireWhole({ from }: DirectoryImport, logs: LogManager, logger: Logger) {
  const flushed = await checkpointOf(from.path, recoveryPointFile, logger)
  for (const { folder, topic, partition } of from.logs) {
    const end = logs.get(topic, partition)?.logEndOffset ?? -1
    if (end >= (flushed.get(folder) ?? 0)) continue
    throw new ImportError(
      `${join(from.path, folder)} cannot be read to its end. If it has other replicas, move that ` +
        'folder away, and run Kafka until it is in sync again',
    )
  }
}

async function writeMetadata({ config, image, epoch }: ImportPlan): Promise<void> {
  const savedAtMs = systemClock.nowMs()
  const copy = copyOf(image, { nodeId: config.nodeId, epoch, savedAtMs, isImported: true })
  for (const file of metadataFilesOf(config)) {
    await disk.makeDirectory(dirname(file))
    await writeCopyFile(disk, file, copy)
  }
}
