// The averages of a broker's samples.

import { Meter } from '@samsa/broker/features/balance/meter'
import type { Partition } from '@samsa/broker/partition/replica/partition'
import { expect, it } from 'vitest'

it('averages the latest six samples, of led partitions, and gives none when they are stale', () => {
  const times = { atMs: 0, cpuMs: 0, busyMs: 0 }
  const meter = new Meter(() => ({ ...times }))
  expect(meter.stats(1000)).toBeNull()
  let writes = 0
  const takeActivity = () => ({ writes, writtenBytes: 0, reads: 0, readBytes: 0 })
  const partitions = [true, false].map((isLeader, index) => {
    return { topic: 't', index, isLeader, log: { takeActivity, sizeBytes: 7 } } as Partition
  })
  for (const cpuMs of [2000, 2000, 500, 500, 500, 500, 500, 500]) {
    times.atMs += 2000
    times.cpuMs += cpuMs
    times.busyMs += 2000
    writes = cpuMs * 6
    meter.sample(partitions)
  }
  expect(meter.stats(1000)).toMatchObject({
    cpuFraction: 0.25,
    busyFraction: 1,
    partitions: [{ index: 0, writes: 1500, sizeBytes: 7 }],
  })
  times.atMs += 1001
  expect(meter.stats(1000)).toBeNull()
})
