// Three real nodes under a skewed load spread it by themselves, and lose no acknowledged record. A
// threshold of one percent makes any load count as busy, so no speed is judged.

import { setTimeout as delay } from 'node:timers/promises'
import { Cluster } from '@samsa/kafka-client/cluster'
import { Producer } from '@samsa/kafka-client/records/producer'
import { changeConfigs, describeConfigs } from '@samsa/kafka-client/topics/configs'
import {
  alterReassignments,
  describePartitions,
  electLeaders,
  listReassignments,
} from '@samsa/kafka-client/topics/partitions'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { type Cluster as Nodes, startCluster } from '../../support/conformance/cluster.ts'
import { samsaHttpPort } from '../../support/conformance/samsa-server.ts'
import { createTopicAt } from '../../support/topics.ts'

const timeout = 300_000
const until = <T>(read: () => T) => expect.poll(read, { timeout: 120_000, interval: 200 })
const partitionCount = 8

let nodes: Nodes
let client: Cluster

beforeAll(async () => {
  const configs = {
    'samsa.balance.mode': 'off',
    'samsa.balance.busy.percent': '1',
    'samsa.balance.interval.ms': '250',
    'leader.imbalance.check.interval.seconds': '1',
    'min.insync.replicas': '1',
  }
  nodes = await startCluster({ kind: 'samsa', nodes: 3, configs })
  // A broker without any replica gets none by itself.
  await createTopicAt(nodes.port, 'idle', { replicationFactor: 3 })
  const { signal } = new AbortController()
  client = new Cluster({ bootstrap: nodes.nodes, requestTimeoutMs: 60_000, signal })
}, timeout)

afterAll(async () => {
  client.close()
  await nodes.close()
}, timeout)

const samsa = (...args: string[]) => samsaOutput(nodes.bootstrap, args)
const setMode = (value: string) =>
  changeConfigs(client, { type: 'broker', name: '' }, [{ name: 'samsa.balance.mode', value }])
const leadersOf = async (topic: string) =>
  (await describePartitions(client, [topic])).map(({ leader }) => leader)
const metrics = async () =>
  (await fetch(`http://127.0.0.1:${samsaHttpPort(nodes.port)}/metrics`)).text()

/** Broker 2 leads all partitions, so that it has to alert broker 1, which decides. */
async function skewedTopic(topic: string, replicasOf: (index: number) => number[]): Promise<void> {
  const replicationFactor = replicasOf(0).length
  await createTopicAt(nodes.port, topic, { partitions: partitionCount, replicationFactor })
  const moves = Array.from({ length: partitionCount }, (_, index) => {
    return { topic, index, to: replicasOf(index) }
  })
  await until(() => alterReassignments(client, moves)).toEqual([])
  await until(() => listReassignments(client)).toEqual([])
  await electLeaders(client, 'preferred', moves)
  await until(() => leadersOf(topic)).toEqual(moves.map(() => 2))
}

/** Writes numbers until the returned function is called, which checks that each is stored once. */
async function write(topic: string): Promise<() => Promise<void>> {
  const options = { topic, acks: 'all', compression: 'none', deliveryTimeoutMs: timeout } as const
  const producer = await Producer.open(client, options)
  const stopping = new AbortController()
  let count = 0
  const writing = (async () => {
    // The pause leaves the brokers room, also on a busy machine.
    for (; !stopping.signal.aborted; await delay(5)) {
      const record = { key: null, headers: [], timestampMs: undefined }
      const partition = count % partitionCount
      producer.add({ ...record, partition, value: Buffer.from(String(count++)) })
      await producer.flush()
    }
  })()
  const stop = async () => {
    stopping.abort()
    await writing
    producer.close()
    await setMode('off')
  }
  onTestFinished(stop)
  return async () => {
    await stop()
    const stored = (await samsa('consume', topic, '-e')).trim().split('\n').map(Number)
    expect(stored.sort((a, b) => a - b)).toEqual(Array.from({ length: count }, (_, at) => at))
  }
}

it('moves leaders off a busy broker, as preferred leaders, and copies nothing', {
  timeout,
}, async () => {
  const replicasOf = (index: number) => [2, index % 2 === 0 ? 1 : 3]
  await skewedTopic('led', replicasOf)
  const checkRecords = await write('led')
  await until(() => samsa('cluster', 'load')).toMatch(/mode is off.*^led-\d +2 +[1-9]/ms)
  await setMode('leaders')
  await until(metrics).toMatch(/^samsa_balance_moves_total{kind="leaders"} [1-9]/m)
  await until(async () => (await leadersOf('led')).some((id) => id !== 2)).toBe(true)
  await checkRecords()
  for (const { index, replicas, leader } of await describePartitions(client, ['led'])) {
    expect(new Set(replicas)).toEqual(new Set(replicasOf(index)))
    expect(leader).toBe(replicas[0])
  }
})

it('moves replicas only under the setting, and removes their throttle', { timeout }, async () => {
  await skewedTopic('alone', () => [2])
  const checkRecords = await write('alone')
  await setMode('leaders')
  await until(() => samsa('cluster', 'load')).toContain('or set samsa.balance.mode=replicas')
  await setMode('replicas')
  await until(async () => (await leadersOf('alone')).some((id) => id !== 2)).toBe(true)
  await checkRecords()
  const resources = [
    { type: 'topic', name: 'alone' } as const,
    ...nodes.nodes.map(({ id }) => ({ type: 'broker', name: String(id) }) as const),
  ]
  await until(async () => {
    const configs = await Promise.all(resources.map((one) => describeConfigs(client, one, null)))
    return configs.flat().filter((one) => /throttled/.test(one.name) && one.source !== 'default')
  }).toEqual([])
})
