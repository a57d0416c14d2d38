// franz-go's own share group tests on three nodes, one of which is killed every 20 s. The kills
// continue between runs, so they hit each run at different moments.

import { afterAll, beforeAll, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import {
  expectKgoShareGroupsToPass,
  kgoRuns,
  kgoShareConfigs,
} from '../../support/conformance/kgo-share-groups.ts'
import { NodeKills } from '../../support/conformance/node-kills.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { sizeFromEnvironment } from '../../support/conformance/target.ts'

const everyMs = sizeFromEnvironment('SAMSA_KGO_KILL_EVERY_MS', 20_000)
const configs = {
  ...kgoShareConfigs,
  // Apache Kafka's default: on a busy machine only the killed node is to be fenced.
  'broker.session.timeout.ms': '9000',
  // Each node is still a coordinator for some partitions, but has fewer logs to recover.
  'offsets.topic.num.partitions': '6',
  'share.coordinator.state.topic.num.partitions': '6',
}

conformanceSuite("franz-go's share groups on three nodes", ['go'], () => {
  let cluster: Cluster
  let kills: NodeKills

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3, configs })
    kills = new NodeKills(cluster, { everyMs, awayMs: 3_000 })
  })
  afterAll(async () => {
    try {
      await kills?.stop()
    } finally {
      await cluster?.close()
    }
  })

  it.each(kgoRuns)('pass while nodes are killed with -9, run %i', async () => {
    const before = kills.count
    // A short run may end before the next kill.
    do await expectKgoShareGroupsToPass(cluster)
    while (kills.count === before)
  })
})
