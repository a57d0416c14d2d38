// SetSchedule and ListSchedules. A schedule is an entry of the topic config queue.schedules while
// that has room, and otherwise a delayed job (repeats.ts). Changes of a config take turns, because
// each writes all of it.

import { isUtf8 } from 'node:buffer'
import { configOverrides, type TopicImage } from '@samsa/controller/image'
import type { ScheduleInit, SetScheduleRequest } from '@samsa/proto/grpc/gen/jobs'
import { nextRunMs, schedulesConfig } from '@samsa/proto/schedule-times'
import { valueLengthMax } from '../../../config/alter.ts'
import {
  parseSchedules,
  type Schedule,
  type Schedules,
  scheduledValue,
  schedulesMax,
  schedulesText,
} from '../../../config/schedules.ts'
import { ConfigError } from '../../../config/value.ts'
import type { Caller } from '../../../protocols/grpc/calls/caller.ts'
import { StorageError } from '../../../protocols/grpc/failure.ts'
import type { Services } from '../../../protocols/grpc/services.ts'
import { checkAuthor } from '../../../protocols/shared/rules/appends.ts'
import { askController, finishChange } from '../../../protocols/shared/rules/changes.ts'
import { isTurnOver, nextTurn } from '../../../runtime/turns.ts'
import { checkExisting } from '../declare.ts'
import type { Jobs } from '../jobs.ts'
import { checkedRunsMax } from '../limits.ts'
import { Turns } from '../turns.ts'

type Given = NonNullable<SetScheduleRequest['schedule']>

export class ScheduleChanges {
  readonly #services: Services
  readonly #jobs: () => Promise<Jobs>
  readonly #ofConfigs = new Turns()
  readonly #ofNames = new Turns()
  /** The last config that was read: checking a full one takes milliseconds. */
  #parsed = { text: '', schedules: parseSchedules('') }

  constructor(services: Services, jobs: () => Promise<Jobs>) {
    this.#services = services
    this.#jobs = jobs
  }

  /** Resolves with whether a schedule of that name existed. */
  async apply(topic: TopicImage, request: SetScheduleRequest, caller: Caller): Promise<boolean> {
    const { queue, schedule: given, remove } = request
    if (given === null) throw new StorageError('INVALID_REQUEST', 'no schedule is given')
    const headers = given.headers.map(({ key, value }) => ({ key, value: Buffer.from(value) }))
    checkAuthor(this.#services, caller, { topic: queue, headers })
    const change = `schedule ${given.name} ${remove ? 'removed' : `set to ${given.cron}`}`
    return this.#ofNames.run(`${queue}:${given.name}`, async () => {
      const { existed, isSame, left } = await this.#ofConfigs.run(queue, () =>
        this.#changeConfig(queue, given, { remove, caller, change }),
      )
      // Also if the config had it already: an earlier call may have ended before this step.
      const wasDelayed = await (await this.#jobs()).setSchedule(topic, given.name, left)
      if (isSame && (left !== null || wasDelayed)) caller.recordChange(`TOPIC:${queue}`, change)
      return existed || wasDelayed
    })
  }

  /** `left` is the schedule if the config has no room for it. */
  async #changeConfig(
    queue: string,
    given: Given,
    { remove, caller, change }: { remove: boolean; caller: Caller; change: string },
  ) {
    // Thousands of calls may be waiting, of which most await nothing.
    if (isTurnOver()) await nextTurn()
    const before = this.#schedulesOf(queue)
    const after = new Map(before)
    const old = before.get(given.name)
    let left: Schedule | null = null
    if (!remove) {
      const schedule = storedForm(given, old, this.#services.clock.nowMs())
      checkSchedule(given.name, schedule)
      after.set(given.name, schedule)
      const { since: _, ...timeless } = schedule
      if (after.size > schedulesMax || schedulesText(after).length > valueLengthMax) left = timeless
    }
    if (left !== null) this.#checkDelays(queue, left)
    if (remove || left !== null) after.delete(given.name)
    // Applications set their schedules at every start.
    const isSame = schedulesText(after) === schedulesText(before)
    if (!isSame) finishChange(caller, `TOPIC:${queue}`, change, await this.#store(queue, after))
    return { existed: old !== undefined, isSame, left }
  }

  #checkDelays(queue: string, schedule: Schedule): void {
    checkExisting(this.#services, queue)
    const { deliveryDelayMaxMs } = this.#services.topicConfig(queue)
    for (let run = 0, atMs = this.#services.clock.nowMs(); run < checkedRunsMax; run++) {
      const nextMs = nextRunMs(schedule, atMs) ?? Infinity
      if (nextMs - atMs > deliveryDelayMaxMs) {
        const limit = `delivery.delay.max.ms of ${queue}, which is ${deliveryDelayMaxMs}`
        throw new StorageError('INVALID_CONFIG', `the runs are further apart than ${limit}`)
      }
      atMs = nextMs
    }
  }

  #store(queue: string, schedules: Schedules) {
    const value = schedules.size === 0 ? null : schedulesText(schedules)
    const changes = [
      { name: schedulesConfig, value, operation: value === null ? 'delete' : 'set' } as const,
    ]
    const resources = [{ type: 'topic', name: queue, changes } as const]
    return askController(this.#services, () =>
      this.#services.controller.incrementalAlterConfigs({ resources, validateOnly: false }),
    )
  }

  async list(topic: TopicImage): Promise<ScheduleInit[]> {
    const ofConfig = Array.from(this.#schedulesOf(topic.name), ([name, schedule]) => ({
      name,
      cron: schedule.cron,
      timeZone: schedule.timeZone ?? '',
      value: scheduledValue(schedule),
      key: schedule.key ?? null,
      headers: Object.entries(schedule.headers ?? {}).map(([key, value]) => ({ key, value })),
      nextRunMs: nextRunMs(schedule, this.#services.clock.nowMs()) ?? 0,
    }))
    return [...ofConfig, ...(await (await this.#jobs()).schedules(topic))]
  }

  #schedulesOf(queue: string): Schedules {
    const own = configOverrides(this.#services.metadata(), 'topic', queue)
    const text = own.get(schedulesConfig) ?? ''
    if (text !== this.#parsed.text) this.#parsed = { text, schedules: parseSchedules(text) }
    return this.#parsed.schedules
  }
}

function checkSchedule(name: string, schedule: Schedule): void {
  const text = schedulesText(new Map([[name, schedule]]))
  if (text.length > valueLengthMax) {
    const size = `${text.length} characters with its data, and can have ${valueLengthMax}`
    throw new StorageError('INVALID_CONFIG', `the schedule would have ${size}`)
  }
  try {
    parseSchedules(text)
  } catch (error) {
    if (error instanceof ConfigError) throw new StorageError('INVALID_CONFIG', error.message)
    throw error
  }
}

function storedForm(
  { cron, timeZone, value, key, headers }: Given,
  old: Schedule | undefined,
  nowMs: number,
): Schedule {
  const zone = timeZone === '' || timeZone === 'UTC' ? undefined : timeZone
  const hasSameTimes = old?.cron === cron && old.timeZone === zone
  const since = hasSameTimes ? old.since : new Date(nowMs).toISOString()
  return {
    cron,
    ...(zone !== undefined && { timeZone: zone }),
    ...(value !== null &&
      (isUtf8(value) ? { value: value.toString() } : { valueBase64: value.toString('base64') })),
    ...(key !== null && { key }),
    ...(headers.length > 0 && {
      headers: Object.fromEntries(headers.map((one) => [one.key, one.value])),
    }),
    ...(since !== undefined && { since }),
  }
}
