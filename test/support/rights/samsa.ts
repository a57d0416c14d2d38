// A Samsa node in the test's process, with the resources of the rights matrix.

import { KafkaClient } from '../kafka-client.ts'
import { startTestNode } from '../node.ts'
import { Matrix, type RightsTarget } from './matrix.ts'
import { makeWorld, worldConfigs } from './world.ts'

export async function startSamsaOfRights(): Promise<RightsTarget> {
  const node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
    'samsa.sasl.plain.without.tls.enable=true',
    ...Object.entries(worldConfigs).map(([key, value]) => `${key}=${value}`),
  ])
  try {
    const connect = () => KafkaClient.connect({ port: node.portOf('SASL_PLAINTEXT') })
    const world = await makeWorld(await node.connect(), connect)
    const matrix = new Matrix(world, connect)
    return {
      world,
      matrix,
      connect,
      async close() {
        await matrix.close()
        await node.close()
      },
    }
  } catch (error) {
    await node.close()
    throw error
  }
}
