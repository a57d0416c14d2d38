// mqadmin 5 with running clients, on the system that SAMSA_TEST_TARGET and SAMSA_TEST_NODES ask
// for. All but what Samsa refuses passes on RocketMQ, too.

import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { targetIsRocketMq } from '../../support/conformance/target.ts'
import type { Broker } from '../../support/rocketmq/broker.ts'
import { patienceMs, until } from '../../support/rocketmq/clients.ts'
import { Driver } from '../../support/rocketmq/driver.ts'
import { bodies, first, numbers, type Queue } from '../../support/rocketmq/messages.ts'
import { MqAdmin } from '../../support/rocketmq/mqadmin.ts'
import { Scene, type Steps } from '../../support/rocketmq/scene.ts'
import { startBroker } from '../../support/rocketmq/start-broker.ts'

let broker: Broker
let admin: MqAdmin
const drivers = new Map<'client-4' | 'client-5', Driver>()
const cluster = '-c DefaultCluster'
const brokerName = targetIsRocketMq() ? 'broker-a' : 'samsa'

function scenario(title: string, steps: Steps, client: 'client-4' | 'client-5' = 'client-5'): void {
  it.concurrent(title, () => new Scene(broker, drivers.get(client) as Driver).play(steps))
}

/** The broker's and the group's offset of each queue of the topic. */
async function progress(group: string, topic: string): Promise<number[][]> {
  const rows = await admin.table(`consumerProgress -g ${group}`)
  return rows.filter(([name]) => name === topic).map((row) => row.slice(3, 5).map(Number))
}

/** `expect.poll` does not work in concurrent tests. */
function untilEqual(probe: () => Promise<unknown>, expected: unknown): Promise<void> {
  const check = async () => expect(await probe()).toEqual(expected)
  return vi.waitFor(check, { timeout: patienceMs, interval: 1_000 })
}

function untilProgress(group: string, topic: string, offsets: number[][]): Promise<void> {
  return untilEqual(() => progress(group, topic), offsets)
}

/** Three messages, and two at or after the time that it returns. */
async function fill(scene: Scene, queue: Queue): Promise<number> {
  const producer = await scene.admin()
  await producer.sendEach(queue.topic, numbers(3), queue)
  const timeMs = Date.now() + 1
  await until('the next millisecond', () => Date.now() > timeMs)
  await producer.sendEach(queue.topic, numbers(2, 3), queue)
  return timeMs
}

function topics(): void {
  scenario('lists one broker in the cluster', async () => {
    const rows = await admin.table('clusterList')
    expect(rows.map((row) => row.slice(0, 3))).toEqual([['DefaultCluster', brokerName, '0']])
    expect(broker.brokers).toContain(first(rows)[3])
    expect([first(rows)[4], first(rows).at(-1)]).toEqual(['V5_5_1', 'true'])
  })

  scenario('creates, lists, grows and deletes a topic', async (scene) => {
    const topic = scene.name('topic')
    const queues = async () => {
      const route = await admin.attempt(`topicRoute -t ${topic}`)
      return /"readQueueNums":(\d+)/.exec(route)?.[1] ?? /CODE: (\d+)/.exec(route)?.[0]
    }
    await admin.run(`updateTopic ${cluster} -t ${topic} -r 2 -w 2 -a +message.type=FIFO`)
    await untilEqual(queues, '2')
    expect((await admin.run('topicList')).split('\n')).toContain(topic)
    expect(await admin.run(`topicClusterList -t ${topic}`)).toContain('DefaultCluster')
    await admin.run(`updateTopic -b ${broker.brokers.at(-1)} -t ${topic} -r 3 -w 3`)
    await untilEqual(queues, '3')
    await admin.run(`deleteTopic ${cluster} -t ${topic}`)
    expect(await queues()).toBe('CODE: 17')
    await admin.run(`deleteTopic ${cluster} -t ${topic}`)
  })

  scenario('creates a topic for orderly messages', async (scene) => {
    const topic = scene.name('topic')
    await admin.run(`updateTopic ${cluster} -t ${topic} -r 2 -w 2 -o true`)
    expect(await scene.queues(topic)).toHaveLength(2)
  })

  scenario("shows each queue's offsets once", async (scene) => {
    const topic = await scene.topic(2)
    await fill(scene, first(await scene.queues(topic)))
    for (const options of ['', ` ${cluster}`]) {
      const rows = await admin.table(`topicStatus -t ${topic}${options}`)
      expect(rows).toEqual([
        [brokerName, '0', '0', '5', expect.stringMatching(/^20\d\d-/), expect.any(String)],
        [brokerName, '1', '0', '0'],
      ])
    }
  })
}

function groups(): void {
  scenario("shows a group's progress, connections and consumers", async (scene) => {
    const queue = await scene.queue()
    const [{ topic }, producer] = [queue, await scene.admin()]
    const consumer = await scene.push(topic, { tags: 'a || b' })
    const { group } = consumer
    const message = { body: 'x', properties: { TAGS: 'a' } }
    const [sent] = await producer.sendEach(topic, [message, message], queue)
    await untilProgress(group, topic, [[2, 2]])
    const connections = await admin.run(`consumerConnection -g ${group}`)
    expect(connections).toMatch(new RegExp(`${topic} +a \\|\\| b`))
    expect(connections).toMatch(/CONSUME_PASSIVELY\n.*CLUSTERING\n.*CONSUME_FROM_FIRST_OFFSET/)
    const clients = await admin.table(`consumerConnection -g ${group}`)
    expect(clients.map((row) => row.slice(2))).toEqual([['JAVA', 'V5_5_1']])
    const [clientId] = first(clients)
    const status = await admin.run(`consumerStatus -g ${group} -i ${clientId}`)
    expect(status).toMatch(new RegExp(`#Consumer Offset#[^]*${topic} +${brokerName} +0 +2`))
    expect(await admin.run(`topicList -c`)).toMatch(new RegExp(`${topic} +${group}`))
    await admin.run(`queryMsgById -t ${topic} -i ${sent?.offsetId} -g ${group} -d ${clientId}`)
    expect((await consumer.take(3)).at(-1)?.id).toBe(sent?.id)

    await consumer.stop()
    await producer.send(topic, message, queue)
    expect(await admin.attempt(`consumerConnection -g ${group}`)).toContain('CODE: 206')
    expect(await admin.run(`consumerProgress -g ${group}`)).toContain('Diff Total: 1\n')
    expect(await admin.table('consumerProgress')).toContainEqual([group, '0', 'OFFLINE', '0', '1'])
  })

  scenario('shows the producers of a group', async (scene) => {
    const [topic, producer] = [await scene.topic(), await scene.producer()]
    await producer.send(topic, 'x')
    const command = `producerConnection -g ${producer.group} -t ${topic}`
    const lines = async () => (await admin.attempt(command)).match(/JAVA +V5_5_1/g)?.length
    // With the next heartbeat.
    await untilEqual(lines, 1)
  })

  scenario('deletes a group with its dead letters, and its offsets if asked to', async (scene) => {
    const [queue, group] = [await scene.queue(), scene.name('group')]
    const { topic } = queue
    await admin.run(`updateSubGroup ${cluster} -g ${group}`)
    const consumer = await scene.push(topic, { group, retriesMax: 0, listener: () => 'later' })
    await (await scene.admin()).send(topic, 'dead', queue)
    await scene.queues(`%DLQ%${group}`)
    await untilProgress(group, topic, [[1, 1]])
    await consumer.stop()
    const stored = () => admin.table(`consumerProgress -g ${group} -t ${topic}`)
    expect(await admin.run(`printMsg -t %DLQ%${group}`)).toContain('BODY: dead')
    await admin.run(`deleteSubGroup ${cluster} -g ${group}`)
    expect(await admin.run('topicList')).not.toContain(`%DLQ%${group}`)
    expect(first(await stored())[4]).toBe('1')
    await admin.run(`deleteSubGroup ${cluster} -g ${group} -r true`)
    expect(first(await stored())[4]).toBe('0')
  })
}

function resets(): void {
  scenario('resets and skips for a group without consumers', async (scene) => {
    const [queue, group] = [await scene.queue(), scene.name('group')]
    const [{ topic }, timeMs] = [queue, await fill(scene, queue)]
    const which = `-g ${group} -t ${topic}`
    await admin.run(`updateSubGroup ${cluster} -g ${group}`)
    expect(await admin.table(`skipAccumulatedMessage ${which}`)).toEqual([[brokerName, '0', '5']])
    expect(await admin.table(`resetOffsetByTime ${which} -s ${timeMs}`)).toEqual([
      [brokerName, '0', '3'],
    ])
    const consumer = await scene.push(topic, { group })
    expect(bodies(await consumer.take(2))).toEqual(numbers(2, 3))
  })

  for (const client of ['client-5', 'client-4'] as const) {
    scenario(
      `takes a running consumer of ${client} back`,
      async (scene) => {
        const queue = await scene.queue()
        const [{ topic }, timeMs] = [queue, await fill(scene, queue)]
        const consumer = await scene.push(topic)
        await untilProgress(consumer.group, topic, [[5, 5]])
        await admin.run(`resetOffsetByTime -g ${consumer.group} -t ${topic} -s ${timeMs}`)
        await consumer.take(7)
        await (await scene.admin()).send(topic, 'last', queue)
        expect(await consumer.upTo('last')).toEqual([...numbers(5), ...numbers(2, 3), 'last'])
        await untilProgress(consumer.group, topic, [[6, 6]])
      },
      client,
    )
  }

  scenario('skips a message at which an orderly consumer is stuck', async (scene) => {
    const queue = await scene.queue()
    const { topic } = queue
    await fill(scene, queue)
    const consumer = await scene.push(topic, {
      isOrderly: true,
      listener: ({ body }) => (body === '0001' ? 'later' : 'done'),
    })
    await untilProgress(consumer.group, topic, [[5, 1]])
    await admin.run(`skipAccumulatedMessage -g ${consumer.group} -t ${topic}`)
    await (await scene.admin()).send(topic, 'last', queue)
    expect(new Set(await consumer.upTo('last'))).toEqual(new Set([...numbers(2), 'last']))
  })

  scenario('takes a lite pull consumer to an offset of one queue', async (scene) => {
    const queue = await scene.queue()
    const { topic } = queue
    await fill(scene, queue)
    const consumer = await scene.lite(topic)
    await consumer.take(5)
    await consumer.commit()
    await untilProgress(consumer.group, topic, [[5, 5]])
    const where = `-b ${broker.brokers[0]} -q 0 -o 2`
    await admin.run(`resetOffsetByTime -g ${consumer.group} -t ${topic} -s now ${where}`)
    expect(bodies(await consumer.take(3))).toEqual(numbers(3, 2))
  })
}

function messages(): void {
  scenario('finds a message by its ids and its offset', async (scene) => {
    const queue = await scene.queue()
    const [{ topic }, producer] = [queue, await scene.admin()]
    await fill(scene, queue)
    const sent = await producer.send(topic, { body: 'x', properties: { TAGS: 'sought' } }, queue)
    const commands = [
      `queryMsgById -t ${topic} -i ${sent.offsetId}`,
      `queryMsgByUniqueKey -t ${topic} -i ${sent.id} -a`,
      `queryMsgByOffset -t ${topic} -b ${brokerName} -i 0 -o 5`,
    ]
    for (const command of commands) {
      const text = await admin.run(command)
      expect(
        text
          .match(/^(Tags|Queue Offset): .*/gm)
          ?.join()
          .replaceAll(/ +/g, ' '),
      ).toBe('Tags: [sought],Queue Offset: 5')
    }
  })

  scenario('finds each message with a key once', async (scene) => {
    const [topic, producer] = [await scene.topic(2), await scene.admin()]
    const keyed = (KEYS: string) => ({ body: 'order-1', properties: { KEYS } })
    const all = ['order-1', 'order-10', 'customer order-1', 'order-2'].map(keyed)
    const ids = (await producer.sendEach(topic, all)).map(({ id }) => id)
    const both = ids.filter((_, at) => at % 2 === 0).toSorted()
    const found = async (options: string) =>
      (await admin.table(`queryMsgByKey -t ${topic} ${options}`)).map(first).toSorted()
    // Twice in a row, which must not pass for the request to a route's second broker.
    expect(await found('-k order-1')).toEqual(both)
    expect(await found('-k order-1')).toEqual(both)
    expect(await found('-k order-1 -m 1')).toEqual([ids[2]])
    for (const options of ['-k order', '-k order-1 -e 1000']) {
      expect(await admin.attempt(`queryMsgByKey -t ${topic} ${options}`)).toContain('CODE: 208')
    }
  })

  scenario('sends, prints and consumes messages', async (scene) => {
    const topic = await scene.topic(2)
    for (const [body, tag] of ['1a', '2b', '3a']) {
      expect(await admin.run(`sendMessage -t ${topic} -p ${body} -c ${tag}`)).toContain('SEND_OK')
    }
    const printed = async (command: string) =>
      Array.from(
        (await admin.run(command)).matchAll(/BODY: (\w+)/g),
        ([, body = '']) => body,
      ).toSorted()
    expect(await printed(`printMsg -t ${topic}`)).toEqual(['1', '2', '3'])
    expect(await printed(`printMsg -t ${topic} -s a`)).toEqual(['1', '3'])
    expect(await printed(`consumeMessage -t ${topic}`)).toEqual(['1', '2', '3'])
  })
}

function runbooks(): void {
  scenario('closes a topic to producers, and opens it again', async (scene) => {
    const topic = await scene.topic(2)
    const permOf = async () => /"perm":(\d)/.exec(await admin.run(`topicRoute -t ${topic}`))?.[1]
    for (const perm of ['4', '6']) {
      await admin.run(`updateTopicPerm ${cluster} -t ${topic} -p ${perm}`)
      await untilEqual(permOf, perm)
    }
  })

  scenario("clones a group's offsets, and shows the rates and the producers", async (scene) => {
    const queue = await scene.queue()
    const { topic } = queue
    const [group, copy] = [scene.name('group'), scene.name('copy')]
    await fill(scene, queue)
    await (await scene.push(topic, { group })).take(5)
    await untilProgress(group, topic, [[5, 5]])
    await admin.run(`updateSubGroup ${cluster} -g ${copy} -s false`)
    expect(await admin.run(`getConsumerConfig -g ${copy}`)).toMatch(/consumeEnable\s*=\s*false/)
    await admin.run(`cloneGroupOffset -s ${group} -d ${copy} -t ${topic}`)
    const counts = async () => {
      const rows = await admin.table(`statsAll -t ${topic}`)
      return [group, copy].map((name) => rows.find((row) => row[1] === name)?.slice(-2))
    }
    await untilEqual(counts, [
      ['5', '5'],
      ['5', '0'],
    ])
    const [address] = broker.brokers
    expect(await admin.run(`brokerStatus -b ${address}`)).toMatch(/msgPutTotalTodayNow *: [1-9]/)
    expect(await admin.run(`getBrokerConfig -b ${address}`)).toMatch(/maxMessageSize *= *4194304/)
    const producers = async () => /clientId=/.test(await admin.run(`producer -b ${address}`))
    await untilEqual(producers, true)
  })
}

function refusals(): void {
  scenario('says what a topic or a group cannot do', async (scene) => {
    const topic = await scene.topic(2)
    const update = `updateTopic ${cluster} -t ${topic}`
    const reasons = {
      [`${update} -r 1 -w 1`]: 'has 2 queues, and cannot have fewer',
      [`${update} -r 3 -w 2`]: 'give -r and -w the same number',
      [`${update} -a +cleanup.policy=COMPACTION`]: 'does not support the attribute',
      [`updateTopic ${cluster} -t __consumer_offsets`]: 'belongs to the brokers',
      [`updateSubGroup ${cluster} -g any -r 101`]: 'choose 1 to 100',
    }
    for (const [command, reason] of Object.entries(reasons)) {
      expect(await admin.attempt(command)).toContain(reason)
    }
    expect(await scene.queues(topic)).toHaveLength(2)
  })

  scenario('refuses other commands by name', async () => {
    expect(await admin.attempt(`updateBrokerConfig ${cluster} -k a -v b`)).toContain(
      'Samsa does not support the request UPDATE_BROKER_CONFIG: use `samsa config set`',
    )
    expect(await admin.attempt(`listUser ${cluster}`)).toContain('AUTH_LIST_USER: use `samsa user`')
  })
}

vi.setConfig({ maxConcurrency: 16 })

conformanceSuite('mqadmin', ['server', 'client-4', 'client-5'], () => {
  beforeAll(async () => {
    broker = await startBroker()
    admin = await MqAdmin.start(broker.nameServer)
    for (const client of ['client-4', 'client-5'] as const) {
      drivers.set(client, await Driver.start(client, broker.nameServer))
    }
  })
  afterAll(async () => {
    await admin?.close()
    for (const driver of drivers.values()) await driver.kill9()
    await broker?.close()
  })
  for (const declare of [resets, groups, topics, messages, runbooks]) declare()
  if (!targetIsRocketMq()) refusals()
})
