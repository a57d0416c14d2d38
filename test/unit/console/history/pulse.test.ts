// Which brokers the console takes for silent, and when it waits for one.

import { Pulse } from '@samsa/console/history/pulse'
import { TimeoutError } from '@samsa/kafka-client/errors'
import { expect, it, vi } from 'vitest'
import { fakeCluster } from '../../../support/fake-cluster.ts'

it('notices a listed broker that falls silent, waits for it once, and notices its return', async () => {
  const toBroker = vi.fn(async (): Promise<unknown> => ({}))
  const onChange = vi.fn()
  const pulse = new Pulse(Object.assign(fakeCluster({}), { toBroker }), onChange)
  expect(await pulse.silentBrokers()).toEqual(new Set())
  toBroker.mockRejectedValueOnce(new TimeoutError('silent'))
  expect(await pulse.silentBrokers()).toEqual(new Set([1]))
  const late = Promise.withResolvers<unknown>()
  toBroker.mockReturnValueOnce(late.promise)
  expect(await pulse.silentBrokers()).toEqual(new Set([1]))
  expect(onChange).toHaveBeenCalledOnce()
  late.resolve({})
  await expect.poll(() => pulse.silentBrokers()).toEqual(new Set())
  expect(onChange).toHaveBeenCalledTimes(2)
})
