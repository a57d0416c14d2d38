// The pages of several brokers make one list.

import { pageItemsMax } from '@samsa/broker/features/mqtt/admin/page'
import { merged, ownPage } from '@samsa/broker/features/mqtt/admin/session-list'
import type { SessionInfo } from '@samsa/proto/kafka/mqtt-admin'
import { expect, it } from 'vitest'

it('has each session once and in order, however they are spread', async () => {
  const ids = Array.from({ length: 5 * pageItemsMax }, (_, at) => `c${(at * 7919) % 10_007}`)
  const views = ids.map((clientId) => {
    return { clientId, principal: 'User:ann', describe: () => ({ clientId }) as SessionInfo }
  })
  const brokers = [views.splice(0, 3), views.splice(0, pageItemsMax + 1), [], views]
  const listed: string[] = []
  for (let after: string | null = ''; after !== null;) {
    const query: { about: string; after: string } = { about: 'ann', after }
    const page = merged(await Promise.all(brokers.map((own) => ownPage(own, query))))
    expect(page.items.length).toBeLessThan(2 * pageItemsMax)
    listed.push(...page.items.map(({ clientId }) => clientId))
    after = page.next
  }
  expect(listed).toEqual(ids.toSorted())
})
