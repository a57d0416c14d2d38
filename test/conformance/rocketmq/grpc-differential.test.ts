// Generated messages, and what a consumer then does with them, by gRPC on Samsa and on RocketMQ:
// their clients must see the same. SAMSA_ROCKETMQ_SEQUENCES sets their number. The generator leaves
// out what docs/reference/ROCKETMQ.md lists as different.

import { once } from 'node:events'
import { MessageType, MessagingService } from '@samsa/proto/grpc/gen/rocketmq'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { GrpcScene } from '../../support/rocketmq/grpc/scene.ts'
import { type Delivered, GrpcWireClient } from '../../support/rocketmq/grpc/wire-client.ts'
import { type GrpcBroker, startGrpcBroker } from '../../support/rocketmq/start-broker.ts'

const count = Number(process.env['SAMSA_ROCKETMQ_SEQUENCES'] ?? 100)

const word = fc.constantFrom('a', 'B', 'a b', 'x-tag', 'x-delay-ms', 'Zürich', '苏州', '1', '%=;')
const rarely = <T>(usual: fc.Arbitrary<T>, ...odd: T[]) =>
  fc.oneof({ arbitrary: usual, weight: 12 }, fc.constantFrom(...odd))
const message = fc.record({
  body: rarely(fc.uint8Array({ minLength: 1 }), new Uint8Array()),
  properties: fc.dictionary(rarely(word, 'KEYS', 'DELAY', 'a\x01'), rarely(word, '', 'a\x02'), {
    maxKeys: 3,
  }),
  system: fc.record(
    {
      tag: rarely(word, '', 'a|b'),
      keys: fc.array(word, { maxLength: 3 }),
      traceContext: word,
      messageId: rarely(fc.uuid(), ''),
      bornHost: word,
      bornTimestamp: fc.record({ seconds: fc.nat(), nanos: fc.constantFrom(0, 7_000_000) }),
    },
    { requiredKeys: ['messageId', 'bornHost', 'bornTimestamp'] },
  ),
})
const step = fc.constantFrom('tooShort', 'tooLong', 'extend', 'redeliver')
type Generated<T> = T extends fc.Arbitrary<infer Value> ? Value : never

interface System {
  readonly client: GrpcWireClient
  readonly topic: string
  readonly group: string
}

async function open(broker: GrpcBroker): Promise<System> {
  const scene = new GrpcScene(broker, undefined as never)
  const [topic, group] = [await scene.topic(1), await scene.group()]
  const client = new GrpcWireClient(broker.endpoint)
  // RocketMQ serves only clients whose settings it has, and that send heartbeats.
  client.metadata.set('x-mq-language', 'JAVA')
  client.timeoutMs = 60_000
  const { path, requestSerialize, responseDeserialize } = MessagingService.telemetry
  const stream = client.client.makeBidiStreamRequest(
    path,
    requestSerialize,
    responseDeserialize,
    client.metadata,
  )
  stream.on('error', () => undefined)
  stream.write({ settings: { clientType: 3, subscription: { group: { name: group } } } })
  await once(stream, 'data')
  return { client, topic, group }
}

function seen({ message: { body, userProperties, systemProperties } }: Delivered) {
  const { tag, keys, messageId, bodyDigest, messageType, bornTimestamp } = systemProperties ?? {}
  const { bornHost, traceContext, deliveryAttempt, messageGroup } = systemProperties ?? {}
  const properties = Object.fromEntries(userProperties.map(({ key, value }) => [key, value]))
  const fields = { tag, keys, messageId, bodyDigest, messageType, bornTimestamp, bornHost }
  return { body, properties, ...fields, traceContext, deliveryAttempt, messageGroup }
}

async function play(
  { client, topic, group }: System,
  one: Generated<typeof message>,
  steps: string[],
) {
  await client.call('heartbeat', { group: { name: group } })
  const userProperties = Object.entries(one.properties).map(([key, value]) => ({ key, value }))
  const systemProperties = { ...one.system, messageType: MessageType.NORMAL }
  const messages = [
    { topic: { name: topic }, body: Buffer.from(one.body), userProperties, systemProperties },
  ]
  const { code } = await client.call('sendMessage', { messages })
  // A message with several mistakes may be refused for any of them.
  if (code !== 'OK') return [code?.startsWith('ILLEGAL_') || code === 'MESSAGE_BODY_EMPTY']
  let [current] = await client.take(topic, group, 1)
  const results: unknown[] = [seen(current)]
  for (const name of steps) {
    if (name === 'tooShort') {
      results.push((await client.receive(topic, group, { invisibleDuration: { seconds: 9 } })).code)
      continue
    }
    const seconds = { tooLong: 50_000, extend: 40_000 }[name] ?? 0
    const request = {
      topic: { name: topic },
      group: { name: group },
      invisibleDuration: { seconds },
    }
    const changed = await client.call('changeInvisibleDuration', {
      ...request,
      receiptHandle: current.handle,
    })
    results.push(changed.code)
    if (changed.code === 'OK') current = { ...current, handle: changed.receiptHandle }
    if (name !== 'redeliver') continue
    ;[current] = await client.take(topic, group, 1)
    results.push(seen(current))
  }
  return [...results, await client.ack(current), await client.ack(current)]
}

conformanceSuite("beside RocketMQ's proxy", ['server', 'proxy'], () => {
  const brokers: GrpcBroker[] = []
  const systems: System[] = []
  beforeAll(async () => {
    for (const isRocketMq of [true, false]) brokers.push(await startGrpcBroker({ isRocketMq }))
    for (const broker of brokers) systems.push(await open(broker))
  })
  afterAll(async () => {
    for (const { client } of systems) client.close()
    await Promise.all(brokers.map((broker) => broker.close()))
  })

  const timeout = 300_000 + 10_000 * count
  it(`clients see no other difference in ${count} sequences`, { timeout }, async () => {
    // RocketMQ takes seconds for a redelivery.
    const steps = fc.oneof(
      { arbitrary: fc.constant([]), weight: 4 },
      fc.array(step, { maxLength: 3 }),
    )
    const isSame = fc.property(message, steps, async (one, later) => {
      const [theirs, ours] = await Promise.all(
        systems.map((system) => play(system, one, [...later])),
      )
      expect(ours).toEqual(theirs)
    })
    await fc.assert(isSame, { seed: freshSeed, numRuns: count, endOnFailure: true })
  })
})
