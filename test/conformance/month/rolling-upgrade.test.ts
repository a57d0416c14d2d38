// Three nodes are upgraded from the released version to this one, node by node under load, then
// downgraded and upgraded again. Clients in four languages are unaffected, and no record is lost,
// duplicated or reordered.

import { afterAll, beforeAll, expect } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { EverydayClients } from '../../support/month/clients.ts'
import { EverydayCluster } from '../../support/month/everyday-cluster.ts'
import {
  lastRelease,
  type Program,
  releasedProgram,
  thisProgram,
} from '../../support/month/program.ts'
import { steps } from '../../support/month/steps.ts'

const nodes = [1, 2, 3]

conformanceSuite('a rolling upgrade', ['python', 'java', 'go'], () => {
  const step = steps()
  let released: Program
  let cluster: EverydayCluster
  let clients: EverydayClients

  beforeAll(async () => {
    released = await releasedProgram(lastRelease)
    cluster = await EverydayCluster.start(released, nodes.length)
    clients = await EverydayClients.start(cluster.bootstrap)
    await clients.goOn()
  })
  afterAll(async () => {
    clients?.close()
    await cluster?.nodes.close()
  })

  async function becomes(program: Program): Promise<void> {
    for (const node of nodes) {
      await cluster.nodes.restartNode(node, program)
      await cluster.isWell()
      // Clients must also make progress while versions are mixed.
      await clients.goOn()
    }
  }

  step('goes from the released version to this one', () => becomes(thisProgram))
  step('is rolled back to the released version', () => becomes(released))
  step('goes to this version again', () => becomes(thisProgram))
  step('has lost, duplicated and reordered no record', async () => {
    const faults = await clients.faults()
    expect(faults, faults.join('; ')).toEqual([])
    await clients.end()
  })
})
