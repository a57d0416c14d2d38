// A test process that writes records one by one to the given log directory and prints each on
// stdout once appended. The machine-local lock is disabled, as between two pods.

import { LeasedDisk } from '@samsa/broker/disk/lease/leased-disk'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { testLeaseTimes, withoutLock } from './lease-times.ts'
import { appendAll, batchOf, openLog, openManager } from './log-fixture.ts'

const [, , directory = '', name = ''] = process.argv
const disk = new LeasedDisk(withoutLock(nodeDisk), {
  onWait: () => console.log('waits'),
  times: testLeaseTimes,
  identify: async () => null,
})

try {
  const manager = await openManager(disk, { logDirs: [directory] })
  const stop = new AbortController()
  process.once('SIGTERM', () => stop.abort())
  const log = await openLog(manager)
  for (let count = 1; !stop.signal.aborted; count++) {
    await appendAll(log, [batchOf([`${name}-${count}`])])
    console.log(`${name}-${count}`)
  }
  await manager.close()
} catch (error) {
  console.log(`failed: ${String(error)}`)
  process.exitCode = 1
}
