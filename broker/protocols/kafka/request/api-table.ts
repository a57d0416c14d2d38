// The served APIs by key: used by the dispatcher, and for the response of ApiVersions.

import { type ApiName, advertisedVersions, apis } from '@samsa/proto/kafka/apis'
import type { Message } from '@samsa/proto/wire/message'
import type { ConfigCatalog } from '../../../config/catalog.ts'
import type { Caller } from '../../shared/rules/caller.ts'
import { carrierApis } from '../admin/operation.ts'
import type { Change } from '../audit/change.ts'
import { changes } from '../audit/changes.ts'
import type { GuardContext } from '../guards/guard.ts'
import { guards } from '../guards/table.ts'
import type { Completion, Handler } from '../handlers/handler.ts'
import type { AdvertisedApi } from '../services.ts'

/** One line of the handlers' registry. */
export interface Registration<N extends ApiName = ApiName> {
  readonly api: N
  readonly handle: Handler<N>
  readonly complete?: Completion<N> | undefined
}

/** A served API as the dispatcher uses it, with the types of its messages erased. */
export interface ServedApi {
  readonly key: number
  readonly name: string
  readonly request: Message<unknown, never>
  readonly response: Message<unknown, never>
  readonly handle: (request: unknown, ...rest: HandlerRest) => unknown
  /**
   * Fills in what a request leaves out, such as the partitions of a fetch session; null if nothing.
   */
  readonly complete: ((request: unknown, ...rest: HandlerRest) => Promise<unknown>) | null
  /** Null for an API without a guard: refused when an authorizer is configured. */
  readonly guard: AnyGuard | null
  /** Lists the changes of a request for the audit log; null for an API that changes nothing. */
  readonly changes:
    | ((request: unknown, response: unknown, catalog: ConfigCatalog) => readonly Change[])
    | null
  /** Whether its tagged fields may hold admin operations. */
  readonly isCarrier: boolean
}

type AnyGuard = (
  request: unknown,
  caller: Caller,
  context: GuardContext,
) =>
  | { readonly response: unknown }
  | { readonly request: unknown; readonly complete?: (response: unknown) => unknown }

type HandlerRest = Parameters<Handler<ApiName>> extends [unknown, ...infer Rest] ? Rest : never

export function register<N extends ApiName>(
  api: N,
  handle: Handler<N>,
  complete?: Completion<N>,
): Registration {
  return { api, handle, complete }
}

export function apiTable(registrations: readonly Registration[]): ReadonlyMap<number, ServedApi> {
  const table = new Map<number, ServedApi>()
  for (const { api, handle, complete = null } of registrations) {
    const { key, name, request, response } = apis[api]
    const guard = guards[api] ?? null
    const isCarrier = carrierApis.some((carrier) => carrier === api)
    const own = { handle, complete, guard, changes: changes[api] ?? null, isCarrier }
    const served = { key, name, request, response, ...own }
    table.set(key, served as unknown as ServedApi)
  }
  return table
}

/** The response of ApiVersions: served APIs by key, with the ranges of proto/kafka/apis.ts. */
export function advertised(registrations: readonly Registration[]): AdvertisedApi[] {
  return registrations
    .map(({ api }) => {
      const { min, max } = advertisedVersions(api)
      return { apiKey: apis[api].key, minVersion: min, maxVersion: max }
    })
    .sort((a, b) => a.apiKey - b.apiKey)
}
