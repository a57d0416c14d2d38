// Records vectors/kafka-4.3.1-cluster.json: node test/support/admin/record-cluster.ts. Starts three
// nodes of Apache Kafka from the jars of npm run setup -- java.

import { writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { startCluster } from '../conformance/cluster.ts'
import { KafkaClient } from '../kafka-client.ts'
import type { Event } from './cluster-scenario.ts'
import { clusterScenario } from './cluster-scenario.ts'
import { playScenario } from './player.ts'

/** Kafka's brokers apply decisions of the controller a little later, and nothing reports that. */
const settleMs = 300
const catchUpMs = 3_000
/** A killed broker is fenced after 9 s, and the quorum may first need a new leader. */
const fencedMs = 15_000

// No records are produced, so min.insync.replicas only affects the eligible leader replicas.
const cluster = await startCluster({
  kind: 'kafka',
  nodes: 3,
  configs: { 'min.insync.replicas': '1', 'auto.leader.rebalance.enable': 'false' },
})
try {
  const client = await KafkaClient.connect({ port: cluster.port })
  const happen = async (event: Event['event']) => {
    if (event === 'replicas catch up') return await setTimeout(catchUpMs)
    await cluster.node(3).kill9()
    await setTimeout(fencedMs)
  }
  const responses = await playScenario(clusterScenario, {
    async call(api, version, request) {
      await setTimeout(settleMs)
      return await client.send(api, version, request as never)
    },
    happen,
    brokerPort: cluster.port,
  })
  await client.close()
  const lines = responses.map((response) => JSON.stringify(response))
  const vectors = new URL('vectors/kafka-4.3.1-cluster.json', import.meta.url)
  writeFileSync(vectors, `[\n${lines.join(',\n')}\n]\n`)
} finally {
  await cluster.kill9()
}
