// Tracks segments that a process on another machine had open when this one took over the directory.
// That process may wake up and complete a pending append. So nothing more is appended to these
// segments, and each start truncates them at the base offset of the next segment.

import { join } from 'node:path'
import { baseOffset } from '@samsa/proto/record/batch'
import { readFileIfExists, replaceFile } from '../../disk/atomic-file.ts'
import type { Disk } from '../../disk/disk.ts'
import {
  CheckpointDamagedError,
  formatCheckpoint,
  parseCheckpoint,
  parseCheckpointNumber,
} from '../checkpoint/checkpoint-text.ts'
import {
  fileSuffix,
  logNameOf,
  parseOffsetFileName,
  parsePartitionDirectory,
} from '../file-names.ts'
import type { Segment } from './segment.ts'
import { scanBatches } from './segment-scan.ts'

/** Base offsets of the shared segments, by the name of the partition's folder. */
export type SharedSegments = ReadonlyMap<string, ReadonlySet<number>>

const fileName = 'shared-segments-checkpoint'

/** With `formerMayWrite`, the last segment of each log is added to the shared ones. */
export async function findSharedSegments(
  disk: Disk,
  directory: string,
  partitions: readonly string[],
  formerMayWrite: boolean,
): Promise<SharedSegments> {
  const path = join(directory, fileName)
  const content = await readFileIfExists(disk, path)
  if (content === null && !formerMayWrite) return new Map()
  const known = content === null ? new Map<string, Set<number>>() : parse(content, path)
  const found = new Map<string, ReadonlySet<number>>()
  for (const folder of partitions) {
    const name = logNameOf(folder)
    const before = known.get(name)
    if (before === undefined && !formerMayWrite) continue
    const bases = await basesIn(disk, join(directory, folder))
    const last = formerMayWrite ? Math.max(...bases) : -1
    const shared = bases.filter((base) => base === last || before?.has(base) === true)
    if (shared.length > 0) found.set(name, new Set(shared))
  }
  await write(disk, path, found)
  return found
}

/** Ignores damage to the file rather than failing the start: such late writes are rare. */
function parse(content: Buffer, path: string): Map<string, Set<number>> {
  const known = new Map<string, Set<number>>()
  try {
    for (const [topic, partition, base] of parseCheckpoint(content, path, 3)) {
      const name = `${topic}-${partition}`
      known.set(name, (known.get(name) ?? new Set()).add(parseCheckpointNumber(base, path)))
    }
  } catch (error) {
    if (!(error instanceof CheckpointDamagedError)) throw error
  }
  return known
}

async function basesIn(disk: Disk, folder: string): Promise<number[]> {
  if ((await disk.status(folder))?.kind !== 'directory') return []
  return (await disk.list(folder)).flatMap((name) => {
    const parsed = parseOffsetFileName(name)
    return parsed?.suffix === fileSuffix.log ? [parsed.offset] : []
  })
}

async function write(disk: Disk, path: string, shared: SharedSegments): Promise<void> {
  if (shared.size === 0) return disk.remove(path)
  const lines = [...shared].flatMap(([name, bases]) => {
    const { topic, partition } = parsePartitionDirectory(name) ?? { topic: name, partition: 0 }
    return Array.from(bases, (base) => `${topic} ${partition} ${base}`)
  })
  await replaceFile(disk, path, formatCheckpoint(lines), 'durable')
}

/** Truncates bytes that were appended to the segment after the next one had begun. */
export async function truncateLateWrites(segment: Segment, next: Segment): Promise<void> {
  const { position: indexed } = await segment.offsetIndex.lookup(next.baseOffset - 1)
  for (const from of new Set([indexed, 0])) {
    const scan = await scanBatches({
      file: segment.file,
      from,
      to: segment.sizeBytes,
      nextOffset: segment.baseOffset,
      checkCrc: false,
      onBatch: (buffer, at) => baseOffset(buffer, at) < next.baseOffset,
    })
    // Truncate only if the batches end exactly where the next segment begins.
    if (scan.nextOffset !== next.baseOffset) continue
    if (scan.position < segment.sizeBytes) await segment.truncateTail(scan.position)
    return
  }
}
