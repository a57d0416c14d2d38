// Three nodes are upgraded from the latest release. No node of that release is asked for its
// load, and plans are made all the time.

import { expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { startCluster } from '../../support/conformance/cluster.ts'
import { lastRelease, releasedProgram, thisProgram } from '../../support/month/program.ts'
import { createTopicAt } from '../../support/topics.ts'

const until = <T>(read: () => T) => expect.poll(read, { timeout: 180_000, interval: 200 })

it('measures the load of upgraded nodes only', { timeout: 1_200_000 }, async () => {
  const { main } = await releasedProgram(lastRelease)
  const cluster = await startCluster({ kind: 'samsa', nodes: 3, place: () => ({ main }) })
  onTestFinished(() => cluster.close())
  await createTopicAt(cluster.port, 'orders', { partitions: 6, replicationFactor: 3 })
  const load = (port: number) => runSamsaAt(port, ['cluster', 'load', '--json'])
  expect((await load(cluster.port)).stderr).toContain('does not measure its load')
  for (const node of cluster.nodes) {
    await node.restartAs(thisProgram.main)
    const unmeasured = cluster.nodes.map(({ id }) => id).filter((id) => id > node.id)
    await until(async () => JSON.parse((await load(node.port)).stdout)).toMatchObject({
      unmeasured,
    })
    await until(() => samsaOutput(node.port, ['partition', 'rebalance'])).toContain('nothing')
  }
})
