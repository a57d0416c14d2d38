// Apache Kafka with the resources of the rights matrix: the reference for authorization.

import { startCluster } from '../conformance/cluster.ts'
import { freePort } from '../conformance/ports.ts'
import { KafkaClient } from '../kafka-client.ts'
import { Matrix, type RightsTarget } from './matrix.ts'
import { makeWorld, worldConfigs } from './world.ts'

const controllerOffset = 10_000

export async function startKafkaOfRights(): Promise<RightsTarget> {
  const port = await freePort([1, controllerOffset])
  const clientListeners = `PLAINTEXT://127.0.0.1:${port},SASL_PLAINTEXT://127.0.0.1:${port + 1}`
  const cluster = await startCluster({
    kind: 'kafka',
    nodes: 1,
    port,
    configs: {
      ...worldConfigs,
      listeners: `${clientListeners},CONTROLLER://127.0.0.1:${port + controllerOffset}`,
      'advertised.listeners': clientListeners,
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    },
  })
  try {
    const connect = () => KafkaClient.connect({ port: port + 1 })
    const admin = await KafkaClient.connect({ port })
    const world = await makeWorld(admin, connect)
    const matrix = new Matrix(world, connect)
    return {
      world,
      matrix,
      connect,
      async close() {
        await matrix.close()
        await admin.close()
        await cluster.close()
      },
    }
  } catch (error) {
    await cluster.close()
    throw error
  }
}
