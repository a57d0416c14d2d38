// A request of Kafka's protocol, as the rules of all protocols take it.

import { Caller, type CallerServices } from '../../../shared/rules/caller.ts'
import { Quota, type QuotaServices } from '../../../shared/rules/quota.ts'
import type { RequestContext } from '../handler.ts'

export type Client = Pick<RequestContext, 'principal' | 'clientHost' | 'listener'>

export function callerOf(services: CallerServices, client: Client, api?: string): Caller {
  const { principal, clientHost: host, listener } = client
  return new Caller(services, { principal, host, listener }, api)
}

/** `strictSince` is the first version of the API with the error THROTTLING_QUOTA_EXCEEDED. */
export function mutationsOf(services: QuotaServices, context: RequestContext, strictSince = 0) {
  return new Quota(services, context).mutations({ isStrict: context.apiVersion >= strictSince })
}
