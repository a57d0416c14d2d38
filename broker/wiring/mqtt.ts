// Starts MQTT. Its code is loaded for the first connection, or once the cluster has its topics:
// any node may lead them, and sessions and wills need no client on that node.

import { mqttRetainedTopic, mqttSessionsTopic } from '@samsa/controller/topic-names'
import { version } from '@samsa/kafka-client/version'
import { usesMqtt } from '../config/mqtt.ts'
import type { MqttAdmin } from '../features/mqtt/admin/types.ts'
import type { Model } from '../features/mqtt/exchanges/types.ts'
import type { Mqtt } from '../features/mqtt/mqtt.ts'
import type { MqttSide } from '../features/rabbitmq/publish/mqtt-target.ts'
import { InternalTopic } from '../partition/io/internal-topic.ts'
import type { OwnAppends } from '../peer/own-appends.ts'
import type { BrokerServices } from '../protocols/shared/services.ts'
import { BrokerError } from '../runtime/errors.ts'
import type { GatewayService } from './gateway.ts'
import type { BrokerParts } from './parts.ts'

type Services = Omit<BrokerServices, 'mirrors'> & {
  readonly ownAppends: OwnAppends
  readonly loadModel: () => Promise<Model>
}

/** A write ends when it is committed, or with the leadership. */
const commitTimeoutMs = 2 ** 31
const sessionsHeapShare = 1 / 4

export class MqttService {
  readonly #services: Services
  readonly #parts: BrokerParts
  readonly #gateway: GatewayService
  /** Before that the metadata describes an earlier process, or a cluster that is half restored. */
  readonly #started = Promise.withResolvers<void>()
  #opening: Promise<Mqtt> | null = null
  #mqtt: Mqtt | null = null
  #unsubscribe = () => {}
  #isClosed = false

  constructor(services: Services, parts: BrokerParts, gateway: GatewayService) {
    this.#services = services
    this.#parts = parts
    this.#gateway = gateway
  }

  /** Call once the broker is unfenced. */
  start(onFault: (error: Error) => void): void {
    const { client, image } = this.#parts
    const update = () => {
      this.#mqtt?.onMetadata()
      if (this.#opening !== null || !usesMqtt(image())) return
      this.open().catch((error: Error) => this.#isClosed || onFault(error))
    }
    this.#started.resolve()
    this.#unsubscribe = client.subscribe(update)
    update()
  }

  /** Creates nothing, and does not wait for other nodes. */
  open(): Promise<Mqtt> {
    this.#opening ??= this.#make()
    return this.#opening
  }

  readonly admin: MqttAdmin = async (caller, action, query) => {
    const isUnused = action !== 'import-users' && !usesMqtt(this.#parts.image())
    if (isUnused) return { items: [], next: null }
    return (await this.open()).admin.answer(caller, action, query)
  }

  /** What RabbitMQ's model needs for the rules that lead from its exchanges to MQTT. */
  readonly side: MqttSide = {
    rules: () => {
      const rules = this.#services.config().mqttExchangeRules
      return rules.length === 0 || usesMqtt(this.#parts.image()) ? rules : []
    },
    // It fails to open only while the node stops.
    store: (message) =>
      this.open().then(
        (mqtt) => mqtt.takeFromExchange(message),
        () => 'failed',
      ),
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#started.resolve()
    await this.#mqtt?.close()
    this.#unsubscribe()
  }

  async #make(): Promise<Mqtt> {
    const [{ Mqtt }, gateway] = await Promise.all([
      import('../features/mqtt/mqtt.ts'),
      this.#gateway.load(),
      this.#started.promise,
    ])
    if (this.#isClosed) throw new BrokerError('BROKER_NOT_AVAILABLE', 'The node is stopping.')
    const services = this.#services
    const { image, registry, logger, incarnationId, heapBytesMax } = this.#parts
    const writerOf = (name: string) =>
      new InternalTopic(
        () => image().topicsByName.get(name),
        () => services.replicas,
        commitTimeoutMs,
      )
    this.#mqtt = new Mqtt({
      ...services,
      ...gateway,
      image,
      registry,
      logger,
      incarnationId,
      version: version(),
      uptimeMs: () => 1000 * process.uptime(),
      reachedMs: () => this.#parts.time.reachedMs(),
      bytesMax: Math.floor(heapBytesMax * sessionsHeapShare),
      sessionsWriter: writerOf(mqttSessionsTopic),
      retainedWriter: writerOf(mqttRetainedTopic),
      appendOnce: services.ownAppends.append,
      unpackerOf: (topic) => services.lookUps.unpackerOf({ config: services.topicConfig(topic) }),
    })
    return this.#mqtt
  }
}
