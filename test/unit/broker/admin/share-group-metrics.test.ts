// The metrics of share groups follow what members do.

import { Registry } from '@samsa/broker/admin/prometheus'
import { registerShareGroupMetrics } from '@samsa/broker/admin/share-group-metrics'
import { expect, it } from 'vitest'
import { loaded, openSharePartitions, settled, takeFrom } from '../../../support/share-partition.ts'

it('counts records by what became of them, and the writes of their state', async () => {
  const { partition, sharePartitions, deadLetters, persister, time } = await openSharePartitions({
    releaseBackoff: { isExponential: false, firstMs: 5_000, maxMs: 5_000 },
    deadLetters: { topic: 'dlq.a', copiesRecords: false, takesExpired: false, mayBeLost: false },
  })
  const registry = new Registry()
  registerShareGroupMetrics(registry, sharePartitions)
  const shared = await loaded(sharePartitions)
  deadLetters.fault = 'refused'
  await partition.produce(7)
  await takeFrom(shared)
  await shared.acknowledge(1, [
    { firstOffset: 0, lastOffset: 5, acknowledgeTypes: [1, 2, 2, 3, 3, 3] },
  ])
  await settled()
  persister.error = 'COORDINATOR_NOT_AVAILABLE'
  const failing = shared.acknowledge(1, [{ firstOffset: 6, lastOffset: 6, acknowledgeTypes: [1] }])
  time.advance(250)
  await failing
  expect((await registry.metrics()).split('\n')).toEqual(
    expect.arrayContaining([
      'samsa_share_partitions 1',
      'samsa_share_acquired_records_total 7',
      'samsa_share_acknowledged_records_total{type="reject"} 3',
      'samsa_share_in_flight_records{group="group",topic="events"} 6',
      'samsa_share_delayed_records{group="group",topic="events"} 2',
      'samsa_share_archiving_records{group="group",topic="events"} 3',
      'samsa_share_dead_letter_failures_total 1',
      'samsa_share_state_writes_total 2',
      'samsa_share_state_write_failures_total 1',
      'samsa_share_state_write_seconds_total 0.25',
    ]),
  )
})
