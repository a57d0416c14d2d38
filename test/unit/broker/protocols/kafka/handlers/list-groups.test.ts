// A broker that is elected, and has not opened the log yet, does not claim to have nothing.

import { setImmediate as nextIteration } from 'node:timers/promises'
import { listGroups } from '@samsa/broker/protocols/kafka/handlers/list-groups'
import { listTransactions } from '@samsa/broker/protocols/kafka/handlers/list-transactions'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { describe, expect, it, vi } from 'vitest'

describe.each([
  ['__consumer_offsets', listGroups],
  ['__transaction_state', listTransactions],
])('the list of what is in %s', (name, handler) => {
  async function call() {
    const [opening, failing] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const leads = [opening.promise, failing.promise, new Promise(() => {})]
    const partitions = [1, 1, 2].map((leader, index) => ({ leader, index }))
    const list = vi.fn(() => 'COORDINATOR_LOAD_IN_PROGRESS')
    const deadlines = new Set<() => void>()
    const schedule = (_: number, action: () => void) => {
      deadlines.add(action)
      return { cancel: () => deadlines.delete(action) }
    }
    const services = {
      nodeId: 1,
      metadata: () => ({ topicsByName: new Map([[name, { id: 'id', partitions }]]) }),
      replicas: { find: (_: string, index: number) => ({ lead: () => leads[index] }) },
      groups: { listGroups: list },
      transactions: { list },
      timers: { schedule },
    }
    const response = handler({} as never, services as never, {} as never)
    await nextIteration()
    return { response, opening, failing, list, deadlines }
  }

  it('is made only once its leaderships have begun or failed', async () => {
    const { response, opening, failing, list, deadlines } = await call()
    expect(list).not.toHaveBeenCalled()
    opening.resolve()
    failing.reject(new Error('the log cannot be opened'))
    await response
    expect(list).toHaveBeenCalledOnce()
    expect(deadlines.size).toBe(0)
  })

  it('is refused as loading while a log takes long to open', async () => {
    const { response, list, deadlines } = await call()
    expect(deadlines.size).toBe(1)
    for (const pass of deadlines) pass()
    expect(await response).toMatchObject({ errorCode: errorCodes.COORDINATOR_LOAD_IN_PROGRESS })
    expect(list).not.toHaveBeenCalled()
  })
})
