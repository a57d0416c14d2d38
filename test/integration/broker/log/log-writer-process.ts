// Appends to a log until it is killed, and prints each acknowledgement to stdout. Run by
// kill-nine.test.ts; the arguments are the data folder and, as JSON, the test's case.

import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { openLogManager } from '@samsa/broker/log/lifecycle/open-log-manager'
import { systemClock, systemTimers } from '@samsa/broker/runtime/system-time'
import { suiteDisk } from '../../../support/disk/encryption.ts'
import {
  cleanWorkerOn,
  logConfig,
  managerConfig,
  RecordingLogger,
  sequencedBatch,
  topicId,
} from '../../../support/disk/log-fixture.ts'

const [folder = '', json = ''] = process.argv.slice(2)
const { topicConfig, recoverySnapshots = managerConfig.recoverySnapshots } = JSON.parse(json)
const config = { ...logConfig, segmentBytes: 50_000, ...topicConfig }
const logger = new RecordingLogger()

const disk = await suiteDisk(nodeDisk)

const manager = await openLogManager(disk, {
  logDirs: [folder],
  nodeId: 1,
  clusterId: 'kill-nine',
  config: () => ({ ...managerConfig, recoverySnapshots }),
  topicConfig: () => config,
  clock: systemClock,
  timers: systemTimers,
  random: Math.random,
  logger,
  cleanWorker: cleanWorkerOn(disk),
})
if (manager.damaged.length > 0) throw manager.damaged[0]?.error ?? new Error('damaged')
const log = await manager.getOrCreate('events', topicId, 0, config)
const last = log.activeProducers()[0]?.lastSequence ?? -1
process.stdout.write(`opened ${log.logEndOffset} ${last}\n`)

for (let sequence = last + 1; ;) {
  const appends = Array.from({ length: 5 }, () => {
    const batch = sequencedBatch({ producerId: 1, sequence, count: 3 })
    sequence += 3
    return log.append(batch, { leaderEpoch: 0, origin: 'client' })
  })
  for (const { written } of appends) await written
  process.stdout.write(`acknowledged ${appends.at(-1)?.lastOffset}\n`)
}
