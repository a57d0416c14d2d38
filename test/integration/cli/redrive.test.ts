// Dead letters on a real node, from a worker that rejects messages to `samsa group redrive`, which
// sends them back.

import { AsyncLocalStorage } from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
import { maxTimestamp } from '@samsa/proto/record/batch'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { runSamsa, samsaOutput } from '../../support/cli/run-cli.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const group = 'mailers'
const memberId = randomUUID()
let node: TestNode

beforeAll(async () => {
  node = await startTestNode([
    'group.share.min.heartbeat.interval.ms=500',
    'group.share.heartbeat.interval.ms=500',
    'share.coordinator.state.topic.replication.factor=1',
    'share.coordinator.state.topic.min.isr=1',
    'share.coordinator.state.topic.num.partitions=2',
    'errors.deadletterqueue.auto.create.topics.enable=true',
    'num.partitions=1',
  ])
})
afterAll(() => node?.close())

const samsa = (args: readonly string[], input = '') => samsaOutput(node.port, args, { input })

/** Makes a group member accept or reject `count` records. */
async function finish(client: KafkaClient, count: number, type: 'accept' | 'reject') {
  const [topic] = (await client.send('metadata', 12, { topics: [{ name: 'mails' }] })).topics
  const topicId = topic?.topicId ?? ''
  let epoch = 0
  const fetch = async (acks: { firstOffset: number; lastOffset: number }[]) => {
    const acknowledgeTypes = [type === 'accept' ? 1 : 3]
    const acknowledgementBatches = acks.map((range) => ({ ...range, acknowledgeTypes }))
    const { responses } = await client.send('shareFetch', 2, {
      groupId: group,
      memberId,
      shareSessionEpoch: epoch++,
      maxWaitMs: 200,
      minBytes: 1,
      maxRecords: 100,
      batchSize: 100,
      topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
      forgottenTopicsData: [],
    })
    return responses[0]?.partitions[0]
  }
  let finished = 0
  let acquired: { firstOffset: number; lastOffset: number }[] = []
  await waitFor(async () => {
    const response = await fetch(acquired)
    if (response?.acknowledgeErrorCode === 0) {
      for (const { firstOffset, lastOffset } of acquired) finished += lastOffset - firstOffset + 1
    }
    acquired = (response?.acquiredRecords ?? []).map(({ firstOffset, lastOffset }) => {
      return { firstOffset, lastOffset }
    })
    return finished === count && acquired.length === 0
  }, patience('everything to be finished'))
}

const patience = (what: string) => ({ what, timeoutMs: 60_000 })

const redrive = (...args: string[]) => samsa(['group', 'redrive', group, '--json', ...args])

it('rejected records reach the dead-letter topic, and are redriven once', async () => {
  const config = [
    'share.auto.offset.reset=earliest',
    'errors.deadletterqueue.topic.name=dlq.mails',
    'errors.deadletterqueue.copy.record.enable=true',
  ]
  await samsa(['topic', 'create', 'mails', '-p', '1'])
  await samsa(['config', 'set', '--group', group, ...config])
  await samsa(['produce', '--topic', 'mails', '--key-separator', ':'], 'k:a\nk:b\nk:c\n')
  const client = await node.connect()
  await waitFor(async () => {
    const joined = { groupId: group, memberId, memberEpoch: 0, subscribedTopicNames: ['mails'] }
    // FindCoordinator creates the coordinators' topic on demand.
    await client.send('findCoordinator', 4, { keyType: 0, coordinatorKeys: [group] })
    const { assignment } = await client.send('shareGroupHeartbeat', 1, joined)
    return (assignment?.topicPartitions.length ?? 0) > 0
  }, patience('an assignment'))
  await finish(client, 3, 'reject')

  const letters = ['consume', '-t', 'dlq.mails', '--from-beginning', '--quiet', '-n', '3']
  const format = ['--show', 'key,headers', '--format', 'json']
  const lines = (await samsa([...letters, ...format])).trim().split('\n')
  expect(lines.map((line) => JSON.parse(line))).toMatchObject(
    ['a', 'b', 'c'].map((value, offset) => ({
      key: 'k',
      value,
      headers: expect.arrayContaining([
        { key: '__dlq.errors.topic', value: 'mails' },
        { key: '__dlq.errors.offset', value: String(offset) },
        { key: '__dlq.errors.reason', value: 'rejected' },
      ]),
    })),
  )

  const part = { topic: 'mails', reason: 'rejected', letters: 3 }
  expect(JSON.parse(await redrive())).toMatchObject({ parts: [part] })
  expect(JSON.parse(await redrive('--reason', 'expired'))).toMatchObject({ parts: [] })
  expect(JSON.parse(await redrive('--to=-1h'))).toMatchObject({ parts: [] })
  const filtered = [
    'group',
    'redrive',
    group,
    '--reason',
    'expired',
    '-b',
    `127.0.0.1:${node.port}`,
  ]
  expect((await runSamsa(filtered)).stderr).toContain('leave out --topic, --reason')
  const sinceMs = performance.now()
  const sent = await redrive('--execute', '--rate', '2')
  // The rate limit holds on any machine: the third dead letter is sent in the next second.
  expect(performance.now() - sinceMs).toBeGreaterThanOrEqual(1_000)
  expect(JSON.parse(sent)).toMatchObject({ parts: [part], sent: 3 })
  expect(JSON.parse(await redrive('--execute'))).toMatchObject({ parts: [] })
  const mails = ['consume', '-t', 'mails', '--from-beginning', '--until-end', '--quiet']
  expect(await samsa([...mails, '--key-separator', ':'])).toBe('k:a\nk:b\nk:c\nk:a\nk:b\nk:c\n')
  await finish(client, 3, 'accept')
}, 120_000)

it.each([[[]], [['--json']]])('redrive %j fails if the records are gone', async (format) => {
  const [source, letters] = [`source-${format.length}`, `letters-${format.length}`]
  await samsa(['topic', 'create', source, letters])
  const headers = Object.entries({ topic: source, partition: 0, offset: 0, group }).flatMap(
    ([name, value]) => ['--header', `__dlq.errors.${name}=${value}`],
  )
  await samsa(['produce', '--topic', letters, '--null', 'null', ...headers], 'null\n')
  const args = ['group', 'redrive', group, '--dead-letters', letters, '--execute', ...format]
  const { code, stderr } = await runSamsa([...args, '-b', `127.0.0.1:${node.port}`])
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching('have no copy') })
})

it.each([
  ['behind', -3],
  ['ahead', 3],
])('redrive goes by the clock of the brokers if its own is days %s', async (name, days) => {
  const [source, letters] = [`source-${name}`, `letters-${name}`]
  await samsa(['topic', 'create', source, letters])
  const headers = Object.entries({ topic: source, partition: 0, offset: 0, group }).flatMap(
    ([name, value]) => ['--header', `__dlq.errors.${name}=${value}`],
  )
  await samsa(['produce', '--topic', letters, ...headers], 'mail\n')
  // The node shares the process, and keeps the right time.
  const skewMs = new AsyncLocalStorage<number>()
  const { now } = Date
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + (skewMs.getStore() ?? 0))
  onTestFinished(() => clock.mockRestore())
  const skewed = (...args: string[]) =>
    skewMs.run(days * 86_400_000, () => redrive('--dead-letters', letters, '--execute', ...args))
  const beforeMs = now()
  expect(JSON.parse(await skewed('--from=-1h'))).toMatchObject({ sent: 1 })
  const afterMs = now()
  const client = await node.connect()
  // The message, and the note that it was sent.
  for (const [topic, fetchOffset] of [[source, 0] as const, [letters, 2] as const]) {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }]
    const request = { maxWaitMs: 0, minBytes: 0, sessionEpoch: -1, topics: [{ topic, partitions }] }
    const { responses } = await client.send('fetch', 12, request)
    const timeMs = maxTimestamp(responses[0]?.partitions[0]?.records ?? Buffer.alloc(0), 0)
    expect(timeMs).toBeGreaterThanOrEqual(beforeMs)
    expect(timeMs).toBeLessThanOrEqual(afterMs)
  }
})

it("redrive names a queue's group if it is given the queue", async () => {
  await samsa([
    'config',
    'set',
    '--group',
    'pictures.queue',
    'errors.deadletterqueue.topic.name=dlq.p',
  ])
  const refusal = async (name: string) =>
    (await runSamsa(['group', 'redrive', name, '-b', `127.0.0.1:${node.port}`])).stderr
  expect(await refusal('pictures')).toContain('the group of the queue pictures is pictures.queue')
  expect(await refusal('nobody')).toContain('name the topic by --dead-letters')
})
