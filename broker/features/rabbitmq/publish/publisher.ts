// Routes the messages of clients, and joins the parts that put them, dead letters and due messages
// into queues. Each of these has its own budget, so that blocked publishers do not stop the dead
// letters that would make room for them.

import type { Message } from '@samsa/proto/amqp/message'
import type { Push } from '../../../queues/push/push.ts'
import type { Catalog } from '../topology/catalog.ts'
import { Copies } from './copies.ts'
import { DeadLetters, type DeadLettersOptions } from './dead-letters.ts'
import { Delays, type DelaysOptions } from './delays.ts'
import { ownBudgetFraction } from './limits.ts'
import { type MqttSide, mqttTarget } from './mqtt-target.ts'
import { type Miss, Offers } from './offers.ts'
import type { Publishing, PublishWaiter } from './publishing.ts'
import { type Routed, storedRecord } from './stored.ts'
import { targetsOf, targetsOfStored } from './targets.ts'
import { TurnLines } from './turn-lines.ts'

export interface PublisherOptions extends DelaysOptions, Pick<DeadLettersOptions, 'declarers'> {
  readonly catalog: Catalog
  readonly push: DelaysOptions['push'] & Pick<Push, 'put'>
  /** Resolves when the catalog has the queues of all nodes. */
  readonly ready: () => Promise<unknown>
  readonly mqtt: MqttSide
  readonly budgetBytes: number
}

export class Publisher implements Publishing {
  readonly deadLetters: DeadLetters
  readonly #options: PublisherOptions
  readonly #copies: Copies
  readonly #offers: Offers
  readonly #delays: Delays
  readonly #dueTurns = new TurnLines()

  constructor(options: PublisherOptions) {
    const copies = (share: number, { isBlocking }: { isBlocking: boolean }) =>
      new Copies({
        ...options,
        budgetBytes: share * options.budgetBytes,
        isBlocking,
        delay: ({ id }, record, onDone) => this.#delays.add(id, record, onDone),
        divert: (queue, record) => this.deadLetters.divert(queue, record, 'maxlen'),
      })
    this.#options = options
    this.#copies = copies(1, { isBlocking: true })
    this.#offers = new Offers(copies(ownBudgetFraction, { isBlocking: false }), options.clock)
    this.deadLetters = new DeadLetters({
      ...options,
      offers: this.#offers,
      copies: copies(ownBudgetFraction, { isBlocking: true }),
    })
    this.#delays = new Delays(options, (...due) => this.#passOn(...due))
  }

  get hasRoom(): boolean {
    return this.#copies.hasRoom
  }

  get isOverfull(): boolean {
    return this.#copies.isOverfull
  }

  whenRoom(action: () => void): void {
    this.#copies.whenRoom(action)
  }

  publish(vhost: string, message: Message, waiter: PublishWaiter): boolean {
    const { catalog, mqtt } = this.#options
    const rules = waiter.isFromMqtt ? [] : mqtt.rules()
    const targets = targetsOf(catalog, rules, catalog.exchange(vhost, message.exchange), message)
    if (targets.length === 0) return false
    let left = targets.length
    let isStored = true
    this.#copies.add(message, targets, (outcome) => {
      isStored &&= outcome === 'stored'
      if (--left === 0) waiter.onOutcome(isStored)
    })
    return true
  }

  async #passOn(targetId: string, message: Routed, onOffer: () => void): Promise<Miss[]> {
    const { catalog, mqtt, ready } = this.#options
    await ready()
    const misses = await this.#dueTurns.run(targetId, () => {
      const only = targetId === mqttTarget.id ? mqttTarget : catalog.queueById(targetId)
      const exchange = catalog.exchangeById(targetId)
      const targets = only ? [only] : targetsOfStored(catalog, mqtt.rules(), exchange, message)
      onOffer()
      return this.#offers.offer(message, targets)
    })
    const left: Miss[] = []
    for (const miss of misses) {
      if (!(await this.#giveUp(miss, message))) left.push(miss)
    }
    return left
  }

  /** What a queue can never take is its dead letter, if it has those. Returns whether it is. */
  async #giveUp({ target, outcome }: Miss, message: Routed): Promise<boolean> {
    if (outcome !== 'invalid' || target.kind !== 'queue' || target.deadLetters === null)
      return false
    return await this.deadLetters.divert(target, storedRecord(message), 'rejected')
  }

  close(): Promise<void> {
    return this.#delays.close()
  }
}
