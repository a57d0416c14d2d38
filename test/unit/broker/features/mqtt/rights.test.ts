// Rights by filter, and how they combine with those on Kafka's topics.

import { operations, patternTypes, permissionTypes } from '@samsa/broker/access/authorization/acl'
import { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import { Rights } from '@samsa/broker/features/mqtt/rights'
import { catalog } from '@samsa/broker/features/table'
import { isValidFilter, matches } from '@samsa/proto/mqtt/names'
import { expect, it } from 'vitest'

const ann = { principal: 'User:ann', host: '::1', listener: 'MQTT', clientId: 'lamp' }

/** `ann ALLOW READ name [host]`; a name that ends with ... is a prefix. */
function entryOf(line: string) {
  const [user, permission, operation, name = '', host = '*'] = line.split(' ')
  return {
    id: line,
    principal: `User:${user}`,
    host,
    permissionType: permissionTypes[permission as 'ALLOW'],
    operation: operations[operation as 'READ'],
    resourceType: 2,
    resourceName: name.replace('...', ''),
    patternType: name.endsWith('...') ? patternTypes.PREFIXED : patternTypes.LITERAL,
  }
}

function rightsOf(lines: readonly string[], allowIfNoneFound = false): Rights {
  const entries = new Map(lines.map((line) => [line, entryOf(line)]))
  const superUsers = new Set(['User:root'])
  const authorizer = new Authorizer({
    internalTopics: catalog.internalTopics,
    entries: () => entries,
    superUsers,
    allowIfNoneFound,
  })
  return new Rights({
    authorizer: () => authorizer,
    config: () => ({ superUsers, allowEveryoneIfNoAclFound: allowIfNoneFound }),
    metadata: () => ({ accessControlEntries: entries }),
    audit: { isEnabledFor: () => false, record() {} },
  })
}

it.each([
  [[], false, true],
  [['* ALLOW WRITE /mqtt/d/%u/%c'], true, true],
  [['* ALLOW WRITE /mqtt/d/%c/%u'], false, false],
  [['ann ALLOW READ /mqtt/#'], false, false],
  [['bob ALLOW ALL /mqtt/d/#'], false, false],
  [['bob ALLOW ALL /mqtt/e/#'], false, true],
  [['bob ALLOW ALL fleet'], false, false],
  [['ann ALLOW ALL /mqtt/# 10.0.0.2'], false, false],
  [['ann ALLOW ALL /mqtt/# 0:0:0:0:0:0:0:1'], true, true],
  [['ann ALLOW ALL /mqtt/# ::/64'], true, true],
  [['ann ALLOW ALL /mqtt/#', 'ann DENY ALL fleet ::/64'], false, false],
  [['ann ALLOW ALL /mqtt/#', 'ann DENY ALL fleet 0.0.0.0/0'], true, true],
  [['ann ALLOW WRITE fl...'], true, true],
  [['ann ALLOW ALL /...'], false, true],
  [['ann ALLOW ALL *', '* DENY WRITE /mqtt/d/+/lamp'], false, false],
  [['ann ALLOW ALL /mqtt/#', 'ann DENY ALL fleet'], false, false],
  [['* ALLOW ALL /mqtt/#', 'ann DENY ALL *'], false, false],
  [['ann ALLOW ALL *', 'ann DENY ALL /mqtt/d#'], false, false],
])('%j allows a publish: %s; if what has no ACL is open: %s', (lines, ...expected) => {
  const may = (isOpen: boolean) => rightsOf(lines, isOpen).mayPublish(ann, 'd/ann/lamp', 'fleet')
  expect([may(false), may(true)]).toEqual(expected)
  expect(rightsOf(lines).mayPublish({ ...ann, principal: 'User:root' }, 'd', 'fleet')).toBe(true)
})

it('takes a client id for one plain level, and gives anonymous clients no user name', () => {
  const rights = rightsOf(['* ALLOW READ /mqtt/c/%c/#', '* ALLOW READ /mqtt/u/%u'])
  for (const clientId of ['#', '+', 'a/b', 'ab', '']) {
    expect(rights.mayReceive({ ...ann, clientId }, 'c/a/b', 'mqtt'), clientId).toBe(false)
  }
  expect(rights.mayReceive({ ...ann, principal: 'User:ANONYMOUS' }, 'u/ANONYMOUS', 'mqtt')).toBe(
    false,
  )
})

it('accepts a filter exactly if a name under it may be received', () => {
  const paths = (levels: string[], depth: number): string[] =>
    depth === 0
      ? []
      : levels.flatMap((one) => [one, ...paths(levels, depth - 1).map((rest) => `${one}/${rest}`)])
  const names = paths(['a', 'ab', ''], 3)
    .map((path) => `r/${path}`)
    .concat('r')
  const filters = paths(['a', '', '+', '#'], 2)
    .map((path) => `r/${path}`)
    .filter(isValidFilter)
  for (const given of filters) {
    const allowing = rightsOf([`ann ALLOW READ /mqtt/${given}`])
    const denying = rightsOf(['ann ALLOW READ *', `ann DENY READ /mqtt/${given}`])
    for (const rights of [allowing, denying]) {
      const readable = names.filter((name) => matches(given, name) === (rights === allowing))
      expect(names.filter((name) => rights.mayReceive(ann, name, 'mqtt'))).toEqual(readable)
      const useful = filters.filter((filter) => readable.some((name) => matches(filter, name)))
      expect(filters.filter((filter) => rights.maySubscribe(ann, filter, ['mqtt']))).toEqual(useful)
    }
  }
})

it("hides a record that has its topic's name from those who are denied its key", () => {
  const rights = rightsOf(['* ALLOW READ /mqtt/plant', '* DENY READ /mqtt/secret/#'])
  const may = (key: string, principal = ann.principal) =>
    rights.mayReceive({ ...ann, principal }, 'plant', 'plant', key)
  expect([may('other'), may('secret/pin'), may('secret/pin', 'User:root')]).toEqual([
    true,
    false,
    true,
  ])
})
