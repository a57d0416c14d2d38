// Bodies for mqadmin: tables by queue, and the limit of their size.

import { forEachLimited } from '@samsa/base/limited-tasks'
import { refuse } from '@samsa/proto/rocketmq/codes'
import type { Queue } from '../messages/locator.ts'
import { brokerName } from '../messages/names.ts'
import type { Call, Reply } from '../remoting/call.ts'
import { itemsOf } from '../remoting/call.ts'
import { concurrentQueuesMax, itemsPerRequestMax, responseBytesMax } from './limits.ts'

export interface Row {
  /** RocketMQ's name of the topic. */
  readonly name: string
  readonly queue: Queue
}

export function bodyReply(body: string | object): Reply {
  const bytes = Buffer.from(typeof body === 'string' ? body : JSON.stringify(body))
  if (bytes.length <= responseBytesMax) return { body: bytes }
  return refuse('SYSTEM_ERROR', 'the response is too large for the client: use the command `samsa`')
}

export function rowsOf(name: string, topic: Queue['topic']): Row[] {
  return topic.partitions.map((_, partition) => ({ name, queue: { topic, partition } }))
}

/**
 * Not JSON: fastjson reads a map with objects as keys only in this form. Both brokers of a route
 * give the same keys, so clients that join their tables count nothing twice.
 */
export async function offsetTable<T extends Row>(
  rows: readonly T[],
  cellOf: (row: T) => unknown,
  rates: Readonly<Record<string, number>> = {},
): Promise<Reply> {
  const entries: string[] = []
  await forEachLimited(rows, concurrentQueuesMax, async (row) => {
    const key = { brokerName, queueId: row.queue.partition, topic: row.name }
    const cell = await cellOf(row)
    entries.push(`${JSON.stringify(key)}:${JSON.stringify(cell)}`)
  })
  const before = Object.entries(rates).map(([name, rate]) => `"${name}":${rate.toFixed(3)},`)
  return bodyReply(`{${before.join('')}"offsetTable":{${entries.join()}}}`)
}

/** Markers of transactions have offsets, but are no messages. */
const stepsBackMax = 3

/** Of the last message before the offset; 0 if there is none. */
export async function timeBefore(call: Call, queue: Queue, offset: number): Promise<number> {
  for (let at = offset - 1; at >= Math.max(0, offset - stepsBackMax); at--) {
    const record = await call.rocketMq.queues.recordFrom(queue, at)
    if (record?.offset === at) return Number(record.timestampMs)
  }
  return 0
}

/** The items of a request that changes several. */
export function listed(call: Call, field: string): Record<string, unknown>[] {
  const items = itemsOf(call.json()[field])
  if (items.length <= itemsPerRequestMax) return items
  return refuse('INVALID_PARAMETER', `${call.name} can have ${itemsPerRequestMax} items`)
}
