// SetSchedule and ListSchedules: the entries of the topic config queue.schedules. Changes of a
// queue take turns, because each writes the whole config.

import { isUtf8 } from 'node:buffer'
import { configOverrides } from '@samsa/controller/image'
import type { ScheduleInit, SetScheduleRequest } from '@samsa/proto/grpc/gen/jobs'
import { intervalMsOf, nextRunMs, schedulesConfig } from '@samsa/proto/schedule-times'
import { valueLengthMax } from '../../../config/alter.ts'
import {
  parseSchedules,
  type Schedule,
  type Schedules,
  scheduledValue,
  schedulesText,
} from '../../../config/schedules.ts'
import { ConfigError } from '../../../config/value.ts'
import type { Caller } from '../../../protocols/grpc/calls/caller.ts'
import { StorageError } from '../../../protocols/grpc/failure.ts'
import type { Services } from '../../../protocols/grpc/services.ts'
import { checkAuthor } from '../../../protocols/shared/rules/appends.ts'
import { askController, finishChange } from '../../../protocols/shared/rules/changes.ts'
import { checkJobStates } from '../declare.ts'
import { Turns } from '../turns.ts'

export class ScheduleChanges {
  readonly #services: Services
  readonly #turns = new Turns()

  constructor(services: Services) {
    this.#services = services
  }

  /** Resolves with whether a schedule of that name existed. */
  apply(request: SetScheduleRequest, caller: Caller): Promise<boolean> {
    return this.#turns.run(request.queue, () => this.#apply(request, caller))
  }

  async #apply({ queue, schedule: given, remove }: SetScheduleRequest, caller: Caller) {
    if (given === null) throw new StorageError('INVALID_REQUEST', 'no schedule is given')
    const headers = given.headers.map(({ key, value }) => ({ key, value: Buffer.from(value) }))
    checkAuthor(this.#services, caller, { topic: queue, headers })
    // A leader that can't read one schedule runs none.
    if (intervalMsOf(given.cron) !== null) checkJobStates(this.#services, queue)
    const before = schedulesOf(this.#services, queue)
    const after = new Map(before)
    const old = before.get(given.name)
    if (remove) after.delete(given.name)
    else after.set(given.name, storedForm(given, old, this.#services.clock.nowMs()))
    // Applications set their schedules at every start.
    if (schedulesText(after) === schedulesText(before)) return old !== undefined
    const change = `schedule ${given.name} ${remove ? 'removed' : `set to ${given.cron}`}`
    finishChange(caller, `TOPIC:${queue}`, change, await this.#store(queue, after))
    return old !== undefined
  }

  #store(queue: string, schedules: Schedules) {
    const value = schedules.size === 0 ? null : checkedText(schedules)
    const changes = [
      { name: schedulesConfig, value, operation: value === null ? 'delete' : 'set' } as const,
    ]
    const resources = [{ type: 'topic', name: queue, changes } as const]
    return askController(this.#services, () =>
      this.#services.controller.incrementalAlterConfigs({ resources, validateOnly: false }),
    )
  }
}

export function listSchedules(services: Services, queue: string): ScheduleInit[] {
  return Array.from(schedulesOf(services, queue), ([name, schedule]) => ({
    name,
    cron: schedule.cron,
    timeZone: schedule.timeZone ?? '',
    value: scheduledValue(schedule),
    key: schedule.key ?? null,
    headers: Object.entries(schedule.headers ?? {}).map(([key, value]) => ({ key, value })),
    nextRunMs: nextRunMs(schedule, services.clock.nowMs()) ?? 0,
  }))
}

function schedulesOf({ metadata }: Services, queue: string): Schedules {
  return parseSchedules(configOverrides(metadata(), 'topic', queue).get(schedulesConfig) ?? '')
}

function checkedText(schedules: Schedules): string {
  const text = schedulesText(schedules)
  if (text.length > valueLengthMax) {
    const size = `${text.length} characters with their data, and can have ${valueLengthMax}`
    throw new StorageError('INVALID_CONFIG', `the schedules of the queue would have ${size}`)
  }
  try {
    parseSchedules(text)
    return text
  } catch (error) {
    if (error instanceof ConfigError) throw new StorageError('INVALID_CONFIG', error.message)
    throw error
  }
}

function storedForm(
  { cron, timeZone, value, key, headers }: NonNullable<SetScheduleRequest['schedule']>,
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
