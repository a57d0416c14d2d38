// Reads all records of a partition at the end: from its leader, and from the files of every
// replica, so that the copies can be compared.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterNode } from '../conformance/cluster-node.ts'
import type { ClusterView } from './cluster-view.ts'
import type { History, SeenRecord } from './history.ts'
import { LeaderLink } from './leader-link.ts'
import { fetchFrom, recordsOf } from './raw-poller.ts'

/** Timeout while no new records arrive; long enough for the records of a half-hour run. */
const patienceMs = 30_000

/**
 * Reads each partition from its leader, once the high watermark includes all acknowledged records:
 * a new leader learns the high watermark shortly after its election.
 */
export async function readLeaders(
  history: History,
  view: ClusterView,
  partitions: readonly number[],
  copy = 'the leader',
): Promise<void> {
  const link = new LeaderLink(view, { responseMs: 5_000 })
  for (const partition of partitions) {
    const records: SeenRecord[] = []
    const acknowledged = history.acknowledgedEnd(partition)
    let deadlineMs = performance.now() + patienceMs
    let offset = 0
    let end = Number.POSITIVE_INFINITY
    while (offset < Math.max(end, acknowledged)) {
      if (performance.now() > deadlineMs) {
        // The checker reports missing records; only an unreadable partition is an error here.
        if (offset >= end) break
        throw new Error(`partition ${partition} is not readable from ${offset} on`)
      }
      try {
        const fetched = await link.call(partition, (client, leader) =>
          fetchFrom(client, leader, { view, partition, offset }),
        )
        records.push(...fetched.records)
        if (fetched.nextOffset > offset) deadlineMs = performance.now() + patienceMs
        offset = fetched.nextOffset
        end = fetched.highWatermark
      } catch {
        await Promise.all([view.refresh(), delay(50)])
      }
    }
    history.add({ type: 'final', copy, partition, startOffset: 0, records })
  }
  await link.close()
}

/** Reads the replicas from the files of stopped nodes. */
export function readFiles(
  history: History,
  nodes: ClusterNode['brokers'],
  topic: string,
  replicas: ReadonlyMap<number, readonly number[]>,
): void {
  for (const node of nodes) {
    for (const [partition, ids] of replicas) {
      if (!ids.includes(node.id)) continue
      const dir = join(node.dataDir, `${topic}-${partition}`)
      const segments = readdirSync(dir)
        .filter((name) => name.endsWith('.log'))
        .sort()
      const copy = `node ${node.id}'s files`
      const records = segments.flatMap((name) => {
        try {
          return recordsOf(readFileSync(join(dir, name)), 0).records
        } catch (error) {
          const detail = `${copy}, ${name}: ${(error as Error).message}`
          history.add({ type: 'complaint', partition, detail })
          return []
        }
      })
      const startOffset = Number(segments[0]?.slice(0, -'.log'.length) ?? 0)
      history.add({ type: 'final', copy, partition, startOffset, records })
    }
  }
}
