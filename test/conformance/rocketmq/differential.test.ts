// Generated sequences of clients' and admins' requests on Samsa and on RocketMQ: they must see the
// same, but for the listed differences. SAMSA_ROCKETMQ_SEQUENCES sets their number.

import { randomUUID } from 'node:crypto'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { AdminSteps, adminStep } from '../../support/rocketmq/admin-steps.ts'
import type { Broker } from '../../support/rocketmq/broker.ts'
import { startRocketMq } from '../../support/rocketmq/rocketmq.ts'
import { asBroker, startRocketMqCluster } from '../../support/rocketmq/start-broker.ts'
import { type Message, succeeded, WireClient } from '../../support/rocketmq/wire-client.ts'

const count = Number(process.env['SAMSA_ROCKETMQ_SEQUENCES'] ?? 100)

/** What is not compared, and why. docs/reference/ROCKETMQ.md has the differences for users. */
const ignoredProperties = [
  // It has the address of the broker.
  'ORIGIN_MESSAGE_ID',
  // RocketMQ's note on a dead letter that it did not wait for the disk. Samsa always waits.
  'WAIT',
]

const soon = { everyMs: 2, timeoutMs: 60_000 }

const word = fc.constantFrom(
  'a',
  'b',
  'ab',
  'A',
  'a b',
  "it's",
  '50%',
  'é😀',
  '1',
  '2',
  '1.5',
  'true',
)
const name = fc.constantFrom('size', 'tag', 'TAGS', 'like', 'x-delay-ms', 'rocketmq.flag', 'KEYS')
const message = fc.record({
  body: word,
  flag: fc.integer(),
  properties: fc.dictionary(name, word, { maxKeys: 4 }),
  // No fractions: RocketMQ drops the message if it must compare one with a whole number.
  n: fc.option(fc.constantFrom('0', '1', '2', '10', '-1')),
})

const text = word.map((one) => `'${one.replaceAll("'", "''")}'`)
const textName = fc.constantFrom('size', 'tag', 'TAGS', 'KEYS')
const number = fc.constantFrom('0', '1', '2', '-1', '1.5')
const joined = (...parts: (fc.Arbitrary<string> | string)[]) =>
  fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)))
    .map((words) => words.join(' '))
const not = fc.constantFrom('', 'not')
const sign = fc.constantFrom('=', '<>', '<', '<=', '>', '>=')
const { sql } = fc.letrec<{ sql: string }>((again) => ({
  sql: fc.oneof(
    { maxDepth: 2 },
    joined(textName, fc.constantFrom('=', '<>'), text),
    joined(textName, 'is', not, 'null'),
    joined(textName, not, 'in (', text, ',', text, ')'),
    joined(textName, not, fc.constantFrom('contains', 'STARTSWITH', 'endswith'), text),
    joined('n', sign, number),
    joined(number, sign, 'n'),
    joined('n', not, 'between', fc.constantFrom('0', '1'), 'and', fc.constantFrom('2', '10')),
    joined('not (', again('sql'), ')'),
    joined(again('sql'), fc.constantFrom('and', 'OR'), again('sql')),
  ),
}))
const filter = fc.oneof(
  fc.record({ expressionType: fc.constant('SQL92'), subscription: sql }),
  fc.record({
    expressionType: fc.constant('TAG'),
    subscription: fc.oneof(fc.constant('*'), word, joined(word, '||', word)),
  }),
)

const queueId = fc.nat(1)
const kind = <const T extends string>(...kinds: T[]) => fc.constantFrom(...kinds)
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: kind('send'), queueId, message }) },
  { weight: 4, arbitrary: fc.record({ kind: kind('read'), queueId, filter }) },
  fc.record({ kind: kind('pull'), queueId, offset: fc.nat(4), maxMsgNums: fc.nat(2) }),
  fc.record({ kind: kind('commit', 'bury'), queueId, offset: fc.nat(4) }),
  fc.record({ kind: kind('offsets'), queueId }),
  fc.record({ kind: kind('LOCK_BATCH_MQ', 'UNLOCK_BATCH_MQ'), queueId, clientId: kind('a', 'b') }),
  { weight: 4, arbitrary: adminStep },
)
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

function seen({ text: body, offset, flag, reconsumeTimes, topic, sysFlag, properties }: Message) {
  const compared = Object.entries(properties).filter(([key]) => !ignoredProperties.includes(key))
  return { body, offset, flag, reconsumeTimes, topic, sysFlag, ...Object.fromEntries(compared) }
}

/** What a client sees of each step, in a new topic and group. */
async function play(client: WireClient, topic: string, steps: readonly Step[]): Promise<unknown[]> {
  const consumerGroup = topic
  const offsetOf = async (request: 'GET_MAX_OFFSET' | 'GET_MIN_OFFSET', queue: object) =>
    Number((await client.call(request, { topic, ...queue })).fields.offset)
  const pull = (from: string, offset: number, fields: object) =>
    client.pull(from, offset, { consumerGroup, ...pullFields, ...fields })
  let [sent, buried] = [0, 0]
  const admin = new AdminSteps(client, topic)
  const act = async (one: Step): Promise<unknown> => {
    if (one.kind === 'admin') return await admin.act(one)
    // RocketMQ leaves it to producers to follow the permission in the route.
    if (one.kind === 'send' && !admin.isWritable) return null
    const queue = { topic, queueId: one.queueId }
    switch (one.kind) {
      case 'send': {
        const { body, flag, properties, n } = one.message
        const all = { ...properties, ...(n && { n }), UNIQ_KEY: `id-${sent++}` }
        const fields = { ...queue, flag, sysFlag: 0, defaultTopic: 'TBW102' }
        const { queueOffset, transactionId } = succeeded(
          await client.send(topic, body, all, fields),
        ).fields
        // RocketMQ indexes a message after it has answered.
        const isIndexed = async () =>
          (await offsetOf('GET_MAX_OFFSET', queue)) > Number(queueOffset)
        await waitFor(isIndexed, { what: 'the message', ...soon })
        return { queueOffset, transactionId }
      }
      case 'read': {
        const { code, messages } = await pull(topic, 0, { ...queue, ...one.filter })
        return { code, bodies: messages.map(({ offset }) => offset) }
      }
      case 'pull': {
        const fields = { ...queue, maxMsgNums: one.maxMsgNums + 1 }
        const { code, next, messages } = await pull(topic, one.offset, fields)
        // Either broker may return fewer messages than it has.
        const skipped = next - (messages.at(-1)?.offset ?? -1)
        const areTooMany = messages.length > fields.maxMsgNums
        return { code, skipped, areTooMany, first: messages.slice(0, 1).map(seen) }
      }
      case 'commit': {
        const fields = { ...queue, consumerGroup, commitOffset: one.offset }
        return (await client.request('UPDATE_CONSUMER_OFFSET', fields)).code
      }
      case 'bury': {
        const [found] = (await pull(topic, one.offset, queue)).messages
        if (found === undefined) return null
        const back = {
          group: consumerGroup,
          offset: found.locator,
          delayLevel: -1,
          originTopic: topic,
        }
        await client.call('CONSUMER_SEND_MSG_BACK', back)
        const letter = async () => (await pull(`%DLQ%${topic}`, buried, {})).messages[0]
        const dead = await waitFor(letter, { what: 'the dead letter', ...soon })
        buried++
        return seen(dead)
      }
      case 'offsets': {
        const fields = { ...queue, consumerGroup, setZeroIfNotFound: false }
        const committed = await client.request('QUERY_CONSUMER_OFFSET', fields)
        const ends = [offsetOf('GET_MIN_OFFSET', queue), offsetOf('GET_MAX_OFFSET', queue)]
        return [committed.code, committed.fields.offset, ...(await Promise.all(ends))]
      }
      default: {
        const mqSet = [{ ...queue, brokerName: 'any' }]
        const { body } = await client.call(one.kind, {}, { consumerGroup, ...one, mqSet })
        return body.length === 0 ? null : JSON.parse(body.toString()).lockOKMQSet
      }
    }
  }
  // RocketMQ takes no offsets for a group that has never pulled or sent a heartbeat.
  await pull(topic, 0, {})
  const results: unknown[] = []
  for (const one of steps) results.push({ step: one, result: await act(one) })
  return results
}

const pullFields = {
  commitOffset: 0,
  suspendTimeoutMillis: 0,
  subVersion: 0,
  expressionType: 'TAG',
}

conformanceSuite('beside RocketMQ', ['server'], () => {
  const brokers: Broker[] = []
  const clients: WireClient[] = []
  beforeAll(async () => {
    brokers.push(await startRocketMq())
    brokers.push(asBroker(await startRocketMqCluster()))
    for (const broker of brokers) clients.push(await WireClient.connect(broker.brokers[0] ?? ''))
  })
  afterAll(async () => {
    for (const client of clients) client.close()
    await Promise.all(brokers.map((broker) => broker.close()))
  })

  const timeout = 300_000 + 5_000 * count
  it(`clients see no other difference in ${count} sequences`, { timeout }, async () => {
    const steps = fc.array(step, { maxLength: 30, size: 'max' })
    const isSame = fc.property(message, steps, async (first, later) => {
      // The first message creates the topic.
      const all = [{ kind: 'send', queueId: 0, message: first } as const, ...later]
      const topic = randomUUID()
      const [theirs, ours] = await Promise.all(clients.map((client) => play(client, topic, all)))
      expect(ours).toEqual(theirs)
    })
    await fc.assert(isSame, {
      seed: freshSeed,
      numRuns: count,
      plugins: [fc.interruptAfterTimeLimit(timeout / 2)],
    })
  })
})
