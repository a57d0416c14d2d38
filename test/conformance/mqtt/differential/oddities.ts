// Packets that break a rule of the standards, or come close to it.

import type { IPublishPacket, Packet } from 'mqtt-packet'
import { frame, type Version } from '../../../support/mqtt/raw-client.ts'

export interface Oddity {
  /** In Samsa. */
  readonly closes: boolean
  readonly only?: Version
  /** `name` may be written by every user. `none` is a packet's empty properties. */
  packet(name: string, none: readonly number[]): Packet | Buffer
}

function publish(topic: string, properties: IPublishPacket['properties'] = {}): Packet {
  const flags = { qos: 1, dup: false, retain: false } as const
  return { cmd: 'publish', topic, payload: Buffer.from([0xff]), messageId: 9, ...flags, properties }
}
const closing = (packet: Oddity['packet']): Oddity => ({ closes: true, packet })
const harmless = (packet: Oddity['packet']): Oddity => ({ closes: false, packet })
const in5 = (oddity: Oddity): Oddity => ({ ...oddity, only: 5 })
const subscribe = (filter: string, options = 0) =>
  closing((name, none) => frame(0x82, 0, 9, ...none, filter.replace('~', name), options))

export const oddities = {
  'a name with +': closing((name) => publish(`${name}/+`)),
  'a name with #': closing((name) => publish(`${name}#`)),
  'an empty name': closing((_, none) => frame(0x30, '', ...none)),
  'a name with NUL': closing((name) => publish(`${name}\0`)),
  'a name with a line break': closing((name) => publish(`${name}\n`)),
  'a name in Latin-1': closing((name, none) => frame(0x30, `${name}ä`, ...none)),
  'a name of 300 levels': closing((name) => publish(name + '/'.repeat(300))),
  'QoS 3': closing((name, none) => frame(0x36, name, 0, 9, ...none)),
  'DUP at QoS 0': closing((name, none) => frame(0x38, name, ...none)),
  'DUP at first': harmless((name, none) => frame(0x3a, name, 0, 9, ...none, 65)),
  'packet id 0': closing((name, none) => frame(0x32, name, 0, 0, ...none)),
  'a filter with # inside': subscribe('~/#/a'),
  'a filter with + in a level': subscribe('~+'),
  'an empty filter': subscribe(''),
  'a subscription at QoS 3': subscribe('~', 3),
  'SUBSCRIBE without a filter': closing((_, none) => frame(0x82, 0, 9, ...none)),
  'UNSUBSCRIBE of a wrong filter': closing((_, none) => frame(0xa2, 0, 9, ...none, 'a#')),
  'a second CONNECT': closing((_, none) =>
    frame(0x10, 'MQTT', 4 + none.length, 2, 0, 0, ...none, ''),
  ),
  'CONNACK from a client': closing(() => frame(0x20, 0, 0)),
  'a packet of type 0': closing(() => frame(0)),
  'an unknown PUBACK': harmless(() => frame(0x40, 0x7f, 0)),
  'an unknown PUBREC': harmless(() => frame(0x50, 0x7f, 0)),
  'an unknown PUBREL': harmless(() => frame(0x62, 0x7f, 0)),
  'an unknown PUBCOMP': harmless(() => frame(0x70, 0x7f, 0)),
  'alias 0': in5(closing((name) => frame(0x30, name, 3, 0x23, 0, 0))),
  'alias 11': in5(closing((name) => publish(name, { topicAlias: 11 }))),
  'an alias that is not set': in5(closing(() => publish('', { topicAlias: 9 }))),
  'a repeated property': in5(closing((name) => frame(0x30, name, 4, 1, 0, 1, 0))),
  'a property of CONNECT': in5(closing((name) => frame(0x30, name, 3, 0x21, 0, 1))),
  'a subscription identifier in PUBLISH': in5(
    harmless((name) => frame(0x30, name, 2, 0x0b, 1, 65)),
  ),
  'a response topic with #': in5(closing((name) => publish(name, { responseTopic: 'a/#' }))),
  'an empty response topic': in5(closing((name) => frame(0x30, name, 3, 8, '', 65))),
  'an empty content type': in5(harmless((name) => frame(0x30, name, 3, 3, '', 65))),
  'empty correlation data': in5(harmless((name) => frame(0x30, name, 3, 9, '', 65))),
  'an empty user property': in5(harmless((name) => frame(0x30, name, 5, 0x26, '', '', 65))),
  'a user property with a line break': in5(
    closing((name) => publish(name, { userProperties: { a: 'b\n' } })),
  ),
  'text that is no UTF-8': in5(harmless((name) => publish(name, { payloadFormatIndicator: true }))),
  'subscription identifier 0': in5(closing((name) => frame(0x82, 0, 9, 2, 0x0b, 0, name, 0))),
  'Retain Handling 3': in5(subscribe('~', 0x30)),
  'No Local in a group': in5(subscribe('$share/g/~', 4)),
  'a group without a filter': subscribe('$share/g'),
  'AUTH without a method': in5(closing(() => frame(0xf0, 0x19, 0))),
} satisfies Record<string, Oddity>

const connect = (version: Version, flags: number, ...rest: readonly (string | number)[]) =>
  frame(
    0x10,
    version === 3 ? 'MQIsdp' : 'MQTT',
    version,
    flags,
    0,
    0,
    ...(version === 5 ? [0] : []),
    ...rest,
  )

/** Connections of others. Those with the id of a client are refused, and must leave it alone. */
export const strangers = {
  'a wrong password': (version, id) => connect(version, 0xc2, id, 'ann', 'wrong'),
  'an unknown user': (version, id) => connect(version, 0xc2, id, 'nobody', 'wrong'),
  'a user without a password': (version, id) => connect(version, 0x82, id, 'ann'),
  'an empty user and password': (version, id) => connect(version, 0xc2, `${id}e`, '', ''),
  'a password without a user': (version, id) => connect(version, 0x42, `${id}p`, 'any'),
  'an empty user with a password': (version, id) => connect(version, 0xc2, `${id}u`, '', 'any'),
  'no client id': (version) => connect(version, 2, ''),
  'no client id and no clean start': (version) => connect(version, 0, ''),
  'a long client id': (version, id) => connect(version, 2, id + ' /ab'.repeat(20)),
  'a will with #': (version, id) => connect(version, 6, id, ...(version === 5 ? [0] : []), '#', ''),
  'a will without a name': (version, id) =>
    connect(version, 6, id, ...(version === 5 ? [0] : []), '', ''),
  "a will's QoS without a will": (version, id) => connect(version, 0x0a, `${id}w`),
  'the reserved flag': (version, id) => connect(version, 3, `${id}r`),
  'version 6': (_, id) => frame(0x10, 'MQTT', 6, 2, 0, 0, id),
  'PINGREQ before CONNECT': () => frame(0xc0),
  'enhanced authentication': (_, id) => frame(0x10, 'MQTT', 5, 2, 0, 0, 4, 0x15, 'x', id),
} satisfies Record<string, (version: Version, id: string) => Buffer>
