// Lease times short enough for tests, and a disk wrapper that disables the lock.

import type { Disk } from '@samsa/broker/disk/disk'
import type { LeaseTimes } from '@samsa/broker/disk/lease/lease-core'

export const testLeaseTimes: LeaseTimes = { leaseMs: 3_000, renewMs: 500, watchMs: 5_000 }

export function withoutLock(disk: Disk): Disk {
  const lock = async () => ({
    release: async () => {},
    lost: new Promise<Error>(() => {}),
    formerMayWrite: false,
    settled: () => {},
  })
  return { ...disk, lock }
}
