// Plays moves on one broker, under names and client ids of their own. After each move a barrier
// waits until the broker has done all that follows from it, so no outcome depends on timing.

import { randomUUID } from 'node:crypto'
import type { IPublishPacket, ISubscription, Packet } from 'mqtt-packet'
import type { Version } from '../../../support/mqtt/raw-client.ts'
import { groups, isJob, watched } from './names.ts'
import { Observer, quietId, type Seen } from './observer.ts'
import { oddities, strangers } from './oddities.ts'
import { interrupted, type Move, membersOf } from './plan.ts'
import { farewells, type Login, type Message, properties, type Unreleased } from './steps.ts'
import type { Witnesses } from './witnesses.ts'

export interface Target {
  readonly ports: readonly number[]
  /** Null for Mosquitto, which does all that a packet causes before it reads the next. */
  readonly witnesses: Witnesses | null
}

/** By connection: `0` to `2`, `former` after a takeover, `stranger` and `watcher`. */
export type Outcome = Readonly<Record<string, Seen>>

const password = Buffer.from('secret')
const limits = { window: { receiveMaximum: 1 }, size: { maximumPacketSize: 300 } }
/** A group's markers may go to one member while another has no room. */
const markerRoundsMax = 200

export async function play(target: Target, moves: readonly Move[]): Promise<Outcome[]> {
  const player = new Player(target)
  const outcomes: Outcome[] = []
  try {
    await player.watch()
    for (const move of moves) outcomes.push(await player.play(move, move === moves.at(-1)))
  } catch (error) {
    const responses = [`${String(error)} on port ${target.ports[0]}`]
    outcomes.push({ failure: { responses, deliveries: [] } })
  }
  player.close()
  return outcomes
}

class Player {
  readonly #target: Target
  readonly #root = randomUUID().slice(-12)
  readonly #observers = new Map<string, Observer>()
  readonly #payloads = [0, 1, 2].map(() => new Map<number, string>())
  readonly #aliases = new Map<Observer, string[]>()
  readonly #watcher: Observer
  #connectionCount = 0
  #messageCount = 0
  #markerCount = 0

  constructor(target: Target) {
    this.#target = target
    this.#watcher = this.#open('watcher', 5)
  }

  /** Each connection goes to the next node. */
  #open(key: string, version: Version): Observer {
    const { ports } = this.#target
    const port = ports[this.#connectionCount % ports.length] ?? 0
    const observer = new Observer(port, version, this.#root, this.#payloads[Number(key)])
    this.#connectionCount++
    this.#observers.set(key, observer)
    return observer
  }

  #own(text: string): string {
    return text.replace('~', this.#root)
  }

  async watch(): Promise<void> {
    const subscriptions = watched.map((one) => ({
      topic: this.#own(one),
      qos: 2 as const,
      rap: true,
    }))
    const login = {
      clientId: this.#root,
      protocolVersion: 5,
      username: 'watcher',
      password,
    } as const
    this.#watcher.send({ cmd: 'connect', ...login })
    await this.#subscribeQuietly(this.#watcher, 'watcher', subscriptions)
    if (this.#watcher.isClosed) throw new Error('the watcher was refused')
    this.#watcher.takeSeen()
  }

  async #subscribeQuietly(observer: Observer, key: string, more: readonly ISubscription[] = []) {
    const markers = [key, 'all'].map((one) => ({
      topic: this.#own(`end/~/${one}`),
      qos: 0 as const,
    }))
    const subscriptions = [...markers, ...more]
    observer.send({ cmd: 'subscribe', messageId: quietId, subscriptions })
    await observer.respond('suback', quietId)
  }

  /** A stray message shows at a later barrier: the last move has one for all. */
  async play(move: Move, isLast: boolean): Promise<Outcome> {
    await this.#carryOut(move)
    const hasLeft = [...this.#observers].some(([key, one]) => one.isClosed && key !== 'stranger')
    if (hasLeft) await this.#target.witnesses?.settle()
    const { step, before, messages } = move
    const isResumed = step.type === 'connect' && before[step.who] !== undefined
    const isOwn = isResumed || step.type === 'subscribe' || step.type === 'acknowledge'
    const keys =
      isLast || messages.length > 0 ? [...this.#observers.keys()] : isOwn ? [`${step.who}`] : []
    const hasGroups = isLast || isResumed || messages.some(({ name }) => isJob(name))
    if (this.#target.witnesses === null) await this.#quiet(keys)
    else await this.#marked(keys, hasGroups ? move.after : [])
    const outcome = [...this.#observers].map(([key, one]) => [key, one.takeSeen()] as const)
    for (const [key, { isClosed }] of this.#observers) if (isClosed) this.#observers.delete(key)
    return Object.fromEntries(outcome)
  }

  async #carryOut({ step, before }: Move): Promise<void> {
    const id = `${this.#root}-${step.who}`
    if (step.type === 'connect') {
      if (before[step.who]?.isOnline === false) await this.#target.witnesses?.settle()
      const finish = await this.#interrupt(String(step.who), step.unreleased)
      await this.#connect(String(step.who), id, step.login)
      return finish()
    }
    if (step.type === 'stranger') {
      const version = step.what === 'enhanced authentication' ? 5 : step.version
      const stranger = this.#open('stranger', step.what === 'version 6' ? 4 : version)
      stranger.send(strangers[step.what](version, id))
      if ((await stranger.respond('connack')) === 0) stranger.send({ cmd: 'disconnect' })
      return stranger.closed()
    }
    const client = this.#observers.get(String(step.who))
    if (client === undefined) return
    if (step.type === 'drop') client.end()
    if (step.type === 'disconnect') client.send({ cmd: 'disconnect', ...farewells[step.how] })
    if (step.type === 'drop' || step.type === 'disconnect') return client.closed()
    if (step.type === 'publish') await this.#publish(client, step.messages)
    else if (step.type === 'acknowledge') client.setAcks(step.acks)
    else if (step.type === 'odd') {
      client.send(oddities[step.what].packet(this.#own('x/~/a'), client.version === 5 ? [0] : []))
    } else if (step.type === 'unsubscribe') {
      const unsubscriptions = step.filters.map((one) => this.#own(one))
      client.send({ cmd: 'unsubscribe', messageId: 1, unsubscriptions })
    } else {
      const subscriptions = step.to.map((one) => ({ ...one, topic: this.#own(one.filter) }))
      const more = step.id ? { properties: { subscriptionIdentifier: step.id } } : {}
      client.send({ cmd: 'subscribe', messageId: 1, subscriptions, ...more })
    }
    await client.roundTrip()
  }

  /** Publishes at QoS 2 up to PUBREC, and returns what the client's next connection does then. */
  async #interrupt(key: string, how: Unreleased | undefined): Promise<() => Promise<void>> {
    if (how === undefined) return () => Promise.resolve()
    const packet = this.#packetOf(interrupted)
    const { messageId = 0 } = packet
    const exchange = async (sent: Packet, response: Packet['cmd']) => {
      this.#observers.get(key)?.send(sent)
      await this.#observers.get(key)?.respond(response, messageId)
    }
    // Only Samsa would pass on the message that is forgotten, so it has no subscriber.
    await exchange(
      how === 'forgotten' ? { ...packet, topic: this.#own('unheard/~') } : packet,
      'pubrec',
    )
    return async () => {
      if (how !== 'released') await exchange({ ...packet, dup: how === 'repeated' }, 'pubrec')
      await exchange({ cmd: 'pubrel', messageId }, 'pubcomp')
    }
  }

  async #connect(key: string, clientId: string, login: Login): Promise<void> {
    const { version, user = 'anonymous', limit } = login
    const former = this.#observers.get(key)
    if (former !== undefined) this.#observers.set('former', former)
    const client = this.#open(key, version)
    const will = login.will && this.#packetOf(login.will, 'will ')
    const delay = login.isWillDelayed ? { willDelayInterval: 3_000 } : {}
    client.setAcks(login.acks ?? 'all')
    client.send({
      cmd: 'connect',
      protocolId: version === 3 ? 'MQIsdp' : 'MQTT',
      protocolVersion: version,
      clientId,
      ...(login.isBridge && { bridgeMode: true }),
      clean: login.isClean === true,
      ...(user !== 'anonymous' && { username: user, password }),
      ...(will && { will: { ...will, properties: { ...will.properties, ...delay } } }),
      properties: { sessionExpiryInterval: login.isKept ? 3_600 : 0, ...(limit && limits[limit]) },
    })
    if ((await client.respond('connack')) !== 0) return client.closed()
    await former?.closed()
    if (this.#target.witnesses !== null) await this.#subscribeQuietly(client, key)
  }

  #packetOf(
    { name, qos, retain = false, size, properties: kind }: Message,
    prefix = '',
  ): IPublishPacket {
    const messageId = 100 + ++this.#messageCount
    const payload = size === 'empty' ? '' : `${prefix}${messageId}${size ? '.'.repeat(400) : ''}`
    const more = { properties: kind ? properties[kind] : {}, messageId }
    return { cmd: 'publish', topic: this.#own(name), payload, qos, retain, dup: false, ...more }
  }

  /** Only QoS 2 waits for its answers. */
  async #publish(client: Observer, messages: readonly Message[]): Promise<void> {
    const aliases = this.#aliases.get(client) ?? []
    this.#aliases.set(client, aliases)
    for (const message of messages) {
      const packet = this.#packetOf(message)
      const { alias, name, isRepeated } = message
      const { messageId = 0 } = packet
      if (alias !== undefined && client.version === 5) {
        packet.properties = { ...packet.properties, topicAlias: alias }
        if (aliases[alias] === name) packet.topic = ''
        aliases[alias] = name
      }
      client.send(packet)
      if (packet.qos < 2 || (await client.respond('pubrec', messageId)) >= 0x80) continue
      if (isRepeated) {
        client.send({ ...packet, dup: true })
        await client.respond('pubrec', messageId)
      }
      client.send({ cmd: 'pubrel', messageId })
      await client.respond('pubcomp', messageId)
    }
  }

  /** Mosquitto's barrier. An acknowledgement may bring the next message. */
  async #quiet(keys: readonly string[]): Promise<void> {
    const all = keys.flatMap((key) => this.#observers.get(key) ?? [])
    const rounds = all.map(async (observer) => {
      for (let count = -1; count < observer.packetCount;) {
        count = observer.packetCount
        await observer.roundTrip()
      }
    })
    await Promise.all(rounds)
  }

  /** Samsa's barrier: a marker follows all earlier messages, in each session and in each group. */
  async #marked(keys: readonly string[], sessions: Move['after']): Promise<void> {
    if (keys.length === 0) return
    const all = keys.flatMap((key) => this.#observers.get(key) ?? [])
    const own = `end/~/${keys.length === 1 ? keys[0] : 'all'}`
    const number = ++this.#markerCount
    const marker = (name: string): Packet => {
      const flags = { qos: 0, dup: false, retain: false } as const
      return { cmd: 'publish', topic: this.#own(name), payload: String(number), ...flags }
    }
    const has = (one: Observer, name: string) => one.isClosed || one.markers.get(name) === number
    this.#watcher.send(marker(own))
    for (const group of groups) {
      const members = membersOf(sessions, group).flatMap(
        (who) => this.#observers.get(`${who}`) ?? [],
      )
      for (let round = 0; !members.every((one) => has(one, group.marker)); round++) {
        if (round === markerRoundsMax) throw new Error(`a member of ${group.filter} gets nothing`)
        this.#watcher.send(...members.map(() => marker(group.marker)))
        await this.#watcher.roundTrip()
        await this.#target.witnesses?.settle()
      }
    }
    for (const one of all) await one.until('the marker', () => has(one, own))
    for (const one of this.#observers.values()) await one.released()
  }

  close(): void {
    for (const observer of this.#observers.values()) observer.destroy()
  }
}
