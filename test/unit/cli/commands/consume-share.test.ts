// `samsa consume --share` keeps the locks of the records that it holds.

import { PassThrough } from 'node:stream'
import { ShareSource } from '@samsa/cli/commands/consume-share'
import { ShareConsumer } from '@samsa/kafka-client/queues/share-consumer'
import { afterEach, expect, it, vi } from 'vitest'
import { fakeCluster } from '../../../support/fake-cluster.ts'

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

it.each([1_000, 4_000, 30_000])('renews locks of %i ms in time, until it ends', async (lockMs) => {
  vi.useFakeTimers()
  const known = vi.spyOn(ShareConsumer.prototype, 'lockMs', 'get').mockReturnValue(0)
  const renew = vi.spyOn(ShareConsumer.prototype, 'renew').mockResolvedValue()
  const stream = new PassThrough()
  const { signal } = new AbortController()
  const io = { stdin: stream, stdout: stream, stderr: stream, signal, stderrIsTerminal: false }
  const options = { groupId: 'workers', topics: ['jobs'], io, print: () => undefined }
  const source = new ShareSource(fakeCluster({}), { ...options, ack: 'ask' })
  // The first fetch response tells the duration.
  known.mockReturnValue(lockMs)
  for (let round = 0; round < 5; round++) {
    vi.advanceTimersByTime(lockMs / 2)
    expect(renew).toHaveBeenCalled()
    renew.mockClear()
  }
  await source.close()
  vi.advanceTimersByTime(lockMs)
  expect(renew).not.toHaveBeenCalled()
})
