// Record traces: what each group did with a record, and what fraction of records is traced.

import type { TraceEvent } from '@samsa/broker/queues/trace/event'
import { isSampled } from '@samsa/broker/queues/trace/event'
import { expect, it } from 'vitest'
import { queueBatch } from '../../../../support/queue-records.ts'
import {
  loaded,
  openSharePartitions,
  sharedTopic,
  takeFrom,
} from '../../../../support/share-partition.ts'

async function open(traceSampleRate: number) {
  const opened = await openSharePartitions({}, { isEnabled: true, traceSampleRate })
  const events: TraceEvent[] = []
  opened.sharePartitions.setTraceSink((event) => events.push(event))
  const shared = await loaded(opened.sharePartitions)
  const storyOf = (offset: number) =>
    events
      .filter((event) => event.offset === offset)
      .map(({ event, member, deliveries }) => [event, member, deliveries])
  return { ...opened, events, shared, storyOf }
}

const said = (offset: number, type: number) => [
  { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] },
]

it('traces the deliveries, acknowledgements and expiry of a record, by member', async () => {
  const { partition, shared, storyOf, time } = await open(1)
  await partition.produce(3, queueBatch([{}, {}, { headers: { 'x-ttl-ms': '5' } }]))
  await takeFrom(shared, 500, 1)
  await shared.acknowledge(1, said(0, 2))
  await shared.acknowledge(1, said(1, 3))
  time.advance(6)
  shared.release(1)
  await takeFrom(shared, 500, 2)
  await shared.acknowledge(2, said(0, 1))
  expect(storyOf(0)).toEqual([
    ['delivered', 'member-1', 1],
    ['released', 'member-1', 1],
    ['delivered', 'member-2', 2],
    ['accepted', 'member-2', 2],
  ])
  expect(storyOf(1)).toEqual([
    ['delivered', 'member-1', 1],
    ['given-up', 'member-1', 1],
  ])
  expect(storyOf(2)).toEqual([
    ['delivered', 'member-1', 1],
    ['taken-back', 'member-1', 1],
    ['expired', undefined, 1],
  ])
})

it('names no member for a record that expires while no member fetches', async () => {
  const { partition, sharePartitions, events, time } = await open(1)
  await partition.produce(1, queueBatch([{ headers: { 'x-ttl-ms': '5' } }]))
  time.advance(6)
  await sharePartitions.settle('group', sharedTopic as never, [0])
  expect(events.map(({ event, member }) => [event, member])).toEqual([['expired', undefined]])
})

it('traces the fraction of records that the topic configures', async () => {
  const { partition, shared, events } = await open(0.1)
  for (let batch = 0; batch < 10; batch++) {
    await partition.produce(100, queueBatch(Array.from({ length: 100 }, () => ({}))))
  }
  while (shared.isReady) await takeFrom(shared)
  expect(events.length).toBeGreaterThan(50)
  expect(events.length).toBeLessThan(150)
  expect(events.every(({ offset }) => isSampled(offset, 0.1))).toBe(true)
  const { partition: other, shared: silent, events: none } = await open(0)
  await other.produce(1, queueBatch([{}]))
  await takeFrom(silent)
  expect(none).toEqual([])
})
