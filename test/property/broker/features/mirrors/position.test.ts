// A mirror's share group, compared offset by offset with the source's.

import type { StateBatch } from '@samsa/broker/coordinator/share/persister'
import { encodePosition } from '@samsa/broker/coordinator/share/position'
import {
  loweredTo,
  nextPosition,
  type Position,
  positionOf,
} from '@samsa/broker/features/mirrors/position'
import { addShareStates } from '@samsa/broker/protocols/kafka/handlers/describe-share-group-offsets'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { offsetsOfGroups } from '@samsa/kafka-client/groups/group-offsets'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

type Asked = { groupId: string; topics: [{ partitions: number[] }] | null }

const place = { topic: 'jobs', partition: 0 }
const fates = [
  null,
  { deliveryState: 0, deliveryCount: 1, dueMs: 5_000, interruptions: 1 },
  { deliveryState: 2, deliveryCount: 2 },
  { deliveryState: 3, deliveryCount: 2, reason: 1 },
] as const
const size = 16
const positions = fc
  .tuple(fc.nat(6), fc.array(fc.constantFrom(...fates), { maxLength: 10 }), fc.nat(size))
  .map(([startOffset, each, deliveryMark]) => {
    const batches = each.flatMap((fate, at) =>
      fate ? { ...fate, firstOffset: startOffset + at, lastOffset: startOffset + at } : [],
    )
    const state = encodePosition({ startOffset, batches, deliveryMark })
    return positionOf({ ...place, offset: startOffset, state })
  })

function byOffset({ offset: start, progress }: Position) {
  return Array.from({ length: size }, (_, offset) => {
    const batch = progress?.batches.find((b) => b.firstOffset <= offset && offset <= b.lastOffset)
    if (offset < start) return { deliveryState: 2, deliveryCount: Infinity }
    return batch ? { ...batch, firstOffset: offset, lastOffset: offset } : null
  })
}

it("gets the source's state below the mirror's end, and none from there on", async () => {
  await fc.assert(
    fc.property(positions, positions, fc.nat(size), (here, source, end) => {
      const wanted = loweredTo(source, end)
      const next = nextPosition(here, wanted, { mayGoBack: true }) ?? here
      expect(byOffset(next)).toEqual(byOffset(source).map((one, at) => (at < end ? one : null)))
      expect(next.progress?.deliveryMark).toBe(source.progress?.deliveryMark)
      expect(nextPosition(next, wanted, { mayGoBack: true })).toBeNull()
    }),
  )
})

it('keeps what either cluster has finished, while the source rests', async () => {
  await fc.assert(
    fc.property(positions, positions, (here, source) => {
      const next = nextPosition(here, source, { mayGoBack: false }) ?? here
      const finished = (one: Position) => byOffset(one).map((at) => (at?.deliveryState ?? 0) > 0)
      expect(finished(next)).toEqual(finished(here).map((is, at) => is || finished(source)[at]))
      expect(nextPosition(next, source, { mayGoBack: false })).toBeNull()
    }),
  )
})

it('gets states that do not fit into one response by further requests', async () => {
  const batches = Array.from({ length: 20_000 }, (_, at): StateBatch => {
    return { firstOffset: 2 * at, lastOffset: 2 * at, deliveryState: 2, deliveryCount: 1 }
  })
  const all = Array.from({ length: 24 }, (_, index) => index)
  const persister = { read: async () => ({ startOffset: 0, batches }) }
  let requests = 0
  const toBroker = async (_: number, __: string, { groups: [asked] }: { groups: [Asked] }) => {
    requests++
    const partitions = (asked.topics?.[0].partitions ?? all).map((partitionIndex: number) => {
      return { partitionIndex, startOffset: 0, leaderEpoch: 0, errorCode: 0 }
    })
    const groups = [
      { ...asked, errorCode: 0, topics: [{ topicName: 'jobs', topicId: 'id', partitions }] },
    ]
    await addShareStates(groups, persister as never)
    return { response: { groups } }
  }
  const group = { groupId: 'workers', type: 'share', coordinator: 1 } as never
  const cluster = { toBroker } as unknown as Cluster
  const found = await offsetsOfGroups(cluster, [group], { withStates: true })
  const { length } = encodePosition({ startOffset: 0, batches })
  expect(found.get('workers')?.map(({ offset, state }) => [offset, state?.length])).toEqual(
    all.map(() => [0, length]),
  )
  expect(requests).toBeGreaterThan(1)
})
