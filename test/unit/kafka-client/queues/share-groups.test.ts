// Purging a share partition.

import { ConnectionError } from '@samsa/kafka-client/errors'
import { purgeSharePartition } from '@samsa/kafka-client/queues/share-groups'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it, vi } from 'vitest'
import { fakeCluster } from '../../../support/fake-cluster.ts'

it('repeats a purge that was refused, but not one whose answer is lost', async () => {
  const respond = vi
    .fn<() => object>(() => ({ errorCode: 0, responses: [{ partitions: [{ samsaPurged: 1 }] }] }))
    .mockReturnValueOnce({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, responses: [] })
    .mockImplementationOnce(() => {
      throw new ConnectionError('closed')
    })
  const cluster = fakeCluster({ responses: { alterShareGroupOffsets: respond } })
  Object.defineProperty(cluster, 'requestTimeoutMs', { value: 60_000 })
  const purged = purgeSharePartition(cluster, 'mailers', { topic: 'mails', partition: 0 })
  await expect(purged).rejects.toThrow('mails-0 may have been purged')
  expect(respond).toHaveBeenCalledTimes(2)
})
