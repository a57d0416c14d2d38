// The packets of MQTT's clients, and the deliveries that are made of them.

import { isDeepStrictEqual } from 'node:util'
import { Outgoing } from '@samsa/proto/mqtt/outgoing'
import type { Packet } from '@samsa/proto/mqtt/packets'
import { PacketParser } from '@samsa/proto/mqtt/parser'
import { MqttError } from '@samsa/proto/mqtt/reasons'
import { generate, type Packet as Sample } from 'mqtt-packet'
import { mutate } from '../engine/mutate.ts'
import { BrokenPromiseError, mayRefuse, type Target } from '../engine/target.ts'

const payload = Buffer.from('21.5')
const properties = {
  messageExpiryInterval: 9,
  payloadFormatIndicator: true,
  responseTopic: 'r',
  correlationData: payload,
  userProperties: { a: ['1', 'é'] },
}
const will = { topic: 'a/b', payload, qos: 1, retain: true, properties } as const
const later: Sample[] = [
  { cmd: 'publish', ...will, dup: false, messageId: 1 },
  { cmd: 'publish', ...will, dup: false, qos: 0, properties: { topicAlias: 1 } },
  { cmd: 'subscribe', messageId: 2, subscriptions: [{ topic: '$share/g/+/#', qos: 2 }] },
  { cmd: 'unsubscribe', messageId: 3, unsubscriptions: ['a', '#'] },
  { cmd: 'pubrel', messageId: 4, reasonCode: 0x92, properties: { reasonString: 'no' } },
  { cmd: 'pingreq' },
  { cmd: 'disconnect', reasonCode: 4, properties: { sessionExpiryInterval: 1 } },
]
const clients = ([3, 4, 5] as const).map((protocolVersion) => {
  const protocolId = protocolVersion === 3 ? 'MQIsdp' : 'MQTT'
  const user = { clientId: 'c', username: 'u', password: payload }
  return {
    connect: generate({ cmd: 'connect', protocolId, protocolVersion, ...user, will }),
    samples: later.map((packet) => generate(packet, { protocolVersion })),
  }
})

export const mqtt: Target = {
  name: 'mqtt',
  shortRuns: 500,
  async open() {
    return {
      make(random) {
        const { connect, samples } = random.pick(clients)
        const rest = Buffer.concat([random.pick(samples), random.pick(samples)])
        const first = random.pick([connect, connect, mutate(random, connect, samples)])
        return Buffer.concat([first, mutate(random, rest, samples)])
      },
      run(input) {
        const packets = packetsOf(input, input.length)
        if (!isDeepStrictEqual(packets, packetsOf(input, 1 + (input.length >> 6)))) {
          throw new BrokenPromiseError('the packets depend on how the bytes are split')
        }
        for (const packet of packets) {
          if (packet.type !== 'publish') continue
          new Outgoing(packet).head(5, { ...packet, dup: false, identifiers: [1] })
        }
      },
      close: () => Promise.resolve(),
    }
  },
}

function packetsOf(input: Buffer, pieceBytes: number): Packet[] {
  const parser = new PacketParser()
  const next = () => parser.next(2 ** 20)
  const packets: Packet[] = []
  mayRefuse([MqttError], () => {
    for (let at = 0; at < input.length; at += pieceBytes) {
      parser.add(input.subarray(at, at + pieceBytes))
      for (let packet = next(); packet !== null; packet = next()) packets.push(packet)
    }
  })
  return packets
}
