// Three nodes are upgraded from the latest release, node by node, under clients of Kafka, AMQP,
// MQTT and the registry, and get the secret that their log-ins now need. Nothing acknowledged is
// lost, and the release's commands work on the new nodes.

import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect } from 'vitest'
import { Admin } from '../../support/chaos/admin.ts'
import { AmqpWorkload, amqpNodeConfigs } from '../../support/chaos/amqp-workload.ts'
import { anomalyLines } from '../../support/chaos/anomaly.ts'
import { checkHistory } from '../../support/chaos/checker.ts'
import { MemoryHistory } from '../../support/chaos/history.ts'
import { MqttWorkload } from '../../support/chaos/mqtt-workload.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import {
  lastRelease,
  type Program,
  releasedProgram,
  thisProgram,
} from '../../support/month/program.ts'
import { steps } from '../../support/month/steps.ts'
import { call, optional, record } from '../../support/schemas/rest.ts'

const timeoutMs = 180_000
const secret = 'the-secret-of-these-nodes'

/** Calls `write` again and again, and keeps the results. It may fail while a node stops. */
function keepWriting<T>(write: (count: number) => Promise<T>) {
  const acknowledged: T[] = []
  const end = new AbortController()
  const loop = async () => {
    for (let count = 0; !end.signal.aborted; count++) {
      await write(count).then(
        (result) => acknowledged.push(result),
        () => {},
      )
      await delay(200)
    }
  }
  const ended = loop()
  return {
    acknowledged,
    async progresses() {
      const count = acknowledged.length + 3
      await waitFor(() => acknowledged.length >= count, { what: 'acknowledgements', timeoutMs })
    },
    async stop() {
      end.abort()
      await ended
    },
  }
}

conformanceSuite('a rolling upgrade under all protocols', [], () => {
  const step = steps()
  const history = new MemoryHistory()
  let released: Program
  let cluster: Cluster
  let producer: kafkajs.Producer
  let records: ReturnType<typeof keepWriting<string>>
  let schemas: ReturnType<typeof keepWriting<{ id: number; schema: string }>>
  const clients: { progresses(): Promise<void>; stop(): Promise<void> }[] = []

  async function releasedSamsa(command: string): Promise<string> {
    const args = [released.main, ...command.split(' '), '--bootstrap-server', cluster.bootstrap]
    return (await run(released.nodePath, args, { timeoutMs })).text
  }

  async function stopClients(): Promise<void> {
    await Promise.all(clients.splice(0).map((client) => client.stop()))
    await producer?.disconnect()
  }

  beforeAll(async () => {
    released = await releasedProgram(lastRelease)
    cluster = await startCluster({
      kind: 'samsa',
      nodes: 3,
      place: () => ({ main: released.main }),
      listeners: {
        AMQP: 'PLAINTEXT',
        MQTT: 'PLAINTEXT',
        REGISTRY: 'PLAINTEXT',
        USERS: 'SASL_PLAINTEXT',
      },
      configs: {
        ...amqpNodeConfigs,
        'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
        'samsa.listener.protocol.map': 'AMQP:amqp,MQTT:mqtt,REGISTRY:registry',
        'samsa.mqtt.anonymous.listeners': 'MQTT',
        'offsets.topic.num.partitions': '3',
        'share.coordinator.state.topic.num.partitions': '3',
      },
    })
    await new Admin(cluster.nodes).createTopic('events', 3)
    const createPartitioner = kafkajs.Partitioners.DefaultPartitioner
    producer = kafkaJs(cluster.bootstrap).producer({ createPartitioner })
    await producer.connect()
    records = keepWriting(async (count) => {
      await producer.send({ topic: 'events', messages: [{ value: `r${count}` }] })
      return `r${count}`
    })
    schemas = keepWriting(async (count) => {
      const body = record('Order', optional(`field${count}`))
      const node = cluster.node(1 + (count % 3))
      return { ...body, id: (await call(node, 'POST /subjects/orders/versions', body)).id }
    })
    clients.push(records, schemas)
    clients.push(await AmqpWorkload.start(history, cluster, 1))
    clients.push(await MqttWorkload.start(history, cluster, 1))
  }, 900_000)

  afterAll(async () => {
    await stopClients()
    await cluster?.close()
  })

  const restarts = [`none,${secret}`, `${secret},none`, secret].flatMap((secrets) =>
    [1, 2, 3].map((id) => ({ id, secrets })),
  )
  for (const { id, secrets } of restarts) {
    step(`serves all clients after node ${id} runs this release with ${secrets}`, async () => {
      const isWell = () => releasedSamsa('cluster status --check').catch(() => false)
      await waitFor(isWell, { what: 'the cluster to be well', timeoutMs, everyMs: 500 })
      appendFileSync(
        join(cluster.node(id).dir, 'server.properties'),
        `\nsamsa.nodes.secret=${secrets}\n`,
      )
      await cluster.node(id).restartAs(thisProgram.main)
      await Promise.all(clients.map((client) => client.progresses()))
    })
  }

  step('has lost nothing that was acknowledged', async () => {
    await stopClients()
    expect(anomalyLines(checkHistory(history.events, []))).toEqual([])
    const stored = (await releasedSamsa('consume events --exit')).split('\n')
    expect(stored).toEqual(expect.arrayContaining(records.acknowledged))
    for (const { id, schema } of schemas.acknowledged) {
      expect((await call(cluster.first, `GET /schemas/ids/${id}`)).schema).toBe(schema)
    }
  })

  step("answers the release's commands, also those that are admin operations", async () => {
    expect(await releasedSamsa('topic list')).toContain('events')
    expect(await releasedSamsa('schema list')).toContain('orders')
    expect(await releasedSamsa('mqtt clients')).toContain('reader-a')
    expect(await releasedSamsa('queue list')).toContain('amqp-audit')
    await releasedSamsa('mqtt end-session reader-a')
    await releasedSamsa('queue delete amqp-audit')
    expect(await releasedSamsa('mqtt clients')).not.toContain('reader-a')
    expect(await releasedSamsa('queue list')).not.toContain('amqp-audit')
    expect(await releasedSamsa('mirror status')).toMatch(/no mirror/i)
    await expect(releasedSamsa('mirror delete none')).rejects.toThrow(/mirror none/)
    await expect(releasedSamsa('backup now')).rejects.toThrow(/bucket/)
  })
})
