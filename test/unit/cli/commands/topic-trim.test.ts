// Which records `samsa topic trim` would delete; the deletion is irreversible.

import { trimsTo } from '@samsa/cli/commands/topic-trim'
import { latestTimestamp } from '@samsa/kafka-client/records/offsets'
import { parseTarget } from '@samsa/kafka-client/records/target'
import { expect, it } from 'vitest'
import { fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'

interface ListOffsets {
  readonly topics: readonly {
    readonly name: string
    readonly partitions: readonly { readonly partitionIndex: number; readonly timestamp: number }[]
  }[]
}

/** Partition 0 has the offsets 10 to 99, partition 1 has 10 to 49. */
const cluster = fakeCluster({
  topics: [fakeTopic('orders', 2)],
  responses: {
    listOffsets: ({ topics }: ListOffsets) => ({
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, timestamp }) => {
          const end = partitionIndex === 0 ? 100 : 50
          return { partitionIndex, errorCode: 0, offset: timestamp === latestTimestamp ? end : 10 }
        }),
      })),
    }),
  },
})
const partitions = [0, 1].map((partition) => ({ topic: 'orders', partition }))
const trims = async (before: string) => {
  const found = await trimsTo(cluster, parseTarget('--before', before), partitions)
  return found.map(({ to }) => to)
}

it('resolves absolute and relative offsets, and "end", for each partition', async () => {
  expect(await trims('50')).toEqual([50, 50])
  expect(await trims('5')).toEqual([10, 10])
  expect(await trims('-20')).toEqual([80, 30])
  expect(await trims('end')).toEqual([100, 50])
})

it.each(['51', '1767225600'])('deletes nothing if offset %s is past the log end', (before) =>
  expect(trims(before)).rejects.toThrow(/nothing was deleted: partition orders-[01] ends at/),
)

it('keeps a record that arrives while the time is looked up', async () => {
  let end = 100
  const growing = fakeCluster({
    topics: [fakeTopic('orders')],
    responses: {
      listOffsets: ({ topics }: ListOffsets) => {
        const timestamp = topics[0]?.partitions[0]?.timestamp ?? 0
        const offset = timestamp === latestTimestamp ? end : timestamp < 0 ? 10 : -1
        // No record is as new as the timestamp, but one is appended right after this lookup.
        if (timestamp >= 0) end++
        const found = { partitionIndex: 0, errorCode: 0, offset }
        return { topics: [{ name: 'orders', partitions: [found] }] }
      },
    },
  })
  const target = parseTarget('--before', '-7d')
  expect(await trimsTo(growing, target, partitions.slice(0, 1))).toMatchObject([{ to: 100 }])
})
