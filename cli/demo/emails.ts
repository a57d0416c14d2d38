// The demo's AMQP client: publishes an email for each order, and works on their queue. It holds
// each delivery for a moment and rejects a few, which become dead letters.

import { connect, type Socket } from 'node:net'
import { setInterval } from '@samsa/base/timers'
import type { Address } from '@samsa/proto/address'
import {
  FrameReader,
  frameTypes,
  messageFrames,
  methodFrame,
  protocolHeader,
} from '@samsa/proto/amqp/frames'
import { persistentDeliveryMode } from '@samsa/proto/amqp/message'
import { type Method, type MethodInput, readMethod } from '@samsa/proto/amqp/methods'
import { Reader } from '@samsa/proto/wire/reader'
import { emailQueue, exchange } from './names.ts'
import { sampleOrder } from './samples.ts'

const channel = 1
const frameBytesMax = 131_072
const intervalMs = 2_000
const firstEmails = 12
const rejectEvery = 10

/** Rejects when the connection ends. */
export async function runEmails(address: Address, signal: AbortSignal): Promise<void> {
  const socket = connect({ ...address, signal })
  const frames = new FrameReader()
  frames.payloadBytesMax = frameBytesMax
  const deliveryTags: number[] = []
  let timer: NodeJS.Timeout | undefined
  const work = () => {
    publish(socket)
    // Slightly faster than emails arrive, so that a backlog shrinks.
    for (const deliveryTag of deliveryTags.splice(0, Math.random() < 0.1 ? 2 : 1)) {
      const name = deliveryTag % rejectEvery === 1 ? 'basic.reject' : 'basic.ack'
      socket.write(methodFrame(channel, { name, deliveryTag }))
    }
  }
  socket.write(protocolHeader)
  try {
    for await (const chunk of socket) {
      frames.push(chunk)
      for (let frame = frames.next(); frame !== null; frame = frames.next()) {
        if (frame.type !== frameTypes.method) continue
        const method = readMethod(new Reader(frame.payload))
        for (const [on, reply] of repliesTo(method)) socket.write(methodFrame(on, reply))
        if (method.name === 'basic.deliver') deliveryTags.push(method.deliveryTag)
        if (method.name !== 'basic.consume-ok') continue
        for (let count = 0; count < firstEmails; count++) publish(socket)
        timer = setInterval(work, intervalMs)
      }
    }
    throw new Error('the broker has closed the AMQP connection')
  } finally {
    clearInterval(timer)
  }
}

/** The handshake, with the channel of each reply. Throws if the broker ends the work. */
function repliesTo(method: Method): [number, MethodInput][] {
  if (method.name === 'connection.close' || method.name === 'channel.close') {
    throw new Error(method.replyText)
  }
  if (method.name === 'basic.cancel') throw new Error(`queue ${emailQueue} was deleted`)
  if (method.name === 'connection.start') {
    const response = Buffer.from('\0guest\0guest')
    return [[0, { name: 'connection.start-ok', mechanism: 'PLAIN', response, locale: 'en_US' }]]
  }
  if (method.name === 'connection.tune') {
    return [
      [0, { name: 'connection.tune-ok', channelMax: 1, frameMax: frameBytesMax }],
      [0, { name: 'connection.open', virtualHost: '/' }],
    ]
  }
  if (method.name === 'connection.open-ok') return [[channel, { name: 'channel.open' }]]
  if (method.name !== 'channel.open-ok') return []
  return [
    [channel, { name: 'basic.qos', prefetchCount: 3 }],
    [channel, { name: 'basic.consume', queue: emailQueue, consumerTag: 'demo-mailer' }],
  ]
}

function publish(socket: Socket): void {
  // A blocked broker must not make this process buffer without a limit.
  if (socket.writableNeedDrain) return
  const { id, customer } = sampleOrder(Date.now())
  const email = { to: `${customer}@example.com`, subject: `Your ${id} is confirmed` }
  const properties = { contentType: 'application/json', deliveryMode: persistentDeliveryMode }
  const method = { name: 'basic.publish', exchange, routingKey: 'order.confirmed' } as const
  const body = Buffer.from(JSON.stringify(email))
  socket.write(messageFrames({ channel, frameBytesMax }, method, { properties, body }))
}
