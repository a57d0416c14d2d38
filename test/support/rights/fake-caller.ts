// A caller whose rights a test decides, and the context of a guard.

import type { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import { catalog } from '@samsa/broker/features/table'
import { Caller } from '@samsa/broker/protocols/shared/rules/caller'
import { emptyImage } from '@samsa/controller/image/draft'

export const noAudit = { record() {}, isEnabledFor: () => false }

export function callerWho(may: (operation: string, type: string, name: string) => boolean): Caller {
  const allows = (_: unknown, ...right: [string, string, string]) => may(...right)
  const authorizer = { allows, allowsAny: () => false, allowedBits: () => 0 }
  const services = { authorizer: () => authorizer as unknown as Authorizer, audit: noAudit }
  return new Caller(services, { principal: 'User:ada', host: '', listener: '' })
}

/** Each right is such as `READ TOPIC orders`. */
export function callerWith(...rights: readonly string[]): Caller {
  return callerWho((...right) => rights.includes(right.join(' ')))
}

export function guardContext(apiVersion: number, image = emptyImage) {
  return { apiVersion, image, autoCreateTopicsEnable: true, internalTopics: catalog.internalTopics }
}
