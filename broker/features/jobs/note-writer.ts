// Appends notes to the logs that this node leads. Each log has one batch in flight, and owns the
// notes that gather meanwhile.

import { jobGroupOf } from '@samsa/proto/record/jobs'
import { acked, appendTo } from '../../partition/io/append.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { type Note, notesBatch } from '../../queues/held/job-notes.ts'
import { nextIteration } from '../../runtime/time-slices.ts'
import { notesBytesMax, appendTimeoutMs as timeoutMs } from './limits.ts'

interface Gathered extends PromiseWithResolvers<void> {
  readonly notes: Note[]
  bytes: number
}

/** Without its texts. */
const noteBytes = 32

export class NoteWriter {
  readonly #services: Pick<BrokerServices, 'clock' | 'sharePartitions'>
  /** The batches that are not appended yet, of each log that has any in flight. */
  readonly #waiting = new Map<Leading, Gathered[]>()

  constructor(services: Pick<BrokerServices, 'clock' | 'sharePartitions'>) {
    this.#services = services
  }

  /** Resolves once the note is committed. Rejects with a BrokerError. */
  write(leading: Leading, note: Note): Promise<void> {
    const known = this.#waiting.get(leading)
    const waiting = known ?? []
    // It never rejects.
    if (known === undefined) void this.#appendAll(leading, waiting)
    let last = waiting.at(-1)
    if (last === undefined || last.bytes >= notesBytesMax) {
      last = { ...Promise.withResolvers<void>(), notes: [], bytes: 0 }
      waiting.push(last)
    }
    const { id, progress, result, error } = note
    last.notes.push(note)
    last.bytes += noteBytes + id.length + (progress?.length ?? 0) + (result?.length ?? 0)
    last.bytes += error?.length ?? 0
    return last.promise
  }

  async #appendAll(leading: Leading, waiting: Gathered[]): Promise<void> {
    this.#waiting.set(leading, waiting)
    await nextIteration()
    while (waiting.length > 0) {
      const appends = waiting.splice(0).map(({ notes, resolve, reject }) => {
        return this.#append(leading, notes).then(resolve, reject)
      })
      await Promise.all(appends)
    }
    this.#waiting.delete(leading)
  }

  async #append(leading: Leading, notes: readonly Note[]): Promise<void> {
    const batch = notesBatch(notes, this.#services.clock.nowMs())
    const append = appendTo(leading, { batch, origin: 'coordinator', acks: 'all' })
    await acked(leading, append, { acks: 'all', timeoutMs })
    // Or the last batch of an idle queue would be unfinished, and keep its segment from retention.
    const { topic, topicId, partition } = leading.log
    const shares = this.#services.sharePartitions.existing(jobGroupOf(topic), topicId, partition)
    const { deliveries = null } = shares ?? {}
    if (deliveries?.endOffset === append.lastOffset) deliveries.cancel([append.lastOffset])
  }
}
