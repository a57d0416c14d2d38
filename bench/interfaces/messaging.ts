// The rows of AMQP, STOMP, MQTT and RocketMQ. A reader gets what its own protocol has written.

import { Client as StompClient } from '@stomp/stompjs'
import { connect as connectAmqp } from 'amqplib'
import { connectAsync as connectMqtt, connect as openMqtt } from 'mqtt'
import { samsaAt } from '../../test/support/mqtt/start-broker.ts'
import { succeeded, WireClient } from '../../test/support/rocketmq/wire-client.ts'
import type { Load, Rows } from './load.ts'

interface Session {
  /** Resolves when the broker has confirmed the message. */
  send(value: Buffer): Promise<unknown>
  /** Acknowledges each message. */
  receive(window: number, onMessage: () => void): unknown
  close(): Promise<unknown> | void
}

type Open = (load: Load) => Promise<Session>

async function declareQueue({ cluster, topic }: Load): Promise<void> {
  const connection = await connectAmqp(`amqp://${cluster.first.bootstrapOf('AMQP')}`)
  await (await connection.createChannel()).assertQueue(topic, { durable: true })
  await connection.close()
}

const amqp: Open = async (load) => {
  await declareQueue(load)
  const connection = await connectAmqp(`amqp://${await load.addressOf('AMQP')}`, { noDelay: true })
  const channel = await connection.createConfirmChannel()
  let isOpen = true
  return {
    send: (value) =>
      new Promise<void>((resolve, reject) => {
        channel.sendToQueue(load.topic, value, { persistent: true }, (error: Error | null) =>
          error === null ? resolve() : reject(error),
        )
      }),
    async receive(window, onMessage) {
      await channel.prefetch(window)
      await channel.consume(load.topic, (message) => {
        if (message !== null && isOpen) channel.ack(message)
        onMessage()
      })
    },
    close() {
      isOpen = false
      return connection.close()
    },
  }
}

const stomp: Open = async (load) => {
  await declareQueue(load)
  const client = new StompClient({
    brokerURL: `ws://${await load.addressOf('STOMP')}/ws`,
    connectHeaders: { login: 'guest', passcode: 'guest' },
  })
  await new Promise((resolve) => Object.assign(client, { onConnect: resolve }).activate())
  const destination = `/amq/queue/${load.topic}`
  let receipts = 0
  return {
    send: (binaryBody) =>
      new Promise((resolve) => {
        const receipt = String(receipts++)
        client.watchForReceipt(receipt, resolve)
        client.publish({ destination, binaryBody, headers: { receipt, persistent: 'true' } })
      }),
    receive(window, onMessage) {
      const headers = { ack: 'client-individual', 'prefetch-count': String(window) }
      client.subscribe(
        destination,
        (message) => {
          if (client.connected) message.ack()
          onMessage()
        },
        headers,
      )
    },
    close: () => client.deactivate(),
  }
}

/** The subscriber is away while the messages are published. */
const mqtt: Open = async (load) => {
  const { topic } = load
  await load.createTopic()
  await samsaAt(load.cluster, `mqtt add-rule ${topic} ${topic}`)
  const url = `mqtt://${await load.addressOf('MQTT')}`
  const options = { protocolVersion: 5, reconnectPeriod: 0 } as const
  const stored = (receiveMaximum: number) => {
    const properties = { sessionExpiryInterval: 60, receiveMaximum }
    return { ...options, clientId: topic, clean: false, properties }
  }
  let subscriber = await connectMqtt(url, stored(1))
  await subscriber.subscribeAsync(topic, { qos: 1 })
  await subscriber.endAsync()
  const publisher = await connectMqtt(url, options)
  ;(publisher.stream as unknown as { setNoDelay(): void }).setNoDelay()
  return {
    send: (value) => publisher.publishAsync(topic, value, { qos: 1 }),
    receive(window, onMessage) {
      subscriber = openMqtt(url, stored(window)).on('message', onMessage)
    },
    close: () => Promise.all([publisher.endAsync(), subscriber.endAsync(true)]),
  }
}

/** Its remoting protocol, with the pulls of a push consumer. */
const rocketMq: Open = async (load) => {
  const { topic } = load
  await load.createTopic()
  const client = await WireClient.connect(await load.addressOf('ROCKETMQ'))
  return {
    send: (value) => client.send(topic, value).then(succeeded),
    async receive(window, onMessage) {
      const fields = { consumerGroup: topic, maxMsgNums: Math.min(window, 32) }
      for (let offset = 0, count = 1; count > 0 && !load.isOver;) {
        const { messages, next } = await client.pull(topic, offset, {
          ...fields,
          commitOffset: offset,
        })
        for (const _ of messages) onMessage()
        ;[offset, count] = [next, messages.length]
      }
    },
    close: () => client.close(),
  }
}

const write = (open: Open, isBatched: boolean) => async (load: Load) => {
  const session = await open(load)
  await session.send(load.value())
  await load.write(isBatched ? load.batch : 1, (value) => session.send(value))
  await session.close()
}

const work = (open: Open, isBatched: boolean) => async (load: Load) => {
  const session = await open(load)
  const send = () => session.send(load.value()).then(() => 1)
  const count = await load.repeat(load.batch, send, load.countMax / (isBatched ? 8 : 40))
  await load.read(count, (onMessage) => session.receive(isBatched ? load.batch : 1, onMessage))
  await session.close()
}

export const messagingRows: Rows = Object.fromEntries(
  Object.entries({ amqp, stomp, mqtt, rocketmq: rocketMq }).flatMap(([name, open]) => [
    [`${name} write single`, write(open, false)],
    [`${name} write batched`, write(open, true)],
    [`${name} work single`, work(open, false)],
    [`${name} work batched`, work(open, true)],
  ]),
)
