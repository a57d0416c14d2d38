// The one list of what a client sees differently in Samsa and in Mosquitto 2.0.20, with the
// reasons. The table in docs/reference/MQTT.md is made of it. Whatever else differs is a fault.

import { groups, isJob, matches, unreadable, unwritable } from './names.ts'
import type { Delivery, Seen } from './observer.ts'
import { type Move, membersOf, type Session } from './plan.ts'
import type { Action, Login, Message, Sequence, Step, Subscription } from './steps.ts'

interface Pair {
  readonly samsa: Seen
  readonly mosquitto: Seen
}

export interface Difference {
  readonly about: string
  readonly samsa: string
  readonly mosquitto: string
  readonly why: string
  /** Each must differ without this entry. There is none where that takes load or timing. */
  readonly examples?: readonly Sequence[]
  /** Whether to leave out a move, after which the brokers would be in different states. */
  readonly avoids?: (move: Move) => boolean
  /** Rewrites what one connection has seen, where nothing follows from the difference. */
  readonly levels?: (pair: Pair, move: Move, connection: string) => Partial<Pair>
}

const [name, group] = ['x/~/a', groups[0]]
const [clean, kept] = [{ version: 5 }, { version: 5, isKept: true }] as const
const will = { name, qos: 1 } as const

/** Steps are those of the first client, unless they say so. */
function example(login: Login, ...steps: readonly (Action | Step)[]): Sequence {
  return { logins: [login, clean, clean], steps: steps.map((one) => ({ who: 0, ...one })) }
}
const subscribe = (filter: string, more: Partial<Subscription> = {}, who = 0): Step => {
  return { type: 'subscribe', who, to: [{ filter, qos: 1, ...more }] }
}
const publish = (more: Partial<Message> = {}, who = 1): Step => {
  return { type: 'publish', who, messages: [{ name, qos: 1, ...more }] }
}

const userOf = (session?: Pick<Session, 'login'>) => session?.login.user ?? 'anonymous'
const isUnreadable = (session: Session | undefined, filter: string) =>
  unreadable[userOf(session)].includes(filter)
const matching = (session: Session | undefined, one: string) =>
  session?.subscriptions.filter(({ filter }) => matches(filter, one)) ?? []
const replaced = (seen: Seen, from: RegExp, to: string): Seen => {
  return { ...seen, responses: seen.responses.map((one) => one.replace(from, to)) }
}

const hasCopies = (session: Session | undefined, one: string) => matching(session, one).length > 1
const isWill = ({ payload }: Delivery) => payload.startsWith('will')
const isLeaving = ({ step, after }: Move) => after[step.who]?.isOnline !== true
const isResuming = ({ step, before }: Move) =>
  step.type === 'connect' && !step.login.isClean && before[step.who]?.login.isKept === true

/** Mosquitto's copies of a message as one, at the QoS of Samsa's if it has sent only the first. */
function merged({ samsa, mosquitto }: Pair, session: Session | undefined): Seen {
  const deliveries: Delivery[] = []
  const isSame = (one: Delivery, other?: Delivery) =>
    one.name === other?.name && one.payload === other.payload
  for (const one of mosquitto.deliveries) {
    const last = deliveries.at(-1)
    if (one.dup !== undefined || !hasCopies(session, one.name)) deliveries.push(one)
    else if (last !== undefined && isSame(one, last)) {
      const ids = [...(last.ids ?? []), ...(one.ids ?? [])].sort((a, b) => a - b)
      const qos = Math.max(last.qos, one.qos)
      deliveries.splice(-1, 1, { ...last, ...one, qos, ...(ids.length > 0 && { ids }) })
    } else {
      const ours =
        session?.login.version === 5 ? one : samsa.deliveries.find((our) => isSame(one, our))
      deliveries.push({ ...one, qos: Math.max(one.qos, ours?.qos ?? 0) })
    }
  }
  return { ...mosquitto, deliveries }
}

export const differences: readonly Difference[] = [
  {
    about: 'slow clients',
    samsa: 'A slow client falls behind, gets messages in order, and loses nothing while connected.',
    mosquitto:
      'QoS 0 messages overtake waiting messages, and messages beyond `max_queued_messages` are ' +
      'dropped.',
    why: 'The log has the messages anyway, and an older value never replaces a newer value.',
    examples: [
      example({ ...clean, limit: 'window' }, subscribe(name), {
        type: 'publish',
        messages: ([1, 1, 0] as const).map((qos) => ({ name, qos })),
      }),
    ],
    levels({ samsa, mosquitto }, { after }, key) {
      if (after[Number(key)]?.login.limit !== 'window') return {}
      const overtaken = ({ responses, deliveries }: Seen) => ({
        responses,
        deliveries: deliveries.toSorted((a, b) => Math.sign(a.qos) - Math.sign(b.qos)),
      })
      return { samsa: overtaken(samsa), mosquitto: overtaken(mosquitto) }
    },
  },
  {
    about: 'overlapping subscriptions',
    samsa: 'The client gets a single copy, at the highest QoS, with all subscription identifiers.',
    mosquitto:
      'In 5.0, the client gets a copy per subscription. In 3.x, the client gets a single copy, ' +
      'at the QoS of any matching subscription.',
    why: 'No message is handled twice, or below the requested QoS.',
    examples: [clean, { version: 4 } as const].map((login) =>
      example(login, subscribe(name, { qos: 0 }), subscribe('x/~/#'), publish()),
    ),
    // Copies can be told only where they come at once, and have a payload.
    avoids: ({ after, messages }) =>
      after.some((session) =>
        messages.some((message) => {
          if (session === undefined || !hasCopies(session, message.name)) return false
          const { version, acks = 'all', limit } = session.login
          const all = matching(session, message.name)
          if (isJob(message.name) || message.size === 'empty') return true
          const isAlike =
            version < 5 && all.every(({ qos, rap, id }) => qos === all[0]?.qos && !rap && !id)
          return !isAlike && (acks !== 'all' || !session.isOnline || limit === 'window')
        }),
      ),
    levels: (pair, { step, after }, key) =>
      step.type === 'subscribe' || (step.type === 'connect' && key === `${step.who}`)
        ? {}
        : { mosquitto: merged(pair, after[Number(key)]) },
  },
  {
    about: 'subscribing to the same filter again',
    samsa:
      'All options are replaced, also for waiting messages. A resent message has the ' +
      'identifiers of the subscriptions that match at that time.',
    mosquitto:
      'No Local and Retain As Published keep their old values. A resent message has the ' +
      'identifiers of the first attempt.',
    why:
      'The standard requires replacing the options, and a client knows only its current ' +
      'identifiers.',
    examples: [
      example(clean, subscribe(name, { nl: true }), subscribe(name), publish({}, 0)),
      example({ ...kept, acks: 'none' }, subscribe(name), publish(), {
        type: 'subscribe',
        to: [{ filter: name, qos: 1 }],
        id: 1,
      }),
    ],
    levels({ mosquitto }, { after }, key) {
      const session = after[Number(key)]
      const deliveries = mosquitto.deliveries.map((one) => {
        if (one.dup === undefined || session?.login.version !== 5 || isJob(one.name)) return one
        const { ids: _, ...rest } = one
        const ids = matching(session, one.name).flatMap(({ id }) => id || [])
        return ids.length === 0 ? rest : { ...rest, ids: ids.sort((a, b) => a - b) }
      })
      return { mosquitto: { ...mosquitto, deliveries } }
    },
    avoids({ step, before }) {
      if (step.type !== 'subscribe') return false
      const known = before[step.who]?.subscriptions ?? []
      const flags = ({ nl = false, rap = false }: Subscription) => `${nl} ${rap}`
      return step.to.some(
        (one, at) =>
          known.some((other) => other.filter === one.filter && flags(other) !== flags(one)) ||
          step.to.slice(at + 1).some(({ filter }) => filter === one.filter),
      )
    },
  },
  {
    about: 'a filter under which nothing may be read',
    samsa:
      'The subscription is [refused](../guides/mqtt-security.md#find-out-why-a-client-is-refused).',
    mosquitto: 'The subscription is granted, but no message is sent.',
    why: 'The client learns why no messages arrive.',
    examples: [example(clean, subscribe('inbox/~'))],
    avoids({ step, before }) {
      const session = before[step.who]
      const refused =
        session?.subscriptions.filter(({ filter }) => isUnreadable(session, filter)) ?? []
      if (step.type === 'connect') return refused.length > 0 && userOf(step) !== userOf(session)
      return (
        step.type === 'unsubscribe' && refused.some(({ filter }) => step.filters.includes(filter))
      )
    },
    levels({ samsa }, { step, before }, key) {
      if (step.type !== 'subscribe' || key !== `${step.who}`) return {}
      const granted = (code: string, at: number) => {
        const one = step.to[at - 1]
        return one && isUnreadable(before[step.who], one.filter) && /^0x8[07]$/.test(code)
          ? `0x${one.qos}`
          : code
      }
      return {
        samsa: {
          ...samsa,
          responses: samsa.responses.map((one) => one.split(' ').map(granted).join(' ')),
        },
      }
    },
  },
  {
    about: "another user's client id",
    samsa:
      'The CONNECT is [refused](../guides/mqtt-security.md#move-a-client-id-to-another-user). A ' +
      'user who takes over an anonymous session may get queued messages that the anonymous ' +
      'client was not allowed to read.',
    mosquitto: 'The new user takes over the session.',
    why: "Nobody can disconnect another user's device, or take the device's session.",
    examples: [
      example({ ...kept, user: 'ann' }, subscribe(name), { type: 'connect', login: kept }),
    ],
    avoids({ step, before }) {
      const session = before[step.who]
      if (step.type !== 'connect' || userOf(step) === userOf(session)) return false
      const mayReadMore = session?.isOnline === false && matching(session, 'x/~/secret').length > 0
      return userOf(session) !== 'anonymous' || mayReadMore
    },
  },
  {
    about: 'shared subscriptions',
    samsa:
      'Only connected members get messages. When a member disconnects, its QoS 1 messages go to ' +
      'another member, and its QoS 2 messages wait for its return. A message that only an ' +
      'offline member may read blocks later messages.',
    mosquitto:
      'All members get messages in turn, including members that are offline or may not read the ' +
      'message.',
    why: 'Work continues while a worker is away.',
    examples: [
      example(
        kept,
        subscribe(group.filter),
        { type: 'drop' },
        subscribe(group.filter, {}, 1),
        publish({ name: group.name }),
      ),
    ],
    avoids: ({ step, before, after, messages }) =>
      groups.some((one) => {
        const [earlier, later] = [membersOf(before, one), membersOf(after, one)]
        const isAway = (who: number) =>
          !after[who]?.isOnline || (step.type === 'connect' && who === step.who)
        const all = new Set([...earlier, ...later])
        if (all.size < 2 || ![...all].some(isAway)) return false
        const isJoin = later.length > earlier.length && earlier.every(isAway)
        return isJoin || messages.some((message) => message.name === one.name)
      }),
  },
  {
    about: 'wills',
    samsa:
      'A will is also sent after a takeover, a DISCONNECT with an error code, or a second ' +
      'CONNECT. A delayed will is sent when the session ends early. The closing connection does ' +
      'not receive its own will. A will that the Kafka topic refuses is dropped with a warning.',
    mosquitto: 'No will is sent in these cases, unless the takeover ends the session.',
    why:
      'The standards require these wills. A will always comes before the messages of the ' +
      "client's next connection.",
    examples: [
      example({ ...kept, will }, subscribe('x/~'), { type: 'reconnect' }),
      example({ ...clean, will }, { type: 'disconnect', how: 'with an error' }),
      example({ ...clean, will, isWillDelayed: true }, { type: 'drop' }),
      example({ ...clean, will }, subscribe(name), { type: 'drop' }),
    ],
    avoids(move) {
      const { step, before, after, messages } = move
      const session = before[step.who]
      const hasWill = messages.some((one) => one === session?.will)
      if (!hasWill || !(step.type === 'connect' || isLeaving(move))) return false
      const isError =
        (step.type === 'disconnect' && step.how === 'with an error') ||
        (step.type === 'odd' && step.what === 'a second CONNECT')
      // Mosquitto treats the client as connected, which shows at QoS 0 and by its packet size.
      const isOwn = messages.some((one) =>
        matching(after[step.who], one.name).some(
          ({ qos }) => qos * one.qos === 0 || one.size !== undefined,
        ),
      )
      return isError || isOwn || isResuming(move) || session?.login.isWillDelayed === true
    },
    levels({ samsa, mosquitto }) {
      const once = (seen: Seen) => {
        const deliveries = seen.deliveries.map(({ dup, ...one }) =>
          isWill(one) || !dup ? one : { ...one, dup },
        )
        return { ...seen, deliveries }
      }
      // Mosquitto sends it even after its DISCONNECT, where the codec cannot read it.
      const responses = mosquitto.responses.filter((one) => !one.startsWith('unreadable'))
      const isClosed = responses.includes('closed')
      return {
        samsa: once(samsa),
        mosquitto: isClosed ? { responses, deliveries: [] } : once(mosquitto),
      }
    },
  },
  {
    about: 'retained messages',
    samsa:
      'A retained message is skipped if a newer message replaces it before it is sent or ' +
      'resent. Retained messages are copied out of their Kafka topic within about 100 ms, and ' +
      'retention does not wait for that copy.',
    mosquitto: 'The replaced message is sent too.',
    why: 'The newer message follows anyway, and a session stores no payloads.',
    examples: [
      example(
        { ...kept, acks: 'none' },
        publish({ retain: true }),
        subscribe(name),
        publish({ retain: true }),
        // Waits until the newer message is copied.
        subscribe(name, {}, 2),
      ),
    ],
    avoids: ({ after, messages }) =>
      messages.some(
        ({ name: one, retain }) =>
          retain &&
          after.some(
            (session) =>
              session?.login.isKept &&
              session.held.some((held) => held.isRetained && held.name === one),
          ),
      ),
  },
  {
    about: 'a denied publish in 3.x',
    samsa: 'At QoS 1 or 2, the connection is [closed](#refused-messages).',
    mosquitto: 'The message is acknowledged and dropped.',
    why: 'An acknowledgement means that the message is stored.',
    avoids: ({ step, before }) =>
      step.type === 'publish' &&
      before[step.who]?.login.version !== 5 &&
      step.messages.some(
        (one) => one.qos > 0 && unwritable[userOf(before[step.who])].test(one.name),
      ),
  },
  {
    about: 'a publish without subscribers',
    samsa: 'PUBACK reports success.',
    mosquitto: 'PUBACK reports 0x10, no matching subscribers.',
    why: 'The record is stored for Kafka consumers.',
    examples: [example(clean, publish({ name: 'unheard/~' }))],
    levels: ({ mosquitto }, { messages }) =>
      messages.some((one) => one.name === 'unheard/~')
        ? { mosquitto: replaced(mosquitto, /^puback 0x10/, 'puback 0x0') }
        : {},
  },
  {
    about: 'QoS 2',
    samsa:
      'A message is passed on to subscribers before PUBREC is sent. An unknown PUBREL gets ' +
      '0x92, and an unknown PUBREC gets no response.',
    mosquitto:
      'A message is passed on after PUBREL. An unknown PUBREL or PUBREC gets a success ' +
      'response.',
    why:
      'PUBREC means that the message is stored. Responding to an unknown PUBREC could cause a ' +
      'duplicate.',
    examples: (['an unknown PUBREL', 'an unknown PUBREC'] as const).map((what) =>
      example(clean, { type: 'odd', what }),
    ),
    levels({ samsa, mosquitto }, { step }) {
      if (step.type !== 'odd' || !step.what.startsWith('an unknown PUBRE')) return {}
      const responses = mosquitto.responses.filter((one) => !one.startsWith('pubrel'))
      return {
        samsa: replaced(samsa, /^pubcomp 0x92/, 'pubcomp 0x0'),
        mosquitto: { ...mosquitto, responses },
      }
    },
  },
  {
    about: 'protocol violations',
    samsa:
      'The connection is closed. In 5.0, the client gets the reason code that the standard ' +
      'specifies, and an explanation.',
    mosquitto:
      'The client often gets a different code or none. A second CONNECT ends the session. In ' +
      '3.1, a SUBSCRIBE without a filter is accepted.',
    why: 'The developer learns what is wrong.',
    examples: [
      example(clean, { type: 'odd', what: 'alias 0' }),
      example(clean, { type: 'stranger', what: 'a will with #', version: 5 }),
      example(kept, { type: 'odd', what: 'a second CONNECT' }),
      example({ version: 3 }, { type: 'odd', what: 'SUBSCRIBE without a filter' }),
    ],
    avoids({ step, before }) {
      const { version, isKept = false } = before[step.who]?.login ?? {}
      if (step.type !== 'odd') return false
      if (step.what === 'a second CONNECT') return isKept
      return step.what === 'SUBSCRIBE without a filter' && version === 3
    },
    levels({ samsa, mosquitto }, { step }) {
      const isReason = (one = '') => /^(disconnect|connack) 0x(81|82|94)$/.test(one)
      if (!['odd', 'stranger', 'disconnect'].includes(step.type) || !isReason(samsa.responses[0]))
        return {}
      const rest = (seen: Seen) => ({
        ...seen,
        responses: seen.responses.filter((one) => !isReason(one)),
      })
      return { samsa: rest(samsa), mosquitto: rest(mosquitto) }
    },
  },
  {
    about: 'UNSUBSCRIBE',
    samsa: 'Messages that are queued for the filter are dropped.',
    mosquitto: 'Queued messages are still sent.',
    why: 'A client can get rid of a backlog. The standards allow both behaviors.',
  },
  {
    about: 'takeover by a new connection',
    samsa:
      'Samsa first reads and processes the remaining packets of the old connection, for at most ' +
      '4 seconds.',
    mosquitto: 'The old connection is closed immediately.',
    why: 'A client that reconnects quickly loses nothing.',
  },
  {
    about: 'a publish that waits for a quota or for memory',
    samsa: 'Later packets wait behind the publish, including PINGREQ.',
    mosquitto: 'There are no quotas, and messages that do not fit are dropped.',
    why: 'No message is dropped because of a quota or a memory limit.',
  },
]
