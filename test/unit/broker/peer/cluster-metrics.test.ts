// The metadata names the last active controller even after the quorum is lost, so that metric
// must come from the controller itself.

import { registerClusterMetrics } from '@samsa/broker/peer/cluster-metrics'
import { Registry } from '@samsa/broker/runtime/prometheus'
import { emptyImage } from '@samsa/controller/image/draft'
import { expect, it } from 'vitest'

const stats = {
  epoch: 1,
  highWatermark: 1,
  voterCount: 3,
  connectedBrokers: 0,
  followers: 0,
  sessionTimeoutMs: 1,
  electionTimeoutMs: 1,
  slowBrokerFencings: 0,
  damageCount: 0,
  eventLoopDelayMaxMs: 0,
}

it('counts a controller as active only while it leads the quorum', async () => {
  const registry = new Registry()
  const statuses = [
    { ...stats, isActive: true },
    { ...stats, isActive: false },
    { ...stats, isActive: true },
    null,
  ]
  const image = { ...emptyImage, controllerId: 1 }
  const controller = { status: async () => statuses.shift() ?? null }
  registerClusterMetrics(registry, { client: { image: () => image }, controller })
  const scrape = async () =>
    /^samsa_active_controller_count (\d)/m.exec(await registry.metrics())?.[1]
  expect([await scrape(), await scrape(), await scrape(), await scrape()]).toEqual([
    '1',
    '0',
    '1',
    '0',
  ])
})
