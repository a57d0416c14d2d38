// Record reads for browsers that have disconnected.

import type { IncomingMessage } from 'node:http'
import { routes } from '@samsa/console/routes'
import { expect, it, vi } from 'vitest'
import { callOf } from '../../../support/console/call.ts'
import { fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'

it.each([
  ['/api/topics/:topic/records', ''],
  ['/api/topics/:topic/record', 'partition=0&offset=5'],
])('%s fetches no records after the browser has disconnected', async (path, query) => {
  const fetch = vi.fn()
  const listOffsets = () => ({
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0, offset: 9 }] }],
  })
  const call = callOf({
    request: { socket: { destroyed: true } } as IncomingMessage,
    cluster: fakeCluster({ topics: [fakeTopic('orders')], responses: { fetch, listOffsets } }),
    names: { topic: 'orders' },
    query: new URLSearchParams(query),
  })
  const route = routes.find((one) => one.method === 'GET' && one.path === path)
  await expect(route?.handle(call)).rejects.toThrow('the browser has gone')
  expect(fetch).not.toHaveBeenCalled()
})
