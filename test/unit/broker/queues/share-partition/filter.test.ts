// A group with a filter: records that do not match are finished for all members and block none.

import { parseFilter } from '@samsa/broker/config/filter/parse'
import { expect, it } from 'vitest'
import { queueBatch } from '../../../../support/queue-records.ts'
import { loaded, openSharePartitions, takeFrom } from '../../../../support/share-partition.ts'

const ttlMs = Number.POSITIVE_INFINITY
const tagged = (tag: string, ...others: object[]) => ({
  headers: Object.assign({ 'x-tag': tag }, ...others) as Record<string, string>,
})

async function open(filter: string, isEnabled = true) {
  const opened = await openSharePartitions({ filter: parseFilter(filter) }, { isEnabled, ttlMs })
  return { ...opened, shared: await loaded(opened.sharePartitions) }
}

it('a group gets only the records that match its filter', async () => {
  const { partition, persister, shared } = await open("tag = 'red' and size > 5")
  const records = [tagged('red', { size: '6' }), tagged('red'), tagged('blue', { size: '6' }), {}]
  await partition.produce(4, queueBatch(records))
  expect((await takeFrom(shared)).offsets).toEqual([0])
  const accepted = [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }]
  expect(await shared.acknowledge(1, accepted)).toBeNull()
  expect(persister.writes.at(-1)).toMatchObject({ startOffset: 4 })
})

it('a group finds one matching record after 5,000 that do not match', async () => {
  const { partition, shared } = await open("tag = 'red'")
  const others = Array.from({ length: 100 }, () => ({ value: Buffer.alloc(1000) }))
  for (let batch = 0; batch < 50; batch++) {
    await partition.produce(100, queueBatch(others))
  }
  await partition.produce(1, queueBatch([tagged('red')]))
  const offsets: number[] = []
  while (shared.isReady) offsets.push(...(await takeFrom(shared)).offsets)
  expect(offsets).toEqual([5000])
})

it('the filter is ignored on a topic that is not a queue', async () => {
  const { partition, shared } = await open("tag = 'red'", false)
  await partition.produce(2, queueBatch([{}, tagged('red')]))
  expect((await takeFrom(shared)).offsets).toEqual([0, 1])
})

it('a filter can test x-ttl-ms, and matching records still expire', async () => {
  const { partition, shared, time } = await open('x-ttl-ms >= 5000')
  const living = (ms: string) => ({ headers: { 'x-ttl-ms': ms } })
  await partition.produce(4, queueBatch([living('4000'), living('6000'), living('9000'), {}]))
  expect((await takeFrom(shared, 1)).offsets).toEqual([1])
  shared.release(1)
  time.advance(6001)
  expect((await takeFrom(shared)).offsets).toEqual([2])
})
