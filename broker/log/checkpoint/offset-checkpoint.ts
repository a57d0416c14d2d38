// One of Kafka's checkpoint files: an offset for each partition of a log directory (recovery
// points, log start offsets, high watermarks, cleaner offsets). Missing or damaged files read as
// empty: recovery and cleaning then take longer, and each log starts at its first segment.

import { join } from 'node:path'
import { SerialTasks } from '@samsa/base/limited-tasks'
import { readFileIfExists, replaceFile } from '../../disk/atomic-file.ts'
import type { Disk } from '../../disk/disk.ts'
import {
  CheckpointDamagedError,
  formatCheckpoint,
  parseCheckpoint,
  parseCheckpointNumber,
} from './checkpoint-text.ts'

/** Keyed by the name of the partition's folder. */
export type PartitionOffsets = ReadonlyMap<string, number>

export class OffsetCheckpoint {
  readonly #disk: Disk
  readonly #path: string
  readonly #writes = new SerialTasks()
  /** The write that has not begun yet. */
  #next: Promise<void> | null = null
  /** What the file had when it was last read or written. */
  #stored: PartitionOffsets = new Map()
  /** Whether this process has written `#stored`, and has begun no write since. */
  #isSynced = false
  /** Further names that the file may have after a crash: of writes that have not succeeded. */
  readonly #uncertain = new Set<string>()

  constructor(disk: Disk, directory: string, name: string) {
    this.#disk = disk
    this.#path = join(directory, name)
  }

  /** `onDamage` is called if the file is damaged. */
  async read(onDamage: (error: Error) => void): Promise<Map<string, number>> {
    const offsets = new Map<string, number>()
    const content = await readFileIfExists(this.#disk, this.#path)
    if (content === null) return offsets
    try {
      for (const [topic, partition, offset] of parseCheckpoint(content, this.#path, 3)) {
        offsets.set(`${topic}-${partition}`, parseCheckpointNumber(offset, this.#path))
      }
    } catch (error) {
      if (!(error instanceof CheckpointDamagedError)) throw error
      offsets.clear()
      onDamage(error)
    }
    this.#stored = offsets
    return offsets
  }

  mayHold(name: string): boolean {
    return this.#stored.has(name) || this.#uncertain.has(name)
  }

  /**
   * Resolves once the file has the offsets of now or later. Calls made during a write share the
   * next one, which asks the first of them for the `current` offsets: a request for thousands of
   * partitions must not write the lines of all for each.
   */
  write(current: () => PartitionOffsets): Promise<void> {
    this.#next ??= this.#writes.run(() => {
      this.#next = null
      return this.#replace(current())
    })
    return this.#next
  }

  async #replace(offsets: PartitionOffsets): Promise<void> {
    if (this.#isSynced && areEqual(offsets, this.#stored)) return
    this.#isSynced = false
    const lines: string[] = []
    for (const [name, offset] of offsets) {
      if (!this.#stored.has(name)) this.#uncertain.add(name)
      const dash = name.lastIndexOf('-')
      lines.push(`${name.slice(0, dash)} ${name.slice(dash + 1)} ${offset}`)
    }
    await replaceFile(this.#disk, this.#path, formatCheckpoint(lines), 'durable')
    this.#stored = offsets
    this.#isSynced = true
    this.#uncertain.clear()
  }
}

function areEqual(a: PartitionOffsets, b: PartitionOffsets): boolean {
  if (a.size !== b.size) return false
  for (const [name, offset] of a) if (b.get(name) !== offset) return false
  return true
}
