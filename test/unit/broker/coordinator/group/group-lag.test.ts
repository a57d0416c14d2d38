// Consumer lag of groups, summed from what the leaders count after the committed offsets.

import { groupLags, registerGroupLag } from '@samsa/broker/coordinator/group/group-lag'
import { Registry } from '@samsa/broker/runtime/prometheus'
import { expect, it } from 'vitest'

const committed = (groupId: string, topic: string, offsets: readonly (number | bigint)[]) => ({
  groupId,
  topic,
  partitions: new Map(offsets.map((offset, index) => [index, { offset }])),
})
const topics = ['orders', 'mails'].map((name): [string, { name: string }] => [name, { name }])

async function lags(groups: readonly ReturnType<typeof committed>[], end = 100) {
  const asked: string[] = []
  const found = await groupLags({
    committed: () => groups,
    image: () => ({ topicsByName: new Map(topics) }),
    lags: async (
      { name }: { name: string },
      positions: { partition: number; offset: number }[],
    ) => {
      asked.push(name)
      return positions.map((one) => (one.partition === 2 ? null : Math.max(0, end - one.offset)))
    },
  } as unknown as Parameters<typeof groupLags>[0])
  return { asked, found }
}

it('sums the lag per group and topic, and asks once for each topic', async () => {
  const { asked, found } = await lags([
    committed('billing', 'orders', [90, 70n]),
    committed('reports', 'orders', [0, 0, 0]),
    committed('billing', 'mails', [100]),
  ])
  expect(asked).toEqual(['orders', 'mails'])
  expect(found).toEqual([
    // The leader of the third partition does not tell.
    { group: 'reports', topic: 'orders', records: 200 },
    { group: 'billing', topic: 'orders', records: 40 },
    { group: 'billing', topic: 'mails', records: 0 },
  ])
})

it('omits deleted topics, and takes any committed offset', async () => {
  const { found } = await lags([committed('a', 'gone', [1]), committed('a', 'orders', [2n ** 62n])])
  expect(found).toEqual([{ group: 'a', topic: 'orders', records: 0 }])
})

it('reports only the 1,000 largest lags, largest first', async () => {
  // Each offset below 1,200 once, out of order.
  const offsets = Array.from({ length: 1_200 }, (_, index) => (index * 7) % 1_200)
  const many = offsets.map((offset) => committed(`g${offset}`, 'orders', [offset]))
  const { found } = await lags(many, 1_200)
  expect(found.map(({ group, records }) => [group, records])).toEqual(
    Array.from({ length: 1_000 }, (_, offset) => [`g${offset}`, 1_200 - offset]),
  )
})

it('has no series for a group of which no partition has a known end', async () => {
  const offline = { ...committed('a', 'orders', []), partitions: new Map([[2, { offset: 0 }]]) }
  expect((await lags([offline])).found).toEqual([])
})

it('has the lag of consumer groups while the state of a share group is out of reach', async () => {
  const registry = new Registry()
  registerGroupLag(registry, {
    committed: () => [committed('billing', 'orders', [90])],
    image: () => ({ topicsByName: new Map(topics) }),
    lags: async () => [10],
    deadLetters: async () => 0,
    shared: () => [{ groupId: 'workers', topic: { name: 'mails' }, partitions: [0] }],
    shareLags: () => new Promise(() => undefined),
    timers: {
      schedule: (_: number, action: () => void) => {
        setImmediate(action)
        return { cancel: () => undefined }
      },
    },
  } as unknown as Parameters<typeof registerGroupLag>[1])
  expect(await registry.metrics()).toContain('{group="billing",topic="orders"} 10\n')
})
