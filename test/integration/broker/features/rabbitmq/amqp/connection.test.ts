// AMQP on a real node, frame by frame: what libraries hide or cannot send, and what Samsa adds to
// RabbitMQ. The behaviour that both share is in test/conformance/rabbit.

import { readFileSync } from 'node:fs'
import { tableFromJson } from '@samsa/proto/amqp/field-values'
import { messageFrames, methodFrame } from '@samsa/proto/amqp/frames'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import amqp from 'amqplib'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { publishFrames, RawClient } from '../../../../../support/amqp/raw-client.ts'
import { samsaOutput } from '../../../../../support/cli/run-cli.ts'
import { produceRaw } from '../../../../../support/conformance/raw-produce.ts'
import { startMessagingNode } from '../../../../../support/messaging-nodes.ts'
import type { TestNode } from '../../../../../support/node.ts'
import { certificatePath } from '../../../../../support/tls/certificates.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })

const patient = { timeout: 60_000 }
const errors: unknown[] = []
const clients: RawClient[] = []
let node: TestNode

beforeAll(async () => {
  const configs = [
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found=true',
    'super.users=User:ANONYMOUS',
    'listeners=PLAINTEXT://127.0.0.1:0,AMQP://127.0.0.1:0,SSL://127.0.0.1:0',
    'samsa.listener.protocol.map=AMQP:amqp,SSL:amqp',
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${certificatePath('server')}`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${certificatePath('ca')}`,
    'ssl.client.auth=requested',
  ]
  node = await startMessagingNode(configs, { logger: { error: (...line) => errors.push(line) } })
})
afterEach(() => {
  for (const client of clients.splice(0)) client.socket.destroy()
  expect(errors.splice(0)).toEqual([])
})
afterAll(() => node.close())

function connect(): RawClient {
  const client = new RawClient(node.portOf('AMQP'))
  clients.push(client)
  return client
}

function declare(queue: string, args = {}) {
  return { name: 'queue.declare', queue, durable: true, arguments: tableFromJson(args) } as const
}

async function clientOf(queue: string, args = {}): Promise<RawClient> {
  const client = await connect().open()
  await client.call(declare(queue, args))
  return client
}

async function readyIn(client: RawClient, queue: string): Promise<number> {
  return (await client.call({ name: 'queue.declare', queue, passive: true })).messageCount
}

async function metrics(): Promise<string> {
  return await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
}

describe('an AMQP connection', () => {
  it('does all that comes in one write, in order, before it closes', async () => {
    const client = await connect().open()
    client.send(
      { name: 'confirm.select', noWait: true },
      { ...declare('piped'), noWait: true },
      publishFrames('piped', 'a'),
      { name: 'channel.close' },
      { name: 'channel.open' },
      { name: 'basic.get', queue: 'piped' },
      { name: 'basic.ack', deliveryTag: 1 },
      { name: 'connection.close' },
    )
    await client.expect('basic.ack')
    await client.expect('channel.close-ok')
    await client.expect('channel.open-ok')
    await client.expect('basic.get-ok')
    await client.expect('connection.close-ok')
    expect(await readyIn(await connect().open(), 'piped')).toBe(0)
  })

  it('stores what a client has sent before it left without a close', async () => {
    const [client, watcher] = [await clientOf('left'), await connect().open()]
    client.send(publishFrames('left', 'a'), declare('left'), publishFrames('left', 'b'))
    client.socket.end()
    await expect.poll(() => readyIn(watcher, 'left'), patient).toBe(2)
  })

  it('discards frames after an error, also if both sides close the channel at once', async () => {
    const client = await clientOf('crossed')
    const queue = 'é'.repeat(127)
    client.send({ name: 'basic.get', queue }, publishFrames('crossed', 'a'), {
      name: 'channel.close',
    })
    expect((await client.expect('channel.close')).replyText).toMatch(/^NOT_FOUND .*é\.\.\.$/)
    await client.expect('channel.close-ok')
    client.send({ name: 'channel.close-ok' })
    await client.call({ name: 'channel.open' })
    expect(await readyIn(client, 'crossed')).toBe(0)
  })

  it("takes the frames of one channel between those of another's message", async () => {
    const client = await clientOf('mixed')
    const large = Buffer.alloc(300_000, 'abcdefg')
    const frames = publishFrames('mixed', large)
    const lastFrameBytes = (large.length % 131_064) + 8
    client.send(frames.subarray(0, -lastFrameBytes), methodFrame(2, { name: 'channel.open' }))
    client.send(publishFrames('mixed', '', {}, 2), frames.subarray(-lastFrameBytes))
    await client.expect('channel.open-ok')
    for (const body of [Buffer.alloc(0), large]) {
      expect((await client.call({ name: 'basic.get' })).body?.equals(body)).toBe(true)
    }
  })

  it('answers the deletion of a queue before it cancels its consumer', async () => {
    const client = await clientOf('deleted')
    await client.call({ name: 'basic.consume' })
    await client.call({ name: 'queue.delete' })
    await client.expect('basic.cancel')
  })

  const publish = '01 0001 00000009 003c0028 0000 00 00 00 ce'
  const header = '02 0001 0000000e 003c0000 0000000000000001 0000 ce'
  it.each([
    ['a frame that is too large', 501, '03 0001 00020001'],
    ['an unknown method', 501, '01 0001 00000004 00630063 ce'],
    ['a body larger than announced', 501, `${publish} ${header} 03 0001 00000002 6161 ce`],
    ["a server's method", 503, '01 0001 00000004 005a000b ce'],
    ['a method within a message', 505, `${publish} ${header} ${publish}`],
    ['a channel above the limit', 530, '01 0800 00000005 0014000a00 ce'],
  ])('is closed for %s', async (_name, replyCode, hex) => {
    const client = await connect().open()
    client.send(Buffer.from(hex.replaceAll(' ', ''), 'hex'))
    expect(await client.expect('connection.close')).toMatchObject({ replyCode })
    client.send({ name: 'connection.close-ok' })
    await expect(client.next()).rejects.toThrow('closed the socket')
  })

  it.each(['connection.tune-ok', 'connection.open', 'channel.open'] as const)(
    'refuses %s before a log-in',
    async (name) => {
      const client = connect()
      await client.expect('connection.start')
      client.send({ name })
      expect((await client.expect('connection.close')).replyCode).toBeGreaterThan(500)
    },
  )

  it('logs in by EXTERNAL with a certificate, and not without', async () => {
    const [ca, key] = [readFileSync(certificatePath('ca')), readFileSync(certificatePath('alice'))]
    const options = {
      ca,
      key,
      cert: key,
      servername: 'localhost',
      credentials: amqp.credentials.external(),
    }
    const connection = await amqp.connect(`amqps://127.0.0.1:${node.portOf('SSL')}`, options)
    await connection.close()
    const client = connect()
    expect(String((await client.expect('connection.start')).mechanisms)).toBe('PLAIN AMQPLAIN')
    client.send({ name: 'connection.start-ok', mechanism: 'EXTERNAL' })
    expect((await client.expect('connection.close')).replyCode).toBe(403)
  })

  it.each([100, 1_000_000])('refuses to agree on frames of %d bytes', async (frameMax) => {
    const client = connect()
    await client.logIn()
    client.send({ name: 'connection.tune-ok', frameMax })
    expect((await client.expect('connection.close')).replyText).toContain('negotiated frame_max')
  })
})

describe('a session', () => {
  it("shares its queue with Kafka's clients", async () => {
    const client = await clientOf('both')
    client.send(publishFrames('both', 'by AMQP'))
    await client.call({ name: 'basic.get' })
    const records = encodeBatch([
      { key: null, value: Buffer.from('by Kafka'), timestampMs: Date.now() },
    ])
    const produced = await produceRaw(await node.connect(), { topic: 'both', records })
    expect(produced.baseOffset).toBe(1)
    const got = await client.call({ name: 'basic.get' })
    expect(got).toMatchObject({ routingKey: 'both', body: Buffer.from('by Kafka') })
  })

  it('leaves messages in the queue while its client does not read', async () => {
    const [count, frames] = [48, publishFrames('unread', Buffer.alloc(2 ** 20))]
    const watcher = await clientOf('unread')
    const [consumer, getter] = [await connect().open(), await connect().open()]
    await consumer.call({ name: 'basic.consume', queue: 'unread', noAck: true })
    watcher.send(...Array(count).fill(frames))
    await readyIn(watcher, 'unread')
    getter.send(...Array(count).fill(methodFrame(1, { name: 'basic.get', queue: 'unread' })))
    // Each of these takes as long as a get would.
    for (let round = 0; round < 4 * count; round++) {
      expect(await readyIn(watcher, 'unread')).toBeGreaterThan(0)
    }
    getter.socket.destroy()
    for (let index = 0; index < count; index++) await consumer.expect('basic.deliver')
  })

  it('closes a channel that does not acknowledge in time, and requeues', async () => {
    const client = await clientOf('late', { 'x-consumer-timeout': 1 })
    client.send(publishFrames('late', 'a'))
    await client.call({ name: 'basic.get' })
    expect((await client.expect('channel.close')).replyText).toContain('on channel 1 timed out')
    expect(await readyIn(await connect().open(), 'late')).toBe(1)
  })

  it('keeps the input of a transaction whose output is refused', async () => {
    await clientOf('output', { 'x-max-length': 1, 'x-overflow': 'reject-publish' })
    const client = await clientOf('input')
    client.send(publishFrames('input', 'a'), publishFrames('output', 'a'))
    const { deliveryTag } = await client.call({ name: 'basic.get' })
    await client.call({ name: 'tx.select' })
    client.send({ name: 'basic.ack', deliveryTag }, publishFrames('output', 'b'))
    await expect(client.call({ name: 'tx.commit' })).rejects.toThrow('partial tx completion')
    expect(await readyIn(await connect().open(), 'input')).toBe(1)
  })

  it('does not commit a message whose exchange has gone', async () => {
    const [client, exchange] = [await connect().open(), 'gone']
    await client.call({ name: 'exchange.declare', exchange, type: 'fanout' })
    await client.call({ name: 'tx.select' })
    const [to, body] = [{ channel: 1, frameBytesMax: 4096 }, Buffer.from('a')]
    client.send(messageFrames(to, { name: 'basic.publish', exchange }, { properties: {}, body }))
    await client.call({ name: 'exchange.delete', exchange })
    await expect(client.call({ name: 'tx.commit' })).rejects.toThrow("no exchange 'gone'")
  })

  it('has an address for direct replies only while it consumes them', async () => {
    const [client, replyTo] = [await clientOf('calls'), 'amq.rabbitmq.reply-to']
    const { consumerTag } = await client.call({
      name: 'basic.consume',
      queue: replyTo,
      noAck: true,
    })
    client.send(publishFrames('calls', 'a', { replyTo }))
    const address = (await client.call({ name: 'basic.get' })).properties?.replyTo ?? ''
    client.send(publishFrames(`${address}0`, 'astray'), publishFrames(address, 'answer'))
    expect(String((await client.expect('basic.deliver')).body)).toBe('answer')
    expect(await readyIn(client, address)).toBe(0)
    await client.call({ name: 'basic.cancel', consumerTag })
    await expect(readyIn(client, address)).rejects.toThrow('NOT_FOUND')
  })

  it('drops the direct replies beyond 16 MiB that a client has not read', async () => {
    const [caller, server] = [await clientOf('asked'), await clientOf('asked')]
    const replyTo = 'amq.rabbitmq.reply-to'
    await caller.call({ name: 'basic.consume', queue: replyTo, noAck: true })
    caller.send(publishFrames('asked', 'a', { replyTo }))
    await readyIn(caller, 'asked')
    const address = (await server.call({ name: 'basic.get' })).properties?.replyTo ?? ''
    // More than the limit and the buffers of both sockets.
    const sent = 64
    server.send(...Array(sent).fill(publishFrames(address, Buffer.alloc(2 ** 20))))
    await readyIn(server, 'asked')
    caller.send({ name: 'basic.qos' })
    let received = 0
    while ((await caller.next()).name === 'basic.deliver') received++
    expect(received).toBeGreaterThanOrEqual(16)
    expect(received).toBeLessThan(sent)
  })

  it('cancels a consumer that may no longer read, and loses no message to it', async () => {
    const client = await clientOf('secret')
    await client.call({ name: 'basic.consume', noAck: true })
    const acl = 'acl add --principal User:guest --topic secret --operation Write'
    await samsaOutput(node.port, acl.split(' '))
    client.send(publishFrames('secret', 'a'))
    await client.expect('basic.cancel')
    expect(await readyIn(client, 'secret')).toBe(1)
  })

  it('is blocked while the disk is full, and goes on by itself', async () => {
    const reserve = (bytes: number) =>
      samsaOutput(node.port, [
        'config',
        'set',
        '--broker',
        '1',
        `samsa.log.dir.reserve.bytes=${bytes}`,
      ])
    const client = await connect().open()
    await reserve(2 ** 52)
    // This makes the node look at its disks.
    await (await node.connect()).send('describeLogDirs', 4, { topics: [] })
    client.send(publishFrames('none', 'a'), { name: 'basic.qos' })
    expect((await client.expect('connection.blocked')).reason).toBe('low on disk')
    await reserve(0)
    await client.expect('connection.unblocked')
    await client.expect('basic.qos-ok')
    expect(String(errors.splice(0))).toContain('the disk is nearly full')
  })

  it('leaves nothing behind', async () => {
    await (await clientOf('counted')).call({ name: 'basic.consume' })
    await expect.poll(metrics, patient).toContain('samsa_messaging_consumers 1\n')
    clients[0]?.socket.destroy()
    for (const name of ['connections', 'channels', 'consumers']) {
      await expect.poll(metrics, patient).toContain(`samsa_messaging_${name} 0\n`)
    }
  })

  it('is told of a shutdown, after which only the unacknowledged comes again', async () => {
    const client = await clientOf('kept')
    client.send(publishFrames('kept', 'a'), publishFrames('kept', 'b'))
    await client.call({ name: 'basic.get', noAck: true })
    await client.call({ name: 'basic.get' })
    const restarted = node.restart()
    expect((await client.expect('connection.close')).replyCode).toBe(320)
    client.socket.destroy()
    await restarted
    const got = await (await clientOf('kept')).call({ name: 'basic.get' })
    expect(got).toMatchObject({ body: Buffer.from('b'), redelivered: true, messageCount: 0 })
  })
})
