// What amqplib can do, but does not offer: any method of the protocol, and any bytes.

import type { Socket } from 'node:net'
import type { Channel, ChannelModel } from 'amqplib'

const methodIds = {
  'channel.flow': [20, 20],
  'basic.qos': [60, 10],
  'basic.recover': [60, 110],
  'confirm.select': [85, 10],
  'tx.select': [90, 10],
  'tx.commit': [90, 20],
  'tx.rollback': [90, 30],
} as const

interface ChannelInternals {
  rpc(method: number, fields: object, response: number): Promise<unknown>
  accept: (frame: { id: number }) => void
}

interface ConnectionInternals {
  readonly channelMax: number
  readonly frameMax: number
  readonly heartbeat: number
  readonly heartbeater: { clear(): void }
  readonly stream: Socket
}

export function call(channel: Channel, name: keyof typeof methodIds, fields = {}) {
  const [classId, methodId] = methodIds[name]
  const id = (classId << 16) + methodId
  return (channel as unknown as ChannelInternals).rpc(id, fields, id + 1)
}

/** Collects `class.method` in the order of the wire, which promises and events do not keep. */
export function methodsHeardBy(channel: Channel): string[] {
  const heard: string[] = []
  const internals = channel as unknown as ChannelInternals
  const { accept } = internals
  internals.accept = (frame) => {
    heard.push(`${frame.id >> 16}.${frame.id & 0xffff}`)
    accept.call(channel, frame)
  }
  return heard
}

export function internalsOf({ connection }: Channel | ChannelModel): ConnectionInternals {
  return connection as unknown as ConnectionInternals
}

/** Spaces in `hex` are ignored. */
export function sendBytes(over: Channel | ChannelModel, hex: string): void {
  internalsOf(over).stream.write(Buffer.from(hex.replaceAll(' ', ''), 'hex'))
}
