// Starts the schema registry. Its code is loaded for the first request, of this node or another.

import { refuse } from '../features/schemas/errors.ts'
import type { Registry } from '../features/schemas/registry.ts'
import type { AskRegistry } from '../features/schemas/types.ts'
import type { BrokerServices } from '../protocols/shared/services.ts'
import type { GatewayService } from './gateway.ts'
import type { BrokerParts } from './parts.ts'

export type SchemaService = ReturnType<typeof makeSchemaService>

export function makeSchemaService(
  services: Omit<BrokerServices, 'mirrors'>,
  { image, client, logger, heapBytesMax, registry: metrics }: BrokerParts,
  gateways: GatewayService,
) {
  /** Before that the metadata describes an earlier process, or a cluster that is half restored. */
  const started = Promise.withResolvers<void>()
  let opening: Promise<Registry> | null = null
  let stop = async () => {}
  let isClosed = false

  async function make(): Promise<Registry> {
    const [{ Registry }, { gateway }] = await Promise.all([
      import('../features/schemas/registry.ts'),
      gateways.load(),
      started.promise,
    ])
    if (isClosed) refuse('noLeader', 'The node is stopping.')
    const registry = new Registry({ ...services, gateway, image, logger, heapBytesMax, metrics })
    const unsubscribe = client.subscribe(() => registry.onMetadata())
    stop = () => {
      unsubscribe()
      return registry.close()
    }
    return registry
  }

  function open(): Promise<Registry> {
    opening ??= make()
    return opening
  }

  const ask: AskRegistry = async (...args) => (await open()).ask(...args)
  return {
    ask,
    open,
    /** Call once the broker is unfenced. */
    start: () => started.resolve(),
    close(): Promise<void> {
      isClosed = true
      started.resolve()
      return stop()
    },
  }
}
