// MQTT on a broker. Its code is loaded for the first connection, or once the cluster has its
// topics: any node may lead them, and sessions and wills need no client on that node.

import { mqttRetainedTopic, mqttSessionsTopic } from '@samsa/controller/topic-names'
import { version } from '@samsa/kafka-client/version'
import type { ProtocolServer } from '../../network/protocol-server.ts'
import { InternalTopic } from '../../partition/io/internal-topic.ts'
import type { NeededFrom } from '../../queues/backlog/finished.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { FeatureContext, FeatureService } from '../feature.ts'
import { OnFirstUse } from '../on-first-use.ts'
import { rabbitmq } from '../rabbitmq/feature.ts'
import type { MqttAdmin } from './admin/types.ts'
import { mqttConfig } from './config.ts'
import type { Mqtt } from './mqtt.ts'
import { usesMqtt } from './topics.ts'

/** A write ends when it is committed, or with the leadership. */
const commitTimeoutMs = 2 ** 31
const sessionsHeapShare = 1 / 4

export class MqttService implements FeatureService {
  readonly #node: FeatureContext
  readonly #mqtt = new OnFirstUse(() => this.#load())
  #unsubscribe = () => {}

  constructor(node: FeatureContext) {
    this.#node = node
    node.serviceOf(rabbitmq).mqtt = {
      rules: () => {
        const rules = node.config().of(mqttConfig).exchangeRules
        return rules.length === 0 || usesMqtt(node.metadata()) ? rules : []
      },
      // It fails to open only while the node stops.
      store: (message) =>
        this.open().then(
          (mqtt) => mqtt.takeFromExchange(message),
          () => 'failed',
        ),
    }
  }

  start(): void {
    const { controller, metadata, onFault } = this.#node
    const update = () => {
      this.#mqtt.part?.onMetadata()
      // Never rejects.
      if (!this.#mqtt.isRequested && usesMqtt(metadata())) void this.#mqtt.openOr(onFault)
    }
    this.#mqtt.start()
    this.#unsubscribe = controller.subscribe(update)
    update()
  }

  /** Creates no topic. */
  open(): Promise<Mqtt> {
    return this.#mqtt.open()
  }

  async server(): Promise<ProtocolServer> {
    const { MqttServer } = await import('./protocol/server.ts')
    const { services, logger } = this.#node
    return new MqttServer({ services: services(), mqtt: await this.open(), logger })
  }

  readonly neededFrom: NeededFrom = async (log, expiredEnd) =>
    usesMqtt(this.#node.metadata())
      ? (await this.open()).retention.neededFrom(log, expiredEnd)
      : expiredEnd

  readonly admin: MqttAdmin = async (caller, action, query) => {
    const isUnused = action !== 'import-users' && !usesMqtt(this.#node.metadata())
    if (isUnused && action !== 'publish') return { items: [], next: null }
    // The first message creates MQTT's topics, which nobody expects of a cluster without MQTT.
    if (isUnused && ![...this.#node.config().listenerProtocols.values()].includes('mqtt')) {
      throw new BrokerError('INVALID_REQUEST', 'this cluster has no MQTT listener')
    }
    return (await this.open()).admin.respond(caller, action, query)
  }

  async close(): Promise<void> {
    await this.#mqtt.close()
    this.#unsubscribe()
  }

  async #load(): Promise<() => Mqtt> {
    const node = this.#node
    const [{ Mqtt }, gateway] = await Promise.all([import('./mqtt.ts'), node.loadGateway()])
    const services = node.services()
    const { metadata: image, registry, logger, incarnationId, reachedMs } = node
    const writerOf = (name: string) =>
      new InternalTopic(() => image().topicsByName.get(name), node.replicas, commitTimeoutMs)
    return () =>
      new Mqtt({
        ...services,
        ...gateway,
        image,
        registry,
        logger,
        incarnationId,
        reachedMs,
        mqttConfig: () => node.config().of(mqttConfig),
        loadModel: () => node.serviceOf(rabbitmq).ready(),
        version: version(),
        uptimeMs: () => 1000 * process.uptime(),
        bytesMax: Math.floor(node.heapBytesMax * sessionsHeapShare),
        sessionsWriter: writerOf(mqttSessionsTopic),
        retainedWriter: writerOf(mqttRetainedTopic),
      })
  }
}
