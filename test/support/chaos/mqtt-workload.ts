// The MQTT clients of a run: publishers at QoS 1 and 2 with wills, and persistent, shared and clean
// subscribers. All break their connections now and then, and return to any node.

import { setTimeout as delay } from 'node:timers/promises'
import type { Cluster } from '../conformance/cluster.ts'
import { SeededRandom } from '../conformance/random.ts'
import { waitFor } from '../conformance/wait.ts'
import { lateMsMax } from './check-queues.ts'
import { type History, valueOf } from './history.ts'
import { type DeviceOptions, MqttDevice } from './mqtt-device.ts'

const filter = 'chaos/#'
const pauseMs = 200
const unfinishedMax = 20
const messagesPerName = 20
const connectionMsMax = 40_000

export class MqttWorkload {
  readonly #history: History
  readonly #addresses: readonly string[]
  readonly #random: SeededRandom
  /** Each keeps connecting while it is in here. */
  readonly #running = new Map<MqttDevice, Promise<void>>()
  readonly #publishers = new Map<MqttDevice, NodeJS.Timeout>()
  readonly #answered = new Set<string>()
  readonly #promised: string[] = []
  /** By reader. */
  readonly #received = new Map<string, Set<string>>()

  private constructor(history: History, cluster: Cluster, seed: number) {
    this.#history = history
    this.#addresses = cluster.nodes.map((node) => node.bootstrapOf('MQTT'))
    this.#random = new SeededRandom(seed)
  }

  static async start(history: History, cluster: Cluster, seed: number) {
    const workload = new MqttWorkload(history, cluster, seed)
    await workload.#start()
    await workload.progresses()
    return workload
  }

  async #start(): Promise<void> {
    await this.#read('persistent', 'reader-a', ['reader-a'])
    await this.#read('persistent', 'reader-b', ['reader-b'])
    await this.#read('shared', 'group', ['member-a', 'member-b'])
    this.#visit()
    this.#publish({ clientId: 'clean', isPersistent: false }, 1)
    this.#publish({ clientId: 'kept', isPersistent: true }, 1)
    for (const clientId of ['once-a', 'once-b']) this.#publish({ clientId, isPersistent: true }, 2)
  }

  /** Waits until every publisher is answered again, and all that is promised has arrived. */
  async progresses(): Promise<void> {
    this.#answered.clear()
    await until('acknowledgements', () => this.#answered.size === this.#publishers.size)
    await this.#promisedArrive()
  }

  async stop(): Promise<void> {
    const publishers = [...this.#publishers.keys()]
    for (const timer of this.#publishers.values()) clearInterval(timer)
    try {
      await until('the last answers', () => publishers.every((one) => one.unfinished.size === 0))
      await this.#end(publishers)
      await this.#promisedArrive()
      await this.#end([...this.#running.keys()])
      await this.#readRetained()
    } catch (error) {
      this.#complain(String(error))
    }
    await this.#end([...this.#running.keys()])
  }

  async #promisedArrive(): Promise<void> {
    let open = this.#promised.splice(0)
    await until('the promised messages', () => {
      open = open.filter((payload) => [...this.#received.values()].some((all) => !all.has(payload)))
      return open.length === 0
    })
  }

  async #read(kind: 'persistent' | 'shared', reader: string, clientIds: readonly string[]) {
    const received = new Set<string>()
    this.#received.set(reader, received)
    let subscribed = 0
    for (const clientId of clientIds) {
      this.#run({
        clientId,
        isPersistent: true,
        filter: kind === 'shared' ? `$share/${reader}/${filter}` : filter,
        onSubscribed: () => subscribed++,
        onMessage: ({ payload }) => {
          received.add(String(payload))
          this.#history.add({ type: 'mqttReceived', reader, payload: String(payload) })
        },
      })
    }
    await until(`${reader} to subscribe`, () => subscribed >= clientIds.length)
    this.#history.add({ type: 'mqttSubscribed', reader, kind })
  }

  #visit(): void {
    let visits = 0
    this.#run({
      clientId: 'visitor',
      isPersistent: false,
      filter: 'chaos/once-a/#',
      onSubscribed: () =>
        this.#history.add({ type: 'mqttSubscribed', reader: `visit-${++visits}`, kind: 'clean' }),
      onMessage: ({ payload, retain }) => {
        if (retain) return
        this.#history.add({
          type: 'mqttReceived',
          reader: `visit-${visits}`,
          payload: String(payload),
        })
      },
    })
  }

  #publish(session: { clientId: string; isPersistent: boolean }, qos: 1 | 2): void {
    const { clientId } = session
    const onAccepted = (payload: string) => {
      this.#answered.add(clientId)
      this.#promise(payload)
    }
    const device = this.#run({ ...session, onAccepted })
    let sent = 0
    const send = () => {
      if (device.unfinished.size >= unfinishedMax) return
      // Names change, so that the end shows a retained message from every moment of the run.
      const topic = `chaos/${clientId}/${Math.floor(sent / messagesPerName)}`
      // A repeat of QoS 1 may rightly replace a later message, so these retain one for each name.
      const retain = qos === 2 || sent % messagesPerName === 0
      const payload = valueOf(clientId, sent++)
      this.#history.add({ type: 'mqttSent', payload, qos, ...(retain && { retainedAs: topic }) })
      device.publish({ topic, payload, qos, retain })
    }
    this.#publishers.set(device, setInterval(send, pauseMs))
  }

  /** A live message follows the retained ones, and so marks their end. */
  async #readRetained(): Promise<void> {
    const payloads: Record<string, string> = {}
    const end = { topic: 'chaos/end', payload: '', qos: 1, retain: false } as const
    let isComplete = false
    const device: MqttDevice = this.#run({
      clientId: 'last',
      isPersistent: false,
      filter,
      onSubscribed: () => device.publish(end),
      onMessage: ({ topic, payload, retain }) => {
        if (retain) payloads[topic] = String(payload)
        isComplete ||= topic === end.topic
      },
    })
    await until('the retained messages', () => isComplete)
    this.#history.add({ type: 'mqttRetained', payloads })
  }

  #run(options: Omit<DeviceOptions, 'complain'>): MqttDevice {
    const device = new MqttDevice({
      ...options,
      onError: (detail) => this.#history.add({ type: 'clientError', detail: `MQTT: ${detail}` }),
      complain: (detail) => this.#complain(detail),
    })
    this.#running.set(device, this.#keep(device))
    return device
  }

  async #keep(device: MqttDevice): Promise<void> {
    let connections = 0
    do {
      const payload = valueOf(`${device.options.clientId}.will`, connections++)
      const will =
        device.options.filter === undefined ? { topic: 'chaos/wills', payload } : undefined
      if (will) this.#history.add({ type: 'mqttSent', payload, qos: 2 })
      const timer = setTimeout(() => device.drop(), this.#random.below(connectionMsMax))
      const wasAccepted = await device.connect(this.#random.pick(this.#addresses), will)
      clearTimeout(timer)
      if (will && wasAccepted) this.#promise(payload)
      await delay(this.#random.below(5 * pauseMs))
    } while (this.#running.has(device))
  }

  async #end(devices: readonly MqttDevice[]): Promise<void> {
    await Promise.all(
      devices.map(async (device) => {
        const ended = this.#running.get(device)
        this.#running.delete(device)
        device.drop()
        await ended
      }),
    )
  }

  #promise(payload: string): void {
    this.#promised.push(payload)
    this.#history.add({ type: 'mqttPromised', payload })
  }

  #complain(detail: string): void {
    this.#history.add({ type: 'complaint', partition: -1, detail: `MQTT: ${detail}` })
  }
}

function until(what: string, isMet: () => boolean): Promise<boolean> {
  return waitFor(isMet, { what, timeoutMs: lateMsMax })
}
