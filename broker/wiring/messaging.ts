// Starts RabbitMQ's model. Its code is loaded for the first connection, the first message of
// another broker, or the first stored definition.

import { delayedTopic } from '@samsa/controller/topic-names'
import type { Messaging, MessagingOptions } from '../features/rabbitmq/messaging.ts'
import type { LogManager } from '../log/log-manager.ts'
import { isGroupIdTaken } from '../queues/share-groups/queue-groups.ts'
import { BrokerError } from '../runtime/errors.ts'
import type { GatewayService } from './gateway.ts'
import type { BrokerParts } from './parts.ts'
import { processFigures } from './process-figures.ts'
import { queueGroupsOptions } from './share-groups.ts'

type Services = Omit<
  MessagingOptions,
  | 'gateway'
  | 'producer'
  | 'read'
  | 'registry'
  | 'logger'
  | 'isGroupIdTaken'
  | 'heapBytesMax'
  | 'figures'
> & { readonly replicas: { readonly logs: LogManager } }

export class MessagingService {
  readonly #services: Services
  readonly #parts: BrokerParts
  readonly #gateway: GatewayService
  /** Before that the metadata describes an earlier process, or a cluster that is half restored. */
  readonly #started = Promise.withResolvers<void>()
  #opening: Promise<Messaging> | null = null
  #messaging: Messaging | null = null
  #unsubscribe = () => {}
  #isClosed = false

  constructor(services: Services, parts: BrokerParts, gateway: GatewayService) {
    this.#services = services
    this.#parts = parts
    this.#gateway = gateway
  }

  get isLoaded(): boolean {
    return this.#opening !== null
  }

  get #isUsed(): boolean {
    const { definitions, topicsByName } = this.#parts.image()
    return definitions.size > 0 || topicsByName.has(delayedTopic)
  }

  /** Before the first append of another node, which the limits of queues may refuse. */
  async openIfUsed(): Promise<void> {
    await this.#started.promise
    if (this.#isUsed) await this.open()
  }

  /** Call once the broker is unfenced. Resolves when the limits of stored queues apply. */
  async start(onFault: (error: Error) => void): Promise<void> {
    const { client } = this.#parts
    const update = async () => {
      if (!this.#isUsed) return
      this.#unsubscribe()
      await this.open().catch((error: Error) => this.#isClosed || onFault(error))
    }
    this.#started.resolve()
    this.#unsubscribe = client.subscribe(() => void update())
    await update()
  }

  /** For a client. Rejects if this node does not get the routes of the others in time. */
  async load(): Promise<Messaging> {
    const messaging = await this.open()
    await messaging.ready()
    return messaging
  }

  /** Does not wait for other nodes. */
  open(): Promise<Messaging> {
    this.#opening ??= this.#make()
    return this.#opening
  }

  /** Call before the controlled shutdown. */
  async drain(): Promise<void> {
    await this.#messaging?.drain()
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#started.resolve()
    this.#unsubscribe()
    await this.#messaging?.close()
  }

  async #make(): Promise<Messaging> {
    const [{ Messaging }, gateway] = await Promise.all([
      import('../features/rabbitmq/messaging.ts'),
      this.#gateway.load(),
      this.#started.promise,
    ])
    if (this.#isClosed) throw new BrokerError('BROKER_NOT_AVAILABLE', 'The node is stopping.')
    const { registry, logger, heapBytesMax } = this.#parts
    this.#messaging = new Messaging({
      ...this.#services,
      ...gateway,
      registry,
      logger,
      heapBytesMax,
      figures: () => processFigures(this.#services.replicas.logs, this.#services.config()),
      isGroupIdTaken: (groupId) => isGroupIdTaken(queueGroupsOptions(this.#parts), groupId),
    })
    return this.#messaging
  }
}
