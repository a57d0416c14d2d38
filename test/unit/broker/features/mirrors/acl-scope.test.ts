// The ACLs that a mirror brings open what it has copied as at the source, and nothing else.

import { operations, resourceTypes } from '@samsa/broker/access/authorization/acl'
import { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import { aclsInScope } from '@samsa/broker/features/mirrors/acl-scope'
import { resourcesOf } from '@samsa/broker/features/rabbitmq/topology/names'
import { catalog } from '@samsa/broker/features/table'
import type { MetadataImage } from '@samsa/controller/image'
import type { AclBinding } from '@samsa/controller/requests'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const { internalTopics } = catalog

/** As `bob allow READ TOPIC a*`, where a star makes a prefix. */
function aclOf(text: string): AclBinding {
  const [user, permission, operation, type, name = ''] = text.split(' ')
  const isPrefix = /.\*$/.test(name)
  return {
    principal: `User:${user}`,
    host: '*',
    permissionType: permission === 'deny' ? 2 : 3,
    operation: operations[operation as 'READ'],
    resourceType: resourceTypes[type as 'TOPIC'],
    resourceName: isPrefix ? name.slice(0, -1) : name,
    patternType: isPrefix ? 4 : 3,
  }
}

const byId = (acls: readonly AclBinding[]) =>
  new Map(acls.map((acl, id) => [`${id}`, { ...acl, id: `${id}` }]))

function brought(
  acls: readonly AclBinding[],
  { pattern = '.*', mirrored = ['orders'], own = [] as string[], present = [] as AclBinding[] },
) {
  const queue = (name: string, mirrorId: string) =>
    [name, { type: 'queue', vhost: '/', name, mirrorId }] as const
  const image = {
    topicsByName: new Map([...mirrored, ...own].map((name) => [name, {}])),
    mirrorTopics: new Map(mirrored.map((name) => [name, { mirror: 'east' }])),
    mirrors: new Map([['east', { id: 'id' }]]),
    definitions: new Map([
      ...mirrored.filter((name) => name === 'jobs').map((name) => queue(name, 'id')),
      ...own.filter((name) => name === 'tasks').map((name) => queue(name, '')),
    ]),
    accessControlEntries: byId(present),
  } as unknown as MetadataImage
  const mirror = { name: 'east', pattern }
  return aclsInScope(acls, { mirror, image, internalTopics, resourcesOf }).acls
}

function readable(acls: readonly AclBinding[], names: readonly string[]): string[] {
  const entries = byId(acls)
  const options = { internalTopics, superUsers: new Set<string>(), allowIfNoneFound: false }
  const authorizer = new Authorizer({ ...options, entries: () => entries })
  const bob = { principal: 'User:bob', host: '' }
  return names.filter((name) => authorizer.allows(bob, 'READ', 'TOPIC', name))
}

it("opens the mirrored topics as at the source, and none of the target's own", async () => {
  const name = fc.string({ unit: fc.constantFrom('a', 'b'), minLength: 1, maxLength: 3 })
  const resource = fc.oneof(
    fc.constant('*'),
    name,
    name.map((one) => `${one}*`),
  )
  const acl = fc
    .tuple(fc.constantFrom('bob', '*'), fc.constantFrom('allow', 'allow', 'deny'), resource)
    .map(([user, permission, one]) => aclOf(`${user} ${permission} READ TOPIC ${one}`))
  const topics = fc.uniqueArray(name, { minLength: 6 })
  const property = fc.property(fc.array(acl), topics, fc.boolean(), (acls, all, isWhole) => {
    const [mirrored, own, later] = [all.slice(0, 2), all.slice(2, 4), all.slice(4)]
    const here = brought(acls, { pattern: isWhole ? '.*' : 'a.*', mirrored, own })
    expect(readable(here, mirrored)).toEqual(readable(acls, mirrored))
    expect(readable(here, isWhole ? own : [...own, ...later])).toEqual([])
    expect(readable(acls, later)).toEqual(expect.arrayContaining(readable(here, later)))
  })
  await fc.assert(property)
})

const [some, shared] = [{ pattern: 'orders' }, { own: ['payroll'] }]
const alter = 'bob allow ALTER CLUSTER kafka-cluster'
const filter = 'bob allow READ TOPIC /mqtt/a/#'

it.each([
  [alter, {}, true],
  [alter, shared, false],
  [alter, { ...shared, present: [aclOf(alter)] }, true],
  [alter, { ...some, present: [aclOf(alter)] }, false],
  ['bob allow CREATE_TOKENS USER admin', shared, false],
  ['bob allow IDEMPOTENT_WRITE CLUSTER kafka-cluster', shared, true],
  ['bob allow READ TOPIC *', { own: ['__consumer_offsets'] }, true],
  ['bob allow READ GROUP *', shared, true],
  ['bob allow READ GROUP *', some, false],
  [filter, shared, true],
  [filter, { own: ['mqtt'] }, false],
  [filter, some, false],
  [filter, { ...some, mirrored: ['mqtt'] }, true],
  ['bob deny READ TOPIC /mqtt/a/#', some, true],
  ['bob allow READ TOPIC /subject/a*', { own: ['_schemas'] }, false],
  ['bob allow READ TOPIC /queue/*', { own: ['tasks'] }, false],
  ['bob allow READ TOPIC *', { ...some, mirrored: ['__mqtt_retained'] }, false],
])('brings `%s` into %j: %s', (text, target, isBrought) => {
  expect(brought([aclOf(text)], target)).toEqual(isBrought ? [aclOf(text)] : [])
})

it('gives the users of a mirrored queue that queue, and their groups', () => {
  const acls = ['bob allow READ TOPIC /queue/*', 'bob allow READ GROUP /queue/*'].map(aclOf)
  expect(brought(acls, { pattern: 'jobs', mirrored: ['jobs'], own: ['tasks'] })).toEqual([
    aclOf('bob allow READ TOPIC /queue/jobs'),
    acls[1],
  ])
})
