// The standards of MQTT, by raw packets. Needs nothing but npm. With SAMSA_TEST_TARGET=mosquitto it
// runs against Mosquitto: a scenario that fails there is wrong, unless it says what differs.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { repositoryDir, targetIsMosquitto } from '../../support/conformance/target.ts'
import type { Broker } from '../../support/mqtt/broker.ts'
import { requirements, requirementsIn } from '../../support/mqtt/requirements.ts'
import { type Scenario, Scene } from '../../support/mqtt/scene.ts'
import { startBroker } from '../../support/mqtt/start-broker.ts'
import { connections, webSockets } from './scenarios/connections.ts'
import { malformed } from './scenarios/malformed.ts'
import { flowControl, messages } from './scenarios/messages.ts'
import { properties } from './scenarios/properties.ts'
import { refusals } from './scenarios/refusals.ts'
import { retained } from './scenarios/retained.ts'
import { expiry, sessions } from './scenarios/sessions.ts'
import { shared } from './scenarios/shared.ts'
import { subscriptions } from './scenarios/subscriptions.ts'
import { delayedWills, wills } from './scenarios/wills.ts'

const titles = { 3: 'MQTT 3.1', 4: 'MQTT 3.1.1', 5: 'MQTT 5.0' }
const tested = { 3: '', 4: '', 5: '' }

let broker: Broker
beforeAll(async () => {
  broker = await startBroker()
})
afterAll(() => broker?.close())
// Many wait for the server's timers.
vi.setConfig({ maxConcurrency: 20 })

function declare(isPersistent: boolean, ...groups: readonly ((scenario: Scenario) => void)[]) {
  const scenario: Scenario = (name, numbers, steps) => {
    for (const version of [3, 4, 5] as const) {
      if (numbers[version] === undefined) continue
      tested[version] += ` ${numbers[version]}`
      if (numbers.mosquitto !== undefined && targetIsMosquitto()) continue
      const title = `${name} (${[titles[version], numbers[version]].filter(Boolean).join(': ')})`
      it.concurrent(title, () => new Scene(broker, version, isPersistent).play(steps))
    }
  }
  for (const group of groups) group(scenario)
}

describe('the server', () => {
  declare(false, expiry, delayedWills, connections, webSockets, malformed, refusals, sessions)
})
// The two kinds of session run in different places.
describe.each(['clean', 'persistent'])('for %s sessions, the server', (kind) => {
  declare(
    kind === 'persistent',
    messages,
    flowControl,
    properties,
    subscriptions,
    retained,
    wills,
    shared,
  )
})

for (const version of [4, 5] as const) {
  it(`each requirement of ${titles[version]} has either a scenario or a reason in README.md`, () => {
    const page = readFileSync(join(repositoryDir, 'test/conformance/mqtt/README.md'), 'utf8')
    const section = page.split('\n## ').find((text) => text.startsWith(titles[version])) ?? ''
    const all = [...new Set(requirementsIn(tested[version])), ...requirementsIn(section)]
    expect(all.toSorted()).toEqual(requirements[version].toSorted())
  })
}
