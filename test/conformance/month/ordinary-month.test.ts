// An ordinary month of a cluster, in minutes: it is upgraded from the released version, grows from
// one node to three and to five, shrinks, and is restarted node by node, while its topics are
// compacted, expanded, moved and recreated. Clients in four languages write and read throughout and
// never restart. No record may be lost, duplicated or reordered, and these routine operations must
// not log warnings.

import { afterAll, beforeAll, expect } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { EverydayClients, topicNames, topics } from '../../support/month/clients.ts'
import { EverydayCluster } from '../../support/month/everyday-cluster.ts'
import { releasedProgram, thisProgram } from '../../support/month/program.ts'
import { steps } from '../../support/month/steps.ts'

conformanceSuite('an ordinary month', ['python', 'java', 'go'], () => {
  const step = steps()
  let cluster: EverydayCluster
  let clients: EverydayClients

  beforeAll(async () => {
    cluster = await EverydayCluster.start(await releasedProgram(), 1, 5)
    clients = await EverydayClients.start(cluster.bootstrap)
    await clients.goOn()
  })
  afterAll(async () => {
    clients?.close()
    await cluster?.nodes.close()
  })

  step('is upgraded from the released version', async () => {
    await cluster.nodes.stop()
    await cluster.nodes.start(thisProgram, 1)
    await clients.goOn()
  })

  step('grows from one node to three', async () => {
    await cluster.nodes.stop()
    await cluster.nodes.start(thisProgram, 3)
    await cluster.isWell()
    await cluster.samsa('partition', 'reassign', '--missing-replicas', '--execute')
    await cluster.samsa('config', 'set', '--all-brokers', 'min.insync.replicas=2')
    await cluster.isWell()
    await clients.goOn()
  })

  step('is restarted node by node', async () => {
    for (const node of [1, 2, 3]) {
      await cluster.nodes.restartNode(node, thisProgram)
      await cluster.isWell()
    }
    await clients.goOn()
  })

  step('has its topics expanded', async () => {
    for (const topic of topicNames) {
      await cluster.samsa('topic', 'alter', topic, '--partitions', '6')
    }
    await clients.goOn()
  })

  step('grows to five nodes', async () => {
    await cluster.nodes.stop()
    await cluster.nodes.start(thisProgram, 5)
    await cluster.isWell()
    await cluster.samsa('partition', 'rebalance', '--execute')
    await cluster.isWell()
    await clients.goOn()
  })

  step('has a topic recreated', async () => {
    await cluster.samsa('topic', 'delete', topics.recreated)
    // A client may already have recreated the topic by writing to it.
    const how = ['--partitions', '4', '--if-not-exists']
    await cluster.samsa('topic', 'create', topics.recreated, ...how)
    await clients.goOn()
  })

  step('shrinks to three nodes', async () => {
    await cluster.samsa('partition', 'rebalance', '--brokers', '1-3', '--execute')
    for (const node of [5, 4]) {
      await cluster.nodes.stopNode(node)
      await cluster.samsa('quorum', 'remove', String(node))
      await cluster.samsa('cluster', 'unregister', String(node))
    }
    await cluster.isWell()
    await clients.goOn()
  })

  step('has lost, duplicated and reordered no record', async () => {
    expect(await clients.faults()).toEqual([])
    await clients.end()
  })

  step('has logged no warning', async () => {
    await cluster.nodes.stop()
    expect(cluster.nodes.warnings(thisProgram)).toEqual([])
  })
})
