// RabbitMQ's model on a broker. Its code is loaded for the first connection, the first message of
// another broker, or the first stored definition.

import { delayedTopic } from '@samsa/controller/topic-names'
import { version } from '@samsa/kafka-client/version'
import type { HttpApi } from '../../network/http-api.ts'
import type { ProtocolServer } from '../../network/protocol-server.ts'
import type { FeatureContext, FeatureService } from '../feature.ts'
import { OnFirstUse } from '../on-first-use.ts'
import type { Admin } from './admin/admin.ts'
import type { Messaging } from './messaging.ts'
import type { MqttSide } from './publish/mqtt-target.ts'

const listOfAllQueues = /^\/api\/queues\/?\?(partial|disable_stats)=true$/
const settingsOfUser = /^\/api\/user-settings\/[^/]+$/

export class RabbitService implements FeatureService {
  /** Where exchanges deliver to MQTT. That feature sets it, before this one starts. */
  mqtt: MqttSide = { rules: () => [], store: async () => 'failed' }
  readonly #node: FeatureContext
  readonly #messaging = new OnFirstUse(() => this.#load())
  #admin: Admin | undefined
  #unsubscribe = () => {}

  constructor(node: FeatureContext) {
    this.#node = node
  }

  get #isUsed(): boolean {
    const { definitions, topicsByName } = this.#node.metadata()
    return definitions.size > 0 || topicsByName.has(delayedTopic)
  }

  /** Resolves when the limits of stored queues apply. */
  async start(): Promise<void> {
    const update = async () => {
      if (!this.#isUsed) return
      this.#unsubscribe()
      await this.#messaging.openOr(this.#node.onFault)
    }
    this.#messaging.start()
    this.#unsubscribe = this.#node.controller.subscribe(() => void update())
    await update()
  }

  /** The limits of queues may refuse the first append of another node. */
  async beforeCalls(): Promise<void> {
    await this.#messaging.started
    if (this.#isUsed) await this.open()
  }

  open(): Promise<Messaging> {
    return this.#messaging.open()
  }

  /** For a client. Rejects if this node does not get the routes of the others in time. */
  async ready(): Promise<Messaging> {
    const messaging = await this.open()
    await messaging.ready()
    return messaging
  }

  async amqpServer(): Promise<ProtocolServer> {
    const { AmqpServer } = await import('./amqp/server.ts')
    const { sessions } = await this.open()
    const { services, logger } = this.#node
    return new AmqpServer({ services: services(), sessions, logger, version: version() })
  }

  async stompServer(): Promise<ProtocolServer> {
    const { StompServer } = await import('./stomp/server.ts')
    const { services, logger } = this.#node
    return new StompServer({ services: services(), messaging: await this.open(), logger })
  }

  async managementServer(): Promise<ProtocolServer> {
    const { managementServer } = await import('./admin/server.ts')
    return managementServer(this.#node.services(), this.management)
  }

  readonly management: HttpApi = async (caller, request) => {
    const { services, logger } = this.#node
    const empty = this.#emptyResponse(request)
    if (empty !== null) return empty
    try {
      const messaging = await this.ready()
      const loaded = await import('./admin/admin.ts')
      this.#admin ??= new loaded.Admin(services(), messaging)
      return await this.#admin.respond(caller, request)
    } catch (error) {
      const { ApiError, apiErrorOf } = await import('./admin/errors.ts')
      const refusal = apiErrorOf(error)
      if (refusal !== null) return refusal.response
      logger.error({ error, url: request.url }, 'a request of the management API has failed')
      return new ApiError(500, "the request has failed: the broker's log says why").response
    }
  }

  /** The console and the commands ask these of any cluster, which should not load the model. */
  #emptyResponse({ method, url }: Parameters<HttpApi>[1]) {
    const { definitions } = this.#node.metadata()
    const list = { status: 200, body: Buffer.from('[]') }
    if (listOfAllQueues.test(url)) {
      const isUnused = !this.#messaging.isRequested && definitions.size === 0
      return isUnused && method === 'GET' ? list : null
    }
    if (!settingsOfUser.test(url)) return null
    if (definitions.values().some(({ type }) => type === 'userSetting')) return null
    if (method === 'GET') return list
    return method === 'DELETE' ? { status: 204, body: Buffer.alloc(0) } : null
  }

  /** A fenced node could not store the last acknowledgements of its consumers. */
  async drain(): Promise<void> {
    await this.#messaging.part?.drain()
  }

  close(): Promise<void> {
    this.#unsubscribe()
    return this.#messaging.close()
  }

  async #load(): Promise<() => Messaging> {
    const { registry, logger, heapBytesMax, loadGateway } = this.#node
    const [{ Messaging }, { processStats }, gateway] = await Promise.all([
      import('./messaging.ts'),
      import('./admin/process-stats.ts'),
      loadGateway(),
    ])
    const services = this.#node.services()
    const { logs } = services.replicas
    return () =>
      new Messaging({
        ...services,
        ...gateway,
        registry,
        logger,
        heapBytesMax,
        mqtt: this.mqtt,
        isDiskFull: () => logs.full,
        stats: () => processStats(logs, services.config()),
      })
  }
}
