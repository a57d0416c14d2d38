// Uploads the last records of topics that are about to be deleted, so that a restore has them. No
// failure here may keep a topic from being deleted.

import type { Cluster } from '../cluster.ts'
import { Backup } from './backup.ts'
import { bucketStatusIfAny, ignoreFailure } from './requests.ts'
import type { BucketStatus } from './status.ts'
import type { Wait } from './wait.ts'

export const deletionTimeoutMs = 10_000

export interface BeforeDeletion {
  readonly status: BucketStatus
  /** Topics whose last records may not be in the bucket. */
  readonly incomplete: ReadonlySet<string>
}

/** Null if none of these topics is known to go to a bucket. */
export async function uploadBeforeDeletion(
  cluster: Cluster,
  names: readonly string[],
  wait: (timeoutMs: number, step: () => Promise<readonly Wait[]>) => Promise<readonly Wait[]>,
): Promise<BeforeDeletion | null> {
  const status = await bucketStatusIfAny(cluster)
  const requested = new Set(names)
  const topics = status?.topics.filter(({ name }) => requested.has(name)) ?? []
  if (status === null || topics.length === 0) return null
  const behind = topics.filter(
    (one) => one.pendingBytes > 0 || one.reportedCount < one.partitionCount,
  )
  const incomplete = new Set(behind.map(({ name }) => name))
  const due = behind.flatMap((one) => (one.pendingBytes > 0 && !one.isPaused ? one.name : []))
  if (due.length > 0) {
    const backup = new Backup(cluster, new Set(due))
    const left = await wait(deletionTimeoutMs, () => backup.step()).catch(ignoreFailure)
    if (left?.length === 0) for (const name of due) incomplete.delete(name)
  }
  return { status, incomplete }
}
