// Commands on a topic of which one partition has no leader, against a scripted broker.

import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it, onTestFinished } from 'vitest'
import { FakeBroker } from '../../support/cli/fake-broker.ts'
import { FakeTopic } from '../../support/cli/fake-topic.ts'
import { questionOf, runSamsaAt } from '../../support/cli/run-cli.ts'

/** Partition 1 has a leader while `isLed` says so, given the number of fetches so far. */
async function consume(isLed: (fetches: number) => boolean, ...args: string[]) {
  const topic = new FakeTopic(3)
  for (const index of [0, 1, 2]) {
    topic.append(index, encodeBatch([{ key: null, value: Buffer.from(`of ${index}`) }]))
  }
  const { metadata, fetch } = topic.handlers()
  const broker: FakeBroker = await FakeBroker.start({
    ...topic.handlers(),
    metadata: async (request, version) => {
      const response = await metadata?.(request, version)
      if (typeof response !== 'object') return 'close'
      const leaderId = isLed(broker.count('fetch')) ? 1 : -1
      const topics = response.topics.map((one) => ({
        ...one,
        partitions: one.partitions.map((row, index) => (index === 1 ? { ...row, leaderId } : row)),
      }))
      return { ...response, topics }
    },
    fetch: async (request, version) => {
      const response = await fetch?.(request, version)
      if (typeof response !== 'object') return 'close'
      const refused = isLed(broker.count('fetch')) ? {} : { errorCode: 6, records: null }
      const responses = response.responses.map((one) => ({
        ...one,
        partitions: one.partitions.map((row) => ({
          ...row,
          ...(row.partitionIndex === 1 && refused),
        })),
      }))
      return { ...response, responses }
    },
  })
  topic.port = broker.port
  onTestFinished(() => broker.close())
  const all = ['consume', '-t', 'orders', '--from-beginning', ...args]
  const { code, stdout, stderr } = await runSamsaAt(broker.port, all)
  return { code, lines: stdout.trim().split('\n').sort(), stderr }
}

const failed = {
  code: 1,
  lines: ['of 0', 'of 2'],
  stderr: expect.stringContaining('1 partition could not be read: orders-1 (no leader)'),
}

it.each([
  [['--until-end', '--request-timeout', '3s']],
  [['--until-end', '--timeout', '3s']],
  [['--timeout', '3s']],
])('with %j prints the other partitions, names that one, and fails', async (args) => {
  expect(await consume(() => false, ...args)).toEqual(failed)
})

it('does the same if the leader is lost during the reading', async () => {
  const args = ['--until-end', '--request-timeout', '3s']
  expect(await consume((fetches) => fetches === 0, ...args)).toEqual(failed)
})

it('reads the partition once it has a leader', async () => {
  expect(await consume((fetches) => fetches > 0, '--until-end')).toMatchObject({
    code: 0,
    lines: ['of 0', 'of 1', 'of 2'],
  })
})

/** No partition has a leader; group billing has an offset in orders-0. */
async function withoutLeaders(): Promise<FakeBroker> {
  const partitions = [
    {
      errorCode: 5,
      partitionIndex: 0,
      leaderId: -1,
      leaderEpoch: 0,
      replicaNodes: [2],
      isrNodes: [],
    },
  ]
  const broker: FakeBroker = await FakeBroker.start({
    metadata: ({ topics }) => ({
      brokers: [{ nodeId: 1, host: '127.0.0.1', port: broker.port }],
      clusterId: 'fake',
      controllerId: 1,
      topics: (topics ?? []).map(({ name }) => ({ errorCode: 0, name, partitions })),
    }),
    listGroups: () => ({
      errorCode: 0,
      groups: [{ groupId: 'billing', protocolType: 'consumer' }],
    }),
    offsetFetch: () => {
      const offset = { partitionIndex: 0, committedOffset: 5n, metadata: '', errorCode: 0 }
      const topics = [{ name: 'orders', partitions: [offset] }]
      return { groups: [{ groupId: 'billing', errorCode: 0, topics }] }
    },
  })
  onTestFinished(() => broker.close())
  return broker
}

it('samsa group list does not take an unknown lag for none', async () => {
  const broker = await withoutLeaders()
  const { stdout } = await runSamsaAt(broker.port, ['group', 'ls', '-l', '--request-timeout', '3s'])
  expect(stdout).toMatch(/^billing .* unknown$/m)
})

it('samsa partition elect --unclean asks first on a terminal', async () => {
  const broker = await withoutLeaders()
  const args = ['partition', 'elect', 'orders', '--unclean', '--execute']
  expect(await questionOf(broker.port, args)).toContain('acknowledged records of 1 partition')
})

it('samsa group list fails if some groups have no coordinator', async () => {
  const broker = await withoutLeaders()
  expect(await runSamsaAt(broker.port, ['group', 'list', '--request-timeout', '3s'])).toMatchObject(
    {
      code: 1,
      stdout: expect.stringContaining('billing'),
      stderr: expect.stringContaining('groups may be missing'),
    },
  )
})
