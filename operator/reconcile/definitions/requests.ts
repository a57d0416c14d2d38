// The requests of the rows to a cluster, and what their failures mean for a resource.

import { path } from '@samsa/kafka-client/schema-registry/registry'
import { AdminError, type ApiRequest } from '../../cluster/admin.ts'
import { unlessAbsent } from '../../cluster/api-requests.ts'
import { bad, type Finding, unknown } from '../../status/conditions.ts'
import type { Pass } from './row.ts'

function requestsTo(api: ApiRequest['api']) {
  const call = <T>(pass: Pass, method: ApiRequest['method'], url: string, json?: object) =>
    pass.admin.request<T>({ api, method, url, json }, pass.signal)
  return {
    call,
    /** Null if it does not exist. */
    find: <T>(pass: Pass, url: string) => call<T>(pass, 'GET', url).catch(unlessAbsent),
    remove: (pass: Pass, url: string) => call(pass, 'DELETE', url).catch(unlessAbsent),
  }
}

export const management = requestsTo('management')
export const registry = requestsTo('registry')

/** A vhost that exists keeps its settings. */
export async function reconcileVhost(pass: Pass, vhost: string): Promise<void> {
  if (vhost !== '/') await management.call(pass, 'PUT', path`/api/vhosts/${vhost}`, {})
}

const reasons = new Map([
  ['INCOMPATIBLE', 'Incompatible'],
  ['UNSUPPORTED', 'NotSupported'],
])

export function findingOf(error: unknown): Finding {
  // What was there a moment ago has been deleted, or this broker is behind.
  if (error instanceof AdminError && !['UNREACHABLE', 'NOT_FOUND'].includes(error.code)) {
    return bad(reasons.get(error.code) ?? 'Refused', error.message)
  }
  return unknown('ClusterUnreachable', error instanceof Error ? error.message : String(error))
}

/** For a step after which the status must be written, whatever became of it. */
export function attempt(pass: Pass, step: Promise<Finding>): Promise<Finding> {
  return step.catch((error: unknown) => {
    if (pass.signal.aborted) throw error
    return findingOf(error)
  })
}
