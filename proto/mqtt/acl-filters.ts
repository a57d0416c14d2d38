// MQTT's filters as resources of ACLs: topics with names that no topic can have.

import { isValidFilter, sharedOf } from './names.ts'

/** Stored in ACLs, so it must not change. */
export const mqttResourcePrefix = '/mqtt/'
export const userLevel = '%u'
export const clientIdLevel = '%c'

/** Null for any other topic resource. */
export function filterOfResource(name: string): string | null {
  return name.startsWith(mqttResourcePrefix) ? name.slice(mqttResourcePrefix.length) : null
}

/** Why an ACL with this filter would not do what it seems to; null if it does. */
export function aclFilterProblem(filter: string, isPrefixed: boolean): string | null {
  if (isPrefixed) return 'an MQTT filter cannot be a prefix: end it with /# instead'
  if (!isValidFilter(filter)) {
    return `'${filter}' is not an MQTT filter: + and # are whole levels, and # is the last`
  }
  if (sharedOf(filter) !== null) return 'write the filter without $share and the share name'
  if (/[^/]%[uc]|%[uc][^/]/.test(filter)) return '%u and %c are whole levels, as in devices/%u/#'
  return null
}
