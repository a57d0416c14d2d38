// Reads a cluster into sections of sorted lines, through foreign clients where those can see them.

import type { ConsumeMessage } from 'amqplib'
import kafkajs from 'kafkajs'
import { connect } from 'mqtt'
import { vi } from 'vitest'
import { readPositions } from '../positions/positions.ts'
import { accepted, clientsOf, type Region } from './clients.ts'
import { lastBody, sessionOf } from './fill-samsa.ts'

export type Dump = Record<string, string[]>

const patience = { timeout: 60_000 }
const sorted = (facts: readonly unknown[]) => facts.map((one) => JSON.stringify(one)).sort()

/** Much of what java-clients.ts dumps, for tests that need only Node. */
export async function dumpByCommands(region: Region): Promise<Dump> {
  const { samsa, kafka } = clientsOf(region)
  const admin = kafka.admin()
  await admin.connect()
  const topics = (await admin.listTopics()).filter((name) => !/^(__|_schemas$)/.test(name)).sort()
  const resources = topics.map((name) => ({ type: kafkajs.ConfigResourceTypes.TOPIC, name }))
  const described = await admin.describeConfigs({ resources, includeSynonyms: false })
  await admin.disconnect()
  const configs = described.resources.flatMap(({ resourceName, configEntries }) =>
    configEntries.map((one) => [resourceName, one.configName, one.configValue]),
  )
  const lines = async (...words: string[]) => (await samsa(...words)).split('\n').sort()
  const records: string[] = []
  for (const name of topics)
    records.push(...(await lines('consume', `--topic=${name}`, '-e', '--json')))
  const groups = Object.entries((await readPositions(region.port)).groups)
  const groupConfigs: string[] = []
  for (const [name] of groups) groupConfigs.push(await samsa('config', 'get', '--group', name))
  return {
    topics,
    records,
    configsInEffect: sorted(configs),
    offsets: sorted(groups.map(([id, { offsets }]) => [id, sorted(Object.entries(offsets))])),
    'configs.GROUP': groupConfigs.sort(),
    acls: await lines('acl', 'list'),
    quotas: await lines('quota', 'list'),
  }
}

/** What only Samsa has. No client can see the records that are held, so a command reads them. */
export async function dumpSamsa(region: Region, holding: readonly string[]): Promise<Dump> {
  const { samsa, manage } = clientsOf(region)
  const held: object[] = []
  for (const name of holding) {
    const { records } = JSON.parse(await samsa('topic', 'held', '--json', name))
    held.push(...records.map((one: object) => ({ name, ...one, dueInMs: 0 })))
  }
  const { vhosts, exchanges, queues, bindings, policies } = (await manage('GET definitions')).json
  const messages: unknown[] = []
  for (const queue of queues) messages.push(await messagesOf(region, queue))
  const userSettings = [
    ...(await manage('GET user-limits')).json,
    ...(await manage('GET topic-permissions')).json,
  ]
  const lists = { vhosts, exchanges, queues, bindings, policies, userSettings, held, messages }
  return {
    ...Object.fromEntries(Object.entries(lists).map(([name, all]) => [name, sorted(all)])),
    mqttRules: [await samsa('mqtt', 'rules')],
    retained: await retainedOf(region),
    schemas: await schemasOf(region),
  }
}

/** Acknowledges nothing, so they stay. */
async function messagesOf(
  region: Region,
  queue: { vhost: string; name: string; arguments: Record<string, unknown> },
) {
  const connection = await clientsOf(region).amqp(queue.vhost)
  const channel = await connection.createChannel()
  await channel.prefetch(100)
  const found: ConsumeMessage[] = []
  const from = queue.arguments['x-queue-type'] === 'stream' ? { 'x-stream-offset': 'first' } : {}
  await channel.consume(queue.name, (one) => one && found.push(one), { arguments: from })
  await vi.waitUntil(() => found.some(({ content }) => content.toString() === lastBody), patience)
  await connection.close()
  const messages = found.map(({ content, fields, properties }) => [
    content.toString('hex'),
    fields.exchange,
    properties.messageId,
  ])
  return [queue.name, messages]
}

async function retainedOf(region: Region): Promise<string[]> {
  const { samsa, mqtt } = clientsOf(region)
  const listed = JSON.parse(await samsa('mqtt', 'retained', '--json'))
  const client = await mqtt()
  const found: string[][] = []
  client.on('message', (name, payload) => found.push([name, payload.toString('hex')]))
  await client.subscribeAsync('#', { qos: 1 })
  await vi.waitUntil(() => found.length >= listed.length, patience)
  await client.endAsync()
  return sorted(found)
}

async function schemasOf(region: Region): Promise<string[]> {
  const get = async (path: string) =>
    (await accepted(clientsOf(region).registry(`GET ${path}`))).json
  const found = [...(await get('/schemas')), ...(await get('/schemas?deleted=true'))]
  for (const subject of await get('/subjects')) {
    const path = `${encodeURIComponent(subject)}?defaultToGlobal=true`
    found.push([subject, await get(`/config/${path}`), await get(`/mode/${path}`)])
  }
  return sorted(found)
}

/** Takes the messages that wait, so it comes last. Empty for a session that is not there. */
export async function takeSessions(region: Region, ids: readonly string[]): Promise<string[]> {
  const found: string[] = []
  for (const [index, id] of ids.entries()) {
    const device = connect(`mqtt://${clientsOf(region).at('MQTT')}`, sessionOf(id, index))
    const bodies: string[] = []
    device.on('message', (name, payload, { qos }) =>
      bodies.push(`${name} ${qos} ${payload.toString('hex')}`),
    )
    const isPresent = await new Promise((resolve, reject) =>
      device.once('connect', ({ sessionPresent }) => resolve(sessionPresent)).once('error', reject),
    )
    if (isPresent) {
      await device.publishAsync(`${id}/${lastBody}`, '', { qos: 2 })
      await vi.waitUntil(() => bodies.some((one) => one.includes(`/${lastBody} `)), patience)
    }
    await device.endAsync()
    found.push(...bodies)
  }
  return found.sort()
}
