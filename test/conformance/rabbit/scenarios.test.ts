// RabbitMQ's behaviour, as amqplib sees it. Needs nothing but npm. With SAMSA_TEST_TARGET=rabbitmq
// it runs against RabbitMQ itself: a scenario that fails there is wrong.

import { afterAll, beforeAll, describe, it } from 'vitest'
import { targetIsRabbitMq } from '../../support/conformance/target.ts'
import type { Broker } from '../../support/rabbit/broker.ts'
import { patienceMs, queueKinds, type Scenario, Scene } from '../../support/rabbit/scene.ts'
import { startBroker } from '../../support/rabbit/start-broker.ts'
import { connections } from './scenarios/connections.ts'
import { consumers } from './scenarios/consumers.ts'
import { deadLetters, deliveryLimits } from './scenarios/dead-letters.ts'
import { declarations } from './scenarios/declarations.ts'
import { differences } from './scenarios/differences.ts'
import { frameworks } from './scenarios/frameworks.ts'
import { hashes } from './scenarios/hashes.ts'
import { management } from './scenarios/management.ts'
import { messages } from './scenarios/messages.ts'
import { policies } from './scenarios/policies.ts'
import { refusals } from './scenarios/refusals.ts'
import { routing } from './scenarios/routing.ts'
import { stomp } from './scenarios/stomp.ts'
import { streams } from './scenarios/streams.ts'
import { tools } from './scenarios/tools.ts'
import { users } from './scenarios/users.ts'

let broker: Broker
beforeAll(async () => {
  broker = await startBroker()
})
afterAll(() => broker?.close())

const scenario: Scenario = (name, play) => {
  it.concurrent(name, () => Scene.play(broker, play), 3 * patienceMs)
}

describe('a connection', () => connections(scenario))
describe('declarations', () => declarations(scenario))
describe('routing', () => routing(scenario))
describe.each(queueKinds)('%s', (_, kind) => {
  messages(scenario, kind)
  consumers(scenario, kind)
  deadLetters(scenario, kind)
})
describe('limits on deliveries', () => deliveryLimits(scenario))
describe('policies', () => policies(scenario))
describe('streams', () => streams(scenario))
describe('consistent hashes', () => hashes(scenario))
describe('refusals', () => refusals(scenario))
describe('the patterns of frameworks', () => frameworks(scenario))
describe('STOMP', () => stomp(scenario))
describe('the management API', () => management(scenario))
describe('tools', () => tools(scenario))
describe('users', () => users(scenario))
if (!targetIsRabbitMq()) describe('unlike RabbitMQ 4.2, Samsa', () => differences(scenario))
