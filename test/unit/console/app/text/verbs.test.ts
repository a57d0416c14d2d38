// The links from a topic's rights to the access check for each right.

import { rightsOn } from '@samsa/console/access/rights'
import { verbOf, verbs } from '@samsa/console/app/text/verbs'
import { expect, it } from 'vitest'

it('each right listed for a topic links to the check of the same operation', () => {
  const on = { resourceType: 'topic', resourceName: 'orders', patternType: 'literal' } as const
  const [rights] = rightsOn(
    [{ ...on, principal: 'User:ann', host: '*', permission: 'allow', operation: 'All' }],
    'orders',
  )
  const listed = rights?.operations ?? []
  expect(listed).toContain('AlterConfigs')
  expect(listed.map((one) => verbs.get(verbOf(one) ?? ''))).toEqual(listed)
})
