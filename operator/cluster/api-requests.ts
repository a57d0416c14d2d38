// Requests to the management API and to the schema registry. Brokers take both by Kafka's protocol,
// so they need no listener, and go with the operator's own log-in.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { IncompatibleError } from '@samsa/kafka-client/errors'
import { callManagement, ManagementError } from '@samsa/kafka-client/queues/queues'
import { RegistryError, SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { AdminError, type ApiRequest } from './admin.ts'

const codes = new Map([
  [404, 'NOT_FOUND'],
  [409, 'INCOMPATIBLE'],
])

export async function callApi<T>(cluster: Cluster, request: ApiRequest): Promise<T> {
  const { api, method, url, json } = request
  try {
    return await (api === 'management'
      ? callManagement<T>(cluster, method, url, json)
      : new SchemaRegistry(cluster).call<T>(method, url, 'this', json))
  } catch (cause) {
    if (cause instanceof IncompatibleError) {
      // The client's advice is for users of the command.
      const message = cause.message.replace(/: name one by .*/, ': upgrade the cluster')
      throw new AdminError('UNSUPPORTED', message, { cause })
    }
    if (!(cause instanceof ManagementError || cause instanceof RegistryError)) throw cause
    const code = cause.status >= 500 ? 'UNREACHABLE' : (codes.get(cause.status) ?? 'REFUSED')
    throw new AdminError(code, cause.message, { cause })
  }
}

/** For `catch`. */
export function unlessAbsent(error: unknown): null {
  if (error instanceof AdminError && error.code === 'NOT_FOUND') return null
  throw error
}
