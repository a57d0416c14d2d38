// The channels of a vhost, among users.

import { channelsWithoutRightsMax } from '@samsa/broker/features/rabbitmq/session/limits'
import { VhostCounts } from '@samsa/broker/features/rabbitmq/session/vhost-counts'
import { expect, it } from 'vitest'

it('leaves channels to others, and gives few to a user without rights', () => {
  const counts = new VhostCounts('channels', 1000, {
    hasAny: (one) => one.principal !== 'User:eve',
  })
  const actor = (name: string) => ({
    principal: `User:${name}`,
    host: '',
    listener: '',
    vhost: '/',
  })
  const fill = (name: string, refusal: string) => {
    const before = counts.total
    expect(() => {
      for (let count = 0; count < 2000; count++) counts.add(actor(name))
    }).toThrow(refusal)
    return counts.total - before
  }
  expect(fill('eve', 'needs an ACL')).toBe(channelsWithoutRightsMax)
  while (counts.total > 0) counts.remove(actor('eve'))
  expect([fill('ann', 'limit of (1000)'), fill('bob', 'limit of (1000)')]).toEqual([1000, 200])
})
