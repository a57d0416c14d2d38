// Leaders, ISRs and eligible replicas when brokers are fenced, return, restart, stop or lose disks.

import { beginControlledShutdown, fenceBroker, registerBroker } from '@samsa/controller/cluster'
import type { MetadataImage } from '@samsa/controller/image'
import type { NewRecord } from '@samsa/controller/records/record'
import { alterPartition } from '@samsa/controller/replication/alter-partition'
import { describe, expect, it } from 'vitest'
import {
  applied,
  directoryOf,
  imageWith,
  registration,
} from '../../../support/controller/controllers.ts'
import {
  context,
  epochOf,
  fence,
  partition,
  restart,
  restartCleanly,
  shutDown,
  topicId,
  unfence,
  unregister,
  withPartition,
  withPartitions,
} from '../../../support/controller/partitions.ts'

describe('a leader that is fenced', () => {
  it('is replaced by the next in-sync replica', () => {
    const image = fence(withPartition({ replicas: [1, 2, 3], isr: [1, 3, 2] }), 1)
    expect(partition(image)).toMatchObject({
      leader: 2,
      isr: [3, 2],
      leaderEpoch: 6,
      partitionEpoch: 10,
    })
  })

  it('leaves the partition leaderless when the rest of the ISR is fenced too', () => {
    const image = fence(fence(withPartition({ replicas: [1, 2] }), 2), 1)
    expect(partition(image)).toMatchObject({ leader: -1, isr: [1], leaderEpoch: 6 })
    // Broker 2 is not in the ISR: it may lack records, so it cannot help.
    expect(partition(unfence(image, 2))).toMatchObject({ leader: -1, isr: [1] })
    expect(partition(unfence(image, 1))).toMatchObject({ leader: 1, isr: [1], leaderEpoch: 7 })
  })

  it('does not affect a partition of which it has no replica', () => {
    const image = withPartition({ replicas: [2, 3] })
    expect(partition(fence(image, 1))).toEqual(partition(image))
  })

  it('is not fenced twice', () => {
    const image = fence(withPartition({ replicas: [1] }), 1)
    expect(fenceBroker(image, { brokerId: 1, epoch: epochOf(image, 1) }, context).records).toEqual(
      [],
    )
  })
})

describe('a follower that is fenced', () => {
  it('leaves the ISR, and the leader and its epoch stay', () => {
    const image = fence(withPartition({ replicas: [1, 2, 3] }), 2)
    expect(partition(image)).toMatchObject({
      leader: 1,
      isr: [1, 3],
      leaderEpoch: 5,
      partitionEpoch: 10,
    })
  })
})

describe('a partition with an empty ISR', () => {
  it('is led by an eligible leader replica when it comes back (KIP-966)', () => {
    const image = fence(
      withPartition({ replicas: [1, 2], isr: [], leader: -1, elr: [2] }, { elr: true }),
      2,
    )
    expect(partition(unfence(image, 2))).toMatchObject({ leader: 2, isr: [2] })
  })
})

describe('a broker that restarts', () => {
  it('as the last ISR member leads in a new epoch if it registers unfenced', () => {
    const image = restart(withPartition({ replicas: [1] }), 1, { fenced: false })
    expect(partition(image)).toMatchObject({ leader: 1, isr: [1], leaderEpoch: 7 })
  })

  it('as the last ISR member leads again once it is unfenced', () => {
    const image = restart(withPartition({ replicas: [1] }), 1)
    expect(partition(image)).toMatchObject({ leader: -1, isr: [1], leaderEpoch: 6 })
    expect(partition(unfence(image, 1))).toMatchObject({ leader: 1, isr: [1], leaderEpoch: 7 })
  })

  it('loses leadership and leaves the ISR if other replicas are in sync', () => {
    for (const fenced of [true, false]) {
      const image = restart(withPartition({ replicas: [1, 2, 3] }), 1, { fenced })
      expect(partition(image)).toMatchObject({ leader: 2, isr: [2, 3], leaderEpoch: 6 })
    }
  })

  it('changes no partition if it only amends its registration (same incarnation)', () => {
    const image = withPartition({ replicas: [1] })
    const { incarnationId } = image.brokers.get(1) ?? { incarnationId: '' }
    const decision = registerBroker(
      image,
      registration({ brokerId: 1, incarnationId, rack: 'east' }),
      context,
    )
    expect(decision.records).toHaveLength(1)
    expect(decision.response.epoch).toBe(epochOf(image, 1))
    expect(applied(image, decision.records).brokers.get(1)?.rack).toBe('east')
  })
})

const elr = { elr: true }

describe('eligible leader replicas', () => {
  it('are the replicas that leave an ISR below min.insync.replicas', () => {
    const world = { ...elr, minInsync: 2 }
    const two = fence(withPartition({ replicas: [1, 2, 3] }, world), 3)
    expect(partition(two)).toMatchObject({ isr: [1, 2], elr: [] })
    const one = fence(two, 2)
    expect(partition(one)).toMatchObject({ leader: 1, isr: [1], elr: [2], lastKnownElr: [] })
    const none = fence(one, 1)
    expect(partition(none)).toMatchObject({ leader: -1, isr: [], elr: [2, 1], lastKnownElr: [1] })
  })

  it('use a min.insync.replicas capped at the replication factor', () => {
    const image = withPartition({ replicas: [1] }, { ...elr, minInsync: 3 })
    expect(partition(image).elr).toEqual([])
    expect(partition(fence(image, 1))).toMatchObject({ isr: [], elr: [1], lastKnownElr: [1] })
  })

  it('are elected without recovery, whichever is unfenced first', () => {
    const sketch = { replicas: [1, 2], isr: [], leader: -1, elr: [2, 1], lastKnownElr: [1] }
    const image = fence(fence(withPartition(sketch, { ...elr, minInsync: 2 }), 1), 2)
    expect(partition(unfence(image, 2))).toMatchObject({
      leader: 2,
      isr: [2],
      elr: [1],
      lastKnownElr: [],
      recovering: false,
    })
  })

  it('stay eligible after a clean stop, and not after an unclean one', () => {
    const sketch = { replicas: [1, 2], isr: [1], elr: [2] }
    const image = withPartition(sketch, { ...elr, minInsync: 2 })
    expect(partition(restartCleanly(image, 2)).elr).toEqual([2])
    expect(partition(restart(image, 2)).elr).toEqual([])
    // A stale epoch says nothing about how the most recent process ended.
    const stale = { previousBrokerEpoch: epochOf(image, 2) - 1 }
    expect(partition(restart(image, 2, stale)).elr).toEqual([])
  })

  it('take over when the last ISR member restarts after an unclean shutdown', () => {
    const sketch = { replicas: [1, 2, 3], isr: [1], elr: [2] }
    const image = withPartition(sketch, { ...elr, minInsync: 2 })
    expect(partition(restart(image, 1))).toMatchObject({ leader: 2, isr: [2], elr: [] })
  })

  it('fall back to the last known leader, in recovery, after unclean shutdowns', () => {
    const image = restart(fence(withPartition({ replicas: [1, 2] }, elr), 2), 1)
    expect(partition(image)).toMatchObject({ leader: -1, isr: [], elr: [], lastKnownElr: [1] })
    expect(partition(unfence(image, 2)).leader).toBe(-1)
    expect(partition(unfence(image, 1))).toMatchObject({
      leader: 1,
      isr: [1],
      lastKnownElr: [],
      recovering: true,
    })
  })
})

describe('an unclean election', () => {
  it('happens if the topic allows it, and the new leader is in recovery', () => {
    const image = withPartition({ replicas: [1, 2, 3], isr: [1] }, { unclean: true })
    expect(partition(fence(image, 1))).toMatchObject({
      leader: 2,
      isr: [2],
      recovering: true,
      leaderEpoch: 6,
    })
  })

  it('does not happen if the topic does not allow it', () => {
    const image = fence(withPartition({ replicas: [1, 2, 3], isr: [1] }), 1)
    expect(partition(image)).toMatchObject({ leader: -1, isr: [1], recovering: false })
  })

  it('happens as soon as a replica is unfenced', () => {
    const all = withPartition({ replicas: [1, 2], isr: [1] }, { unclean: true })
    const image = fence(fence(all, 2), 1)
    expect(partition(image).leader).toBe(-1)
    expect(partition(unfence(image, 2))).toMatchObject({ leader: 2, isr: [2], recovering: true })
  })
})

describe('a controlled shutdown', () => {
  const stop = (image: MetadataImage, brokerId: number) =>
    beginControlledShutdown(image, { brokerId, epoch: epochOf(image, brokerId) }, context)

  it('completes by moving leaderships and leaving every ISR', () => {
    const image = withPartitions([{ replicas: [1, 2] }, { replicas: [2, 1] }])
    const { records, response } = stop(image, 1)
    expect(response).toEqual({ remainingLeaders: 0 })
    const after = applied(image, records)
    expect(after.brokers.get(1)?.inControlledShutdown).toBe(true)
    expect(partition(after)).toMatchObject({ leader: 2, isr: [2], leaderEpoch: 6 })
    expect(partition(after, 1)).toMatchObject({ leader: 2, isr: [2], leaderEpoch: 5 })
    expect(stop(after, 1).records).toEqual([])
  })

  it('waits for a replica that is alive and may catch up', () => {
    const image = withPartition({ replicas: [1, 2], isr: [1] }, { unclean: true })
    const first = stop(image, 1)
    expect(first.response).toEqual({ remainingLeaders: 1 })
    const during = applied(image, first.records)
    expect(partition(during)).toMatchObject({ leader: 1, isr: [1], recovering: false })
    const { leaderEpoch, partitionEpoch } = partition(during)
    const newIsr = [1, 2].map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
    const caughtUp = { topicId, partitionIndex: 0, leaderEpoch, partitionEpoch, newIsr }
    const { records } = alterPartition(
      during,
      { brokerId: 1, brokerEpoch: 1, partitions: [{ ...caughtUp, recovering: false }] },
      context,
    )
    const second = stop(applied(during, records), 1)
    expect(second.response).toEqual({ remainingLeaders: 0 })
    expect(partition(applied(applied(during, records), second.records)).leader).toBe(2)
  })

  it('does not wait if no other replica could lead', () => {
    const alone = withPartition({ replicas: [1] })
    expect(stop(alone, 1).response).toEqual({ remainingLeaders: 0 })
    const dead = fence(withPartition({ replicas: [1, 2] }), 2)
    expect(stop(dead, 1).response).toEqual({ remainingLeaders: 0 })
    // The broker stays the leader until it exits.
    expect(partition(applied(alone, stop(alone, 1).records)).leader).toBe(1)
  })

  it('is cleared when the broker restarts', () => {
    const image = restartCleanly(shutDown(withPartition({ replicas: [1] }, elr), 1), 1)
    expect(image.brokers.get(1)?.inControlledShutdown).toBe(false)
    expect(partition(unfence(image, 1))).toMatchObject({ leader: 1, recovering: false })
  })
})

describe('a broker that is removed', () => {
  it('loses its leaderships and leaves every ISR', () => {
    const image = unregister(withPartition({ replicas: [1, 2, 3] }), 1)
    expect(image.brokers.has(1)).toBe(false)
    expect(partition(image)).toMatchObject({ leader: 2, isr: [2, 3], replicas: [1, 2, 3] })
  })
})

describe('log directories', () => {
  const disks = ['disk-a', 'disk-b'].map((name) => name.padEnd(22, 'A')) as [string, string]
  const [one, other] = disks
  const onTwoDisks = () => {
    const image = restart(
      withPartitions([
        { replicas: [1, 2], directories: [one, directoryOf(2)] },
        { replicas: [1, 2], directories: [other, directoryOf(2)] },
      ]),
      1,
      { logDirs: disks, fenced: false },
    )
    return applied(image, [
      { type: 'partitionChange', topicId, partitionId: 0, isr: [1, 2], leader: 1 },
      { type: 'partitionChange', topicId, partitionId: 1, isr: [1, 2], leader: 1 },
    ])
  }
  /** The same process registers again with its remaining log directories. */
  const left = (image: MetadataImage, logDirs: string[]) => {
    const incarnationId = image.brokers.get(1)?.incarnationId ?? ''
    return restart(image, 1, { incarnationId, logDirs })
  }

  it('that fail cost their replicas leadership and ISR membership', () => {
    const image = onTwoDisks()
    const after = left(image, [other])
    expect(after.brokers.get(1)?.logDirs).toEqual([other])
    expect(partition(after, 0)).toMatchObject({ leader: 2, isr: [2] })
    expect(partition(after, 1)).toMatchObject({ leader: 1, isr: [1, 2] })
  })

  it('that are offline keep their replicas from being elected', () => {
    const image = applied(onTwoDisks(), [
      { type: 'partitionChange', topicId, partitionId: 0, isr: [1] },
    ])
    const broken = left(image, [other])
    expect(partition(broken)).toMatchObject({ leader: -1, isr: [1] })
    const again = restart(broken, 1, { logDirs: [other, directoryOf(9)], fenced: false })
    expect(partition(again).leader).toBe(-1)
    const repaired = restart(broken, 1, { logDirs: disks, fenced: false })
    expect(partition(repaired).leader).toBe(1)
  })

  it('that are back online let their replicas lead again', () => {
    const image = applied(onTwoDisks(), [
      { type: 'partitionChange', topicId, partitionId: 0, isr: [1] },
    ])
    const repaired = left(left(image, [other]), disks)
    expect(partition(repaired)).toMatchObject({ leader: 1, isr: [1] })
  })

  it('that are replaced by a single new one get their replicas assigned to it', () => {
    const image = restart(withPartition({ replicas: [1, 2] }), 1, { logDirs: [one] })
    expect(partition(image)).toMatchObject({ isr: [2], directories: [one, directoryOf(2)] })
  })

  it.each([elr, {}])(
    'that are missing at one start leave the partition leaderless until they return (%j)',
    (features) => {
      const image = fence(withPartition({ replicas: [1, 2], isr: [1] }, features), 1)
      const home = partition(image).directories[0] ?? ''
      const previousBrokerEpoch = epochOf(image, 1)
      const without = restart(image, 1, { logDirs: [one], previousBrokerEpoch, fenced: false })
      expect(partition(without)).toMatchObject({ leader: -1, directories: [home, directoryOf(2)] })
      const again = {
        logDirs: [one, home],
        previousBrokerEpoch: epochOf(without, 1),
        fenced: false,
      }
      expect(partition(restart(without, 1, again))).toMatchObject({ leader: 1, isr: [1] })
    },
  )

  /** Broker 1 stopped cleanly, and starts with two directories that lack its replica. */
  const withoutItsDisk = (image: MetadataImage) =>
    restart(image, 1, { logDirs: disks, previousBrokerEpoch: epochOf(image, 1), fenced: false })

  // A broker does not create an eligible replica anew, and the ISR could never grow without it.
  it('that are gone after a clean stop drop the replica from the ELR if another leads', () => {
    const image = fence(withPartition({ replicas: [1, 2] }, { elr: true, minInsync: 2 }), 1)
    expect(partition(image)).toMatchObject({ leader: 2, isr: [2], elr: [1] })
    expect(partition(withoutItsDisk(image))).toMatchObject({ leader: 2, isr: [2], elr: [] })
  })

  it('that are gone after a clean stop are waited for only until another replica leads', () => {
    const image = fence(withPartition({ replicas: [1, 2] }, { elr: true, minInsync: 2 }), 1)
    const waiting = withoutItsDisk(fence(image, 2))
    expect(partition(waiting)).toMatchObject({ leader: -1, elr: [1, 2] })
    expect(partition(unfence(waiting, 2))).toMatchObject({ leader: 2, isr: [2], elr: [] })
  })

  it('that are replaced keep the last known leader out, unless it is the only replica', () => {
    const last = { isr: [], leader: -1, lastKnownElr: [1] }
    const shared = fence(withPartition({ replicas: [1, 2], ...last }, elr), 1)
    const emptied = restart(shared, 1, { logDirs: [one], fenced: false })
    expect(partition(emptied)).toMatchObject({ leader: -1, isr: [], lastKnownElr: [1] })
    expect(partition(restart(shared, 1, { fenced: false }))).toMatchObject({ leader: 1 })
    const alone = fence(withPartition({ replicas: [1], ...last }, elr), 1)
    expect(partition(restart(alone, 1, { logDirs: [one], fenced: false }))).toMatchObject({
      leader: 1,
      recovering: true,
    })
  })
})

describe('fencing one of ten brokers', () => {
  it('looks only at the topics that have replicas on that broker', () => {
    const replicasOf = (index: number) => [0, 1, 2].map((next) => 1 + ((index + next) % 10))
    const brokers = Array.from({ length: 10 }, (_, index) => ({ id: index + 1 }))
    const records = Array.from({ length: 1000 }, (_, topic): NewRecord[] => {
      const id = `t${topic}`.padEnd(22, 'A')
      const partitions = Array.from({ length: 10 }, (__, index): NewRecord => {
        const replicas = replicasOf(topic)
        const fields = { replicas, isr: replicas, leader: replicas[0] ?? -1 }
        return { type: 'partition', topicId: id, partitionId: index, leaderEpoch: 0, ...fields }
      })
      return [{ type: 'topic', name: `t${topic}`, topicId: id }, ...partitions]
    })
    const image = applied(imageWith(brokers), records.flat())
    const looked: string[] = []
    const topicsById = new Proxy(image.topicsById, {
      get(target, key) {
        if (key !== 'get') throw new Error('all topics were looked at')
        return (id: string) => {
          looked.push(id)
          return target.get(id)
        }
      },
    })
    const broker = { brokerId: 3, epoch: 3 }
    const fenced = fenceBroker({ ...image, topicsById }, broker, context)
    expect(looked).toHaveLength(300)
    expect(fenced.records).toHaveLength(1 + 3000)
  })
})
