// What the routes of the management API get and return.

import { flag } from '@samsa/base/json-shape'
import type { Controller } from '@samsa/controller/controller'
import type { MetadataImage } from '@samsa/controller/image'
import { guest } from '../../../access/security/password/log-in.ts'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import type { TopicConfig } from '../../../config/topic-configs.ts'
import type { CallerServices } from '../../../protocols/shared/rules/caller.ts'
import { Quota, type QuotaServices } from '../../../protocols/shared/rules/quota.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import type { MatchPattern } from '../../../runtime/pattern-thread/patterns.ts'
import type { Messaging } from '../messaging.ts'
import type { Actor } from '../topology/model.ts'
import type { Counts } from './counts.ts'
import { ApiError } from './errors.ts'
import { parsed } from './shapes.ts'

export interface AdminServices extends CallerServices, QuotaServices {
  readonly nodeId: number
  config(): BrokerConfig
  topicConfig(topic: string): TopicConfig
  metadata(): MetadataImage
  readonly controller: Controller
  readonly replicas: { readonly isCutOff: boolean }
  readonly matchPattern: MatchPattern
  readonly clock: Clock
  readonly timers: Timers
}

export interface Call {
  readonly services: AdminServices
  readonly messaging: Messaging
  readonly counts: Counts
  /** Its vhost is that of the path, or empty. */
  readonly actor: Actor
  readonly query: URLSearchParams
  /** Not checked yet: see `parsed`. */
  body(bytesMax?: number): unknown
}

/** Returns an Answer, or else JSON for the status 200, or nothing for 204. */
export type Handler = (call: Call, ...names: string[]) => unknown

/**
 * By method and path after /api/. Parts with a colon are the handler's `names`, except `:vhost`,
 * which must exist, and may be left out if it ends with `?`.
 */
export type Routes = Readonly<Record<string, Handler>>

export class Response {
  readonly status: number
  readonly json: unknown
  readonly location: string | undefined

  constructor(status: number, json?: unknown, location?: string) {
    this.status = status
    this.json = json
    this.location = location
  }
}

/** `remarks` say how the result differs from what was asked for. */
export function putResponse(hasExisted: boolean, remarks: readonly string[] = []): Response {
  return remarks.length > 0 ? new Response(201, { remarks }) : new Response(hasExisted ? 204 : 201)
}

/** Names the requests in the audit log and in refusals. */
export const api = 'the management API'

export function isSet({ query }: Call, name: string): boolean {
  return parsed(flag, query.get(name) ?? false, name)
}

export function inVhost(call: Call, vhost: string): Call {
  return { ...call, actor: { ...call.actor, vhost } }
}

/** That of the path, or all. */
export function vhostsOf({ actor, messaging }: Call): string[] {
  return actor.vhost === '' ? messaging.catalog.vhosts().toSorted() : [actor.vhost]
}

/** For a route that needs a right on the cluster. */
export function withClusterRight(operation: 'DESCRIBE' | 'ALTER', handler: Handler): Handler {
  return (call, ...names) => {
    call.messaging.rights.checkOnCluster(call.actor, operation, api)
    return handler(call, ...names)
  }
}

/** A request counts as a connection of its own. */
export function quotaOf({ services, actor: { principal } }: Call): Quota {
  return new Quota(services, { connection: {}, principal, clientId: null })
}

/** For a request that creates or deletes a queue, which has a partition. */
export async function asMutation(call: Call, change: () => Promise<unknown>): Promise<void> {
  const mutations = quotaOf(call).mutations()
  const refusal = mutations.refusal(1)
  if (refusal !== null) throw new ApiError(429, refusal.message ?? refusal.error)
  await change().catch((error: unknown) => {
    mutations.refund(1)
    throw error
  })
}

/** Those who can log in by a password that the cluster knows. */
export function userNames({ services }: Call): string[] {
  const image = services.metadata()
  const all = [...image.scramCredentials.values(), ...image.passwordHashes.values()]
  const builtIn = services.config().guestEnable ? [guest] : []
  return [...new Set([...all.map(({ name }) => name), ...builtIn])]
}

export function nodeName(nodeId: number): string {
  return `samsa@${nodeId}`
}

export function userOf({ principal }: { readonly principal: string }): string {
  return principal.replace(/^User:/, '')
}
