// The port two below that of a RocketMQ listener, which older clients and the dashboard use.

import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../../../../cli/testing/test-cluster.ts'
import { startSamsa } from '../../../../../cli/testing/testing.ts'
import { watchLeftovers } from '../../../../support/cli/test-clusters.ts'
import { freePort } from '../../../../support/conformance/ports.ts'
import { startRocketMqCluster } from '../../../../support/rocketmq/start-broker.ts'
import { succeeded, WireClient } from '../../../../support/rocketmq/wire-client.ts'

watchLeftovers()
const portOf = (address: string) => Number(address.split(':')[1])

/** The port that the node at this port puts into the ids of messages. */
async function storePortAt(port: number): Promise<number> {
  const client = await WireClient.connect(port)
  onTestFinished(() => client.close())
  const { msgId = '' } = succeeded(await client.send('parcels', 'one')).fields
  return Number.parseInt(msgId.slice(8, 16), 16)
}

it("each node serves it, and names the listener's own port there", async () => {
  await using samsa = await startSamsa({ nodes: 3, topics: ['parcels'] })
  for (const port of samsa.rocketmqNameServer.split(';').map(portOf)) {
    expect(await storePortAt(port - 2)).toBe(port)
  }
})

it('stays with another node of the host, also while that is down', async () => {
  const cluster = await startRocketMqCluster({ nodes: 3 })
  onTestFinished(() => cluster.close())
  const [first, third] = [cluster.node(1), cluster.node(3)]
  const port = portOf(first.bootstrapOf('ROCKETMQ'))
  expect(portOf(third.bootstrapOf('ROCKETMQ'))).toBe(port + 2)
  await first.stop()
  await third.kill9()
  await third.start()
  await first.start()
  expect(await storePortAt(port)).toBe(port)
})

it('stays with another listener of the node', async () => {
  const port = (await freePort([2])) + 2
  const fixedPorts = { rocketmqPort: port, restPort: port - 2 }
  await using samsa = await startCluster({
    topics: ['parcels'],
    fixedPorts,
    env: process.env,
    print: () => {},
    onCrash: () => {},
  })
  expect((await fetch(`${samsa.restUrl}/topics`)).status).toBe(200)
  expect(await storePortAt(port)).toBe(port)
})
