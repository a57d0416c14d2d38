// Real brokers, two on each of two nodes: replicas stay on different nodes, whatever is asked.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { brokerConfigsOf } from '@samsa/broker/config/node-brokers'
import { type RunningNode, startNode } from '@samsa/broker/wiring/node'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../support/broker-config.ts'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { doctorAt, findingOf } from '../../support/doctor.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const dir = mkdtempSync(join(tmpdir(), 'samsa-node-replicas-'))
const running = new Map<number, RunningNode>()
const logger = { debug() {}, info() {}, warn() {}, error() {} }
const patience = { timeout: 20_000 }
let controllerPort = 0

async function start(nodeId: number, count: number): Promise<void> {
  const controller = nodeId === 1 ? `,CONTROLLER://127.0.0.1:${controllerPort}` : ''
  const text = [
    `node.id=${nodeId}`,
    `process.roles=broker${nodeId === 1 ? ',controller' : ''}`,
    `listeners=PLAINTEXT://127.0.0.1:0${controller}`,
    'advertised.listeners=PLAINTEXT://127.0.0.1:0',
    'controller.listener.names=CONTROLLER',
    `controller.quorum.voters=1@127.0.0.1:${controllerPort}`,
    'samsa.grpc.listener=127.0.0.1:0',
    'samsa.http.listener=127.0.0.1:0',
    `log.dirs=${join(dir, String(nodeId))}`,
    `samsa.machine=machine-${nodeId}`,
    'samsa.balance.mode=off',
    'samsa.balance.interval.ms=100',
    'offsets.topic.num.partitions=4',
    'offsets.topic.replication.factor=3',
  ].join('\n')
  const node = loadBrokerConfig({ text, overrides: [] }).config
  const division = { count, memoryLimitBytes: null, sharesPorts: false }
  for (const config of brokerConfigsOf(node, division)) {
    running.set(config.nodeId, await startNode({ config, logger }))
  }
}

async function stop(...ids: number[]): Promise<void> {
  for (const id of ids) {
    await running.get(id)?.close()
    running.delete(id)
  }
}

const port = () => running.get(1)?.ports.get('PLAINTEXT') ?? 0
const samsa = (line: string, input = '') => samsaOutput(port(), line.split(' '), { input })

interface Row {
  readonly id: number
  readonly parentNodeId?: number
  readonly state: string
  readonly replicas: number
}
const rows = async (): Promise<Row[]> => JSON.parse(await samsa('cluster status --json')).nodes

/** The nodes of each partition's replicas. */
async function nodesOf(name: string): Promise<string[]> {
  const client = await KafkaClient.connect({ port: port() })
  const { topics } = await client.send('metadata', 9, {
    topics: [{ name }],
    allowAutoTopicCreation: false,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: false,
  })
  await client.close()
  const partitions = topics[0]?.partitions ?? []
  return partitions.map(({ replicaNodes }) =>
    replicaNodes
      .map((id) => id % 1000)
      .sort((a, b) => a - b)
      .join(),
  )
}

beforeAll(async () => {
  controllerPort = await freePort()
  await start(1, 2)
})
afterAll(async () => {
  await stop(...[...running.keys()].toReversed())
  rmSync(dir, { recursive: true })
})

it('keeps one replica on a single node, and adds one for the next node', async () => {
  await expect(samsa('topic create wide --replication-factor 2')).rejects.toThrow('only 1 node(s)')
  await expect(samsa('topic create wide --replica-assignment 1:1001')).rejects.toThrow(
    'both on node 1',
  )
  await samsa('topic create orders --partitions 8')
  await samsa('produce orders', 'a\nb\nc\n')
  await samsa('consume orders --group g --from-beginning --max-messages 3')
  expect(await nodesOf('__consumer_offsets')).toEqual(Array(4).fill('1'))
  await start(2, 1)
  await expect.poll(() => nodesOf('__consumer_offsets'), patience).toEqual(Array(4).fill('1,2'))
  await expect(samsa('partition reassign orders --replication-factor 3')).rejects.toThrow(
    'needs more nodes than the 2',
  )
  await samsa('partition reassign orders --replication-factor 2 --execute')
  await samsa('config set --topic orders min.insync.replicas=2')
  await expect.poll(() => nodesOf('orders'), patience).toEqual(Array(8).fill('1,2'))
})

it('spreads replicas over the new broker of a node, and shows nodes with their brokers', async () => {
  await stop(2)
  await start(2, 2)
  await expect.poll(() => samsa('cluster status'), patience).toContain('all is well')
  await samsa('partition rebalance --execute')
  await expect.poll(rows, patience).toMatchObject([
    { id: 1, replicas: 6 },
    { id: 1001, parentNodeId: 1, replicas: 6 },
    { id: 2, replicas: 6 },
    { id: 1002, parentNodeId: 2, replicas: 6 },
  ])
  expect(await nodesOf('orders')).toEqual(Array(8).fill('1,2'))
  expect(await samsa('cluster status')).toMatch(/NODE +BROKER +ROLES[^]*\n *2 +1002 +broker +up/)
  await expect.poll(() => samsa('cluster load'), patience).toMatch(/NODE +BROKER[^]*\n *2 +1002 /)
  const diagnosis = await doctorAt(port())
  expect(diagnosis.checks.find(({ name }) => name === 'placement')?.status).toBe('passed')
  expect(diagnosis.checks.find(({ name }) => name === 'load')?.notChecked).toEqual([])
  expect(findingOf(diagnosis, 'features-not-finalized')).toBeUndefined()
})

it('refuses a node with the id of a further broker, also while that is down', async () => {
  await stop(1002)
  await expect
    .poll(rows, patience)
    .toMatchObject([{}, {}, {}, { parentNodeId: 2, state: 'fenced' }])
  await expect(start(1002, 1)).rejects.toThrow('Broker 1002 is registered as a part of node 2')
})

it('drains a broker to its sibling, and forgets it when the node shrinks', async () => {
  await stop(2)
  await start(2, 2)
  await expect.poll(() => samsa('cluster status'), patience).toContain('all is well')
  await samsa('partition rebalance --brokers 1,1001,2 --execute')
  await stop(1002, 2)
  await start(2, 1)
  await expect
    .poll(rows, patience)
    .toMatchObject([{ id: 1 }, { id: 1001 }, { id: 2, replicas: 12 }])
  const read = await samsa('consume orders --from-beginning --max-messages 3')
  expect(read.trim().split('\n').sort()).toEqual(['a', 'b', 'c'])
})
