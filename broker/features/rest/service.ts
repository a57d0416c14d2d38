// The HTTP API on a broker. Its code is loaded for the first connection, or for the first call of
// another node.

import { version } from '@samsa/kafka-client/version'
import type { ProtocolServer } from '../../network/protocol-server.ts'
import type { FeatureContext, FeatureService } from '../feature.ts'
import { jobs } from '../jobs/feature.ts'
import { OnFirstUse } from '../on-first-use.ts'
import { schemas } from '../schemas/feature.ts'
import type { Rest } from './rest.ts'

export class RestService implements FeatureService {
  readonly #node: FeatureContext
  readonly #rest = new OnFirstUse(() => this.#load())

  constructor(node: FeatureContext) {
    this.#node = node
  }

  start(): void {
    this.#rest.start()
  }

  open(): Promise<Rest> {
    return this.#rest.open()
  }

  async server(): Promise<ProtocolServer> {
    const { RestServer } = await import('./http/server.ts')
    const { registry: metrics, logger } = this.#node
    return new RestServer(await this.open(), { metrics, logger, version: version() })
  }

  close(): Promise<void> {
    return this.#rest.close()
  }

  async #load(): Promise<() => Rest> {
    const { loadGateway, services, serviceOf } = this.#node
    const [{ Rest }, gateway] = await Promise.all([import('./rest.ts'), loadGateway()])
    return () => new Rest(services(), gateway, serviceOf(schemas), serviceOf(jobs))
  }
}
