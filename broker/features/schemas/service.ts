// The schema registry on a broker. Its code is loaded for the first request, of this node or
// another, and the validation for the first batch of a topic that demands schemas.

import { claimedMessage, isClaimed } from '@samsa/controller/schemas-topic'
import type { HttpApi } from '../../network/http-api.ts'
import type { ProtocolServer } from '../../network/protocol-server.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { FeatureContext, FeatureService } from '../feature.ts'
import { OnFirstUse } from '../on-first-use.ts'
import { RegistryError } from './errors.ts'
import type { Registry } from './registry.ts'
import type { RegistryApi } from './rest-api/api.ts'
import type { SchemaThreads } from './thread/schema-threads.ts'
import type { CallRegistry } from './types.ts'
import type { Validator } from './validation/validator.ts'

export class SchemaService implements FeatureService {
  readonly #node: FeatureContext
  readonly #registry = new OnFirstUse(
    () => this.#loadRegistry(),
    () => new RegistryError('noLeader', 'The node is stopping.'),
  )
  #restApi: Promise<RegistryApi> | undefined
  #validation: Promise<{ validator: Validator; threads: SchemaThreads }> | undefined
  #unsubscribe = () => {}

  constructor(node: FeatureContext) {
    this.#node = node
  }

  start(): void {
    this.#registry.start()
  }

  open(): Promise<Registry> {
    return this.#registry.open()
  }

  async server(): Promise<ProtocolServer> {
    const { registryServer } = await import('./rest-api/server.ts')
    return registryServer(this.#node.services(), this.restApi)
  }

  readonly restApi: HttpApi = async (caller, request) => {
    this.#restApi ??= this.#loadRestApi()
    return (await this.#restApi).respond(caller, request)
  }

  checkTopic(topic: string): void {
    if (isClaimed(this.#node.metadata(), topic))
      throw new BrokerError('POLICY_VIOLATION', claimedMessage)
  }

  readonly checkSchemas: Validator['check'] = async (log, batch) => {
    this.#validation ??= this.#loadValidation()
    return (await this.#validation).validator.check(log, batch)
  }

  async close(): Promise<void> {
    await (await this.#validation)?.threads.close()
    this.#unsubscribe()
    await this.#registry.close()
  }

  readonly call: CallRegistry = async (...args) => (await this.open()).call(...args)

  async #loadRegistry(): Promise<() => Registry> {
    const { metadata: image, registry: metrics, controller, logger, heapBytesMax } = this.#node
    const [{ Registry }, { gateway }] = await Promise.all([
      import('./registry.ts'),
      this.#node.loadGateway(),
    ])
    const services = this.#node.services()
    return () => {
      const registry = new Registry({ ...services, gateway, image, logger, heapBytesMax, metrics })
      this.#unsubscribe = controller.subscribe(() => registry.onMetadata())
      return registry
    }
  }

  async #loadRestApi(): Promise<RegistryApi> {
    const { RegistryApi } = await import('./rest-api/api.ts')
    const { registry: metrics, logger, metadata } = this.#node
    const { audit, authorizer } = this.#node.services()
    return new RegistryApi({ schemas: this.call, metrics, audit, authorizer, logger, metadata })
  }

  /** It has its own threads, so that no request to the registry delays producers. */
  async #loadValidation() {
    const { SchemaThreads } = await import('./thread/schema-threads.ts')
    const { Validator } = await import('./validation/validator.ts')
    const { topicConfig, registry: metrics } = this.#node
    const { lookUps, clock, timers } = this.#node.services()
    const threads = new SchemaThreads(timers)
    const options = { schemas: this.call, metrics, topicConfig, lookUps }
    return { threads, validator: new Validator({ ...options, clock, timers, threads }) }
  }
}
