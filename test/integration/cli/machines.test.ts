// Three brokers on two machines: the controller and the commands keep replicas apart.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { startThreeNodes, type ThreeNodes } from '../../support/replica/three-nodes.ts'

let nodes: ThreeNodes
beforeAll(async () => {
  const configs = ['broker.rack=a', 'default.replication.factor=2']
  nodes = await startThreeNodes(configs, (id) => [`samsa.machine=${id < 3 ? 'x' : 'y'}`])
})
afterAll(() => nodes.close())

const samsa = (line: string) => samsaOutput(nodes.port(1), line.split(' '))
const status = () => samsa('cluster status')
const patience = { timeout: 20_000 }

it('places new and added partitions apart, names others, and rebalances them', async () => {
  await samsa('topic create apart --partitions 6')
  await samsa('topic alter apart --partitions 12')
  await expect.poll(status, patience).toMatch(/12 partitions\nall is well/)
  await samsa('topic create together --replica-assignment 1:2')
  await expect
    .poll(status, patience)
    .toContain('machine: together-0 (2 of 2 on x); to move them apart: samsa partition rebalance')
  await samsa('partition rebalance --execute')
  await expect.poll(status, patience).toMatch(/13 partitions\nall is well/)
  await samsa('topic create wide --replication-factor 3')
  await expect.poll(status, patience).toContain('wide-0 (2 of 3 on x); the brokers run on too few')
  await expect.poll(() => samsa('cluster status --check'), patience).toContain('wide-0')
})
