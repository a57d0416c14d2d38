// Checks the names in new ACLs, users and quotas. Clusters accept any name, but an entry for a name
// that no client can have does nothing, and an ineffective denial gives everyone access. Existing
// entries can be listed and removed by any name.

import { isIP } from 'node:net'
import type { Acl } from '@samsa/kafka-client/access/acls'
import { refuseUnseen, refuseUnseenInAcl } from '@samsa/kafka-client/access/new-names'
import { aclFilterProblem, filterOfResource } from '@samsa/proto/mqtt/acl-filters'
import { UsageError } from '../errors.ts'

const topicName = /^[a-zA-Z0-9._-]+$/
const every = '*'

export function checkAcl(acl: Acl): void {
  refuseUnseenInAcl(acl)
  const { principal, host, ...resource } = acl
  if (!/^User:./.test(principal)) {
    throw new UsageError(
      `--principal '${principal}' is not a principal: one begins with User:, as User:alice`,
    )
  }
  if (host !== every) checkAddress('host', host)
  if (resource.resourceType !== 'topic') return
  const filter = filterOfResource(resource.resourceName)
  if (filter === null) checkTopic(resource)
  else checkFilter(filter, resource)
}

/** A valid level, but nearly always meant as a wildcard. */
export function refuseStar(filter: string): void {
  if (!filter.split('/').includes(every)) return
  throw new UsageError('* is no wildcard in MQTT: write + for one level, or # for the rest')
}

function checkFilter(filter: string, acl: Pick<Acl, 'patternType' | 'operation'>): void {
  refuseStar(filter)
  const problem = aclFilterProblem(filter, acl.patternType === 'prefixed')
  if (problem !== null) throw new UsageError(problem)
  if (['Read', 'Write', 'All'].includes(acl.operation)) return
  throw new UsageError('MQTT has the operations Read (subscribe), Write (publish) and All')
}

function checkTopic({ resourceName, patternType }: Pick<Acl, 'resourceName' | 'patternType'>) {
  if (topicName.test(resourceName)) return
  if (resourceName === every && patternType === 'literal') return
  // The exchanges of RabbitMQ's clients, and their queues with reserved names.
  if (/^(_vhost\.[\w-]+\.)?\/(exchange|queue)\/[^*]*$/.test(resourceName)) return
  if (/^\/subject\/[^*]*$/.test(resourceName)) return
  const prefix = resourceName.replace(/\*$/, '')
  const fix = topicName.test(prefix)
    ? `for all that begin so, write --topic ${prefix} --prefixed`
    : 'write letters, digits, dots, underscores and hyphens, or * alone for every topic'
  const mqtt = /[/+#]/.test(resourceName) ? '; for a filter of MQTT, use --mqtt' : ''
  throw new UsageError(`no topic can have the name '${resourceName}': ${fix}${mqtt}`)
}

/** Clients are matched by IP address; host names are not resolved. */
export function checkAddress(option: string, address: string): void {
  if (isIP(address) !== 0) return
  throw new UsageError(`--${option} '${address}' is not an IP address, such as 10.0.0.1`)
}

export function checkUser(name: string): void {
  refuseUnseen('user', name)
  if (!/^User:/i.test(name)) return
  const plain = name.slice('User:'.length)
  throw new UsageError(`a user is named without the User: of its principal: write '${plain}'`)
}
