// Finds the ACLs that no request can match. Clusters store any name, as Kafka does, but such an ACL
// does nothing, and a denial that does nothing leaves its user in. Pure.

import { aclHostProblem } from '@samsa/proto/acl-hosts'
import { aclFilterProblem, filterOfResource } from '@samsa/proto/mqtt/acl-filters'
import type { Acl } from './acls.ts'
import { unseenProblem } from './new-names.ts'

/** How a program's users write an ACL. */
export interface AclWords {
  prefix(acl: Pick<Acl, 'resourceType' | 'resourceName'>): string
  readonly mqtt: string
}

const plainWords: AclWords = {
  prefix: ({ resourceName }) => `write ${resourceName} as a prefix`,
  mqtt: 'begin the name with /mqtt/',
}

const every = '*'
const topicName = /^[a-zA-Z0-9._-]{1,249}$/
/** Before the names of exchanges, of queues with reserved names, and of subjects. */
const spaces = ['/exchange/', '/queue/', '/subject/']

/** Why the ACL can never match, and what to write instead; null if it can. */
export function aclProblem(acl: Acl, words: AclWords = plainWords): string | null {
  const { principal, host, resourceName } = acl
  return (
    unseenProblem('user', principal.slice(principal.indexOf(':') + 1)) ??
    unseenProblem('principal', principal) ??
    unseenProblem('host', host) ??
    unseenProblem('resource', resourceName) ??
    principalProblem(principal) ??
    aclHostProblem(host) ??
    resourceProblem(acl, words)
  )
}

function principalProblem(principal: string): string | null {
  if (!/^User:./.test(principal)) {
    return `'${principal}' is not a principal: one begins with User:, as User:alice`
  }
  if (principal === 'User:*' || !principal.endsWith(every)) return null
  return `* is no wildcard in '${principal}': name each user, or write User:* for all`
}

/** A valid level, but nearly always meant as a wildcard. */
export function starProblem(filter: string): string | null {
  if (!filter.split('/').includes(every)) return null
  return '* is no wildcard in MQTT: write + for one level, or # for the rest'
}

function resourceProblem(acl: Acl, words: AclWords): string | null {
  const { resourceType, resourceName, patternType, operation } = acl
  const isPrefixed = patternType === 'prefixed'
  if (resourceName === every && !isPrefixed) return null
  const filter = resourceType === 'topic' ? filterOfResource(resourceName) : null
  if (filter !== null) {
    const problem = starProblem(filter) ?? aclFilterProblem(filter, isPrefixed)
    if (problem !== null || ['Read', 'Write', 'All'].includes(operation)) return problem
    return 'MQTT has the operations Read (subscribe), Write (publish) and All'
  }
  const prefix = resourceName.replace(/\*+$/, '')
  const asPrefix = `for all that begin so, ${words.prefix({ resourceType, resourceName: prefix })}`
  if (resourceType !== 'topic') {
    // A group may have any name, but this one is meant as a pattern.
    if (prefix === resourceName) return null
    const fix = prefix === '' ? 'write * alone, not as a prefix' : asPrefix
    return `* is no wildcard in the name '${resourceName}': ${fix}`
  }
  if (prefix === resourceName && isTopicResource(resourceName, isPrefixed)) return null
  const start = `no topic can have the name '${resourceName}'`
  if (isTopicResource(prefix, true) && prefix !== resourceName) return `${start}: ${asPrefix}`
  const mqtt = /[/+#]/.test(resourceName) ? `; for a filter of MQTT, ${words.mqtt}` : ''
  const fix = 'write letters, digits, dots, underscores and hyphens, or * alone for every topic'
  return `${start}: ${fix}${mqtt}`
}

function isTopicResource(name: string, isPrefixed: boolean): boolean {
  if (topicName.test(name)) return true
  const inVhost = name.replace(/^_vhost\.[\w-]+\./, '')
  const begins = (space: string) => isPrefixed && inVhost !== '' && space.startsWith(inVhost)
  return spaces.some((space) => inVhost.startsWith(space) || begins(space))
}
