// franz-go's own share group tests: chains of groups that accept, release and reject records while
// members join and leave, acknowledgements on close, and offset administration. For a larger run:
// SAMSA_KGO_RUNS=5 SAMSA_KGO_RECORDS=50000.

import { expect } from 'vitest'
import type { Cluster } from './cluster.ts'
import { goTest } from './go-tests.ts'
import { replicasIn } from './server.ts'
import { sizeFromEnvironment } from './target.ts'

const expected = [
  'TestShareGroup',
  'TestShareGroupETL',
  'TestShareGroupAckOnClose',
  'TestShareGroupOffsetsAdmin',
]
const records = sizeFromEnvironment('SAMSA_KGO_RECORDS', 5_000)

/**
 * TestShareGroupETL waits for every record, but has a member that releases all it gets: three polls
 * and a prefetch. With one release by another member, that reaches the default limit of 5.
 */
export const kgoShareConfigs = { 'group.share.delivery.count.limit': '10' }

export const kgoRuns = Array.from(
  { length: sizeFromEnvironment('SAMSA_KGO_RUNS', 1) },
  (_, index) => index + 1,
)

export async function expectKgoShareGroupsToPass(cluster: Cluster): Promise<void> {
  const results = await goTest({
    packageName: 'github.com/twmb/franz-go/pkg/kgo',
    pattern: '^TestShareGroup',
    env: {
      KGO_SEEDS: cluster.bootstrap,
      KGO_TEST_RF: String(replicasIn(cluster.nodes.length)),
      KGO_TEST_RECORDS: String(records),
      KGO_LOG_LEVEL: 'none',
    },
    timeoutMs: 240_000,
  })
  expect(results.failed, results.failureText).toEqual([])
  // These tests would skip themselves if the broker did not serve ShareFetch.
  expect(results.passed).toEqual(expect.arrayContaining(expected))
}
