// Three nodes go from the latest release to this one and back, node by node, under clients of all
// protocols, and the second upgrade is finalized. Features are first used beside nodes of that
// release. Nothing acknowledged is lost, and the release's commands work on the new nodes.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect } from 'vitest'
import { Admin } from '../../support/chaos/admin.ts'
import { AmqpWorkload } from '../../support/chaos/amqp-workload.ts'
import { anomalyLines } from '../../support/chaos/anomaly.ts'
import { checkHistory } from '../../support/chaos/checker.ts'
import { MemoryHistory } from '../../support/chaos/history.ts'
import { MqttWorkload } from '../../support/chaos/mqtt-workload.ts'
import { nodeOptionsOf } from '../../support/chaos/run-chaos.ts'
import { WorkWorkload } from '../../support/chaos/work-workload.ts'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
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
  const bucket = mkdtempSync(join(tmpdir(), 'bucket-'))
  let released: Program
  let work: WorkWorkload
  let cluster: Cluster
  let producer: kafkajs.Producer
  let records: ReturnType<typeof keepWriting<string>>
  let schemas: ReturnType<typeof keepWriting<{ id: number; schema: string }>>
  const clients: { progresses(): Promise<void>; stop(): Promise<void> }[] = []

  async function releasedSamsa(command: string): Promise<string> {
    const args = [released.main, ...command.split(' '), '--bootstrap-server', cluster.bootstrap]
    return (await run(released.nodePath, args, { timeoutMs })).text
  }

  const samsa = (command: string) => samsaOutput(cluster.bootstrap, command.split(' '))
  const finalize = () => runSamsaAt(cluster.port, ['cluster', 'finalize'])

  async function restart(id: number, { main }: Program): Promise<void> {
    const isWell = () => releasedSamsa('cluster status --check').catch(() => false)
    await waitFor(isWell, { what: 'the cluster to be well', timeoutMs, everyMs: 500 })
    await cluster.node(id).restartAs(main)
    await Promise.all(clients.map((client) => client.progresses()))
  }

  async function stopClients(): Promise<void> {
    await Promise.all(clients.splice(0).map((client) => client.stop()))
    await producer?.disconnect()
  }

  beforeAll(async () => {
    released = await releasedProgram(lastRelease)
    const { listeners, configs } = nodeOptionsOf({ kind: 'samsa', isDurable: false })
    cluster = await startCluster({
      kind: 'samsa',
      nodes: 3,
      place: () => ({ main: released.main }),
      listeners: { ...listeners, REGISTRY: 'PLAINTEXT' },
      configs: {
        ...configs,
        'samsa.listener.protocol.map': `${configs['samsa.listener.protocol.map']},REGISTRY:registry`,
        'samsa.bucket': bucket,
      },
    })
    await restart(1, thisProgram)
    await new Admin(cluster.nodes).createTopic('events', 3)
    await samsa('topic alter events -c table.enable=true -c table.value.format=bytes')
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
    work = await WorkWorkload.start(history, cluster, 1)
  }, 900_000)

  afterAll(async () => {
    await stopClients()
    await cluster?.close()
    rmSync(bucket, { recursive: true })
  })

  step('is not finalized beside the release', async () => {
    expect((await finalize()).stderr).toMatch(/Upgrade all nodes first: .* runs an earlier/)
  })

  step('serves all clients on the way to this release', async () => {
    for (const id of [2, 3]) await restart(id, thisProgram)
  })

  step('serves all clients on the way back, and writes the table there', async () => {
    for (const id of [1, 2, 3]) await restart(id, released)
    const rowsMin = records.acknowledged.length
    await releasedSamsa('table flush events')
    const { rows } = JSON.parse(await releasedSamsa('table status events --json'))
    expect(rows).toBeGreaterThanOrEqual(rowsMin)
  })

  step('is finalized after a second upgrade', async () => {
    for (const id of [1, 2, 3]) await restart(id, thisProgram)
    expect(await samsa('doctor').catch(String)).toContain('samsa cluster finalize')
    expect((await finalize()).stdout).toBe('the upgrade is finalized\n')
    await Promise.all(clients.map((client) => client.progresses()))
  })

  step('has lost nothing that was acknowledged', async () => {
    await Promise.all([stopClients(), work.stop()])
    await work.finishAt(cluster)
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
    await releasedSamsa('backup now')
  })

  step('keeps the release out then', async () => {
    await expect(cluster.node(3).restartAs(released.main)).rejects.toThrow('needs Samsa 0.6.0')
  })
})
