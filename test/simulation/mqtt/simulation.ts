// Devices publish, subscribe and move while nodes die, pause, lose streams and change leaders.
// Invariants: 1 QoS 2 is in the log once, in order. 2 A subscriber gets all since its SUBACK, in
// order, and nothing older. 3 Only QoS 1 is repeated, and never on one connection. 4 Packet ids and
// Receive Maximum hold. 5 Each will is sent once, before the next CONNACK. 6 A shared subscription
// loses nothing. 7 Retained messages end as the last ones. 8 Only takeovers and pauses end sockets,
// and one remains for each client. 9 Ended sessions leave no records.

import type { Qos } from '@samsa/proto/mqtt/message'
import { matches } from '@samsa/proto/mqtt/names'
import { reasons } from '@samsa/proto/mqtt/reasons'
import type { LogMessage } from '../../../broker/features/mqtt/feed/types.ts'
import { violated } from '../shared/violation.ts'
import { Cluster } from './cluster.ts'
import { Device, message, type Socket } from './device.ts'

export interface Report {
  readonly records: number
  readonly deliveries: number
  readonly connections: number
  readonly faults: number
}

const steps = 150
const share = '$share/workers/jobs/#'
const names = ['data/a', 'data/b', 'data/c', 'jobs/a', 'jobs/b', 'other']
const textOf = ({ payload }: LogMessage) => String(payload)

/** A device, and what it was promised. */
class Subscriber extends Device {
  /** The log before its first SUBSCRIBE, and at its first SUBACK. */
  old: Set<string> | null = null
  optional: Set<string> | null = null
  askedOn: Socket | null = null
  readonly published: string[] = []
  readonly isClean = this.id.startsWith('clean')
}

export class MqttSimulation {
  readonly #cluster: Cluster
  readonly #devices: Subscriber[]
  readonly #pauses: boolean
  #lateWill: string | null = null
  #count = 0
  #faults = 0

  constructor(seed: number) {
    this.#cluster = new Cluster(seed)
    this.#pauses = seed % 2 === 0
    const ids = ['worker-1', 'worker-2', 'plain', 'clean-with-will', 'clean']
    this.#devices = ids.map((id) => new Subscriber(this.#cluster, id))
    this.#cluster.topics.onAppended = (appended) => {
      const device = this.#devices.find(({ id }) => appended.name === `will/${id}`)
      const [own, ...later] = device?.sockets.slice(Number(textOf(appended).split('#')[1])) ?? []
      if (own && wasAccepted(own) && later.some(wasAccepted)) this.#lateWill = textOf(appended)
    }
  }

  async run(): Promise<Report> {
    const cluster = this.#cluster
    for (const device of this.#devices) this.#connect(device)
    await cluster.run(1_000)
    for (const { socket } of this.#devices.slice(0, 2)) socket.subscribe(share)
    await cluster.run(1_000)
    cluster.failureChance = 0.02
    for (let step = 0; step < steps; step++) {
      this.#step()
      await cluster.run(cluster.random.between(0, cluster.random.chance(0.1) ? 600 : 60))
    }
    cluster.failureChance = 0
    for (let round = 0; round < 8; round++) {
      for (const device of this.#devices) this.#tend(device)
      await cluster.run(3_000)
    }
    for (const device of this.#devices) this.#check(device)
    this.#checkShare()
    await this.#checkEnd()
    return {
      records: cluster.topics.all.length,
      deliveries: this.#devices.flatMap(({ got }) => got).length,
      connections: this.#devices.flatMap(({ sockets }) => sockets).length,
      faults: this.#faults,
    }
  }

  #step(): void {
    const { random, topics, events } = this.#cluster
    for (let left = random.chance(0.01) ? 150 : 1; left > 0; left--) {
      const qos = random.pick<Qos>([0, 1, 2])
      const made = message(random.pick(names), `${++this.#count}`, qos, qos > 0)
      topics.append(made, '', events.nowMs)
    }
    const device = random.pick(this.#devices)
    const { socket } = device
    if (socket.isConnected && !device.isClean) {
      device.published.push(`${++this.#count}`)
      device.publish(message(`data/${device.id}`, `${this.#count}`, 2))
    }
    this.#tend(device)
    const closes = random.chance(0.1)
    if (closes) socket.close()
    else if (random.chance(0.1) && socket.isConnected) this.#connect(device)
    else if (random.chance(0.05)) socket.block(random.between(0, 1_000))
    if (random.chance(0.1)) events.after(random.between(0, 40), () => this.#fault())
  }

  #connect(device: Subscriber): void {
    const { random, nodes } = this.#cluster
    const { id, isClean, sockets } = device
    const will = { ...message(`will/${id}`, `${id}#${sockets.length}`), delaySeconds: 0 }
    if (isClean) Object.assign(device, { old: null, optional: null }).got.length = 0
    device.connect(random.pick(nodes.filter(({ process }) => !process.isPaused)).id, {
      cleanStart: isClean,
      expirySeconds: isClean ? 0 : 3_600,
      receiveMax: random.pick([2, 5, 100]),
      will: id === 'clean' ? null : will,
    })
  }

  #tend(device: Subscriber): void {
    const { socket } = device
    const logged = () => new Set(this.#cluster.topics.all.map(textOf))
    if (!socket.isOpen) return this.#connect(device)
    if (!socket.isConnected || device.optional !== null || device.askedOn === socket) return
    device.askedOn = socket
    device.old ??= logged()
    socket.subscribe('data/+', { retainHandling: 1 }, () => {
      if (device.socket === socket) device.optional ??= logged()
    })
  }

  #fault(): void {
    const cluster = this.#cluster
    const { random, fenced, events } = cluster
    const { id, process } = random.pick(cluster.nodes)
    const fault = random.pick(['cut', 'cut', 'elect', 'elect', 'restart', 'pause'] as const)
    this.#faults++
    if (fault !== 'pause') return cluster[fault](id)
    if (!this.#pauses || fenced.size > 0) return
    process.pause()
    fenced.add(id)
    cluster.elect(id)
    events.after(random.between(0, 6_000), () => {
      process.resume()
      fenced.clear()
      cluster.announce()
    })
  }

  #check(device: Subscriber): void {
    const { id, sockets, complaints, published, publishing } = device
    const { all } = this.#cluster.topics
    const logged = (name: string) => all.filter((one) => one.name === name).map(textOf)
    const stored = logged(`data/${id}`).join()
    if (stored !== published.join() || publishing.size > 0) {
      violated(1, `${id} has published ${published.join()}; the log has ${stored}`)
    }
    if (complaints.length > 0) violated(4, `${id}: ${complaints[0]}`)
    if (this.#lateWill !== null) violated(5, `the will ${this.#lateWill} follows a CONNACK`)
    for (const [index, socket] of sockets.entries()) {
      const { length } = logged(`will/${id}`).filter((text) => text === `${id}#${index}`)
      const isDue = socket.request.will !== null && wasAccepted(socket) && !socket.isOpen
      if (length > Number(!socket.isOpen) || length < Number(isDue)) {
        violated(5, `the will ${id}#${index} was sent ${length} times`)
      }
      const isLast = socket === device.socket
      if (socket.isOpen !== isLast) violated(8, `${id}#${index} is ${isLast ? 'closed' : 'open'}`)
      const isGivenUp = socket.reason !== undefined && socket.reason !== reasons.sessionTakenOver
      // Any fault can refuse a CONNECT with a will.
      const mayBe = this.#pauses || (socket.request.will !== null && !wasAccepted(socket))
      if (isGivenUp && socket.wasInUse && !mayBe) violated(8, `${id}#${index} was ended`)
    }
    for (const [name, records] of Map.groupBy(all, (one) => one.name)) {
      if (matches('data/+', name)) checkDeliveries(device, name, records)
    }
  }

  #checkShare(): void {
    const got = this.#devices.flatMap(({ texts }) => texts)
    for (const job of this.#cluster.topics.all.filter(({ name }) => matches('jobs/#', name))) {
      const { length } = got.filter((text) => text === textOf(job))
      if ((length === 0 && job.qos > 0) || (length > 1 && job.qos !== 1)) {
        violated(6, `job ${textOf(job)} of QoS ${job.qos} was delivered ${length} times`)
      }
    }
  }

  async #checkEnd(): Promise<void> {
    const cluster = this.#cluster
    const ended = Promise.all(this.#devices.map(({ id }) => cluster.node(0).sessions.end(id)))
    await cluster.run(2_000)
    const keys = cluster.shards.flatMap(({ records }) => [...records.keys()])
    const left = keys.filter((key) => key !== '["positions"]')
    if (left.length > 0 || (await ended).includes(false)) violated(9, `left: ${left.join()}`)
  }
}

const wasAccepted = (socket: Socket) => socket.isPresent !== undefined

function checkDeliveries(device: Subscriber, name: string, records: readonly LogMessage[]): void {
  const { id, old, optional, isClean } = device
  if (old === null || optional === null) violated(2, `${id} has no SUBACK`)
  const got = device.got.filter((one) => one.name === name)
  const copies = Map.groupBy(got, ({ text }) => text)
  const inOrder = records.map(textOf).filter((text) => copies.has(text))
  const firsts = [...copies.keys()].join()
  if (firsts !== inOrder.join()) violated(2, `${id} got ${firsts}`)
  for (const record of records) {
    const text = textOf(record)
    const found = copies.get(text) ?? []
    const isOwed = !optional.has(text) && (record.qos > 0 || isClean)
    if (isOwed && found.length === 0) violated(2, `${id} never got ${text}`)
    if (old.has(text) && found.some(({ retain }) => !retain)) violated(2, `${id} got old ${text}`)
    const allowed = record.qos === 1 ? new Set(found.map(({ socket }) => socket)).size : 1
    if (found.length > allowed) violated(3, `${id} got ${text} ${found.length} times`)
    if (found.slice(1).some(({ dup, packetId }) => !dup || packetId !== found[0]?.packetId)) {
      violated(4, `${id} got ${text} again as a new message`)
    }
  }
  const retained = records.findLast(({ retain }) => retain)
  if (retained && !copies.has(textOf(retained))) violated(7, `${id} lacks the last of ${name}`)
}
