// Flips a bit in the log of a stopped node. After a kill, a start reads each log from its recovery
// point, as in Apache Kafka. Damage before that point is noticed later, when the data is read.

import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import * as batches from '@samsa/proto/record/batch'
import { batchPositions } from '@samsa/proto/record/batches'
import type { SeededRandom } from '../conformance/random.ts'

/**
 * Flips a bit in a partition of `topic`, after its recovery point, and returns where. Does nothing
 * if there are no records after it.
 */
export function flipBit(dataDir: string, topic: string, random: SeededRandom): string {
  const points = recoveryPoints(dataDir)
  const isPartition = (name: string) => name.startsWith(`${topic}-`) && /-\d+$/.test(name)
  const places = readdirSync(dataDir)
    .filter(isPartition)
    .sort()
    .flatMap((dir) => segmentsFrom(dataDir, dir, points.get(dir) ?? 0))
    .filter(({ file, start }) => statSync(join(dataDir, file)).size > start)
  if (places.length === 0) return 'nothing to damage'
  const { file, start } = random.pick(places)
  return flipBitOf(dataDir, file, random, start)
}

/** Flips a bit in the middle half of the data after `start`, so that valid data follows it. */
export function flipBitOf(dir: string, file: string, random: SeededRandom, start = 0): string {
  const path = join(dir, file)
  const { size } = statSync(path)
  const rest = size - start
  const position = start + Math.floor(rest / 4) + random.below(Math.max(1, Math.floor(rest / 2)))
  const bit = random.below(8)
  const byte = Buffer.alloc(1)
  const fd = openSync(path, 'r+')
  try {
    readSync(fd, byte, 0, 1, position)
    byte[0] = (byte[0] ?? 0) ^ (1 << bit)
    writeSync(fd, byte, 0, 1, position)
  } finally {
    closeSync(fd)
  }
  return `bit ${bit} of byte ${position} of ${size} in ${file}`
}

/** Recovery points by partition. The file has a version, a count, and a line for each partition. */
function recoveryPoints(dataDir: string): Map<string, number> {
  const file = join(dataDir, 'recovery-point-offset-checkpoint')
  if (!existsSync(file)) return new Map()
  const lines = readFileSync(file, 'utf8').split('\n').slice(2)
  return new Map(
    lines
      .map((line) => line.split(' '))
      .map(([topic, partition, offset]) => [`${topic}-${partition}`, Number(offset)]),
  )
}

/**
 * The segments with records at or after the offset, and where these start. Reads one file at most:
 * a long run has hundreds, and the clients in this process wait meanwhile.
 */
function segmentsFrom(dataDir: string, dir: string, offset: number) {
  const segments = readdirSync(join(dataDir, dir))
    .filter((name) => name.endsWith('.log'))
    .sort()
    .map((name) => ({ file: join(dir, name), baseOffset: Number.parseInt(name, 10) }))
  const first = segments.findLastIndex(({ baseOffset }) => baseOffset <= offset)
  return segments.slice(Math.max(first, 0)).map(({ file, baseOffset }) => ({
    file,
    start: baseOffset < offset ? positionOf(join(dataDir, file), offset) : 0,
  }))
}

/** Position of the first batch at or after the offset; the size of the segment if there is none. */
function positionOf(path: string, offset: number): number {
  const bytes = readFileSync(path)
  for (const position of batchPositions(bytes)) {
    if (batches.baseOffset(bytes, position) >= offset) return position
  }
  return bytes.length
}
