// Mosquitto's ACL file as ACLs. What cannot be said exactly never allows more: a permission is left
// out, and a denial is made wider. Pure.

import type { Acl, AclOperation } from '@samsa/kafka-client/access/acls'
import { aclFilterProblem, mqttResourcePrefix } from '@samsa/proto/mqtt/acl-filters'
import { UsageError } from '../errors.ts'
import type { Line } from './files.ts'

export interface Converted {
  readonly acls: Acl[]
  /** Lines that are left out, or mean something else here. */
  readonly remarks: { readonly where: string; readonly isLeftOut: boolean; readonly text: string }[]
}

export const anonymous = 'User:ANONYMOUS'
export const everyone = 'User:*'
const operations = new Map<string, AclOperation>([
  ['read', 'Read'],
  ['write', 'Write'],
  ['readwrite', 'All'],
  ['deny', 'All'],
])

export function allNamesFor(principal: string): Acl {
  return aclOf(principal, 'readwrite', '#')
}

function aclOf(principal: string, access: string, filter: string): Acl {
  return {
    resourceType: 'topic',
    resourceName: mqttResourcePrefix + filter,
    patternType: 'literal',
    principal,
    host: '*',
    operation: operations.get(access) ?? 'All',
    permission: access === 'deny' ? 'deny' : 'allow',
  }
}

export function usersIn(lines: readonly Line[]): string[] {
  return lines.filter(({ key }) => key === 'user').map(({ value }) => value)
}

/**
 * `users` are all who are imported. Others get only the denials that limit patterns, which apply to
 * every user.
 */
export function convertAcls(
  lines: readonly Line[],
  users: ReadonlySet<string>,
  { isIdTheUser = false } = {},
): Converted {
  const converted: Converted = { acls: [], remarks: [] }
  const hasPatterns = lines.some(({ key }) => key === 'pattern')
  let user: string | null = null
  for (const { key, value, where } of lines) {
    if (key === 'user' && value !== '') {
      user = value
      continue
    }
    const [, access = 'readwrite', written = value] = /^(\S+)\s+(.+)$/s.exec(value) ?? []
    if ((key !== 'topic' && key !== 'pattern') || !operations.has(access) || written === '') {
      throw new UsageError(`${where} is no line of an ACL file: user, topic or pattern`)
    }
    // Here a client chooses its id, and could take that of another user.
    const filter = key === 'pattern' && isIdTheUser ? written.replaceAll('%c', '%u') : written
    const add = (principal: string, request: string, unclear: RegExp) =>
      addAcl(converted, { principal, access, filter: request, where }, unclear)
    if (key === 'topic') {
      // Here they would stand for the user and the client id.
      if (user === null) add(anonymous, filter, /%[uc]/)
      else if (users.has(user) || (hasPatterns && access === 'deny' && isOwnName(user))) {
        add(`User:${user}`, filter, /%[uc]/)
      }
    } else if (access !== 'deny' && /[^/]%u|%u[^/]/.test(filter)) {
      // As in Mosquitto, a name with a wildcard must not widen the pattern.
      for (const name of [...users].filter((one) => !/[+#]|%[uc]/.test(one))) {
        add(`User:${name}`, filter.split('%u').join(name), /.%c|%c./s)
      }
    } else add(everyone, filter, /.%[uc]|%[uc]./s)
  }
  return converted
}

function isOwnName(user: string): boolean {
  return ![everyone, anonymous].includes(`User:${user}`)
}

interface AclRequest {
  readonly principal: string
  readonly access: string
  readonly filter: string
  readonly where: string
}

function addAcl({ acls, remarks }: Converted, request: AclRequest, unclear: RegExp): void {
  const { principal, access, where } = request
  const filter = request.filter
    .split('/')
    .map((level) => (unclear.test(level) ? '+' : level))
    .join('/')
  const isWider = filter !== request.filter
  const why = '%u and %c must be whole levels, and only patterns can have them'
  const problem = isWider && access !== 'deny' ? why : aclFilterProblem(filter, false)
  // Unlike Mosquitto's, our # also covers $SYS.
  if (problem === null) acls.push(aclOf(principal, access, filter === '#' ? '+/#' : filter))
  if ((problem === null && !isWider) || remarks.at(-1)?.where === where) return
  remarks.push({
    where,
    isLeftOut: problem !== null,
    text: problem ?? `it denies ${filter}: ${why}`,
  })
}
