// Declares all scenarios for a client, on the system that SAMSA_TEST_TARGET and SAMSA_TEST_NODES
// ask for. A scenario that fails on RocketMQ is wrong.

import { afterAll, beforeAll, it, vi } from 'vitest'
import { conformanceSuite } from '../../../support/conformance/suite.ts'
import type { Broker } from '../../../support/rocketmq/broker.ts'
import { type ClientKind, Driver } from '../../../support/rocketmq/driver.ts'
import { type Scenario, Scene } from '../../../support/rocketmq/scene.ts'
import { startBroker } from '../../../support/rocketmq/start-broker.ts'
import { delays } from './delays.ts'
import { filters } from './filters.ts'
import { groups, namespaces, positions } from './groups.ts'
import { order } from './order.ts'
import { pop } from './pop.ts'
import { pulling } from './pulling.ts'
import { requests } from './requests.ts'
import { retries } from './retries.ts'
import { bodySizes, fields, sending } from './sending.ts'
import { transactions } from './transactions.ts'

/** Those that wait longest come first. */
const all = [
  transactions,
  retries,
  pop,
  delays,
  namespaces,
  requests,
  order,
  groups,
  positions,
  sending,
  bodySizes,
  fields,
  filters,
  pulling,
]

export function scenariosWith(name: string, kind: ClientKind, headers: 'JSON' | 'ROCKETMQ'): void {
  // Most wait for timers, and the Go client's are long.
  vi.setConfig({ maxConcurrency: kind === 'client-go' ? 40 : 16 })
  conformanceSuite(name, [kind], () => {
    let broker: Broker
    let driver: Driver
    beforeAll(async () => {
      broker = await startBroker()
      driver = await Driver.start(kind, broker.nameServer, headers)
    })
    afterAll(async () => {
      await driver?.kill9()
      await broker?.close()
    })
    const scenario: Scenario = (title, steps, clients = [kind]) => {
      if (clients.includes(kind)) it.concurrent(title, () => new Scene(broker, driver).play(steps))
    }
    // A binary header has 16 bits for a request's code, and the codes of POP are above 200,000.
    for (const declare of all) if (declare !== pop || headers === 'JSON') declare(scenario)
  })
}
