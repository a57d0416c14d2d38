// What three clients do, one step after the other, and how such sequences are generated.

import * as fc from 'fast-check'
import type { IPublishPacket, QoS } from 'mqtt-packet'
import type { Version } from '../../../support/mqtt/raw-client.ts'
import { filters, groups, names, type User } from './names.ts'
import { oddities, strangers } from './oddities.ts'

export const properties = {
  request: { responseTopic: 'replies/1', correlationData: Buffer.from([0, 0xff]) },
  text: { contentType: 'text/plain', payloadFormatIndicator: true },
  bytes: { payloadFormatIndicator: false },
  user: { userProperties: { b: ['2', '1', '2'], a: 'ä' } },
  // The names of the headers that the record has for itself.
  headers: { userProperties: { 'mqtt.qos': '0', 'x-ttl-ms': '1', 'content-type': 'a', __a: 'b' } },
  hour: { messageExpiryInterval: 3_600 },
  longest: { messageExpiryInterval: 0xffff_ffff },
  zero: { messageExpiryInterval: 0 },
} satisfies Record<string, IPublishPacket['properties']>

/** Its payload is its number in the sequence. */
export interface Message {
  readonly name: string
  readonly qos: QoS
  readonly retain?: boolean
  readonly size?: 'empty' | 'large'
  readonly properties?: keyof typeof properties
  readonly alias?: number
  /** At QoS 2 it is sent again before its PUBREL. */
  readonly isRepeated?: boolean
}

/** Which deliveries a client acknowledges: with `pubrec` it sends neither PUBACK nor PUBCOMP. */
export type Acks = 'all' | 'none' | 'pubrec'

export interface Login {
  readonly version: Version
  /** Before 5.0 a session is kept exactly if it is not clean. */
  readonly isKept?: boolean
  readonly isClean?: boolean
  readonly user?: User
  readonly will?: Message
  readonly isWillDelayed?: boolean
  readonly acks?: Acks
  readonly limit?: 'window' | 'size'
  readonly isBridge?: boolean
}

export interface Subscription {
  readonly filter: string
  readonly qos: QoS
  readonly nl?: boolean
  readonly rap?: boolean
  readonly rh?: number
}

export const farewells = {
  normal: {},
  'with will': { reasonCode: 4 },
  'with an error': { reasonCode: 0x80 },
  'ending the session': { properties: { sessionExpiryInterval: 0 } },
  'keeping the session': { properties: { sessionExpiryInterval: 3_600 } },
}

/**
 * The former connection ends before the PUBREL of a message. The new one sends that, the message
 * again, or, as after a reboot, another one with the same packet id.
 */
export type Unreleased = 'released' | 'repeated' | 'forgotten'

export type Action =
  | { readonly type: 'connect'; readonly login: Login; readonly unreleased?: Unreleased }
  | { readonly type: 'reconnect'; readonly unreleased?: Unreleased }
  | { readonly type: 'drop' }
  | { readonly type: 'disconnect'; readonly how: keyof typeof farewells }
  | { readonly type: 'subscribe'; readonly to: readonly Subscription[]; readonly id?: number }
  | { readonly type: 'unsubscribe'; readonly filters: readonly string[] }
  | { readonly type: 'publish'; readonly messages: readonly Message[] }
  | { readonly type: 'burst'; readonly messages: readonly Message[] }
  | { readonly type: 'acknowledge'; readonly acks: Acks }
  | { readonly type: 'odd'; readonly what: keyof typeof oddities }
  | { readonly type: 'stranger'; readonly what: keyof typeof strangers; readonly version: Version }
export type Step = Action & { readonly who: number }

/** A client that is offline connects before its step, as it did last. */
export interface Sequence {
  readonly logins: readonly Login[]
  readonly steps: readonly Step[]
}

const plain = { noNullPrototype: true }
const keyOf = <Table extends object>(table: Table) =>
  fc.constantFrom(...(Object.keys(table) as (keyof Table)[]))
const qos = fc.constantFrom<QoS>(0, 1, 2)
const version = fc.constantFrom<Version>(4, 5, 5, 4, 5, 3)
const acks = fc.constantFrom<Acks>('all', 'none', 'pubrec')
const some = <Value>(one: fc.Arbitrary<Value>, maxLength: number) =>
  fc.array(one, { minLength: 1, maxLength })
/** Few values come often, so that the steps of a sequence meet. */
const often = <Value>(first: readonly Value[], all: readonly Value[]) =>
  fc.oneof(fc.constantFrom(...first), fc.constantFrom(...all))

/** Each optional field is there in about one of `rarity` values. */
function sparse<Required extends object, Optional extends object>(
  required: { [Key in keyof Required]: fc.Arbitrary<Required[Key]> },
  optional: { [Key in keyof Optional]: readonly [rarity: number, fc.Arbitrary<Optional[Key]>] },
): fc.Arbitrary<Required & Partial<Optional>> {
  const fields = Object.entries<readonly [number, fc.Arbitrary<unknown>]>(optional).map(
    ([key, [rarity, arbitrary]]) => {
      const absent = { arbitrary: fc.constant(undefined), weight: rarity - 1 }
      return [key, fc.oneof({ withCrossShrink: true }, absent, { arbitrary, weight: 1 })]
    },
  )
  return fc
    .record({ ...required, ...Object.fromEntries(fields) }, plain)
    .map((all) => JSON.parse(JSON.stringify(all)) as Required & Partial<Optional>)
}

const yes = fc.constant(true)
const message = sparse(
  { name: often(['x/~/a', 'x/~/a', 'x/~/a/b', 'jobs/~/g'], names), qos },
  {
    retain: [3, yes],
    size: [5, fc.constantFrom('empty', 'large')],
    properties: [3, keyOf(properties)],
    alias: [5, fc.constantFrom(1, 10)],
    isRepeated: [5, yes],
  },
)
const login = sparse(
  { version, isKept: fc.constantFrom(false, true, true) },
  {
    isClean: [4, yes],
    user: [3, fc.constantFrom('ann', 'bob')],
    will: [2, message],
    isWillDelayed: [6, yes],
    acks: [4, acks],
    limit: [5, fc.constantFrom('window', 'size')],
    isBridge: [8, yes],
  },
)
const filter = often(
  ['x/~/a', 'x/~/#', groups[0].filter],
  [...filters, ...groups.map((group) => group.filter)],
)
const subscription = sparse(
  { filter, qos },
  { nl: [4, yes], rap: [3, yes], rh: [3, fc.constantFrom(1, 2)] },
)

const who = fc.nat(2)
const step = <Fields extends object>(
  weight: number,
  type: Step['type'],
  fields: { [Key in keyof Fields]: fc.Arbitrary<Fields[Key]> },
) => ({
  weight,
  arbitrary: fc.record({ type: fc.constant(type), who, ...fields }, plain) as fc.Arbitrary<Step>,
})

const subscribe = step(6, 'subscribe', {
  to: some(subscription, 2),
  id: fc.constantFrom(0, 1, 268_435_455),
})

export const sequences: fc.Arbitrary<Sequence> = fc
  .record(
    {
      // Without subscribers at the start, most messages would reach nobody.
      first: fc.array(subscribe.arbitrary, { maxLength: 4, size: 'max' }),
      steps: fc.array(
        fc.oneof(
          step(14, 'publish', { messages: some(message, 3) }),
          subscribe,
          step(2, 'unsubscribe', { filters: some(filter, 2) }),
          step(2, 'drop', {}),
          step(2, 'disconnect', { how: keyOf(farewells) }),
          step(2, 'reconnect', {}),
          step(2, 'reconnect', {
            unreleased: fc.constantFrom('released', 'repeated', 'forgotten'),
          }),
          step(1, 'burst', { messages: fc.tuple(message, message) }),
          step(2, 'connect', { login }),
          step(1, 'acknowledge', { acks }),
          step(1, 'odd', { what: keyOf(oddities) }),
          step(1, 'stranger', { what: keyOf(strangers), version }),
        ),
        { maxLength: 18, size: 'max' },
      ),
      logins: fc.tuple(login, login, login),
    },
    plain,
  )
  .map(({ first, steps, logins }) => ({ logins, steps: [...first, ...steps] }))
