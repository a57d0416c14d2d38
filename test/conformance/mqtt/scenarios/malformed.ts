// Packets that break the standard. Each differs in one respect from a packet that is accepted.

import { expect } from 'vitest'
import { user } from '../../../support/mqtt/broker.ts'
import { frame } from '../../../support/mqtt/raw-client.ts'
import type { Requirements } from '../../../support/mqtt/scene.ts'
import { type Scenario, type Scene } from '../../../support/mqtt/scene.ts'

type Fields = Parameters<typeof frame>
type Row<T> = readonly [what: string, requirements: Requirements, ...packets: T[]]

/** Stands for an empty list of properties, which only 5.0 has. */
const none = -1
const badText = '\xc3\x28'

/** The flags of CONNECT, then its fields after the keep-alive. */
const connects: Row<Fields>[] = [
  [
    'the reserved flag',
    { 4: '3.1.2-3 3.1.4-1 3.2.2-6', 5: '3.1.2-3 3.1.4-1 3.14.0-1' },
    [0x03, none, ''],
  ],
  ['no client id', { 4: '3.1.3-3', 5: '3.1.3-3' }, [0x02, none]],
  ['a client id that is not UTF-8', { 4: '3.1.3-4', 5: '3.1.3-4 3.1.3-8' }, [0x02, none, badText]],
  ['a missing will', { 4: '3.1.2-9', 5: '3.1.2-9' }, [0x06, none, ''], [0x06, none, '', none, 'w']],
  ['a will without its flag', { 4: '3.1.2-11', 5: '' }, [0x02, none, '', none, 'w', 'p']],
  ['a QoS for no will', { 4: '3.1.2-13', 5: '3.1.2-11' }, [0x0a, none, '']],
  ['the retain flag for no will', { 4: '3.1.2-15', 5: '3.1.2-13' }, [0x22, none, '']],
  ['a will at QoS 3', { 4: '3.1.2-14', 5: '3.1.2-12' }, [0x1e, none, '', none, 'w', 'p']],
  [
    'a will with an invalid name',
    { 4: '3.1.3-10', 5: '3.1.3-11' },
    ...[badText, '#', ''].map((name): Fields => [0x06, none, '', none, name, 'p']),
  ],
  ['a user without its flag', { 4: '3.1.2-18', 5: '3.1.2-16' }, [0x02, none, '', user.username]],
  ['a missing user', { 4: '3.1.2-19', 5: '3.1.2-17' }, [0x82, none, '']],
  [
    'a password without its flag',
    { 4: '3.1.2-20', 5: '3.1.2-18' },
    [0x82, none, '', user.username, user.password],
  ],
  ['a missing password', { 4: '3.1.2-21', 5: '3.1.2-19' }, [0xc2, none, '', user.username]],
  ['a password without a user', { 4: '3.1.2-22' }, [0x42, '', user.password]],
  ['a user that is not UTF-8', { 4: '3.1.3-11', 5: '3.1.3-12' }, [0xc2, none, '', badText, 'p']],
  ['a maximum of 0', { 5: '' }, [0x02, 3, 0x21, 0, 0, ''], [0x02, 5, 0x27, 0, 0, 0, 0, '']],
]

const publish = (name: string): Fields => [0x30, name, none]
const subscribe = (filter: string, options = 0): Fields => [0x82, 0, 1, none, filter, options]

const packets: Row<Fields | Buffer>[] = [
  [
    'a name that is not UTF-8',
    { 4: '1.5.3-1 3.3.2-1', 5: '1.5.4-1 3.3.2-1' },
    ...[badText, '\xed\xa0\x80', '\xc0\xaf'].map(publish),
  ],
  ['U+0000', { 4: '1.5.3-2 4.7.3-2', 5: '1.5.4-2 4.7.3-2' }, publish('a\0'), subscribe('a\0')],
  ['an empty name or filter', { 4: '4.7.3-1', 5: '4.7.3-1' }, publish(''), subscribe('')],
  [
    'a wildcard in a name',
    { 4: '3.3.2-2 4.7.1-1', 5: '3.3.2-2 4.7.0-1' },
    publish('a/+'),
    publish('a#'),
  ],
  ['a misplaced #', { 4: '4.7.1-2', 5: '4.7.1-1' }, subscribe('a#'), subscribe('a/#/b')],
  ['a misplaced +', { 4: '4.7.1-3', 5: '4.7.1-2' }, subscribe('a+'), subscribe('a/+b')],
  ['a length of five bytes', { 4: '', 5: '' }, Buffer.of(0x30, 0x80, 0x80, 0x80, 0x80, 1)],
  ['a length with a needless byte', { 5: '1.5.5-1' }, [0x30, 'a', 0x80, 0]],
  ['a string beyond its packet', { 4: '', 5: '' }, [0x30, 0, 9, 97]],
  [
    'a type that clients do not send',
    { 4: '4.8.0-1', 5: '4.13.1-1 4.13.2-1' },
    [0x00],
    [0x20, 0, 0, none],
  ],
  [
    'reserved flags',
    { 4: '2.2.2-1..2', 5: '2.1.3-1' },
    [0xc1],
    [0x41, 0, 1],
    [0x52, 0, 1],
    [0x78, 0, 1],
  ],
  ['wrong flags of PUBREL', { 4: '3.6.1-1', 5: '3.6.1-1' }, [0x60, 0, 1]],
  ['wrong flags of SUBSCRIBE', { 4: '3.8.1-1', 5: '3.8.1-1' }, [0x80, 0, 1, none, 'a', 0]],
  ['wrong flags of UNSUBSCRIBE', { 4: '3.10.1-1', 5: '3.10.1-1' }, [0xa0, 0, 1, none, 'a']],
  ['wrong flags of DISCONNECT', { 4: '3.14.1-1', 5: '3.14.1-1' }, [0xe1]],
  ['AUTH', { 4: '', 5: '3.15.1-1 4.12.0-7' }, [0xf1], [0xf0, 0x19, 4, 0x15, 'm']],
  [
    'the packet id 0',
    { 4: '2.3.1-1', 5: '2.2.1-3' },
    [0x32, 'a', 0, 0, none],
    [0x82, 0, 0, none, 'a', 0],
    [0xa2, 0, 0, none, 'a'],
  ],
  ['QoS 3', { 4: '3.3.1-4', 5: '3.3.1-4' }, [0x36, 'a', 0, 1, none]],
  ['DUP at QoS 0', { 4: '3.3.1-2', 5: '3.3.1-2' }, [0x38, 'a', none]],
  [
    'a filter that is not UTF-8',
    { 4: '3.8.3-1 3.10.3-1', 5: '3.8.3-1 3.10.3-1' },
    subscribe(badText),
    [0xa2, 0, 1, none, badText],
  ],
  [
    'no filter',
    { 4: '3.8.3-3 3.10.3-2', 5: '3.8.3-2 3.10.3-2' },
    [0x82, 0, 1, none],
    [0xa2, 0, 1, none],
  ],
  [
    'reserved options',
    { 4: '3.8.3-4', 5: '3.8.3-5' },
    ...[0x03, 0x30, 0x40].map((options) => subscribe('a', options)),
  ],
  ['No Local on a shared subscription', { 5: '3.8.3-4' }, subscribe('$share/g/a', 4)],
  [
    'an invalid shared subscription',
    { 5: '4.8.2-1..2', mosquitto: 'accepts it' },
    ...['/a', '+/a', 'g', 'g/'].map((rest) => subscribe(`$share/${rest}`)),
  ],
  ['the subscription identifier 0', { 5: '' }, [0x82, 0, 1, 2, 0x0b, 0, 'a', 0]],
  ['no length of the properties', { 5: '2.2.2-1' }, [0x30, 'a']],
  [
    'a repeated, misplaced or unknown property',
    { 5: '' },
    [0x30, 'a', 4, 1, 0, 1, 0],
    [0x30, 'a', 3, 0x21, 0, 1],
    [0x30, 'a', 2, 0x7f, 0],
  ],
  [
    'a property that is not UTF-8',
    { 5: '1.5.7-1 3.3.2-13 3.3.2-19' },
    [0x30, 'a', 8, 0x26, 'k', badText],
    [0x30, 'a', 8, 0x26, badText, 'v'],
    [0x30, 'a', 5, 0x08, badText],
    [0x30, 'a', 5, 0x03, badText],
  ],
  ['a wildcard in a response topic', { 5: '3.3.2-14' }, [0x30, 'a', 4, 0x08, '#']],
  [
    'an alias out of range',
    { 5: '3.2.2-17 3.3.2-8..9' },
    [0x30, 'a', 3, 0x23, 0, 0],
    [0x30, 'a', 3, 0x23, 255, 255],
  ],
  ['a late session expiry', { 5: '' }, [0xe0, 0, 5, 0x11, 0, 0, 0, 9]],
  ['an unknown reason for DISCONNECT', { 5: '3.14.2-1', mosquitto: 'accepts it' }, [0xe0, 3]],
]

function encoded({ version }: Scene, [first, ...fields]: Fields): Buffer {
  const empty = version === 5 ? [0] : []
  return frame(first, ...fields.flatMap((field) => (field === none ? empty : [field])))
}

function connect(scene: Scene, [flags, ...fields]: Fields): Buffer {
  return encoded(scene, [0x10, 'MQTT', scene.version, flags, 0, 0, ...fields])
}

export function malformed(scenario: Scenario): void {
  scenario(
    'accepts the packets from which the malformed ones are made',
    { 4: '', 5: '' },
    async (scene) => {
      const client = scene.open()
      client.send(connect(scene, [0xc6, none, '', none, 'w', 'p', user.username, user.password]))
      await client.next('connack')
      client.send(encoded(scene, publish('a')), encoded(scene, subscribe('b')))
      expect(await client.next('suback')).toMatchObject({ granted: [0] })
    },
  )

  for (const [what, requirements, ...all] of connects) {
    scenario(`refuses a CONNECT with ${what}`, requirements, async (scene) => {
      for (const fields of all) {
        const client = scene.open()
        client.send(connect(scene, fields))
        for (const response of await client.closed()) {
          const reasonCode = expect.toBeOneOf([0x81, 0x82, 0x85, 0x90]) as number
          expect(response).toMatchObject({ cmd: 'connack', reasonCode })
        }
      }
    })
  }

  for (const [what, requirements, ...all] of packets) {
    scenario(`closes after ${what}`, requirements, async (scene) => {
      const watcher = await scene.subscriber()
      for (const packet of all) {
        const client = await scene.connect({ will: { topic: '~', payload: 'gone' } })
        client.send(
          Array.isArray(packet) ? encoded(scene, packet) : packet,
          client.message('~', 'too late'),
        )
        expect(await watcher.take()).toMatchObject([{ payload: 'gone' }])
        await scene.isDisconnected(client, 0x81, 0x82, 0x8f, 0x90, 0x94)
      }
    })
  }
}
