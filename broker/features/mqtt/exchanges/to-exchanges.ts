// Passes stored messages on to the exchanges of their rules, in the order of the calls. Owns the
// queue of those that wait for routes or room. Whoever calls limits the bytes that wait.

import type { Logger } from '@samsa/base/logger'
import type { Message } from '@samsa/proto/mqtt/message'
import { matches } from '@samsa/proto/mqtt/names'
import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import type { ExchangeRule } from '@samsa/proto/mqtt/rules'
import { isTurnOver, nextTurn } from '../../../runtime/turns.ts'
import { isShort, toAmqp } from './convert.ts'
import type { Model } from './types.ts'

export interface ToExchangesOptions {
  readonly mqttConfig: () => { readonly exchangeRules: readonly ExchangeRule[] }
  /** Resolves when this node has the routes of all others; rejects after a time limit. */
  readonly loadModel: () => Promise<Model>
  readonly logger: Logger
}

interface Waiting {
  readonly message: Message
  readonly rule: ExchangeRule
  readonly onDone: (error: MqttError | null) => void
}

const refused = new MqttError(
  reasons.implementationSpecificError,
  'A queue behind the exchange has not taken the message: it is full, or unavailable.',
)

export class ToExchanges {
  readonly #options: ToExchangesOptions
  readonly #queue = new Set<Waiting>()
  /** Null until the first message is passed on. */
  #model: Model | null = null
  #isRunning = false

  constructor(options: ToExchangesOptions) {
    this.#options = options
  }

  ruleOf(name: string): ExchangeRule | undefined {
    for (const rule of this.#options.mqttConfig().exchangeRules) {
      if (matches(rule.filter, name)) return rule
    }
    return undefined
  }

  /** What is known before the message is stored: a client would repeat it for all subscribers. */
  refusalOf(name: string, rule = this.ruleOf(name)): MqttError | null {
    if (rule === undefined || this.#model === null) return null
    const { catalog } = this.#model
    const exchange = catalog.exchange(rule.vhost, rule.exchange)
    if (exchange === undefined || exchange.isInternal || exchange.isDelayed) {
      const what = `The exchange ${rule.exchange} in ${rule.vhost} is missing, internal or delayed`
      return new MqttError(reasons.topicNameInvalid, `${what}: change samsa.mqtt.exchange.rules.`)
    }
    if (isShort(name) || catalog.bindingsFrom(exchange.id).size === 0) return null
    return new MqttError(reasons.topicNameInvalid, 'A name for an exchange has at most 255 bytes.')
  }

  /** A message without a rule or a route counts as passed on. May call `onDone` at once. */
  pass(message: Message, onDone: Waiting['onDone']): void {
    const rule = this.ruleOf(message.name)
    if (rule === undefined) return onDone(null)
    this.#queue.add({ message, rule, onDone })
    // Rejects only for a bug, which ends the process.
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    while (this.#queue.size > 0) {
      const model = await this.#load()
      const isShortOfRoom = () => model?.publisher.hasRoom === false
      for (const waiting of this.#queue) {
        if (isShortOfRoom()) break
        this.#queue.delete(waiting)
        if (model === null) waiting.onDone(refused)
        else this.#publish(model, waiting)
        if (isTurnOver()) break
      }
      if (isShortOfRoom()) await new Promise<void>((done) => model?.publisher.whenRoom(done))
      else if (this.#queue.size > 0) await nextTurn()
    }
    this.#isRunning = false
  }

  async #load(): Promise<Model | null> {
    try {
      this.#model = await this.#options.loadModel()
      return this.#model
    } catch (error) {
      this.#options.logger.warn({ error }, "MQTT's messages cannot be passed on to exchanges")
      return null
    }
  }

  #publish({ publisher }: Model, { message, rule, onDone }: Waiting): void {
    const refusal = this.refusalOf(message.name, rule)
    if (refusal !== null || !isShort(message.name)) return onDone(refusal)
    const onOutcome = (isStored: boolean) => onDone(isStored ? null : refused)
    const waiter = { onOutcome, isFromMqtt: true } as const
    try {
      if (publisher.publish(rule.vhost, toAmqp(message, rule.exchange), waiter)) return
    } catch (error) {
      // Routing gives up among too many bindings.
      this.#options.logger.warn({ ...rule, error }, 'an MQTT message could not be routed')
      return onDone(refused)
    }
    onDone(null)
  }
}
