// Which ACLs can never match.

import { aclProblem } from '@samsa/kafka-client/access/acl-problems'
import type { Acl } from '@samsa/kafka-client/access/acls'
import { expect, it } from 'vitest'

const acl: Acl = {
  resourceType: 'topic',
  resourceName: 'sales',
  patternType: 'literal',
  principal: 'User:ann',
  host: '*',
  operation: 'Read',
  permission: 'deny',
}

it.each<[Partial<Acl>, string]>([
  [{ resourceName: 'sal*' }, 'write sal as a prefix'],
  [{ resourceName: 'sal*', patternType: 'prefixed' }, 'write sal as a prefix'],
  [{ resourceName: '/subject/sal*' }, 'write /subject/sal as a prefix'],
  [{ resourceName: 'a,b' }, 'write letters'],
  [{ resourceName: 'a'.repeat(250) }, 'no topic can have'],
  [{ resourceName: '/sub' }, 'no topic can have'],
  [{ resourceName: 'lamps/#' }, 'begin the name with /mqtt/'],
  [{ resourceName: '/mqtt/lamps/*' }, 'write + for one level'],
  [{ resourceName: '/mqtt/#', operation: 'Describe' }, 'MQTT has the operations'],
  [{ resourceName: 'sales ' }, 'a space at an end'],
  [{ resourceType: 'group', resourceName: 'bill*' }, 'write bill as a prefix'],
  [{ resourceType: 'group', resourceName: '*', patternType: 'prefixed' }, 'write * alone'],
  [{ principal: 'user:ann' }, 'begins with User:'],
  [{ principal: 'User:svc-*' }, 'name each user'],
  [{ host: 'example.org' }, 'not an IP address'],
])('finds that %j never matches', (fields, fix) => {
  expect(aclProblem({ ...acl, ...fields })).toContain(fix)
})

it.each<Partial<Acl>>([
  { resourceName: '*', principal: 'User:*' },
  { resourceName: '_vhost.shop./exchange/a b' },
  { resourceName: '/sub', patternType: 'prefixed' },
  { resourceName: '/mqtt/devices/%u/#' },
  { resourceType: 'group', resourceName: 'any name: *!' },
  { principal: 'User:CN=*.example.org,O=Us' },
  { host: '2001:db8::/32' },
])('accepts %j', (fields) => {
  expect(aclProblem({ ...acl, ...fields })).toBeNull()
})
