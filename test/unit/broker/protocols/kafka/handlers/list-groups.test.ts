// A broker that is elected, and has not opened the log yet, does not claim to have nothing.

import { setImmediate as nextIteration } from 'node:timers/promises'
import { listGroups } from '@samsa/broker/protocols/kafka/handlers/list-groups'
import { listTransactions } from '@samsa/broker/protocols/kafka/handlers/list-transactions'
import { expect, it, vi } from 'vitest'

it.each([
  ['__consumer_offsets', listGroups],
  ['__transaction_state', listTransactions],
])('lists what is in %s only once its leaderships have begun or failed', async (name, handler) => {
  const [opening, failing] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const leads = [opening.promise, failing.promise, new Promise(() => {})]
  const partitions = [1, 1, 2].map((leader, index) => ({ leader, index }))
  const list = vi.fn(() => 'COORDINATOR_LOAD_IN_PROGRESS')
  const services = {
    nodeId: 1,
    metadata: () => ({ topicsByName: new Map([[name, { id: 'id', partitions }]]) }),
    replicas: { find: (_: string, index: number) => ({ lead: () => leads[index] }) },
    groups: { listGroups: list },
    transactions: { list },
  }
  const answer = handler({} as never, services as never, {} as never)
  await nextIteration()
  expect(list).not.toHaveBeenCalled()
  opening.resolve()
  failing.reject(new Error('the log cannot be opened'))
  await answer
  expect(list).toHaveBeenCalledOnce()
})
