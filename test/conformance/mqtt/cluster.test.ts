// What only Samsa's own cluster can show: messages to and from Kafka's clients, and what outlives
// the restarts and kills of three nodes.

import kafkajs from 'kafkajs'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { Admin } from '../../support/chaos/admin.ts'
import { anomalyLines } from '../../support/chaos/anomaly.ts'
import { checkHistory } from '../../support/chaos/checker.ts'
import { MemoryHistory } from '../../support/chaos/history.ts'
import { MqttWorkload } from '../../support/chaos/mqtt-workload.ts'
import type { Cluster } from '../../support/conformance/cluster.ts'
import { kafkaJs, readWithKafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { targetIsMosquitto } from '../../support/conformance/target.ts'
import { patienceMs } from '../../support/mqtt/raw-client.ts'
import { numbers, Scene } from '../../support/mqtt/scene.ts'
import { asBroker, samsaAt, startMqttCluster } from '../../support/mqtt/start-broker.ts'

let cluster: Cluster
let admin: Admin

function scenario(name: string, steps: (scene: Scene) => Promise<void>): void {
  it(name, () => new Scene(asBroker(cluster), 5).play(steps))
}

async function inSync(): Promise<void> {
  for (const topic of ['mqtt', '__mqtt_sessions', '__mqtt_retained']) {
    await admin.partitionsWhere(topic, patienceMs, (all) =>
      all.every(({ isr }) => isr.length === 3),
    )
  }
}

async function kafkaProducer(config: kafkajs.ProducerConfig = {}) {
  const createPartitioner = kafkajs.Partitioners.DefaultPartitioner
  const producer = kafkaJs(cluster.bootstrap).producer({ createPartitioner, ...config })
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  return producer
}

describe.runIf(!targetIsMosquitto())('three nodes', () => {
  beforeAll(async () => {
    const configs = {
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
    }
    cluster = await startMqttCluster({ nodes: 3, configs })
    admin = new Admin(cluster.nodes)
    await samsaAt(cluster, 'config set --all-brokers samsa.mqtt.rules=sensors/#=telemetry')
    await admin.createTopic('telemetry', 3)
  })
  beforeEach(async () => {
    await Promise.all(cluster.nodes.filter((node) => !node.isRunning).map((node) => node.start()))
  })
  afterAll(() => cluster?.close())

  scenario("put a name into the partition that Kafka's producers choose for it", async (scene) => {
    const client = await scene.subscriber('sensors/+')
    const names = numbers(8).map((one) => `sensors/${one}`)
    for (const [at, name] of names.entries())
      await scene.publish(name, 'device', { qos: at % 2 === 0 ? 1 : 2 })
    await client.take(names.length)
    const messages = names.map((key) => ({ key, value: 'service' }))
    await (await kafkaProducer()).send({ topic: 'telemetry', messages })
    expect((await client.take(names.length)).map(({ topic }) => topic).toSorted()).toEqual(names)
    const records = await readWithKafkaJs(cluster.bootstrap, 'telemetry', 2 * names.length)
    const pairs = Map.groupBy(records, ({ key, partition }) => `${key} ${partition}`)
    expect([...pairs.values()].map((pair) => pair.map(({ value }) => value).join())).toEqual(
      names.map(() => 'device,service'),
    )
  })

  scenario("deliver and retain the committed records of Kafka's producers", async (scene) => {
    const client = await scene.subscriber('~', { qos: 2 })
    await client.subscribe('mqtt')
    const producer = await kafkaProducer({ transactionalId: 'commands' })
    const headers = { 'mqtt.retain': '1', unit: 'K' }
    for (const value of ['abort', 'commit', 'abort'] as const) {
      const transaction = await producer.transaction()
      const messages = [
        { key: scene.root, value, headers },
        { key: 'no/#/name', value },
      ]
      await transaction.send({
        topic: 'mqtt',
        messages,
        compression: kafkajs.CompressionTypes.GZIP,
      })
      await transaction[value]()
    }
    const first = {
      payload: 'commit',
      qos: 1,
      properties: { userProperties: { unit: 'K' } },
    } as const
    await scene.receives(client, [first, { topic: 'mqtt', payload: 'commit' }])
    await scene.receives(await scene.subscriber('~'), [{ ...first, retain: true }])
  })

  for (const [how, node] of [
    ['stop', 1],
    ['kill9', 2],
  ] as const) {
    scenario(
      `send the wills of a node at its ${how}, and close no other connection`,
      async (scene) => {
        const will = { topic: '~', payload: 'gone' }
        // Enough ids for some to have their coordinator on that node.
        const clients = await Promise.all(
          numbers(12).map((_, at) => scene.connect({ node: 0, isPersistent: at % 2 === 0, will })),
        )
        for (const client of clients) await client.subscribe('~', { qos: 2 })
        const leaving = await scene.connect({ node, will: { ...will, payload: 'left', qos: 2 } })
        await inSync()
        await cluster.node(node + 1)[how]()
        if (how === 'stop') await scene.isDisconnected(leaving, 0x8b)
        for (const client of clients) await scene.receives(client, ['left'])
      },
    )
  }

  scenario(
    'keep sessions, wills, retained messages and each step of QoS 2 through kill -9 of all',
    async (scene) => {
      const reader = await scene.resume()
      await reader.subscribe('~', { qos: 2 })
      const writer = await scene.resume({
        clientId: '~writer',
        will: { topic: '~', payload: 'gone' },
      })
      await writer.publish('~', 'a', { qos: 2 })
      const released = await reader.hold()
      reader.respond('pubrec', released)
      await reader.accepted('pubrel', released)
      const packet = writer.message('~', 'b', { qos: 2, retain: true })
      writer.send(packet)
      await writer.accepted('pubrec', packet)
      const held = await reader.hold()
      await inSync()
      await cluster.kill9()
      await cluster.restart()

      await (await scene.resume({ clientId: '~writer' })).publish('~', 'b', {
        ...packet,
        dup: true,
      })
      const back = await scene.resume()
      await back.accepted('pubrel', released)
      back.respond('pubcomp', released)
      await scene.receives(back, [{ ...held, dup: true }, 'gone'])
      await scene.receives(await scene.subscriber('~'), ['b'])
    },
  )

  it('keep every promise under load, through a rolling restart and a kill -9', async () => {
    const history = new MemoryHistory()
    const workload = await MqttWorkload.start(history, cluster, 1)
    try {
      for (const node of cluster.nodes) {
        await node.stop()
        await node.start()
        await inSync()
        await workload.progresses()
      }
      const [partition] = await admin.partitions('mqtt')
      await cluster.node(Number(partition?.leader)).kill9()
      await workload.progresses()
    } finally {
      await workload.stop()
      expect.soft(anomalyLines(checkHistory(history.events, []))).toEqual([])
    }
  })
})
