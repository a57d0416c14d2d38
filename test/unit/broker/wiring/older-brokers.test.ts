// A rolling upgrade begins at 0.4.0: brokers and controllers refuse older brokers, and say why.

import { refuseOlderBrokers } from '@samsa/broker/wiring/older-brokers'
import {
  checkBrokerFeatures,
  placementVersion,
  supportedFeatures,
} from '@samsa/controller/features'
import { expect, it } from 'vitest'
import { imageWith } from '../../../support/controller/controllers.ts'
import { FakeTime } from '../../../support/fake-time.ts'

const older = supportedFeatures.filter(({ name }) => name !== placementVersion.name)

/** Node 1 starts. Its own registration is that of its former process. */
function starting(features: typeof older) {
  const timers = new FakeTime()
  const other = { id: 2, fenced: false, features }
  const brokers = new Map([
    [1, { id: 1, fenced: false, features: older }],
    [2, other],
  ])
  let onChange = () => {}
  const subscribe = (listener: () => void) => {
    onChange = listener
    return () => {}
  }
  const services = { timers, controller: { subscribe }, metadata: () => ({ brokers }) }
  const started = refuseOlderBrokers(services as never, {
    nodeId: 1,
    brokerSessionTimeoutMs: 3_000,
  })
  const fence = () => {
    other.fenced = true
    onChange()
  }
  return { timers, started, fence }
}

it('a broker starts at once beside brokers of this release', async () => {
  await expect(starting(supportedFeatures.slice()).started).resolves.toBeUndefined()
})

it('a broker starts once the older brokers of a stopped cluster are fenced', async () => {
  const { timers, started, fence } = starting(older)
  timers.advance(3_000)
  fence()
  await expect(started).resolves.toBeUndefined()
})

it('a broker does not start beside an older one that runs', async () => {
  const { timers, started } = starting(older)
  timers.advance(60_000)
  await expect(started).rejects.toThrow(/brokers 2 run Samsa 0.3.0 or earlier.*begins at 0.4.0/)
})

it('the controller refuses an older broker, though it supports all finalized levels', () => {
  expect(() => checkBrokerFeatures(imageWith([]), older)).toThrow('begins at 0.4.0')
  expect(() => checkBrokerFeatures(imageWith([]), supportedFeatures)).not.toThrow()
})
