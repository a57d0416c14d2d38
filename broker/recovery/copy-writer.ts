// Keeps a recent copy of the metadata in each log directory of a broker. Never overwrites a copy
// with topics that the metadata neither has nor has deleted: it may be the last of a lost quorum.

import { join } from 'node:path'
import type { Logger } from '@samsa/base/logger'
import { withTimeout } from '@samsa/base/with-timeout'
import { MetadataRecordError } from '@samsa/controller/errors'
import type { MetadataImage } from '@samsa/controller/image'
import { decodeRecord, recordTypeId } from '@samsa/controller/records/record'
import { recordTypes } from '@samsa/controller/records/records'
import { encodeCopyFile, type MetadataCopy, withHeader } from '@samsa/controller/recovery/copy'
import { replaceFile } from '../disk/atomic-file.ts'
import type { Disk } from '../disk/disk.ts'
import type { Clock, Timers } from '../runtime/clock.ts'
import { inTimeSlices } from '../runtime/time-slices.ts'
import { brokerCopyFile, readCopyFile } from './copy-file.ts'

/** Changes come in bursts, and the work of a failover goes first. */
const delayMinMs = 1_000
const delayMaxMs = 60_000
/** Keeps the share of large metadata at about 2 % of a core, however often it changes. */
const bytesPerMs = 500
const closeWithinMs = 2_000

export interface MetadataCopyWriterOptions {
  readonly disk: Disk
  /** The log directories that this process holds, and that are online. */
  readonly directories: () => readonly string[]
  readonly image: () => MetadataImage
  readonly copy: () => MetadataCopy
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
}

export class MetadataCopyWriter {
  readonly #options: MetadataCopyWriterOptions
  /** Directories whose copy this process has written. */
  readonly #own = new Set<string>()
  #savedOffset = -1
  #delayMs = 0
  /** Set until its save has ended. */
  #timer: { cancel(): void } | null = null
  #saving: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(options: MetadataCopyWriterOptions) {
    this.#options = options
  }

  /** The offset of the newest copy on a disk; -1 before the first. */
  get savedOffset(): number {
    return this.#savedOffset
  }

  get #isSaved(): boolean {
    return this.#savedOffset === this.#options.image().offset
  }

  changed(): void {
    if (this.#timer !== null || this.#isClosed || this.#isSaved) return
    this.#timer = this.#options.timers.schedule(this.#delayMs, () => {
      this.#saving = this.#save().then(() => {
        this.#timer = null
        this.changed()
      })
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    const saved = this.#saving.then(() => this.#save())
    await withTimeout(saved, closeWithinMs, this.#options.timers)
  }

  async #save(): Promise<void> {
    if (this.#isSaved) return
    const { disk, directories, clock, logger } = this.#options
    const copy = withHeader(this.#options.copy(), { savedAtMs: clock.nowMs() })
    const bytes = await inTimeSlices(encodeCopyFile(copy))
    this.#delayMs = delayMaxMs
    for (const directory of directories()) {
      const path = join(directory, brokerCopyFile)
      try {
        if (!this.#own.has(directory)) await this.#keepFormer(path)
        await replaceFile(disk, path, bytes, 'durable')
        this.#own.add(directory)
        this.#savedOffset = copy.header.offset
        this.#delayMs = Math.min(Math.max(delayMinMs, bytes.length / bytesPerMs), delayMaxMs)
      } catch (error) {
        logger.warn({ path, error }, 'the copy of the metadata is not saved')
      }
    }
  }

  async #keepFormer(path: string): Promise<void> {
    const { disk, image, clock, logger } = this.#options
    try {
      const former = await readCopyFile(disk, path)
      if (former === null || !(await inTimeSlices(hasOtherTopics(former, image())))) return
    } catch (error) {
      if (!(error instanceof MetadataRecordError)) throw error
    }
    const kept = `${path}.${clock.nowMs()}.former`
    await disk.rename(path, kept)
    logger.warn({ kept }, 'a copy of the metadata may have topics that the controllers have lost')
  }
}

function* hasOtherTopics(copy: MetadataCopy, image: MetadataImage): Generator<void, boolean> {
  const removed = new Set(image.removals.map(({ topicId }) => topicId))
  for (const bytes of copy.records) {
    const record = recordTypeId(bytes) === recordTypes.topic.id ? decodeRecord(bytes) : null
    if (record?.type !== 'topic') continue
    if (!image.topicsById.has(record.topicId) && !removed.has(record.topicId)) return true
    yield
  }
  return false
}
