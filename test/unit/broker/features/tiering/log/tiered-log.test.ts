// Reads and producers at the seam of the two tiers.

import { expect, it } from 'vitest'
import { fetchFrom } from '../../../../../support/tiering/contents.ts'
import {
  inTransaction,
  keptLocally,
  range,
  scene,
  tiered,
} from '../../../../../support/tiering/scene.ts'

it(
  'skips nothing when local retention overtakes a read that passes aborted records',
  scene(keptLocally, async (s) => {
    for (const sequence of range(0, 5)) await s.produce(1, inTransaction(7, sequence))
    await s.produce(10)
    await s.end(7, 'abort')
    await s.commit()
    await s.settle()
    const { log, disk } = s.leader
    disk.beforeResponse = () => {
      disk.beforeResponse = () => undefined
      s.metadata.configure({ 'local.retention.bytes': 500 })
      return s.world.until('two segments are gone', () => log.logStartOffset === 10)
    }
    expect(await s.offsets()).toEqual(range(5, 15))
  }),
)

it(
  'guesses no epoch, and resets no reader, for uploads that it has not heard of',
  scene(tiered, async (s) => {
    await s.produce(4)
    await s.settle()
    await s.elect(1)
    await s.produce(4)
    await s.commit()
    const follower = s.broker(2)
    follower.isStale = true
    await s.settle()
    await s.follow(2)
    expect(follower.log.tiered?.epochForOffset(5)).toBe(-1)
    await expect(fetchFrom(follower.log, 5)).rejects.toMatchObject({
      kafkaError: 'KAFKA_STORAGE_ERROR',
    })
  }),
)

it.each([1, 500])('knows its producers after a power loss, with %i local bytes', (bytes) =>
  scene({ ...keptLocally, 'local.retention.bytes': bytes }, async (s) => {
    await s.produce(1, { producerId: 5, producerEpoch: 0, baseSequence: 0 })
    await s.produce(11)
    await s.settle()
    expect(s.leader.log.logStartOffset).toBeGreaterThan(0)
    await s.restart(1, 'all unsynced', () => s.metadata.elect(1))
    expect(s.leader.log.lastBatchOf(5)?.baseOffset).toBe(0)
  })(),
)

it(
  'gets its producers again if a power loss has ended it below its start',
  scene(tiered, async (s) => {
    await s.produce(1, { producerId: 5, producerEpoch: 0, baseSequence: 0 })
    await s.broker(2).log.flush()
    await s.produce(1)
    await s.settle()
    await s.follow(2)
    await s.restart(2, 'all unsynced')
    await s.follow(2)
    expect(s.broker(2).log.lastBatchOf(5)?.baseOffset).toBe(0)
  }),
)

it(
  'gives a new replica the producers while their snapshot is still being written',
  scene(tiered, async (s) => {
    await s.produce(1, { producerId: 5, producerEpoch: 0, baseSequence: 0 })
    await s.restart(2, 'wipe')
    s.leader.disk.onOperation = ({ path }) =>
      path.includes('.snapshot') ? { kind: 'wait', until: s.world.sleep(100) } : undefined
    await s.world.until('the segment has left', () => s.leader.log.logStartOffset === 1)
    await s.follow(2)
    expect(s.broker(2).log.lastBatchOf(5)?.baseOffset).toBe(0)
  }),
)
