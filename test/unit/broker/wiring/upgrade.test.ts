// A broker's start in an upgrade: beside brokers that are too old, alone, and in a cluster.

import { raiseLevels, refuseOlderBrokers } from '@samsa/broker/wiring/upgrade'
import { updateFeatures } from '@samsa/controller/feature-updates'
import {
  checkBrokerFeatures,
  isUpgradeFinalized,
  missingLevels,
  registeredFeatures,
} from '@samsa/controller/features'
import { expect, it } from 'vitest'
import { applied, decideContext, imageWith } from '../../../support/controller/controllers.ts'
import { featuresUpTo, unfinalized } from '../../../support/controller/releases.ts'
import { FakeTime } from '../../../support/fake-time.ts'

const [older, previous] = [featuresUpTo(1), featuresUpTo(2)]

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

it('a broker starts at once beside brokers of the previous release', async () => {
  await expect(starting(previous).started).resolves.toBeUndefined()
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
  await expect(started).rejects.toThrow(/brokers 2 run a release before 0.5.0.*begins at 0.5.0/)
})

it('the controller refuses an older broker, though it supports all finalized levels', () => {
  expect(() => checkBrokerFeatures(imageWith([]), older)).toThrow('begins at 0.5.0')
  expect(() => checkBrokerFeatures(imageWith([]), registeredFeatures)).not.toThrow()
})

async function afterStart(brokers: Parameters<typeof imageWith>[0], finalizesUpgrade = true) {
  let image = unfinalized(imageWith(brokers))
  const controller: Parameters<typeof raiseLevels>[0] = {
    image: () => image,
    async updateFeatures(request) {
      const { records, response } = updateFeatures(image, request, decideContext())
      image = applied(image, records)
      return response
    },
  }
  const logger = { info() {}, warn() {} } as never
  await raiseLevels(controller, { nodeId: 1, parentNodeId: null, finalizesUpgrade }, logger)
  return image
}

it('a single node finalizes its upgrade once all its brokers have it, unless it is held back', async () => {
  const further = { id: 1001, parentNodeId: 1 }
  const images = [
    await afterStart([{ id: 1 }]),
    await afterStart([{ id: 1 }, further]),
    await afterStart([{ id: 1 }, { ...further, features: previous }]),
    await afterStart([{ id: 1 }], false),
  ]
  expect(images.map(isUpgradeFinalized)).toEqual([true, true, false, false])
})

it('a node of a cluster raises only what the previous release supports', async () => {
  const image = await afterStart([{ id: 1 }, { id: 2, fenced: true }])
  expect([isUpgradeFinalized(image), missingLevels(image)]).toEqual([false, []])
  expect(() => checkBrokerFeatures(image, previous)).not.toThrow()
})
