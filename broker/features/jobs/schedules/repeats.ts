// The schedules for which the config of their queue has no room, in the partitions that this node
// leads. Each is a delayed job whose delivery also adds the next (queues/held/job-repeats.ts).

import { hash } from 'node:crypto'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { delayHeaders, textHeader } from '@samsa/proto/record/delay'
import { jobHeaders, jobIdHeader } from '@samsa/proto/record/jobs'
import { partitionOfKey } from '@samsa/proto/record/murmur2'
import { nextRunMs } from '@samsa/proto/schedule-times'
import { type Schedule, scheduledHeaders, scheduledValue } from '../../../config/schedules.ts'
import { acked } from '../../../partition/io/append.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import type { ListedRecord } from '../../../queues/held/index-entries.ts'
import { type Repeat, repeatOf } from '../../../queues/held/job-repeats.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { pause } from '../../../runtime/pause.ts'
import type { Answer } from '../calls.ts'
import type { JobCancellations } from '../cancel.ts'
import { repeatsPerPageMax, appendTimeoutMs as timeoutMs } from '../limits.ts'
import { JobReader } from '../log-reads.ts'
import { allCommitted, askIndex, type LedQueue, turnOf } from '../shares.ts'
import { Turns } from '../turns.ts'

/** For the end of a delivery to reach the index. */
const retryMs = 20

export class Repeats {
  readonly #services: BrokerServices
  readonly #cancellations: JobCancellations
  readonly #turns = new Turns()

  constructor(services: BrokerServices, cancellations: JobCancellations) {
    this.#services = services
    this.#cancellations = cancellations
  }

  /**
   * Removes the schedule of that name, and stores the new one if this is its partition. Resolves
   * with whether there was one. Safe to repeat.
   */
  set(queue: LedQueue, name: string, given: Schedule | null): Promise<boolean> {
    const { topic, leading } = queue
    const id = `schedule:${name}`
    const partition = partitionOfKey(Buffer.from(given?.key ?? id), topic.partitions.length)
    const schedule = partition === leading.index ? given : null
    const version = hash('sha256', JSON.stringify(schedule), 'base64url')
    return this.#turns.run(turnOf(queue, id), async () => {
      await allCommitted(queue)
      const reader = new JobReader(this.#services, leading)
      const find = async () => {
        const [at] = await askIndex(this.#services, queue, { type: 'jobs', ids: [id] })
        return at && 'dueMs' in at ? at : null
      }
      const found = await find()
      const old = found && (await this.#read(reader, found))
      // Applications set their schedules at every start.
      if (old?.version === version) return true
      if (old === null && schedule === null) return false
      if (found !== null && old === null) {
        throw new BrokerError('INVALID_REQUEST', `a delayed job has the id ${id}`)
      }
      // A delivery that is under way adds the next run.
      for (let count = 0, left = found; left !== null; left = await find()) {
        if (count++ * retryMs > timeoutMs)
          throw new BrokerError('REQUEST_TIMED_OUT', 'it is running')
        const isCancelled = await this.#cancellations.cancel({ ...queue, id })
        if (!isCancelled) await pause(this.#services.timers, retryMs)
      }
      if (schedule !== null) await this.#append(queue, id, schedule, { name, version })
      return old !== null
    })
  }

  async list(queue: LedQueue, from: number): Promise<Answer> {
    const question = { type: 'repeats', after: from, limit: repeatsPerPageMax } as const
    const { records, after } = await askIndex(this.#services, queue, question)
    const reader = new JobReader(this.#services, queue.leading)
    const schedules: NonNullable<Answer['schedules']>[number][] = []
    for (const at of records.toSorted((a, b) => a.offset - b.offset)) {
      const repeat = await this.#read(reader, at)
      if (repeat === null) continue
      const { name, cron, timeZone, nextMs } = repeat
      schedules.push({ name, cron, timeZone, nextRunMs: nextMs })
    }
    return { schedules, next: after === null ? undefined : [after] }
  }

  async #read(reader: JobReader, { offset, carriedTo }: ListedRecord) {
    const record = await reader.record(carriedTo ?? offset, { isStored: true })
    return record && repeatOf(record.headers, this.#services.clock.nowMs())
  }

  async #append({ leading }: LedQueue, id: string, schedule: Schedule, own: Omit<Repeat, 'cron'>) {
    const { appends, clock } = this.#services
    const { cron, timeZone = 'UTC', key } = schedule
    const repeat: Repeat = { ...own, cron, timeZone }
    const texts = {
      [jobIdHeader]: id,
      [delayHeaders.id]: id,
      [jobHeaders.repeat]: JSON.stringify(repeat),
    }
    const headers = [
      ...scheduledHeaders({ cron, headers: { ...schedule.headers, ...texts } }),
      textHeader(delayHeaders.deliverAt, nextRunMs(schedule, clock.nowMs()) ?? 0),
    ]
    const record = {
      key: key === undefined ? null : Buffer.from(key),
      value: scheduledValue(schedule),
    }
    const batch = encodeBatch([{ ...record, headers, timestampMs: clock.nowMs() }])
    const append = await appends.append(leading, { batch, acks: 'all' })
    await acked(leading, append, { acks: 'all', timeoutMs })
  }
}
