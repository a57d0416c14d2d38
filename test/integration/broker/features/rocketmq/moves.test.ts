// POP on one node, and a group that moves between consumers that pull and those that receive.

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../../../support/node.ts'
import { until } from '../../../../support/rocketmq/clients.ts'
import { GrpcWireClient } from '../../../../support/rocketmq/grpc/wire-client.ts'
import { type Message, succeeded, WireClient } from '../../../../support/rocketmq/wire-client.ts'

const errors: object[] = []
const clients: { close(): void }[] = []
let node: TestNode
let grpc: GrpcWireClient
let client: WireClient

const samsa = (line: string) => samsaOutput(node.port, line.split(' '))
const texts = (messages: readonly { text: string }[]) => messages.map(({ text }) => text)
const json = ({ body }: { body: Buffer }) => JSON.parse(body.toString())
const waiting = { pollTime: 30_000 }
const retriesOf = (group: string) => `%RETRY%${group}`

async function connect(): Promise<WireClient> {
  const one = await WireClient.connect(node.portOf('ROCKETMQ'))
  clients.push(one)
  return one
}

/** The scenarios name their groups after their topics. */
async function filled(topic: string, ...bodies: string[]): Promise<string> {
  for (const body of bodies) succeeded(await client.send(topic, body))
  return topic
}

const commit = (name: string, commitOffset: number, by = client) =>
  by.request('UPDATE_CONSUMER_OFFSET', {
    consumerGroup: name,
    topic: name,
    queueId: 0,
    commitOffset,
  })

async function offsetOf(name: string): Promise<number> {
  const asked = { consumerGroup: name, topic: name, queueId: 0 }
  return Number((await client.call('QUERY_CONSUMER_OFFSET', asked)).fields.offset)
}

/** Resolves once the consumer has the group. */
async function pulling(name: string, topics = [name, retriesOf(name)]): Promise<WireClient> {
  const one = await connect()
  const subscribed = Object.fromEntries(topics.map((topic) => [topic, '*']))
  await until(
    'the group',
    async () => (await one.heartbeat('one', name, subscribed)).code === 'SUCCESS',
  )
  return one
}

const stop = (one: WireClient, consumerGroup: string) =>
  one.call('UNREGISTER_CLIENT', { clientID: 'one', consumerGroup })

async function sendBack(group: string, { locator, topic }: Message): Promise<void> {
  await client.call('CONSUMER_SEND_MSG_BACK', {
    group,
    offset: String(locator),
    originTopic: topic,
    delayLevel: 1,
  })
}

beforeAll(async () => {
  node = await startTestNode(
    [
      'listeners=PLAINTEXT://127.0.0.1:0,ROCKETMQ://127.0.0.1:0',
      'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,ROCKETMQ:PLAINTEXT',
      'samsa.listener.protocol.map=ROCKETMQ:rocketmq',
      'offsets.topic.num.partitions=1',
      'share.coordinator.state.topic.num.partitions=1',
    ],
    { logger: { error: (line) => void errors.push(line) } },
  )
  grpc = new GrpcWireClient(node.portOf('ROCKETMQ'))
  clients.push(grpc)
  client = await connect()
})

afterAll(async () => {
  for (const one of clients) one.close()
  await node?.close()
  expect(errors).toEqual([])
})

describe.concurrent('a group that moves to gRPC', () => {
  it('goes on from its offsets, and gets the retries that waited', async () => {
    const name = await filled('forth', 'done', 'failed', 'new')
    const old = await pulling(name)
    const [, failed] = await old.messages(name, 2, { consumerGroup: name })
    await sendBack(name, failed as Message)
    succeeded(await commit(name, 2, old))
    expect(await grpc.receive(name, name)).toMatchObject({
      code: 'BAD_REQUEST',
      remark: expect.stringContaining('remoting consumers that pull use the group forth'),
    })
    await stop(old, name)
    const both = await grpc.take(name, name, 2, { longPollingTimeout: { seconds: 1 } })
    const seen = both.map(({ text, attempt, message }) => [text, attempt, message.topic?.name])
    expect(seen.sort((a, b) => Number(a[1]) - Number(b[1]))).toEqual([
      ['new', 1, name],
      ['failed', 2, name],
    ])
    expect(await grpc.ack(...both)).toBe('OK')

    await pulling(name)
    expect(await offsetOf(name)).toBe(3)
    const asked = { consumerGroup: name, topic: retriesOf(name), queueId: 0 }
    const { offset } = (await client.call('QUERY_CONSUMER_OFFSET', asked)).fields
    expect((await client.pull(retriesOf(name), Number(offset), asked)).messages).toEqual([])
  })

  it('starts at its offset whatever share.auto.offset.reset says', async () => {
    const name = await filled('placed', 'done', 'new')
    await samsa(`config set share.auto.offset.reset=latest --group ${name}`)
    succeeded(await commit(name, 1))
    expect(texts(await grpc.take(name, name, 1))).toEqual(['new'])
  })

  it("is refused, and left as it is, if it is of Kafka's consumers", async () => {
    const name = await filled('kafkas', 'a')
    await samsa(`consume ${name} --group ${name} --from earliest --max-messages 1`)
    const refusal = {
      code: 'BAD_REQUEST',
      remark: expect.stringContaining('samsa group delete kafkas'),
    }
    expect(await grpc.receive(name, name)).toMatchObject(refusal)
    const java = new GrpcWireClient(node.portOf('ROCKETMQ'))
    clients.push(java)
    java.metadata.set('x-mq-language', 'JAVA')
    expect(await java.settings({ subscription: { group: { name } } })).toMatchObject(refusal)
    expect(await samsa('topic list')).not.toContain('dlq.kafkas')
    expect(await offsetOf(name)).toBe(1)
  })
})

describe.concurrent('a group that moves to consumers that pull', () => {
  /** `a` and `c` are finished, `b` and `d` are not, and `e` was never delivered. */
  async function begun(name: string, hiddenSeconds: number): Promise<string> {
    await filled(name, 'a', 'b', 'c', 'd', 'e')
    const [a, b, c = a] = await grpc.take(name, name, 4)
    expect([await grpc.ack(a, c), await grpc.hide(b, hiddenSeconds)]).toEqual(['OK', 'OK'])
    return name
  }

  it('gets its unfinished messages as retries when they are due, and no finished one', async () => {
    const name = await begun('back', 1)
    await pulling(name)
    expect(await offsetOf(name)).toBe(4)
    expect(await client.messages(retriesOf(name), 1, { consumerGroup: name })).toMatchObject([
      { text: 'b', reconsumeTimes: 1, properties: { RETRY_TOPIC: name } },
    ])
    // `d` is invisible for hours.
    const held = async () =>
      JSON.parse(await samsa(`topic held rocketmq.retry.${name} --json`)).records
    await until('one waiting retry', async () => (await held()).length === 1)
  })

  it('goes on from its first unfinished message if its consumers read no retries', async () => {
    const name = await begun('lite', 3_600)
    await pulling(name, [name])
    expect(await offsetOf(name)).toBe(1)
  })

  it('does so, too, if it keeps an order', async () => {
    await samsa('config set share.delivery.order=key --group orderly')
    await pulling(await begun('orderly', 3_600))
    expect(await offsetOf('orderly')).toBe(1)
  })

  it('tells them why they get nothing while gRPC consumers receive', async () => {
    const name = await filled('busy', 'a')
    await grpc.ack(...(await grpc.take(name, name, 1)))
    const receiving = grpc.take(name, name, 1)
    const one = await connect()
    const refusal = { code: 'INVALID_PARAMETER', remark: expect.stringContaining('gRPC or POP') }
    expect(await one.heartbeat('one', name, { [name]: '*' })).toMatchObject(refusal)
    expect(await one.request('GET_CONSUMER_LIST_BY_GROUP', { consumerGroup: name })).toMatchObject(
      refusal,
    )
    expect(await one.pull(name, 0, { consumerGroup: name })).toMatchObject(refusal)
    expect(await commit(name, 0, one)).toMatchObject(refusal)
    expect(await offsetOf(name)).toBe(1)
    await filled(name, 'b')
    expect(texts(await receiving)).toEqual(['b'])
  })
})

describe.concurrent('POP', () => {
  it("shares a group's messages with gRPC, and counts their deliveries", async () => {
    const name = await filled('popped', 'a', 'b', 'c', 'd')
    const { messages } = await client.pop(name, name, { ...waiting, maxMsgNums: 3 })
    const [a, b, c] = messages as [Message, Message, Message]
    expect(texts(await grpc.take(name, name, 1))).toEqual(['d'])
    succeeded(await client.ack(name, a, b))
    succeeded(await client.hide(name, c, 0))
    const [again] = (await client.pop(name, name, waiting)).messages as [Message]
    expect(again).toMatchObject({ text: 'c', reconsumeTimes: 1 })
    expect([(await client.ack(name, c)).code, (await client.hide(name, a, 0)).code]).toEqual([
      'NO_MESSAGE',
      'NO_MESSAGE',
    ])
    succeeded(await client.ack(name, again))
    expect((await client.pop(name, name)).code).toBe('POLLING_TIMEOUT')
  })

  it('waits for a message of its queue that its filter wants', async () => {
    const name = await filled('chosen', 'other queue')
    const popping = client.pop(name, name, { ...waiting, queueId: 1, expType: 'TAG', exp: 'paid' })
    for (const TAGS of ['open', 'paid']) await client.send(name, TAGS, { TAGS }, { queueId: 1 })
    expect(texts((await popping).messages)).toEqual(['paid'])
    expect(texts((await client.pop(name, name, waiting)).messages)).toEqual(['other queue'])
  })

  it('starts a new group at the first message if it is asked to', async () => {
    const name = await filled('first', 'old')
    await samsa(`config set share.auto.offset.reset=latest --group ${name}`)
    expect(texts((await client.pop(name, name, { ...waiting, initMode: 0 })).messages)).toEqual([
      'old',
    ])
  })

  it('is refused with the reason', async () => {
    const name = await filled('strict', 'a')
    const [one] = (await client.pop(name, name, waiting)).messages as [Message]
    const mode = (topic: string) =>
      client.request('SET_MESSAGE_REQUEST_MODE', {}, { topic, consumerGroup: name, mode: 'POP' })
    for (const [code, remark, asking] of [
      ['INVALID_PARAMETER', '1 to 32', client.pop(name, name, { maxMsgNums: 33 })],
      ['INVALID_PARAMETER', 'invisible time', client.pop(name, name, { invisibleTime: 0 })],
      ['INVALID_PARAMETER', 'share.delivery.order', client.pop(name, name, { order: true })],
      ['INVALID_PARAMETER', 'queues 0 to 1', client.pop(name, name, { queueId: 2 })],
      ['TOPIC_NOT_EXIST', 'missing', client.pop('missing', name)],
      [
        'INVALID_PARAMETER',
        'checkpoint',
        client.ack(name, { ...one, properties: { POP_CK: '0 0 0 1' } }),
      ],
      ['INVALID_PARAMETER', '1 to 1024', client.ack(name)],
      ['TOPIC_NOT_EXIST', 'missing', mode('missing')],
      ['NO_PERMISSION', 'retries', mode(retriesOf(name))],
    ] as const) {
      expect(await asking).toMatchObject({ code, remark: expect.stringContaining(remark) })
    }
  })

  it('is switched on and off under a running consumer, which keeps its place', async () => {
    const name = await filled('switched', 'done', 'failed', 'popped', 'last')
    const one = await pulling(name)
    const assigned = async (topic: string) => {
      const asked = {
        topic,
        consumerGroup: name,
        clientId: 'one',
        strategyName: 'AVG',
        messageModel: 'CLUSTERING',
      }
      const all: { mode: string; messageQueue: { queueId: number } }[] = json(
        await one.call('QUERY_ASSIGNMENT', {}, asked),
      ).messageQueueAssignments
      return all.map(({ mode, messageQueue }) => `${mode} ${messageQueue.queueId}`)
    }
    const setMode = (mode: string) =>
      client.call('SET_MESSAGE_REQUEST_MODE', {}, { topic: name, consumerGroup: name, mode })
    await sendBack(name, (await one.messages(name, 2, { consumerGroup: name }))[1] as Message)
    await setMode('POP')
    expect([await assigned(name), await assigned(retriesOf(name))]).toEqual([
      ['POP -1'],
      ['POP -1'],
    ])
    succeeded(await commit(name, 2, one))
    const { messages } = await one.pop(name, name, { ...waiting, maxMsgNums: 1 })
    const [retry] = (await one.pop(retriesOf(name), name, waiting)).messages as [Message]
    expect([...messages, retry]).toMatchObject([
      { text: 'popped' },
      { text: 'failed', reconsumeTimes: 1 },
    ])
    // The client names a retry by the topic of its original.
    succeeded(await one.ack(name, ...messages, { ...retry, topic: name }))
    expect((await commit(name, 0, one)).code).toBe('INVALID_PARAMETER')

    await setMode('PULL')
    await until('its queues', async () => (await assigned(name)).join() === 'PULL 0,PULL 1')
    expect(await offsetOf(name)).toBe(3)
  })

  it('leaves a consumer that divides the queues itself to its pulls', async () => {
    const name = await filled('unswitched', 'a')
    await client.call(
      'SET_MESSAGE_REQUEST_MODE',
      {},
      { topic: name, consumerGroup: name, mode: 'POP' },
    )
    const one = await pulling(name)
    await one.call('GET_CONSUMER_LIST_BY_GROUP', { consumerGroup: name })
    succeeded(await commit(name, 1, one))
    expect((await client.pop(name, name)).remark).toContain('remoting consumers that pull')
  })
})

it('pauses a group of remoting consumers while they are stopped', async () => {
  const name = await filled('resting', 'done', 'new')
  const old = await pulling(name)
  succeeded(await commit(name, 1, old))
  await stop(old, name)
  await until('an empty group', async () => /: Empty/.test(await samsa(`group describe ${name}`)))
  expect(await runSamsaAt(node.port, ['group', 'pause', name])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("not for Kafka's"),
  })
  await until('the pause', async () => {
    return (await client.pull(name, 1, { consumerGroup: name })).remark.includes('is paused')
  })
  expect((await runSamsaAt(node.port, ['group', 'pause', 'restign'])).code).toBe(1)
})

it("gives the consumers of dead letters none of a redrive's notes", async () => {
  const name = await filled('poisoned', 'bad')
  const letters = `%DLQ%${name}`
  const pulled = async () => texts((await client.pull(letters, 0)).messages)
  const rejectOnce = async () => {
    for (const one of await grpc.take(name, name, 1)) expect(await grpc.reject(one)).toBe('OK')
  }
  await rejectOnce()
  await until('the dead letter', async () => (await pulled()).length === 1)
  await samsa(`group redrive ${name} --execute`)
  await rejectOnce()
  const stored = () => samsa(`consume rocketmq.dlq.${name} -e`)
  await until('a second dead letter', async () => (await stored()) === 'bad\n\n\nbad\n')
  expect(await pulled()).toEqual(['bad', 'bad'])
  expect(texts(await grpc.take(letters, 'undertakers', 2, { batchSize: 1 }))).toEqual([
    'bad',
    'bad',
  ])
})
