// The route for a topic's schedules (docs/guides/jobs.md), with the time of each one's next run.

import { KafkaError } from '@samsa/kafka-client/errors'
import { describeConfigs } from '@samsa/kafka-client/topics/configs'
import { nextRunMs, type ScheduleTimes, schedulesConfig } from '@samsa/proto/schedule-times'
import { type Call, get, type Route } from '../http/routes.ts'
import type { ScheduleRow } from '../model.ts'

export const scheduleRoutes: readonly Route[] = [get('/api/topics/:topic/schedules', list)]

async function list({ cluster, names }: Call): Promise<ScheduleRow[]> {
  const topic = { type: 'topic', name: names.topic ?? '' } as const
  const configs = await describeConfigs(cluster, topic, [schedulesConfig]).catch(
    (error: unknown) => {
      // The pages of queues and groups are also for users who may not read the topic's configs.
      if (error instanceof KafkaError) return []
      throw error
    },
  )
  const text = configs.find(({ name }) => name === schedulesConfig)?.value || '{}'
  // The brokers have validated it.
  const schedules = JSON.parse(text) as Readonly<Record<string, ScheduleTimes>>
  const nowMs = Date.now()
  return Object.entries(schedules).map(([name, { cron, timeZone = 'UTC' }]) => {
    return { name, cron, timeZone, nextRunMs: nextRunMs({ cron, timeZone }, nowMs) }
  })
}
