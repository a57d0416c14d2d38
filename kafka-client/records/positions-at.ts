// Converts a position in a log (start, end, offset, time or distance) to an offset for each
// partition.

import { assertNever } from '../assert-never.ts'
import type { Cluster } from '../cluster.ts'
import type { Position } from './chunk.ts'
import {
  earliestTimestamp,
  type IsolationLevel,
  latestTimestamp,
  listOffsets,
  type TopicPartition,
} from './offsets.ts'
import type { Target } from './target.ts'

/**
 * Offsets to read from, limited to the log's start and end. A negative shift counts from the end.
 */
export async function positionsAt(
  cluster: Cluster,
  target: Target,
  partitions: readonly TopicPartition[],
  isolation: IsolationLevel,
): Promise<Position[]> {
  const at = async (timestamp: number) => {
    const queries = partitions.map(({ topic, partition }) => ({ topic, partition, timestamp }))
    return await listOffsets(cluster, queries, isolation)
  }
  switch (target.kind) {
    case 'earliest':
      return await at(earliestTimestamp)
    case 'latest':
      return await at(latestTimestamp)
    case 'time': {
      // The ends first, so that records that arrive meanwhile lie after them.
      const [ends, found] = [await at(latestTimestamp), await at(target.timeMs)]
      return found.map((one, index) => (one.offset < 0 ? (ends[index] ?? one) : one))
    }
    case 'offset':
    case 'shift': {
      const [starts, ends] = [await at(earliestTimestamp), await at(latestTimestamp)]
      return starts.map((start, index) => {
        const end = ends[index]?.offset ?? start.offset
        const offset =
          target.kind === 'offset' ? target.offset : shifted(target.by, start.offset, end)
        return { ...start, offset: Math.min(end, Math.max(start.offset, offset)) }
      })
    }
    default:
      return assertNever(target)
  }
}

function shifted(by: number, start: number, end: number): number {
  return by < 0 ? end + by : start + by
}
