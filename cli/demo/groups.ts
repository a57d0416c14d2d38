// A consumer group of the demo. One with a delay keeps a steady lag, however long the demo runs.

import type { Position } from '@samsa/kafka-client/chunk'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { Consumer } from '@samsa/kafka-client/consumer'
import { readRecords } from '@samsa/kafka-client/read-records'
import type { DemoGroup } from './names.ts'

const pollMs = 1_000
const isolation = 'read_uncommitted'
/** Beyond this, records are committed early: users may fill the demo's topics, too. */
const waitingMax = 10_000

export async function runGroup(
  cluster: Cluster,
  { id, topics, delayMs }: DemoGroup,
): Promise<void> {
  const consumer = new Consumer(cluster, {
    topics,
    partitions: undefined,
    from: { kind: 'earliest' },
    isolation,
    group: { id, instanceId: null },
    untilEnd: false,
    // Retention deletes what the group has not read while the demo was stopped.
    onGap: () => undefined,
  })
  const wake = () => consumer.wake()
  cluster.signal.addEventListener('abort', wake)
  let waiting: (Position & { readonly dueMs: number })[] = []
  try {
    while (!cluster.signal.aborted) {
      const chunk = await consumer.next(pollMs)
      for (const record of chunk === undefined ? [] : readRecords(chunk, isolation)) {
        const { topic, partition, offset, timestampMs } = record
        waiting.push({ topic, partition, offset: offset + 1, dueMs: Number(timestampMs) + delayMs })
      }
      const nowMs = waiting.length > waitingMax ? Number.POSITIVE_INFINITY : Date.now()
      for (const position of waiting) if (position.dueMs <= nowMs) consumer.delivered(position)
      waiting = waiting.filter(({ dueMs }) => dueMs > nowMs)
    }
  } finally {
    cluster.signal.removeEventListener('abort', wake)
    await consumer.close()
  }
}
