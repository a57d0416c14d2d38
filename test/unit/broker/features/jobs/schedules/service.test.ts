// The schedules of a broker that cannot read a config which the controller has accepted.

import type { FeatureContext } from '@samsa/broker/features/feature'
import { ScheduleService } from '@samsa/broker/features/jobs/schedules/service'
import { expect, it, vi } from 'vitest'

it('warns of a time zone that this node does not know, and goes on', () => {
  const text = '{"a": {"cron": "@daily", "timeZone": "Asia/Newer"}}'
  const configs = new Map([['topic:reports', new Map([['queue.schedules', text]])]])
  const warn = vi.fn()
  const node = {
    registry: { registerMetric() {} },
    controller: { subscribe: () => () => {} },
    metadata: () => ({ configs }),
    logger: { warn },
  }
  new ScheduleService(node as unknown as FeatureContext).start()
  expect(warn.mock.calls).toMatchObject([
    [{ topic: 'reports', problem: expect.stringContaining('Asia/Newer') }, expect.any(String)],
  ])
})
