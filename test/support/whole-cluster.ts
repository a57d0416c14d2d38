// Fills a cluster that has the listeners of regions.ts with generated contents of every kind, and
// dumps them through foreign clients where those can see them. A dump changes nothing.

import { connect } from 'amqplib'
import kafkajs from 'kafkajs'
import { connectAsync } from 'mqtt'
import { vi } from 'vitest'
import { samsaOutput } from './cli/run-cli.ts'
import { kafkaJs } from './conformance/kafkajs-client.ts'
import type { SeededRandom } from './conformance/random.ts'
import { managementAt } from './management.ts'
import { amqpUrl } from './messaging-nodes.ts'
import type { TestNode } from './node.ts'
import { generatedNames } from './positions/names.ts'
import { Positions, readPositions } from './positions/positions.ts'
import { avroSchema } from './registry-driver.ts'
import { registryAt } from './registry-nodes.ts'

const hourMs = 3_600_000
const codecs = [0, 1, 2, 3, 4]
/** The others are dumped by what they mean. */
const isPlain = (topic: string) => !/^(__|_schemas$)/.test(topic)

function clientsOf(node: TestNode) {
  return {
    samsa: (...words: string[]) => samsaOutput(node.port, words),
    kafka: kafkaJs(`127.0.0.1:${node.port}`),
    manage: managementAt(() => node.portOf('MANAGEMENT')),
    registry: registryAt(() => node.portOf('REGISTRY')),
    mqtt: () => connectAsync(`mqtt://127.0.0.1:${node.portOf('MQTT')}`),
  }
}

export async function fillCluster(node: TestNode, random: SeededRandom): Promise<void> {
  const { samsa, registry, mqtt } = clientsOf(node)
  const names = generatedNames(random, 10)
  await Positions.at(node.port, (positions) => positions.populate(random, names, 0))
  await fillTopics(node, random)
  await fillQueues(node, random, names.slice(-3))
  const device = await mqtt()
  for (const name of names) {
    await device.publishAsync(name, random.bytes(1 + random.below(99)), { qos: 1, retain: true })
  }
  await device.publishAsync(random.pick(names), '', { qos: 1, retain: true })
  await device.endAsync()
  for (const [index, name] of names.slice(-2).entries()) {
    await registry(`POST /subjects/s${encodeURIComponent(name)}/versions`, avroSchema(index))
    await samsa('acl', 'add', '--principal', `User:${name}`, '--group', name, '--operation', 'Read')
    await samsa('quota', 'set', '--user', name, `producer_byte_rate=${1 + random.below(1e6)}`)
    await samsa('group', 'alter', name, '--config', 'share.isolation.level=read_committed')
  }
}

async function fillTopics(node: TestNode, random: SeededRandom): Promise<void> {
  const { samsa, kafka } = clientsOf(node)
  const kinds = ['retention.ms=-1', 'cleanup.policy=compact', 'queue.enable=true']
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  let target = ''
  for (const [index, kind] of [...kinds, 'delivery.target'].entries()) {
    const topic = `${random.pick(['T', 't.', '_-', 'a_b'])}${index}x${random.below(1000)}`
    const config = kind.includes('=') ? kind : `${kind}=${target}`
    target ||= topic
    await samsa(
      'topic',
      'create',
      '--partitions',
      `${1 + random.below(3)}`,
      '--config',
      config,
      topic,
    )
    for (const compression of codecs) {
      const messages = Array.from({ length: 1 + random.below(4) }, () => {
        const isHeld = kind === 'delivery.target' || (index === 2 && random.below(2) === 0)
        const headers = isHeld ? { 'x-delay-ms': `${hourMs + random.below(hourMs)}` } : { a: 'b' }
        return { key: random.bytes(8), value: random.bytes(random.below(200)), headers }
      })
      await producer.send({ topic, compression, messages })
    }
  }
  await producer.disconnect()
}

async function fillQueues(node: TestNode, random: SeededRandom, names: readonly string[]) {
  const { manage } = clientsOf(node)
  for (const [index, name] of names.entries()) {
    const vhost = index === 0 ? '%2F' : encodeURIComponent(name)
    await manage(`PUT vhosts/${vhost}`)
    await manage(`PUT policies/${vhost}/p`, { pattern: '.', definition: { 'max-length': 99 } })
    const connection = await connect(`${amqpUrl(node.portOf('AMQP'))}/${vhost}`)
    const channel = await connection.createConfirmChannel()
    const routing = { 'x-delayed-type': random.pick(['direct', 'topic', 'fanout']) }
    await channel.assertExchange(name, 'x-delayed-message', { arguments: routing })
    const type = { 'x-queue-type': random.pick(['classic', 'quorum']) }
    const { queue } = await channel.assertQueue(`q ${name}`, { arguments: type })
    await channel.bindQueue(queue, name, 'key')
    for (const delayMs of [0, 0, 0, hourMs, 0]) {
      channel.publish(name, 'key', random.bytes(20), { headers: { 'x-delay': delayMs } })
    }
    await channel.waitForConfirms()
    for (let count = random.below(3); count > 0; count--) await channel.get(queue, { noAck: true })
    await connection.close()
  }
}

export async function dumpCluster(node: TestNode) {
  const { samsa, kafka, manage, registry } = clientsOf(node)
  const admin = kafka.admin()
  await admin.connect()
  const names = (await admin.listTopics()).filter(isPlain).sort()
  const resources = names.map((name) => ({ type: kafkajs.ConfigResourceTypes.TOPIC, name }))
  const described = await admin.describeConfigs({ resources, includeSynonyms: false })
  await admin.disconnect()
  const configs = described.resources.map(({ resourceName, configEntries }) => [
    resourceName,
    configEntries.flatMap(({ configName: name, configValue: value }) =>
      name.startsWith('remote.') ? [] : `${name}=${value}`,
    ),
  ])
  const lines = async (...words: string[]) => (await samsa(...words)).split('\n').sort()
  const records: Record<string, string[]> = {}
  for (const name of names)
    records[name] = await lines('consume', `--topic=${name}`, '-e', '--json')
  const held: Record<string, unknown> = {}
  for (const name of [...names.filter((one) => /[23]x\d+$/.test(one)), '__delayed_messages']) {
    const { count, records } = JSON.parse(await samsa('topic', 'held', '--json', name))
    held[name] = { count, records: records.map((one: object) => ({ ...one, dueInMs: 0 })) }
  }
  const { vhosts, exchanges, queues, bindings, policies } = (await manage('GET definitions')).json
  const { groups } = await readPositions(node.port)
  const groupConfigs: Record<string, string> = {}
  for (const name of Object.keys(groups))
    groupConfigs[name] = await samsa('config', 'get', '--group', name)
  return {
    topics: { configs, records, held },
    groups: {
      offsets: Object.fromEntries(Object.entries(groups).map(([id, one]) => [id, one.offsets])),
      configs: groupConfigs,
    },
    definitions: [vhosts, exchanges, queues, bindings, policies].map((all: object[]) =>
      all.map((one) => JSON.stringify(one)).sort(),
    ),
    retained: await retainedOf(node),
    schemas: (await registry('GET /schemas')).json,
    acls: await lines('acl', 'list'),
    quotas: await lines('quota', 'list'),
  }
}

async function retainedOf(node: TestNode): Promise<Record<string, string>> {
  const listed = JSON.parse(await clientsOf(node).samsa('mqtt', 'retained', '--json'))
  const client = await clientsOf(node).mqtt()
  const found: Record<string, string> = {}
  client.on('message', (name, payload) => (found[name] = payload.toString('hex')))
  await client.subscribeAsync('#', { qos: 1 })
  await vi.waitUntil(() => Object.keys(found).length >= listed.length, { timeout: 60_000 })
  await client.endAsync()
  return found
}
