// How long producers wait when the active controller of a cluster is killed.

import { setTimeout as delay } from 'node:timers/promises'
import { Admin } from '../test/support/chaos/admin.ts'
import { largestGapMs } from '../test/support/chaos/check-progress.ts'
import { ClusterView } from '../test/support/chaos/cluster-view.ts'
import { MemoryHistory } from '../test/support/chaos/history.ts'
import { RawProducer } from '../test/support/chaos/raw-producer.ts'
import { waitFor } from '../test/support/conformance/wait.ts'
import type { Server } from './processes.ts'
import { createTopic } from './topics.ts'

const partitions = [0, 1, 2, 3, 4, 5]
const gapTopic = 'gap'
// With its default session timeouts Kafka needs ten seconds, and more on few cores.
const recoveryMsMax = 60_000
const afterRecoveryMs = 2_000
const beforeKillMs = 3_000

/** Kills the node with the active controller under load; the largest gap on any partition. */
export async function killGap(servers: readonly Server[], port: number): Promise<number> {
  const nodes = servers.map((_, index) => ({
    id: index + 1,
    host: '127.0.0.1',
    port: port + index,
    isRunning: true,
  }))
  const admin = new Admin(nodes)
  await createTopic(port, gapTopic, { partitions: partitions.length, replicas: servers.length })
  const history = new MemoryHistory()
  const view = new ClusterView(gapTopic, nodes)
  await view.refresh()
  const producer = new RawProducer(history, view, {
    name: 'bench',
    partitions,
    recordsPerBatch: 1,
    recordBytes: 100,
    pauseMs: 10,
    requestTimeoutMs: 500,
  })
  producer.start()
  await delay(beforeKillMs)
  const { leader } = await admin.quorum()
  const fromMs = history.nowMs()
  await servers[leader - 1]?.kill()
  const recovered = history.watchProgress(partitions)
  await waitFor(recovered, { what: 'a new leader for all', timeoutMs: recoveryMsMax })
  await delay(afterRecoveryMs)
  const toMs = history.nowMs()
  await producer.stop(0)
  const gaps = partitions.map((partition) =>
    largestGapMs(history.events, partition, { fromMs, toMs }),
  )
  return Math.max(...gaps)
}
