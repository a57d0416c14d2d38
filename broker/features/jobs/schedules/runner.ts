// Appends the records of one schedule, each once, for as long as this broker leads its partition.

import { hash } from 'node:crypto'
import { delay } from '@samsa/base/timers'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { digestProducerId } from '@samsa/proto/record/digest-producers'
import { jobIdHeader } from '@samsa/proto/record/jobs'
import { runIdOf } from '@samsa/proto/schedule-times'
import { type Schedule, scheduledHeaders, scheduledValue } from '../../../config/schedules.ts'
import type { FeatureContext, FeatureServices } from '../../feature.ts'
import { dueMs } from './due.ts'
import { inheritedRunMs } from './inherited-run.ts'

export interface LedSchedule {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly name: string
  readonly schedule: Schedule
}

export interface RunnerContext extends Pick<FeatureContext, 'reachedMs' | 'logger'> {
  readonly services: Pick<FeatureServices, 'metadata' | 'replicas' | 'appendOnce' | 'config'>
  readonly onRun: (topic: string, result: 'appended' | 'failed') => void
}

interface Watch {
  readonly startedMs: number
  /** The last run under another topic id, once the log has been searched for one. */
  inheritedMs?: number | null
}

/** Timers do not follow a clock that is set. */
const waitMsMax = 60_000
const retryMs = 1_000
/** For a partition whose leadership is just starting. */
const notReadyMs = 100
const failuresPerWarning = 60
/** How far the clock of the cluster that the log comes from may be ahead. */
const foreignClockMs = 600_000

export async function runSchedule(
  led: LedSchedule,
  context: RunnerContext,
  signal: AbortSignal,
): Promise<void> {
  const watch: Watch = { startedMs: context.reachedMs() }
  let [waitMs, failures] = [0, 0]
  for (;;) {
    await delay(Math.min(waitMs, waitMsMax), signal).catch(() => undefined)
    if (signal.aborted) return
    try {
      waitMs = await runIfDue(led, context, watch)
      failures = 0
    } catch (error) {
      if (signal.aborted) return
      waitMs = retryMs
      context.onRun(led.topic, 'failed')
      if (failures++ % failuresPerWarning !== 0) continue
      const about = { topic: led.topic, schedule: led.name, error }
      context.logger.warn(about, 'the record of a schedule was not appended, and is tried again')
    }
  }
}

/** Resolves with the time to wait. */
async function runIfDue(
  led: LedSchedule,
  { services, reachedMs, onRun }: RunnerContext,
  watch: Watch,
): Promise<number> {
  const { topicId, partition, name, schedule } = led
  const replica = services.replicas.writable(services.metadata().topicsById.get(topicId), partition)
  if (typeof replica === 'string') return notReadyMs
  const producerId = producerIdOf(led)
  const { log } = await replica.lead()
  const { startedMs, inheritedMs } = watch
  const last = log.lastBatchOf(producerId)
  const nowMs = reachedMs()
  const lastRunMs = Math.max(Number(last?.timestamp ?? 0), inheritedMs ?? 0) || null
  const rememberedMs = services.config().producerIdExpirationMs
  const atMs = dueMs(schedule, { lastRunMs, startedMs, nowMs, rememberedMs }) ?? Infinity
  if (atMs > nowMs) return atMs - nowMs
  if (inheritedMs === undefined && atMs < startedMs + foreignClockMs) {
    watch.inheritedMs = await inheritedRunMs(log, name, atMs)
    return 0
  }
  const id = Buffer.from(runIdOf(name, atMs))
  const record = {
    key: schedule.key === undefined ? null : Buffer.from(schedule.key),
    value: scheduledValue(schedule),
    headers: [...scheduledHeaders(schedule), { key: jobIdHeader, value: id }],
    timestampMs: nowMs,
  }
  const records = encodeBatch([record], { producerId, producerEpoch: 0, baseSequence: 0 })
  const afterOffset = last?.lastOffset ?? -1
  const { other } = await services.appendOnce({ topicId, partition, records, afterOffset })
  if (other === null) onRun(led.topic, 'appended')
  return 0
}

function producerIdOf({ topicId, name }: LedSchedule): number {
  return digestProducerId(hash('sha256', `schedule:${topicId}:${name}`, 'buffer'))
}
