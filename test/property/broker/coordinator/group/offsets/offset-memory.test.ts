// Random commits, transactions, removals and failed writes under a small limit of memory: the count
// stays within the limit and its reserve, and returns to zero when everything has expired.

import { zeroUuid } from '@samsa/proto/wire/types'
import { array, assert, constantFrom, nat, property, record } from 'fast-check'
import { expect, it } from 'vitest'
import {
  offsetBytes,
  topicBytes,
} from '../../../../../../broker/coordinator/group/offsets/offset-sizes.ts'
import { GroupDriver } from '../../../../../support/group-driver.ts'

const bytesMax = 20_000
const producerIds = [0, 1, 2]

interface Place {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  readonly producerId: number
  readonly metadata: string
}

const offsetOf = ({ topic, partition }: Place) => ({ [`${topic}-${partition}`]: 1 })

const moves: readonly ((driver: GroupDriver, place: Place) => unknown)[] = [
  (driver, at) => driver.commit('a', offsetOf(at), { groupId: at.groupId, metadata: at.metadata }),
  (driver, at) => driver.commitInTransaction(at.producerId, offsetOf(at), at),
  (driver, at) => driver.endTransaction(at.producerId, at.partition > 0),
  (driver, at) => driver.deleteOffsets(Object.keys(offsetOf(at)), at.groupId),
  (driver, at) => driver.deleteGroup(at.groupId),
  (driver, at) => driver.deleteTopics([{ name: at.topic, id: zeroUuid }]),
  (driver) => driver.advance(1_000),
  (driver, at) => {
    driver.holdWrites = at.partition === 0
  },
  (driver, at) =>
    driver.held.length > 0 && driver.endWrite(at.partition === 0 ? 'NOT_ENOUGH_REPLICAS' : null),
]

const move = record({
  // Commits are the most frequent; otherwise the limit would rarely be reached.
  play: constantFrom(...moves, ...moves.slice(0, 2), ...moves.slice(0, 2), ...moves.slice(-1)),
  groupId: constantFrom('g', 'h', 'long'.repeat(200)),
  topic: constantFrom('t', 'other'),
  partition: nat({ max: 2 }),
  producerId: constantFrom(...producerIds),
  metadata: constantFrom('', 'abc', 'x'.repeat(1_000)),
})

function checkSums({ shard }: GroupDriver): void {
  for (const offsets of shard.state.offsets.values()) {
    let bytes = 0
    for (const [topic, partitions] of offsets.topics()) {
      bytes += topicBytes(topic)
      for (const value of partitions.values()) bytes += offsetBytes(value)
    }
    expect(offsets.committedBytes).toBe(bytes)
  }
}

it('keeps offset memory bounded, and frees all of it once the offsets expire', async () => {
  await assert(
    property(array(move, { maxLength: 100, size: 'max' }), (played) => {
      const driver = new GroupDriver()
      driver.limitOffsets(bytesMax)
      for (const { play, ...place } of played) {
        play(driver, place)
        checkSums(driver)
        // Pending writes that replace an offset are counted but never refused, so they may exceed
        // the limit.
        if (driver.held.length > 0) continue
        expect(driver.offsetMemory.count()).toBeLessThanOrEqual(1.25 * bytesMax)
      }
      driver.holdWrites = false
      while (driver.held.length > 0) driver.endWrite()
      for (const producerId of producerIds) driver.endTransaction(producerId, producerId > 0)
      driver.advance(driver.config.offsetsRetentionMs)
      driver.expireOffsets()
      expect(driver.offsetMemory.count()).toBe(0)
    }),
    { numRuns: 200 },
  )
})
