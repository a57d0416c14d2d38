// One of Kafka's checkpoint files: an offset for each partition of a log directory (recovery
// points, log start offsets, high watermarks, cleaner offsets). Missing or damaged files read as
// empty: recovery and cleaning then take longer, and each log starts at its first segment.

import { join } from 'node:path'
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
  #writing: Promise<void> = Promise.resolve()
  /**
   * The content of the file and of the writes in progress: after a crash the file may have any of
   * them.
   */
  #versions: readonly PartitionOffsets[] = []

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
    this.#versions = [offsets]
    return offsets
  }

  mayHold(name: string): boolean {
    return this.#versions.some((offsets) => offsets.has(name))
  }

  /** Writes run one after the other. */
  write(offsets: PartitionOffsets): Promise<void> {
    const lines: string[] = []
    this.#versions = [...this.#versions, offsets]
    for (const [name, offset] of offsets) {
      const dash = name.lastIndexOf('-')
      lines.push(`${name.slice(0, dash)} ${name.slice(dash + 1)} ${offset}`)
    }
    const content = formatCheckpoint(lines)
    const done = this.#writing.then(() => replaceFile(this.#disk, this.#path, content, 'durable'))
    this.#writing = done.then(
      () => {
        this.#versions = this.#versions.slice(this.#versions.indexOf(offsets))
      },
      () => undefined,
    )
    return done
  }
}
