// Share group metrics reflect the members' fetches and acknowledgements.

import { ShareGroup } from '@samsa/broker/coordinator/group/share/share-group'
import { countedGroupsMax } from '@samsa/broker/queues/share-partition/limits'
import {
  registerShareCoordinatorMetrics,
  registerShareGroupMetrics,
} from '@samsa/broker/queues/share-partition/metrics'
import { ShareMetrics } from '@samsa/broker/queues/share-partition/share-metrics'
import { Registry } from '@samsa/broker/runtime/prometheus'
import { expect, it } from 'vitest'
import {
  loaded,
  openSharePartitions,
  settled,
  takeFrom,
} from '../../../../support/share-partition.ts'

it('counts records by delivery state, dead-letter writes and share state writes', async () => {
  const { partition, sharePartitions, deadLetters, persister, time } = await openSharePartitions({
    releaseBackoff: { isExponential: false, firstMs: 5_000, maxMs: 5_000 },
    deadLetters: {
      topic: 'dlq.a',
      copiesRecords: false,
      takesExpired: false,
      archivesOnFailure: false,
    },
  })
  const registry = new Registry()
  registerShareGroupMetrics(registry, sharePartitions, () => time.now)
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
      'samsa_share_dead_letters_total{group="group"} 0',
      'samsa_share_dead_letter_writes_total{group="group"} 1',
      'samsa_share_dead_letter_failures_total{group="group"} 1',
      'samsa_share_state_writes_total 2',
      'samsa_share_state_write_failures_total 1',
      'samsa_share_state_write_seconds_total 0.25',
      'samsa_share_state_write_seconds_max 0.25',
    ]),
  )
})

it('counts a waiting fetch once and lock timeouts by group; resets max write time', async () => {
  const { partition, sharePartitions, time } = await openSharePartitions()
  const registry = new Registry()
  registerShareGroupMetrics(registry, sharePartitions, () => time.now)
  const [a, b] = [await loaded(sharePartitions, 'a'), await loaded(sharePartitions, 'b')]
  const fetch = { wake: () => undefined }
  for (const { waiting } of [a, b]) waiting.add(fetch)
  expect(await registry.metrics()).toContain('samsa_share_waiting_fetches 1\n')
  await partition.produce(3)
  await takeFrom(a)
  sharePartitions.metrics.onWritten(2_000, true)
  time.advance(30_000)
  await settled()
  time.advance(30_000)
  expect((await registry.metrics()).split('\n')).toEqual(
    expect.arrayContaining([
      'samsa_share_waiting_fetches 0',
      'samsa_share_lock_timeouts_total{group="a"} 3',
      'samsa_share_lock_timeouts_total{group="b"} 0',
      'samsa_share_state_write_seconds_max 2',
    ]),
  )
  time.advance(60_000)
  expect(await registry.metrics()).toContain('samsa_share_state_write_seconds_max 0\n')
})

it('keeps counters only for the most recently active groups', () => {
  const metrics = new ShareMetrics()
  for (let group = 0; group < countedGroupsMax; group++) {
    metrics.of(`${group}`).deadLetters++
    metrics.of('busy').deadLetters++
  }
  expect(metrics.groups.size).toBe(countedGroupsMax)
  expect(metrics.groups.has('0')).toBe(false)
  expect(metrics.of('busy').deadLetters).toBe(countedGroupsMax)
})

it('reports rebalances per group and the pruned offset of the share state topic', async () => {
  const registry = new Registry()
  const group = Object.assign(new ShareGroup('mailers'), { groupEpoch: 4 })
  registerShareCoordinatorMetrics(registry, {
    groups: { all: () => [{ groups: () => [group] }] },
    states: { all: () => [{ pruned: { partition: 7, offset: 120 } }] },
  })
  const text = await registry.metrics()
  expect(text).toContain('samsa_share_rebalances_total{group="mailers"} 4\n')
  expect(text).toContain('samsa_share_state_pruned_offset{partition="7"} 120\n')
})
