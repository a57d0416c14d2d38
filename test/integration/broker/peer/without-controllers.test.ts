// With all controllers down, leaders that still reach their followers accept records, as in Kafka.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type RunningNode, startNode } from '@samsa/broker/wiring/node'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'
import { freePort } from '../../../support/conformance/ports.ts'
import { produceRaw } from '../../../support/conformance/raw-produce.ts'
import { waitFor } from '../../../support/conformance/wait.ts'
import { batchOf } from '../../../support/disk/log-fixture.ts'
import { KafkaClient } from '../../../support/kafka-client.ts'
import { askForTopic } from '../../../support/topics.ts'

const silent = { debug() {}, info() {}, warn() {}, error() {} }
const timeoutMs = 20_000
/** Three times the broker session timeout. */
const outageMs = 3_000
const brokerIds = [1, 2, 3]

let dir = ''
let controllerPort = 0
let controller: RunningNode
let brokers: RunningNode[] = []
let client: KafkaClient

function start(id: number, properties: readonly string[]): Promise<RunningNode> {
  const text = [
    `node.id=${id}`,
    `log.dirs=${join(dir, `${id}`)}`,
    'samsa.http.listener=127.0.0.1:0',
    ...properties,
  ]
  const { config } = loadBrokerConfig({ text: text.join('\n') })
  return startNode({ config, logger: silent })
}

const startController = () =>
  start(100, [
    'process.roles=controller',
    `listeners=CONTROLLER://127.0.0.1:${controllerPort}`,
    'controller.listener.names=CONTROLLER',
    `controller.quorum.voters=100@127.0.0.1:${controllerPort}`,
  ])

const startBroker = (id: number) =>
  start(id, [
    'process.roles=broker',
    'listeners=PLAINTEXT://127.0.0.1:0',
    `controller.quorum.bootstrap.servers=127.0.0.1:${controllerPort}`,
    'samsa.grpc.listener=127.0.0.1:0',
  ])

const tryTopic = async (name: string, replicas: readonly number[]) =>
  (await askForTopic(client, name, { replicas, timeoutMs })).errorMessage ?? 'created'

const produce = (topic: string, acks: number) =>
  produceRaw(client, { topic, acks, records: batchOf(['a']) })

const accepts = (topic: string) =>
  waitFor(async () => (await produce(topic, -1)).error === 'NONE', {
    what: `${topic} to be written to`,
    timeoutMs,
  })

async function isReady({ httpPort }: RunningNode): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${httpPort}/readyz`)
  return (await response.text()).trim()
}

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-without-'))
  controllerPort = await freePort()
  controller = await startController()
  brokers = await Promise.all(brokerIds.map(startBroker))
  client = await KafkaClient.connect({ port: brokers[0]?.ports.get('PLAINTEXT') ?? 0 })
}, 60_000)

afterAll(async () => {
  await client.close()
  await Promise.all(brokers.map((broker) => broker.close()))
  await controller.close()
  rmSync(dir, { recursive: true, force: true })
}, 60_000)

describe('a cluster without controllers', () => {
  it('accepts records, stays ready, and creates topics once a controller is back', async () => {
    expect(await tryTopic('three', brokerIds)).toBe('created')
    expect(await tryTopic('alone', [1])).toBe('created')
    await accepts('three')
    await accepts('alone')
    await controller.close()
    const endMs = performance.now() + outageMs
    const errors = new Set<string>()
    let last = -1
    while (performance.now() < endMs) {
      for (const acks of [1, -1]) {
        const { error, baseOffset } = await produce('three', acks)
        errors.add(error).add((await produce('alone', acks)).error)
        expect(baseOffset).toBeGreaterThan(last)
        last = baseOffset
      }
    }
    expect([...errors]).toEqual(['NONE'])
    expect(await Promise.all(brokers.map(isReady))).toEqual(['ok', 'ok', 'ok'])
    controller = await startController()
    await waitFor(async () => (await tryTopic('after', brokerIds)) === 'created', {
      what: 'a topic to be created',
      timeoutMs,
    })
    await accepts('after')
    expect((await produce('three', -1)).baseOffset).toBeGreaterThan(last)
  }, 60_000)
})
