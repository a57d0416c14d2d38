// The semantics of Kafka's StandardAuthorizer, case by case, and against a plain model of them.

import {
  operations,
  patternTypes,
  permissionTypes,
  resourceTypes,
} from '@samsa/broker/access/authorization/acl'
import { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import { catalog } from '@samsa/broker/features/table'
import { guards } from '@samsa/broker/protocols/kafka/guards/table'
import { handlers } from '@samsa/broker/protocols/kafka/handlers/registry'
import type { AccessControlEntry } from '@samsa/controller/image'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

const topic = resourceTypes.TOPIC
type Part = Partial<AccessControlEntry>
let nextId = 0

function entry(part: Part): AccessControlEntry {
  return {
    id: String(nextId++),
    resourceType: topic,
    resourceName: 'orders',
    patternType: patternTypes.LITERAL,
    principal: 'User:alice',
    host: '*',
    operation: operations.READ,
    permissionType: permissionTypes.ALLOW,
    ...part,
  }
}

function authorizer(entries: readonly Part[], allowIfNoneFound = false) {
  const all = new Map(entries.map((part) => entry(part)).map((one) => [one.id, one]))
  const superUsers = new Set(['User:root'])
  return new Authorizer({
    internalTopics: catalog.internalTopics,
    entries: () => all,
    superUsers,
    allowIfNoneFound,
  })
}

const alice = { principal: 'User:alice', host: '10.0.0.1' }
const deny = { permissionType: permissionTypes.DENY }

const copies = ['__delayed_messages', '__mqtt_retained', '__mqtt_sessions']

describe('Authorizer', () => {
  it('allows and denies by subnet, also when asked for any resource', () => {
    const rules = authorizer([{ host: '10.0.0.0/8' }, { ...deny, host: '10.1.0.0/16' }])
    const callers = ['10.0.0.1', '10.1.0.1', '11.0.0.1', '::1'].map((host) => ({ ...alice, host }))
    expect(callers.filter((one) => rules.allows(one, 'READ', 'TOPIC', 'orders'))).toEqual([alice])
    expect(callers.filter((one) => rules.allowsAny(one, 'READ', 'TOPIC'))).toEqual([alice])
  })

  it('keeps copies of messages closed when topics without an ACL are open', () => {
    const reads = (name: string) => authorizer([], true).allows(alice, 'READ', 'TOPIC', name)
    expect(['mqtt', ...copies].filter(reads)).toEqual(['mqtt'])
  })

  it.each(copies)('opens %s to a user with a denial only by its own name', (name) => {
    const reads = (...parts: Part[]) => authorizer(parts).allows(alice, 'READ', 'TOPIC', name)
    const all = { resourceName: '*' }
    expect(reads(all, { ...deny, operation: operations.WRITE })).toBe(true)
    expect(reads(all, { ...deny, principal: 'User:bob' })).toBe(true)
    expect(reads(all, deny)).toBe(false)
    expect(reads(all, { ...deny, principal: 'User:*', resourceName: '/mqtt/a/#' })).toBe(false)
    expect(reads({ resourceName: name }, deny)).toBe(true)
  })

  it.each<[string, Part[], string, boolean]>([
    ['no ACL', [], '', false],
    ["another user's", [{ principal: 'User:bob' }], '', false],
    ["another address's", [{ host: '10.0.0.2' }], '', false],
    ['a denial', [deny], '', false],
    ['a right of all users', [{ principal: 'User:*' }], '', true],
    ['a right outside the prefix', [{}], 'v.', false],
    ['a shorter prefix', [{ resourceName: 'v', patternType: patternTypes.PREFIXED }], 'v.', true],
    ['a right on the cluster', [{ resourceType: resourceTypes.CLUSTER }], 'v.', true],
    ['a denial of all', [{}, { ...deny, resourceName: '*', operation: operations.ALL }], '', false],
  ])('finds whether %s allows something', (_, parts, prefix, isAllowed) => {
    expect(authorizer(parts).allowsSomething(alice, prefix)).toBe(isAllowed)
  })

  it('matches an IPv6 host that the ACL writes in another notation', () => {
    const entries = [{}, { ...deny, host: '2001:DB8:0:0:0:0:0:5' }]
    const reads = (host: string) =>
      authorizer(entries).allows({ ...alice, host }, 'READ', 'TOPIC', 'orders')
    expect([reads('2001:db8::5'), reads('2001:db8::6')]).toEqual([false, true])
  })

  it.each<[string, readonly Part[], boolean]>([
    ['nothing said', [], false],
    ['allowed by name', [{}], true],
    ['another user', [{ principal: 'User:bob' }], false],
    ['everybody', [{ principal: 'User:*' }], true],
    ['another host', [{ host: '10.0.0.2' }], false],
    ['this host', [{ host: '10.0.0.1' }], true],
    ['another topic', [{ resourceName: 'orders2' }], false],
    ['every topic', [{ resourceName: '*' }], true],
    ['a prefix', [{ resourceName: 'ord', patternType: patternTypes.PREFIXED }], true],
    ['another prefix', [{ resourceName: 'ordx', patternType: patternTypes.PREFIXED }], false],
    ['a group of the name', [{ resourceType: resourceTypes.GROUP }], false],
    ['another operation', [{ operation: operations.WRITE }], false],
    ['all operations', [{ operation: operations.ALL }], true],
    ['denied beside allowed', [{}, deny], false],
    ['all denied', [{}, { ...deny, operation: operations.ALL }], false],
    ['another operation denied', [{}, { ...deny, operation: operations.DESCRIBE }], true],
    [
      'denied by prefix',
      [{}, { ...deny, resourceName: 'o', patternType: patternTypes.PREFIXED }],
      false,
    ],
    ['denied to everybody', [{}, { ...deny, principal: 'User:*' }], false],
  ])('allows or denies READ on a topic: %s', (_, entries, allowed) => {
    expect(authorizer(entries).allows(alice, 'READ', 'TOPIC', 'orders')).toBe(allowed)
  })

  it.each(['READ', 'WRITE', 'DELETE', 'ALTER'] as const)('allowing %s implies DESCRIBE', (name) => {
    const allowed = authorizer([{ operation: operations[name] }])
    expect(allowed.allows(alice, 'DESCRIBE', 'TOPIC', 'orders')).toBe(true)
    const denied = authorizer([
      { operation: operations.DESCRIBE },
      { ...deny, operation: operations[name] },
    ])
    expect(denied.allows(alice, 'DESCRIBE', 'TOPIC', 'orders')).toBe(true)
  })

  it('allows a super user despite a DENY ACL', () => {
    const root = { principal: 'User:root', host: 'x' }
    const all = authorizer([{ ...deny, principal: 'User:*', operation: operations.ALL }])
    expect(all.allows(root, 'DELETE', 'TOPIC', 'orders')).toBe(true)
  })

  it('allows access to a resource without ACLs if allow.everyone.if.no.acl.found is set', () => {
    const open = authorizer([{ principal: 'User:bob' }], true)
    expect(open.allows(alice, 'READ', 'TOPIC', 'others')).toBe(true)
    expect(open.allows(alice, 'READ', 'TOPIC', 'orders')).toBe(false)
  })

  it('keeps a DENY in force when another ACL of the topic is removed (CVE-2024-27309)', () => {
    const kept = entry(deny)
    const gone = entry({ principal: 'User:bob' })
    const third = entry({})
    let entries = new Map([kept, gone, third].map((one) => [one.id, one]))
    const superUsers = new Set<string>()
    const one = new Authorizer({
      internalTopics: catalog.internalTopics,
      entries: () => entries,
      superUsers,
      allowIfNoneFound: true,
    })
    expect(one.allows(alice, 'READ', 'TOPIC', 'orders')).toBe(false)
    entries = new Map([kept, third].map((each) => [each.id, each]))
    expect(one.allows(alice, 'READ', 'TOPIC', 'orders')).toBe(false)
  })

  it.each<[string, readonly Part[], boolean]>([
    ['nothing', [], false],
    ['one topic', [{}], true],
    ['one topic, denied', [{}, deny], false],
    [
      'one topic, a prefix of it denied',
      [{}, { ...deny, resourceName: 'o', patternType: 4 }],
      false,
    ],
    ['a prefix, one topic denied', [{ resourceName: 'o', patternType: 4 }, deny], true],
    [
      'a prefix, a shorter one denied',
      [
        { resourceName: 'or', patternType: 4 },
        { ...deny, resourceName: 'o', patternType: 4 },
      ],
      false,
    ],
    ['every topic, one denied', [{ resourceName: '*' }, deny], true],
    ['every topic, all denied', [{ resourceName: '*' }, { ...deny, resourceName: '*' }], false],
  ])('decides whether the user may read any topic: %s', (_, entries, allowed) => {
    expect(authorizer(entries).allowsAny(alice, 'READ', 'TOPIC')).toBe(allowed)
  })

  it('agrees with a linear search through all ACLs', async () => {
    const name = fc.constantFrom('*', 'a', 'ab', 'abc', 'b')
    const part = fc.record({
      resourceName: name,
      patternType: fc.constantFrom(3, 4),
      principal: fc.constantFrom('User:alice', 'User:bob', 'User:*'),
      host: fc.constantFrom('*', '10.0.0.1', 'else'),
      operation: fc.constantFrom(2, 3, 4, 8, 10, 11),
      permissionType: fc.constantFrom(2, 3),
    })
    const asked = fc.constantFrom('READ', 'DESCRIBE', 'DESCRIBE_CONFIGS')
    await fc.assert(
      fc.property(
        fc.array(part, { maxLength: 8 }),
        name,
        asked,
        (entries, topicName, operation) => {
          const implied: Record<typeof operation, number[]> = {
            READ: [3],
            DESCRIBE: [8, 3, 4, 6, 7],
            DESCRIBE_CONFIGS: [10, 11],
          }
          const mine = entries.filter(
            (one) =>
              (one.resourceName === topicName ||
                (one.patternType === 3 && one.resourceName === '*') ||
                (one.patternType === 4 && topicName.startsWith(one.resourceName))) &&
              ['User:alice', 'User:*'].includes(one.principal) &&
              ['10.0.0.1', '*'].includes(one.host),
          )
          const denied = mine.some(
            (one) => one.permissionType === 2 && [2, operations[operation]].includes(one.operation),
          )
          const allowed = mine.some(
            (one) => one.permissionType === 3 && [2, ...implied[operation]].includes(one.operation),
          )
          const found = authorizer(entries).allows(alice, operation, 'TOPIC', topicName)
          expect(found).toBe(allowed && !denied)
        },
      ),
    )
  })
})

describe('the table of guards', () => {
  it('has a guard for each served API', () => {
    expect(handlers.map(({ api }) => api).filter((api) => guards[api] === undefined)).toEqual([])
  })
})
