// Sessions on three simulated nodes: times, limits and failures that real nodes show only slowly.

import type { SessionCondition } from '@samsa/proto/kafka/mqtt-admin'
import { neverExpires } from '@samsa/proto/mqtt/message'
import { reasons } from '@samsa/proto/mqtt/reasons'
import { expect, it } from 'vitest'
import type { ConnectRequest } from '../../../../../broker/features/mqtt/session/types.ts'
import { Cluster } from '../../../../simulation/mqtt/cluster.ts'
import { Device, message } from '../../../../simulation/mqtt/device.ts'

async function subscriber(
  cluster: Cluster,
  id: string,
  filter: string,
  given?: Partial<ConnectRequest>,
) {
  const device = new Device(cluster, id)
  device.connect(0, given)
  await cluster.run(500)
  device.socket.subscribe(filter)
  await cluster.run(500)
  return device
}

async function restartAll(cluster: Cluster): Promise<void> {
  await cluster.run(100)
  for (const { id } of cluster.nodes) cluster.restart(id)
  await cluster.run(500)
}

const publish = ({ topics }: Cluster, name: string, text: string) =>
  topics.append(message(name, text), '', 0)
const logged = ({ topics }: Cluster) => topics.all.map(({ payload }) => String(payload))
const listed = ({ nodes }: Cluster) =>
  nodes.flatMap(({ sessions }) => [...sessions.views()].map(({ clientId }) => clientId))
const metricsOf = async ({ nodes }: Cluster) =>
  (await Promise.all(nodes.map(({ registry }) => registry.metrics()))).join('')

it('writes nothing for a clean session without a will', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a', { expirySeconds: 0 })
  publish(cluster, 'a', 'live')
  await cluster.run(5_000)
  expect([device.texts, cluster.writeCount]).toEqual([['live'], 0])
})

it('keeps a long backlog in a small record, and applies no later filter to it', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  device.socket.close()
  const texts = Array.from({ length: 500 }, (_, index) => String(index))
  for (const text of texts) for (const name of ['a', 'c']) publish(cluster, name, text)
  await cluster.run(3_000)
  const stored = cluster.shards.flatMap(({ records }) => [...records.values()])
  expect(Math.max(...stored.map(({ value }) => value?.length ?? 0))).toBeLessThan(5_000)
  await restartAll(cluster)
  device.connect(1)
  await cluster.run(100)
  device.socket.subscribe('c')
  await cluster.run(5_000)
  expect(device.texts).toEqual(texts)
})

it('reads only its own backlog among the records of others, also after a restart', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  device.socket.close()
  const texts = Array.from({ length: 70 }, (_, index) => String(index))
  for (const text of texts) {
    publish(cluster, 'a', text)
    for (let count = 0; count < 256; count++) publish(cluster, 'c', '')
  }
  await cluster.run(12_000)
  await restartAll(cluster)
  device.connect(1)
  await cluster.run(5_000)
  expect([device.texts, cluster.topics.askedCount]).toEqual([texts, texts.length])
})

it('keeps no QoS 0 from while its client was away, however long the backlog', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  const send = (text: string, qos: 0 | 1) => cluster.topics.append(message('a', text, qos), '', 0)
  const texts = Array.from({ length: 100 }, (_, index) => String(index))
  device.socket.close()
  await cluster.run(500)
  for (const text of texts) {
    send(text, 1)
    send('stale', 0)
  }
  await cluster.run(3_000)
  await restartAll(cluster)
  // These join the last range, while the client is too slow for them.
  device.connect(1, { receiveMax: 1 })
  await cluster.run(100)
  for (const text of ['slow', 'slower']) {
    send(text, 0)
    publish(cluster, 'c', 'other')
  }
  await cluster.run(10_000)
  expect(device.texts).toEqual([...texts, 'slow', 'slower'])
})

it('sends no deleted record from the page that it was sending when its client left', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  device.socket.close()
  await cluster.run(500)
  for (const text of ['1', '2', '3']) publish(cluster, 'a', text)
  await cluster.run(500)
  device.connect(0, { receiveMax: 1 })
  while (device.texts.length === 0) await cluster.run(1)
  device.socket.close()
  await cluster.run(500)
  cluster.topics.startOffset = 3
  publish(cluster, 'a', '4')
  device.connect(0)
  await cluster.run(500)
  expect(device.texts).toEqual(['1', '4'])
})

it('counts what retention has deleted, and sends the rest', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  device.socket.close()
  for (const text of ['0', '1', '2']) publish(cluster, 'a', text)
  await cluster.run(500)
  cluster.topics.startOffset = 2
  device.connect(1)
  await cluster.run(500)
  expect(device.texts).toEqual(['2'])
  expect(await metricsOf(cluster)).toContain('samsa_mqtt_records_missed_total 2')
})

it('stops relaying to a socket without room, and goes on afterwards', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  device.socket.block(1_000)
  for (let count = 0; count < 8; count++) publish(cluster, 'a', 'x'.repeat(100_000))
  await cluster.run(900)
  expect(device.got).toHaveLength(2)
  await cluster.run(900)
  expect(device.got).toHaveLength(8)
})

it('delays a will and the expiry through a restart', async () => {
  const cluster = new Cluster(1)
  const will = { ...message('state', 'offline'), delaySeconds: 5 }
  const device = await subscriber(cluster, 'one', 'a', { will, expirySeconds: 10 })
  device.socket.close()
  await restartAll(cluster)
  await cluster.run(4_000)
  expect(logged(cluster)).toEqual([])
  await cluster.run(1_000)
  expect([logged(cluster), listed(cluster)]).toEqual([['offline'], ['one']])
  await cluster.run(5_000)
  expect([logged(cluster), listed(cluster)]).toEqual([['offline'], []])
})

it('stores each arrival and departure once, through elections and the loss of a node', async () => {
  const cluster = new Cluster(1)
  cluster.topics.hasRules = true
  const device = new Device(cluster, 'a/b')
  device.connect(0, { expirySeconds: 0 })
  await cluster.run(500)
  cluster.cut(0)
  for (const id of [0, 1, 2]) cluster.elect(id)
  await cluster.run(2_000)
  expect(device.socket.isOpen).toBe(true)
  await restartAll(cluster)
  await cluster.run(4_000)
  device.connect(1)
  await cluster.run(500)
  device.socket.close(false)
  await cluster.run(500)
  const told = logged(cluster).map((text) => JSON.parse(text))
  expect(told.map(({ event }) => event)).toEqual(['connected', 'lost', 'connected', 'disconnected'])
  expect(told[2]).toMatchObject({ clientId: 'a/b', user: 'a', broker: 1 })
  expect(cluster.topics.all[0]?.name).toBe('$SYS/clients/a%2Fb')
})

it('passes QoS 2 on to its exchange, although the leader fails after it is stored', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'b')
  const passed: string[] = []
  cluster.topics.hasRules = true
  cluster.topics.passOn = ({ payload }) => {
    passed.push(String(payload))
    return null
  }
  device.publish(message('a', 'once', 2))
  while (logged(cluster).length === 0) await cluster.run(1)
  for (const { id } of cluster.nodes) cluster.restart(id)
  await cluster.run(1_000)
  expect([logged(cluster), passed]).toEqual([['once'], ['once']])
})

it('repeats the figures to those who subscribe to them, and queues none', async () => {
  let count = 0
  const form = { topic: 'mqtt', offset: -1, publisher: '', expiresAtMs: Number.POSITIVE_INFINITY }
  const messages = async () => [{ ...message('$SYS/n', String(++count), 0, true), ...form }]
  const cluster = new Cluster(1, { sysStats: { messages } })
  const other = await subscriber(cluster, 'other', '#')
  const device = await subscriber(cluster, 'one', '$SYS/#')
  await cluster.run(10_000)
  expect(device.got.map(({ text, retain }) => `${text} ${retain}`)).toEqual(['1 true', '2 false'])
  await restartAll(cluster)
  await cluster.run(10_000)
  device.connect(1)
  await cluster.run(10_000)
  expect([device.texts, other.texts]).toEqual([['1', '2', '4'], []])
})

it('refuses a connection whose will was sent before it heard that it is accepted', async () => {
  const cluster = new Cluster(1)
  for (const shard of cluster.shards) Object.assign(shard, { leader: 1, leaderEpoch: 1 })
  cluster.announce()
  await cluster.run(500)
  const will = { ...message('state', 'offline'), delaySeconds: 0 }
  const socket = new Device(cluster, 'one').connect(0, { will })
  while (cluster.writeCount === 0) await cluster.run(1)
  cluster.cut(0)
  socket.node.process.pause()
  cluster.fenced.add(0)
  cluster.announce()
  await cluster.run(9_000)
  expect([socket.isPresent, logged(cluster)]).toEqual([undefined, ['offline']])
  socket.node.process.resume()
  cluster.fenced.clear()
  cluster.announce()
  await cluster.run(5_000)
  socket.close()
  await cluster.run(1_000)
  expect([socket.reason, logged(cluster)]).toEqual([reasons.serverUnavailable, ['offline']])
})

it('gives each of the connections that wait for a session its turn', async () => {
  const cluster = new Cluster(1)
  const device = new Device(cluster, 'one')
  const sockets = Array.from({ length: 4 }, () => device.connect(0))
  await cluster.run(1_000)
  expect(sockets.map(({ isPresent }) => isPresent)).toEqual([false, true, true, true])
  expect(sockets.map(({ isOpen }) => isOpen)).toEqual([false, false, false, true])
})

it("has room for a user's session when another's fill the memory", async () => {
  const cluster = new Cluster(1, { bytesMax: 30_000 })
  const connect = async (id: string, principal: string) => {
    const socket = new Device(cluster, id).connect(0, {}, principal)
    await cluster.run(500)
    return socket.isConnected
  }
  // Each node has its own memory.
  const ids = Array.from({ length: 100 }, (_, index) => `device ${index}`)
  const refused: string[] = []
  for (const id of ids) if (!(await connect(id, 'User:a'))) refused.push(id)
  expect(await connect(refused.at(-1) ?? '', 'User:a')).toBe(false)
  expect(await connect(refused.at(-1) ?? '', 'User:b')).toBe(true)
})

it("has room for a clean session when its user's abandoned ones fill the memory", async () => {
  const cluster = new Cluster(1, { bytesMax: 30_000 })
  const refused: string[] = []
  for (let index = 0; index < 100; index++) {
    const socket = new Device(cluster, `app ${index}`).connect(0)
    await cluster.run(200)
    if (!socket.isConnected) refused.push(`app ${index}`)
    socket.close()
  }
  const will = { ...message('state', 'offline'), delaySeconds: 0 }
  const device = await subscriber(cluster, refused.at(-1) ?? '', 'a', { expirySeconds: 0, will })
  expect([refused.length > 0, device.socket.granted]).toEqual([true, [2]])
})

it('expires by the config the sessions without an expiry, also those that are stored', async () => {
  const cluster = new Cluster(1)
  const endless = { expirySeconds: neverExpires }
  await subscriber(cluster, 'connected', 'a', endless)
  for (const [id, given] of Object.entries({ away: endless, timed: {} })) {
    const device = await subscriber(cluster, id, 'a', given)
    device.socket.close()
  }
  await cluster.run(2_000)
  cluster.sessionExpiryMs = 5_000
  await cluster.run(1_000)
  expect(listed(cluster)).toContain('away')
  await cluster.run(2_000)
  expect(listed(cluster).sort()).toEqual(['connected', 'timed'])
})

it('ends a session only if it still meets the condition', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  const ends = async (condition: SessionCondition) => {
    const ended = cluster.node(0).sessions.endIf('one', condition)
    await cluster.run(500)
    return ended
  }
  expect(await ends({ offlineMsMin: 0 })).toBe(false)
  device.socket.close()
  await cluster.run(2_000)
  expect(await ends({ offlineMsMin: 4_000 })).toBe(false)
  expect(await ends({ principal: 'User:b' })).toBe(false)
  expect(await ends({ principal: 'User:a', offlineMsMin: 2_000 })).toBe(true)
  expect(listed(cluster)).toEqual([])
})

it('lets no other user take a session', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  const other = new Device(cluster, 'one').connect(1, { cleanStart: true }, 'User:b')
  await cluster.run(500)
  expect([other.reason, device.socket.isOpen]).toEqual([reasons.notAuthorized, true])
})

it('refuses only the bad message of a batch, and frees its packet id', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  for (const texts of [
    ['1', '2', 'invalid', '3'],
    ['4', '5', '6'],
  ]) {
    for (const text of texts) device.publish(message('a', text, 2))
    await cluster.run(1_000)
  }
  expect([logged(cluster).join(''), device.refused]).toEqual(['123456', ['invalid']])
})

it('refuses QoS 2 that its topic of sessions could never take, and goes on', async () => {
  const cluster = new Cluster(1)
  cluster.segmentBytes = 2 ** 20
  const device = await subscriber(cluster, 'one', 'b')
  const texts = ['x'.repeat(900_000), ...['1', '2', '3', '4'].map((one) => one.repeat(300_000))]
  for (const text of texts) device.publish(message('a', text, 2))
  await cluster.run(2_000)
  const initials = (all: string[]) => all.map(([first]) => first).join('')
  expect([initials(device.refused), initials(logged(cluster))]).toEqual(['x', '1234'])
  expect(listed(cluster)).toEqual(['one'])
})

it('refuses the repetitions of a filter that would make its record too large', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  device.socket.subscribe(Array(100).fill('x'.repeat(60_000)), { qos: 1 })
  await cluster.run(100)
  expect([...new Set(device.socket.granted)]).toEqual([1, reasons.quotaExceeded])
})

it('holds a shared message for a member that may read it; ends with the last one', async () => {
  const cluster = new Cluster(1, {
    rights: { mayPublish: () => true, mayReceive: ({ clientId }) => clientId === 'allowed' },
  })
  const allowed = await subscriber(cluster, 'allowed', '$share/g/a')
  const denied = await subscriber(cluster, 'denied', '$share/g/a', { expirySeconds: 0 })
  allowed.socket.close()
  publish(cluster, 'a', 'job')
  await cluster.run(500)
  allowed.connect(2)
  await cluster.run(500)
  expect([allowed.texts, denied.texts]).toEqual([['job'], []])
  allowed.socket.unsubscribe('$share/g/a')
  denied.socket.close()
  await cluster.run(500)
  expect(listed(cluster)).toEqual(['allowed'])
})

it('queues nothing for a shared subscription whose members are away and want QoS 0', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', '$share/g/a')
  device.socket.subscribe('$share/g/a', { qos: 0 })
  await cluster.run(500)
  device.socket.close()
  await cluster.run(500)
  publish(cluster, 'a', 'stale')
  await cluster.run(500)
  device.connect(2)
  await cluster.run(500)
  publish(cluster, 'a', 'live')
  await cluster.run(500)
  expect(device.texts).toEqual(['live'])
})

it('tells a repetition from another message with its packet id, also after a restart', async () => {
  const cluster = new Cluster(1)
  for (const text of ['first', 'first', 'second']) {
    const device = new Device(cluster, 'one')
    device.connect(0)
    await cluster.run(500)
    device.publish(message('a', text, 2))
    // It never sends the PUBREL.
    device.socket.transmit = () => {}
    await cluster.run(1_000)
    device.socket.close()
    await restartAll(cluster)
  }
  expect(logged(cluster)).toEqual(['first', 'second'])
})

it('keeps its clients, and says that it is unavailable, while it cannot write', async () => {
  const cluster = new Cluster(1)
  const device = await subscriber(cluster, 'one', 'a')
  cluster.takesWrites = false
  publish(cluster, 'a', 'late')
  await cluster.run(40_000)
  expect(device.texts).toEqual([])
  expect(() => listed(cluster)).toThrow('unavailable')
  expect(await metricsOf(cluster)).toContain('samsa_mqtt_session_partitions_waiting 1')
  cluster.takesWrites = true
  await cluster.run(2_000)
  expect([device.texts, device.socket.isOpen]).toEqual([['late'], true])
})

it('refuses sessions and subscriptions without memory', async () => {
  const cluster = new Cluster(1, { bytesMax: 100 })
  const stored = await subscriber(cluster, 'one', 'a')
  const clean = await subscriber(cluster, 'two', 'a', { expirySeconds: 0 })
  expect(stored.socket.reason).toBe(reasons.quotaExceeded)
  expect(clean.socket.granted).toEqual([reasons.quotaExceeded])
})

it("expires no session by its own node's clock alone", async () => {
  const cluster = new Cluster(1, { reachedMs: () => 0 })
  const device = await subscriber(cluster, 'one', 'a', { expirySeconds: 1 })
  device.socket.close()
  await cluster.run(3_000)
  expect(listed(cluster)).toEqual(['one'])
})
