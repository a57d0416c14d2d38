// "Can billing read orders?", as Kafka's authorizer decides it.

import { responseOf, rightsOn } from '@samsa/console/access/rights'
import type { Acl } from '@samsa/kafka-client/access/acls'
import { describe, expect, it } from 'vitest'

const acl = (of: Partial<Acl>): Acl => ({
  principal: 'User:billing',
  host: '*',
  permission: 'allow',
  operation: 'Read',
  resourceType: 'topic',
  resourceName: 'orders',
  patternType: 'literal',
  ...of,
})
const call = (
  acls: readonly Acl[],
  operation: Acl['operation'] = 'Read',
  resourceName = 'orders',
) => responseOf(acls, { principal: 'User:billing', operation, resourceType: 'topic', resourceName })

describe('the access check', () => {
  it('allows by a literal, prefixed or wildcard ACL', () => {
    for (const one of [
      acl({}),
      acl({ patternType: 'prefixed', resourceName: 'ord' }),
      acl({ resourceName: '*' }),
      acl({ principal: 'User:*' }),
      acl({ operation: 'All' }),
    ]) {
      expect(call([one])).toMatchObject({ isAllowed: true, because: one })
    }
  })

  it('denies by a deny ACL, whatever else allows access', () => {
    const denial = acl({ permission: 'deny', patternType: 'prefixed', resourceName: 'o' })
    expect(call([acl({}), denial])).toMatchObject({ isAllowed: false, because: denial })
  })

  it('denies other principals, operations, resource names and resource types', () => {
    expect(call([acl({ principal: 'User:shop' })]).isAllowed).toBe(false)
    expect(call([acl({})], 'Write').isAllowed).toBe(false)
    expect(call([acl({})], 'Read', 'orders-eu').isAllowed).toBe(false)
    expect(call([acl({ resourceType: 'group' })]).isAllowed).toBe(false)
    expect(call([]).reason).toContain('super users')
  })

  it('lets Read imply Describe, but not the reverse', () => {
    expect(call([acl({})], 'Describe')).toMatchObject({
      isAllowed: true,
      reason: 'The Read permission implies it.',
    })
    expect(call([acl({ operation: 'Describe' })]).isAllowed).toBe(false)
  })

  it('knows which subnets include which', () => {
    const [wide, narrow] = [{ host: '10.0.0.0/8' }, { host: '10.1.0.0/16' }]
    expect(call([acl(narrow), acl({ ...wide, permission: 'deny' })]).isAllowed).toBe(false)
    expect(call([acl(wide), acl({ ...narrow, permission: 'deny' })]).reason).toBe(
      'An ACL allows it, but only from 10.0.0.0/8, and not from 10.1.0.0/16.',
    )
    expect(call([acl({ host: 'localhost' })]).isAllowed).toBe(false)
  })

  it('names the host if an ACL applies to one host only', () => {
    expect(call([acl({ host: '10.0.0.1' })]).reason).toContain('only from 10.0.0.1')
    const denial = acl({ permission: 'deny', host: '10.0.0.1' })
    expect(call([denial, acl({})])).toMatchObject({
      isAllowed: true,
      reason: 'An ACL allows it, but not from 10.0.0.1.',
    })
    expect(call([denial, acl({ host: '10.0.0.1' })]).isAllowed).toBe(false)
  })
})

it('lists the allowed operations of each principal on a topic', () => {
  const acls = [
    acl({}),
    acl({ principal: 'User:shop', operation: 'Write', patternType: 'prefixed', resourceName: 'o' }),
    acl({ principal: 'User:gone', permission: 'deny' }),
    acl({ principal: 'User:other', resourceName: 'payments' }),
  ]
  expect(rightsOn(acls, 'orders')).toEqual([
    { principal: 'User:billing', operations: ['Read', 'Describe'] },
    { principal: 'User:shop', operations: ['Write', 'Describe'] },
  ])
})

it("the work spent on ACLs of other topics does not grow with a topic's users", () => {
  const looksAt = (users: number) => {
    let looks = 0
    const other = {
      ...acl({}),
      get resourceName() {
        looks++
        return 'bills'
      },
    }
    const own = Array.from({ length: users }, (_, n) => acl({ principal: `User:${n}` }))
    expect(rightsOn([other, ...own], 'orders')).toHaveLength(users)
    return looks
  }
  expect(looksAt(50)).toBe(looksAt(1))
})
