// Kafka's tools for share groups (KIP-932): kafka-share-groups, and the console and verifiable
// share consumers.

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import {
  kafkaTools,
  lines,
  type RunTool,
  tableRows,
} from '../../support/conformance/kafka-tools.ts'
import { createTopic, kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { targetKind } from '../../support/conformance/target.ts'

const topic = 'shared'
const recordsPerPartition = 10

conformanceSuite("Kafka's tools for share groups", ['java'], () => {
  let cluster: Cluster
  let tools: RunTool

  beforeAll(async () => {
    cluster = await startCluster({
      // Members get their partitions with the second heartbeat.
      configs: {
        'group.share.min.heartbeat.interval.ms': '500',
        'group.share.heartbeat.interval.ms': '500',
      },
    })
    tools = kafkaTools(cluster.bootstrap)
    await createTopic(cluster.bootstrap, topic, 2)
    await produce()
  })
  afterAll(() => cluster?.close())

  async function produce(): Promise<void> {
    const producer = kafkaJs(cluster.bootstrap).producer()
    await producer.connect()
    const messages = [0, 1].flatMap((partition) =>
      Array.from({ length: recordsPerPartition }, (_, n) => ({ partition, value: `${n}` })),
    )
    await producer.send({ topic, messages })
    await producer.disconnect()
  }

  /** Consumes from the beginning, each record once. */
  async function consume(group: string): Promise<string[]> {
    const config = 'share.auto.offset.reset=earliest'
    const of = ['--entity-type', 'groups', '--entity-name', group]
    await tools('configs', ['--alter', ...of, '--add-config', config])
    const limits = ['--max-messages', String(2 * recordsPerPartition), '--timeout-ms', '60000']
    const consumed = await tools('shareConsumer', ['--topic', topic, '--group', group, ...limits])
    return lines(consumed).filter((line) => /^\d+$/.test(line))
  }

  const groups = (...args: string[]) => tools('shareGroups', args)

  /** Partition, start offset and lag, as the tool shows them. */
  const offsetsOf = async (group: string) => {
    const rows = tableRows(await groups('--describe', '--group', group))
    return rows
      .filter((row) => row[0] === group)
      .map(([, , partition, start, lag]) => [partition, start, lag])
      .sort(([first = ''], [second = '']) => first.localeCompare(second))
  }

  it('gives a consumer every record once, and shows the state and lag of its group', async () => {
    const records = Array.from({ length: recordsPerPartition }, (_, n) => `${n}`)
    expect((await consume('readers')).toSorted()).toEqual([...records, ...records].toSorted())
    const state = tableRows(await groups('--list', '--state'))
    expect(state).toContainEqual(['readers', 'Empty'])
    // Apache Kafka stores the start offset one write later.
    const start = targetKind() === 'kafka' ? expect.any(String) : '10'
    expect(await offsetsOf('readers')).toEqual([
      ['0', start, '0'],
      ['1', start, '0'],
    ])
    expect((await tools('groups', ['--list'])).stdout.toString()).toMatch(/readers\s+Share/)
  })

  it('has VerifiableShareConsumer consume and acknowledge every record', async () => {
    const total = 2 * recordsPerPartition
    const of = ['--topic', topic, '--group-id', 'verified', '--max-messages', String(total)]
    const modes = ['--offset-reset-strategy', 'earliest', '--acknowledgement-mode', 'sync']
    const events = lines(await tools('verifiableShareConsumer', [...of, ...modes]))
      .filter((line) => line.startsWith('{'))
      .map((line) => JSON.parse(line) as { name: string; count: number; success?: boolean })
    const countOf = (name: string) =>
      events
        .filter((event) => event.name === name && event.success !== false)
        .reduce((sum, { count }) => sum + count, 0)
    expect([countOf('records_consumed'), countOf('offsets_acknowledged')]).toEqual([total, total])
  })

  describe('with a group without members', () => {
    const of = ['--group', 'changed', '--topic', topic]

    it('resets and deletes its offsets, and deletes the group', async () => {
      await consume('changed')
      await groups('--reset-offsets', ...of, '--to-earliest', '--execute')
      expect(await offsetsOf('changed')).toEqual([
        ['0', '0', '10'],
        ['1', '0', '10'],
      ])
      const deleted = await groups('--delete-offsets', ...of)
      expect(tableRows(deleted)).toContainEqual([topic, 'Successful'])
      expect(await offsetsOf('changed')).toEqual([])
      await groups('--delete', '--group', 'changed')
      expect(lines(await groups('--list'))).not.toContain('changed')
    })
  })
})
