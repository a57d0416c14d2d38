// Mistakes of clients, and their answers. Frameworks tell them apart by the code, the ids of
// the failed method and words of the text, to which Samsa may add a hint.

import type { Channel, Message, Options } from 'amqplib'
import { expect } from 'vitest'
import { call, sendBytes } from '../../../support/rabbit/amqplib-internals.ts'
import {
  consume,
  directReplyTo,
  quorum,
  type Scenario,
  type Scene,
  until,
} from '../../../support/rabbit/scene.ts'

type Mistake = (channel: Channel, scene: Scene) => unknown

const body = Buffer.from('a')
const transient = { durable: false, autoDelete: true }
const publish =
  (options: Options.Publish): Mistake =>
  (channel) =>
    channel.sendToQueue('none', body, options)
const declare =
  (args: object): Mistake =>
  (channel) =>
    channel.assertQueue('none', { arguments: args })
const bytes =
  (hex: string): Mistake =>
  (channel) =>
    sendBytes(channel, hex)

/** With a new queue of another connection, which holds one message. */
function onQueue(
  options: Options.AssertQueue,
  act: (channel: Channel, queue: string) => unknown,
): Mistake {
  return async (channel, scene) => await act(channel, await scene.queue(options, 'a'))
}

/** By code, class and method, and text. `*` stands for any text. */
const ofChannels: Record<string, Mistake> = {
  "403 50.10 queue name 'amq.mine' contains reserved prefix": (channel) =>
    channel.assertQueue('amq.mine'),
  "403 40.10 exchange name 'amq.mine' contains reserved prefix": (channel) =>
    channel.assertExchange('amq.mine', 'direct'),
  '403 40.20 *amq.direct': (channel) => channel.deleteExchange('amq.direct'),
  '403 50.20 operation not permitted on the default exchange': onQueue(
    transient,
    (channel, queue) => channel.bindQueue(queue, '', 'key'),
  ),
  '403 60.40 cannot publish to internal exchange': async (channel, scene) =>
    channel.publish(await scene.exchange('direct', { internal: true }), '', body),
  "403 60.20 queue '*' in vhost '/' in exclusive use": onQueue({}, async (channel, queue) => {
    await consume(channel, queue, { exclusive: true })
    await consume(channel, queue)
  }),
  "404 50.10 no queue 'none' in vhost '/'": (channel) => channel.checkQueue('none'),
  "404 50.20 no queue 'none'": (channel) => channel.bindQueue('none', 'amq.direct', ''),
  "404 50.30 no queue 'none'": (channel) => channel.purgeQueue('none'),
  "404 60.20 no queue 'none'": (channel) => consume(channel, 'none'),
  "404 60.70 no queue 'none'": (channel) => channel.get('none'),
  '404 60.70 no previously declared queue': (channel) => channel.get(''),
  "404 40.10 no exchange 'none' in vhost '/'": (channel) => channel.checkExchange('none'),
  "404 40.30 no exchange 'none'": (channel) => channel.bindExchange('amq.direct', 'none', ''),
  "404 60.40 no exchange 'none'": (channel) => channel.publish('none', '', body),
  '405 50.10 cannot obtain exclusive access': onQueue({ exclusive: true }, (channel, queue) =>
    channel.checkQueue(queue),
  ),
  '405 50.40 cannot obtain exclusive access': onQueue({ exclusive: true }, (channel, queue) =>
    channel.deleteQueue(queue),
  ),
  '405 60.20 cannot obtain exclusive access': onQueue({ exclusive: true }, consume),
  "406 50.10 inequivalent arg 'durable' for queue": onQueue({}, (channel, queue) =>
    channel.assertQueue(queue, { durable: false }),
  ),
  "406 50.10 inequivalent arg 'x-message-ttl' for queue": onQueue(transient, (channel, queue) =>
    channel.assertQueue(queue, { ...transient, messageTtl: 5 }),
  ),
  "406 50.10 inequivalent arg 'x-queue-type'": onQueue({ arguments: quorum }, (channel, queue) =>
    channel.assertQueue(queue),
  ),
  "406 40.10 inequivalent arg 'type' for exchange": (channel) =>
    channel.assertExchange('amq.direct', 'topic'),
  "406 50.10 invalid arg 'x-message-ttl'": declare({ 'x-message-ttl': '5' }),
  "406 50.10 invalid arg 'x-expires'": declare({ 'x-expires': 0 }),
  "406 50.10 invalid arg 'x-max-length'": declare({ 'x-max-length': -1 }),
  "406 50.10 invalid arg 'x-overflow'": declare({ 'x-overflow': 'spill' }),
  "406 50.10 invalid arg 'x-dead-letter-routing-key'": declare({
    'x-dead-letter-routing-key': 'a',
  }),
  "406 40.10 unknown exchange type 'zigzag'": (channel) => channel.assertExchange('none', 'zigzag'),
  '406 50.20 *x-match': (_, scene) => scene.bound('amq.headers', '', { 'x-match': 'most' }),
  "404 50.20 no queue 'unmatched'": (channel) =>
    channel.bindQueue('unmatched', 'amq.headers', '', { 'x-match': 'most' }),
  '406 60.80 unknown delivery tag 99': (channel) =>
    channel.ack({ fields: { deliveryTag: 99 } } as Message),
  '406 60.120 unknown delivery tag 1': onQueue(transient, async (channel, queue) =>
    channel.nack((await channel.get(queue, { noAck: true })) as Message),
  ),
  "406 60.40 invalid expiration 'soon'": publish({ expiration: 'soon' }),
  "406 60.40 user_id property set to 'other'": publish({ userId: 'other' }),
  '406 60.40 message size 16777217 is larger than': (channel) =>
    channel.sendToQueue('none', Buffer.alloc(2 ** 24 + 1)),
  '406 50.40 queue * not empty': onQueue({}, (channel, queue) =>
    channel.deleteQueue(queue, { ifEmpty: true }),
  ),
  '406 50.40 queue * in use': onQueue({}, async (channel, queue) => {
    await consume(channel, queue)
    await channel.deleteQueue(queue, { ifUnused: true })
  }),
  '406 40.20 exchange * in use': async (channel, scene) => {
    const exchange = await scene.exchange('direct')
    await scene.bound(exchange)
    await channel.deleteExchange(exchange, { ifUnused: true })
  },
  '406 90.20 channel is not transactional': (channel) => call(channel, 'tx.commit'),
  '406 90.10 cannot switch from confirm to tx mode': (_, scene) =>
    call(scene.publisher, 'tx.select'),
  '406 85.10 cannot switch from tx to confirm mode': async (channel) => {
    await call(channel, 'tx.select')
    await call(channel, 'confirm.select')
  },
  '406 60.20 reply consumer cannot acknowledge': (channel) => consume(channel, directReplyTo),
  '406 60.40 fast reply consumer does not exist': publish({ replyTo: directReplyTo }),
}

/** By code and mistake. The client's channel is number 1. */
const ofConnections: Record<string, Mistake> = {
  '501 a wrong end of a frame': bytes('01 0001 00000004 005a000a 00'),
  '501 an unknown type of frame': bytes('09 0001 00000000 ce'),
  '504 a channel that is not open': bytes('01 0007 00000004 005a000a ce'),
  '504 a second channel.open': bytes('01 0001 00000005 0014000a00 ce'),
  '505 a body without a publish': bytes('03 0001 00000001 61 ce'),
  '530 a consumer tag that is in use': onQueue(transient, async (channel, queue) => {
    const { consumerTag } = await consume(channel, queue)
    await consume(channel, queue, { consumerTag })
  }),
  '540 a prefetch size': (channel) => call(channel, 'basic.qos', { prefetchSize: 1 }),
  '540 channel.flow': (channel) => call(channel, 'channel.flow', { active: false }),
  '540 a recover without requeue': (channel) => call(channel, 'basic.recover', { requeue: false }),
  '540 an immediate publish': bytes(
    '01 0001 00000009 003c0028 0000 00 00 02 ce 02 0001 0000000e 003c0000 0000000000000000 0000 ce',
  ),
}

async function responseTo(mistake: Mistake, scene: Scene) {
  // Not every mistake has a reply to fail, but each causes an error event.
  await Promise.allSettled([mistake(scene.consumer, scene)])
  const error = await until('a close', () => scene.errors[0])
  return error as Error & { code: number; classId: number; methodId: number }
}

export function refusals(scenario: Scenario): void {
  for (const [wanted, mistake] of Object.entries(ofChannels)) {
    scenario(`closes the channel: ${wanted}`, async (scene) => {
      const { code, classId, methodId, message } = await responseTo(mistake, scene)
      const text = message.replace(/^Channel closed .*? "[A-Z_]+ - /, '')
      expect(`${code} ${classId}.${methodId} ${text}`).toMatch(
        new RegExp(wanted.replace('*', '.*')),
      )
    })
  }
  for (const [wanted, mistake] of Object.entries(ofConnections)) {
    scenario(`closes the connection: ${wanted}`, async (scene) => {
      const { message } = await responseTo(mistake, scene)
      expect(message).toContain(`Connection closed: ${wanted.slice(0, 3)}`)
    })
  }
}
