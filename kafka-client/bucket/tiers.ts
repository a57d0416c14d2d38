// Tells which topics are tiered, and which offsets only the remote tier has. Uses Kafka's own
// requests, and so works with its tiered storage, too.

import type { Cluster } from '../cluster.ts'
import type { ResponseOf } from '../connection.ts'
import { isRetriable, TimeoutError } from '../errors.ts'
import type { Position } from '../records/chunk.ts'
import { logEnds } from '../records/log-ends.ts'
import type { IsolationLevel } from '../records/offsets.ts'
import { topicConfig } from '../topics/configs.ts'

const tieringConfig = 'remote.storage.enable'
/** KIP-405. */
const earliestLocalTimestamp = -4

const isTrue = (value: string | null) => value?.trim().toLowerCase() === 'true'

export function isTiered(configs: readonly { name: string; value: string | null }[]): boolean {
  return configs.some(({ name, value }) => name === tieringConfig && isTrue(value))
}

export async function isAnyTiered(cluster: Cluster, topics: readonly string[]): Promise<boolean> {
  return [...(await topicConfig(cluster, topics, tieringConfig)).values()].some(isTrue)
}

type Fetched = ResponseOf<'fetch'>['responses'][number]['partitions'][number]

/** Then the broker still downloads the records, or compaction has left none. */
export function isEmptyBelowEnd(fetched: Fetched, offset: number, isolation: IsolationLevel) {
  const end = isolation === 'read_committed' ? fetched.lastStableOffset : fetched.highWatermark
  return fetched.errorCode === 0 && !fetched.records?.length && offset < end
}

/** Those below the local start of this leader; none if it is too old to have one. */
export async function remotePositions(
  cluster: Cluster,
  leader: number,
  positions: readonly Position[],
): Promise<Position[]> {
  const led = positions.map((position) => ({ ...position, leader }))
  const { offsets, errorOf } = await logEnds(cluster, led, earliestLocalTimestamp)
  return positions.filter(({ topic, partition, offset }) => {
    const localStart = offsets.get(`${topic}-${partition}`)
    if (localStart !== undefined) return offset < localStart
    const error = errorOf({ topic, partition, leader })
    if (isRetriable(error)) throw error
    return false
  })
}

export function downloadingError(leader: number): TimeoutError {
  return new TimeoutError(`broker ${leader} still waits for the records from its bucket`)
}
