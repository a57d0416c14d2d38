// Readers of every protocol that stop reading, on a node with a memory limit: all count against
// one budget and give way, while another reader and a writer go on.

import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { catalog } from '@samsa/broker/features/table'
import { tableFromJson } from '@samsa/proto/amqp/field-values'
import { openBidiStream, openServerStream } from '@samsa/proto/grpc/calls'
import { Storage } from '@samsa/proto/grpc/gen/storage'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { RawClient as AmqpClient, publishFrames } from '../../../support/amqp/raw-client.ts'
import { produceRaw } from '../../../support/conformance/raw-produce.ts'
import { type KafkaClient, requestFrame } from '../../../support/kafka-client.ts'
import { RawClient as MqttClient } from '../../../support/mqtt/raw-client.ts'
import { startTestNode, type TestNode } from '../../../support/node.ts'
import { GrpcWireClient } from '../../../support/rocketmq/grpc/wire-client.ts'
import { WireClient } from '../../../support/rocketmq/wire-client.ts'
import { StompClient } from '../../../support/stomp-client.ts'
import { StorageClient } from '../../../support/storage/storage-client.ts'
import { certificatePath } from '../../../support/tls/certificates.ts'
import { createTopic } from '../../../support/topics.ts'

const MiB = 1024 * 1024
/** More than the system takes for a socket. */
const value = Buffer.alloc(5 * MiB, 'x')
/** They ask for more than the budget and its one message of excess. */
const stalledCount = 6
/** What a stalled reader still gets: enough for its handshake. */
const passedBytes = 32 * 1024
const patience = { timeout: 60_000 }

let node: TestNode
let kafka: KafkaClient
const errors: object[] = []

interface Row {
  readonly protocol: string
  readonly how: string
  /** Reads a large message as the reader with this name. Resolves with the bytes that it got. */
  read(port: number, name: string): Promise<number>
}

function closing<Client extends { close(): void }>(client: Client): Client {
  onTestFinished(() => client.close())
  return client
}

/** Reads until it has that much. */
async function bytesOf(chunks: AsyncIterable<Uint8Array> | null): Promise<number> {
  let bytes = 0
  for await (const { length } of chunks ?? []) {
    bytes += length
    if (bytes >= value.length) break
  }
  return bytes
}

/** A busy node says so, and is asked again. Any other answer counts. */
async function overHttp(port: number, path: string, method = 'GET'): Promise<number> {
  for (;;) {
    const { status, body } = await fetch(`http://127.0.0.1:${port}${path}`, { method })
    const bytes = await bytesOf(body)
    if (status !== 503) return bytes
    await hasRoom()
  }
}

async function amqpDelivery(client: AmqpClient, queue: string) {
  await client.call({ name: 'basic.qos', prefetchCount: 1 })
  await client.call({ name: 'basic.consume', queue })
  return (await client.expect('basic.deliver')).body?.length ?? 0
}

const rows: readonly Row[] = [
  {
    protocol: 'kafka',
    // Without TLS the records go from their file to the socket, and take no memory.
    how: 'a fetch over TLS',
    async read(port) {
      const socket = connectTls({ port, host: '127.0.0.1', rejectUnauthorized: false })
      const topics = [
        { topic: 'large', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: MiB }] },
      ]
      const fetch = () =>
        socket.write(requestFrame('fetch', 11, { maxWaitMs: 100, minBytes: 1, topics }))
      fetch()
      let bytes = 0
      for await (const chunk of socket as AsyncIterable<Buffer>) {
        // A fetch that had to wait for memory is answered without records.
        if (bytes === 0 && chunk.readInt32BE(0) < value.length) fetch()
        else bytes += chunk.length
        if (bytes >= value.length) break
      }
      return bytes
    },
  },
  {
    protocol: 'grpc',
    how: 'Read',
    async read(port) {
      const { stream } = closing(new StorageClient(port)).read({ topic: 'large', offset: 0 })
      for await (const { records } of stream) if (records[0]) return records[0].value.length
      return 0
    },
  },
  {
    protocol: 'grpc',
    how: 'Work',
    async read(port, groupId) {
      const storage = closing(new StorageClient(port))
      const configs = [{ name: 'share.auto.offset.reset', value: 'earliest' }]
      await storage.call(Storage.configureGroup, { groupId, configs })
      const { topics } = await storage.call(Storage.describeTopics, { topics: ['large'] })
      const partitions = { partitions: [{ topicId: topics[0]?.topicId ?? '', partition: 0 }] }
      const member = { groupId, memberId: crypto.randomUUID() }
      const joined = openServerStream(storage.client, Storage.joinShareGroup, {
        ...member,
        topics: ['large'],
      })
      for await (const assigned of joined
        .on('error', () => {})
        .iterator({ destroyOnReturn: false })) {
        if (assigned.partitions.length > 0) break
      }
      const work = openBidiStream(storage.client, Storage.work)
      work.write({ ...member, partitions, moreRecords: 1 })
      for await (const { records } of work) if (records[0]) return records[0].record.value.length
      return 0
    },
  },
  { protocol: 'rest', how: 'a page', read: (port) => overHttp(port, '/topics/large/records') },
  {
    protocol: 'rest',
    how: 'a stream of events',
    read: (port) => overHttp(port, '/topics/large/events?from=earliest'),
  },
  {
    protocol: 'rest',
    how: 'a receive',
    read: (port, group) => overHttp(port, `/queues/large/receive?group=${group}`, 'POST'),
  },
  {
    protocol: 'amqp',
    how: 'a consumer of a queue',
    async read(port, queue) {
      const client = await new AmqpClient(port).open()
      await client.call({ name: 'queue.declare', queue, exclusive: true })
      client.send(publishFrames(queue, value))
      return amqpDelivery(client, queue)
    },
  },
  {
    protocol: 'stomp',
    how: 'a subscriber of a stream',
    async read(port) {
      const client = StompClient.to(port)
      await client.logIn({ login: 'guest', passcode: 'guest' })
      const terms = { ack: 'client', 'prefetch-count': '1', 'x-stream-offset': 'first' }
      // Its parser takes no message of this size.
      client.socket.removeAllListeners('data').pause()
      client.send('SUBSCRIBE', { id: '1', destination: '/amq/queue/stream', ...terms })
      return bytesOf(client.socket)
    },
  },
  {
    protocol: 'mqtt',
    how: 'a subscriber',
    async read(port, clientId) {
      const client = new MqttClient(connect(port, '127.0.0.1'), 5)
      const password = Buffer.from('guest')
      client.send({ cmd: 'connect', protocolVersion: 5, clientId, username: 'guest', password })
      await client.next('connack')
      await client.subscribe(clientId)
      client.send({
        cmd: 'publish',
        topic: clientId,
        payload: value,
        qos: 0,
        dup: false,
        retain: false,
      })
      return (await client.hold()).payload.length
    },
  },
  {
    protocol: 'rocketmq',
    how: 'a pull',
    async read(port) {
      const client = closing(await WireClient.connect(port))
      for (;;) {
        const { code, body } = await client.pull('large', 0)
        if (code !== 'FLOW_CONTROL') return body.length
      }
    },
  },
  {
    protocol: 'rocketmq',
    how: 'a receive over gRPC',
    async read(port, group) {
      const client = closing(new GrpcWireClient(port))
      for (;;) {
        const { code, messages } = await client.receive('large', group)
        if (code !== 'TOO_MANY_REQUESTS') return messages[0]?.text.length ?? 0
        await hasRoom()
      }
    },
  },
]

const exceptions = {
  catalog: 'It has no readers. Its responses count by the same server as those of `rest`.',
  management: 'It has no readers. Its responses count by the same server as those of `rest`.',
  registry: 'It has no readers. Its responses count by the same server as those of `rest`.',
}

const protocols = [...new Set(rows.map(({ protocol }) => protocol))]
const listenerOf = (protocol: string) => protocol.toUpperCase()

async function budget() {
  const text = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
  const read = (name: string) =>
    Number(new RegExp(`^samsa_unread_${name} (.*)`, 'm').exec(text)?.[1])
  return { bytes: read('bytes'), limit: read('limit_bytes'), cutOff: read('disconnects_total') }
}

const hasRoom = () =>
  expect.poll(() => budget().then(({ bytes, limit }) => bytes / limit), patience).toBeLessThan(0.66)

/** A port that leads to `port`, and stops passing on what the node sends, as a broken network. */
async function stalling(port: number) {
  const sockets: Socket[] = []
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1')
    for (const socket of [near, far]) sockets.push(socket.on('error', () => {}))
    near.pipe(far)
    far.on('data', (bytes) => (far.bytesRead > passedBytes ? far.pause() : near.write(bytes)))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const close = () => {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
  return closing({ port: (server.address() as AddressInfo).port, close })
}

beforeAll(async () => {
  const names = ['PLAINTEXT', ...protocols.map(listenerOf)]
  const others = protocols.filter((one) => one !== 'kafka')
  node = await startTestNode(
    [
      `listeners=${names.map((name) => `${name}://127.0.0.1:0`).join()}`,
      `listener.security.protocol.map=${names.map((name) => `${name}:${name === 'KAFKA' ? 'SSL' : 'PLAINTEXT'}`).join()}`,
      `samsa.listener.protocol.map=${others.map((one) => `${listenerOf(one)}:${one}`).join()}`,
      'ssl.keystore.type=PEM',
      `ssl.keystore.location=${certificatePath('server')}`,
      'samsa.guest.enable=true',
      `message.max.bytes=${2 * value.length}`,
      'offsets.topic.num.partitions=1',
      'share.coordinator.state.topic.num.partitions=1',
    ],
    { memoryLimitBytes: 224 * MiB, logger: { error: (line) => void errors.push(line) } },
  )
  kafka = await node.connect()
  for (const topic of ['large', 'stream', 'small'])
    await createTopic(kafka, topic, { partitions: 1 })
  const amqp = await new AmqpClient(node.portOf('AMQP')).open()
  const terms = tableFromJson({ 'x-queue-type': 'stream' })
  await amqp.call({ name: 'queue.declare', queue: 'stream', durable: true, arguments: terms })
  amqp.socket.destroy()
  for (const topic of ['large', 'stream']) {
    const records = encodeBatch([{ key: null, value, timestampMs: Date.now() }])
    expect((await produceRaw(kafka, { topic, records })).error).toBe('NONE')
  }
  // The first group makes the topics of the coordinators.
  await overHttp(node.portOf('REST'), '/queues/first/receive', 'POST')
}, patience.timeout)

afterAll(async () => {
  await node?.close()
  expect(errors).toEqual([])
})

it('has a row or an exception for every listener', () => {
  const all = ['kafka', ...catalog.listenerProtocols.map(({ protocol }) => protocol)]
  expect([...protocols, ...Object.keys(exceptions)].sort()).toEqual(all.sort())
})

it.each(rows)(
  '$protocol: $how that stalls gives way',
  async (row) => {
    const port = node.portOf(listenerOf(row.protocol))
    const name = `reader-${rows.indexOf(row)}`
    const before = await budget()
    expect(stalledCount * value.length).toBeGreaterThan(before.limit + value.length)
    const broken = await stalling(port)
    // None of them gets its message.
    for (let at = 0; at < stalledCount; at++) row.read(broken.port, `${name}-${at}`).catch(() => {})
    let peakBytes = 0
    const watch = async () => {
      const now = await budget()
      peakBytes = Math.max(peakBytes, now.bytes)
      return now
    }
    await expect
      .poll(async () => (await watch()).bytes, patience)
      .toBeGreaterThan(before.limit * 0.66)

    const url = `http://127.0.0.1:${node.portOf('REST')}/topics/small`
    const headers = { 'Content-Type': 'application/json' }
    expect((await fetch(url, { method: 'POST', headers, body: '1' })).status).toBe(200)
    expect(await (await fetch(`${url}/records`)).json()).toHaveProperty('records.0.value', 1)
    const reading = row.read(port, name)
    await expect.poll(async () => (await watch()).cutOff, patience).toBeGreaterThan(before.cutOff)
    expect(peakBytes).toBeLessThan(before.limit + value.length)

    expect(await reading).toBeGreaterThanOrEqual(value.length)
    broken.close()
    await expect.poll(async () => (await budget()).bytes, patience).toBe(0)
  },
  2 * patience.timeout,
)
