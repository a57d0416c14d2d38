// The window of a share partition as the share coordinator stores it.

import { updateRecord } from '@samsa/broker/coordinator/share/state-records'
import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import { expect, it } from 'vitest'
import { topicId } from '../../../../support/disk/log-fixture.ts'

it('the state can be stored with 3 billion finished records after a pending one', () => {
  const waiting = { firstOffset: 0, lastOffset: 0, deliveryState: 3, deliveryCount: 1 } as const
  const deliveries = Deliveries.load({ startOffset: 0, batches: [waiting] })
  deliveries.logStartsAt(3_000_000_000)
  const write = deliveries.beginWrite()
  expect(write).toMatchObject({ startOffset: 0, batches: [{ lastOffset: 2_999_999_999 }] })
  if (write === null) return
  const key = { groupId: 'group', topicId, partition: 0 }
  updateRecord(key, { ...write, snapshotEpoch: 0, leaderEpoch: 0 })
})
