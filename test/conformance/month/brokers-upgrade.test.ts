// Three nodes of the latest release get a second broker each with their upgrade, and give it up.

import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { Admin } from '../../support/chaos/admin.ts'
import { runSamsaAt, samsaOutput, succeeded } from '../../support/cli/run-cli.ts'
import { startCluster } from '../../support/conformance/cluster.ts'
import type { ClusterNode } from '../../support/conformance/cluster-node.ts'
import { lastRelease, releasedProgram, thisProgram } from '../../support/month/program.ts'
import { createTopicAt } from '../../support/topics.ts'

const until = <T>(read: () => T) => expect.poll(read, { timeout: 180_000, interval: 200 })

async function restartWith(node: ClusterNode, brokers: number): Promise<void> {
  await node.stop()
  appendFileSync(join(node.dir, 'server.properties'), `\nsamsa.brokers=${brokers}\n`)
  await node.restartAs(thisProgram.main)
}

it('grows by one config, and shrinks without loss', { timeout: 1_200_000 }, async () => {
  const { main } = await releasedProgram(lastRelease)
  const cluster = await startCluster({ kind: 'samsa', nodes: 3, place: () => ({ main }) })
  onTestFinished(() => cluster.close())
  const samsa = (...args: string[]) => samsaOutput(cluster.port, args)
  const partitions = () => new Admin(cluster.nodes).partitions('orders')
  const written: string[] = []
  const writeAndRead = async () => {
    const lines = Array.from({ length: 600 }, (_, at) => `k${at}:${written.length + at}`)
    const args = ['produce', 'orders', '--key-separator', ':']
    succeeded(await runSamsaAt(cluster.port, args, { input: lines.join('\n') }))
    written.push(...lines.map((line) => line.replace(/.*:/, '')))
    const read = (await samsa('consume', 'orders', '--exit')).trim().split('\n')
    expect(read.sort()).toEqual(written.toSorted())
  }
  const roll = async (brokers: number) => {
    for (const node of cluster.nodes) {
      await restartWith(node, brokers)
      await until(async () => (await partitions()).every(({ isr }) => isr.length === 3)).toBe(true)
    }
  }
  await createTopicAt(cluster.port, 'orders', { partitions: 6, replicationFactor: 3 })
  await writeAndRead()

  await roll(2)
  await samsa('partition', 'rebalance', '--execute')
  const replicas = (await partitions()).map((one) => one.replicas)
  expect(new Set(replicas.flat())).toEqual(new Set([1, 2, 3, 1001, 1002, 1003]))
  for (const ids of replicas)
    expect(ids.map((id) => id % 1000).sort((a, b) => a - b)).toEqual([1, 2, 3])
  await writeAndRead()

  await samsa('partition', 'rebalance', '--brokers', '1-3', '--execute')
  await roll(1)
  await writeAndRead()
  await until(() => samsa('cluster', 'status')).not.toMatch(/\b100[123]\b/)
})
