// franz-go's own tests of share groups, on one node or with SAMSA_TEST_NODES=3.

import { afterAll, beforeAll, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import {
  expectKgoShareGroupsToPass,
  kgoRuns,
  kgoShareConfigs,
} from '../../support/conformance/kgo-share-groups.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'

conformanceSuite("franz-go's share groups", ['go'], () => {
  let cluster: Cluster

  beforeAll(async () => {
    cluster = await startCluster({ configs: kgoShareConfigs })
  })
  afterAll(() => cluster?.close())

  it.each(kgoRuns)('pass, run %i', () => expectKgoShareGroupsToPass(cluster))
})
