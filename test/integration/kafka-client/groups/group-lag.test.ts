// The lag of groups of each type at a real broker, when assigned partitions have no commit.

import { Cluster } from '@samsa/kafka-client/cluster'
import { lagsOfGroups } from '@samsa/kafka-client/groups/group-lag'
import { listGroups, resetOffsets } from '@samsa/kafka-client/groups/groups'
import { expect, it, onTestFinished } from 'vitest'
import { addTopics, write } from '../../../support/console/contents.ts'
import { join, longSessions } from '../../../support/console/members.ts'
import { startTestNode } from '../../../support/node.ts'

it('is a lower bound while partitions that a group reads have no committed offset', async () => {
  const node = await startTestNode([
    ...Object.entries(longSessions).map((pair) => pair.join('=')),
    'group.initial.rebalance.delay.ms=0',
    'group.streams.initial.rebalance.delay.ms=0',
  ])
  onTestFinished(() => node.close())
  const bootstrap = [{ host: '127.0.0.1', port: node.port }]
  const signal = new AbortController().signal
  const client = new Cluster({ bootstrap, requestTimeoutMs: 30_000, signal })
  onTestFinished(() => client.close())
  await addTopics(client, ['orders'], { partitions: 3, copies: 1 })
  const records = [0, 0, 1, 1, 1].map((partition) => ({ partition, value: 'x' }))
  await write(client, 'orders', records)
  const at = (partition: number) => ({ topic: 'orders', partition, offset: 1 })
  await resetOffsets(client, 'begun', [at(0)])
  await resetOffsets(client, 'whole', [at(0), at(1)])
  for (const kind of ['classic', 'consumer', 'streams'] as const) {
    const member = await join(client, kind, { groupId: kind, topic: 'orders' })
    onTestFinished(() => member.close())
  }
  const lags = await lagsOfGroups(client, await listGroups(client))
  const unknown = { lag: 0, isPartial: true, uncommitted: 2, uncommittedRecords: 5 }
  expect(Object.fromEntries(lags)).toMatchObject({
    begun: { lag: 1, isPartial: true, uncommitted: 1, uncommittedRecords: 3 },
    whole: { lag: 3, isPartial: false },
    classic: unknown,
    consumer: unknown,
    streams: unknown,
  })
})
