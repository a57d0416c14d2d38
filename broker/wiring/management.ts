// Starts the management API for its first request.

import type { Logger } from '@samsa/proto/logger'
import type { Admin } from '../features/rabbitmq/admin/admin.ts'
import type { AdminServices } from '../features/rabbitmq/admin/call.ts'
import type { Messaging } from '../features/rabbitmq/messaging.ts'
import type { HttpApi } from '../network/http-api.ts'

export function makeManagement(
  services: AdminServices,
  service: { readonly isLoaded: boolean; load(): Promise<Messaging> },
  logger: Logger,
): HttpApi {
  let admin: Admin | undefined
  return async (caller, request) => {
    // The console lists queues on any cluster, which should not load their code.
    const isUnused = !service.isLoaded && services.metadata().definitions.size === 0
    if (isUnused && request.url === '/api/queues?partial=true') {
      return { status: 200, body: Buffer.from('[]') }
    }
    try {
      const messaging = await service.load()
      const loaded = await import('../features/rabbitmq/admin/admin.ts')
      admin ??= new loaded.Admin(services, messaging)
      return await admin.answer(caller, request)
    } catch (error) {
      const { ApiError, apiErrorOf } = await import('../features/rabbitmq/admin/errors.ts')
      const refusal = apiErrorOf(error)
      if (refusal !== null) return refusal.response
      logger.error({ error, url: request.url }, 'a request of the management API has failed')
      return new ApiError(500, "the request has failed: the broker's log says why").response
    }
  }
}
