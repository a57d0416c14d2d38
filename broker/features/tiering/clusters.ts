// Lists the clusters that have written to a bucket, and removes one. Needs no running cluster.
// Never deletes an object that another cluster's backup may name, or a key of another form.

import { examineAll, latestBackups, lineFoundedBy, listBackups } from './backups.ts'
import { type Bucket, BucketError, keysOf, pagesOf } from './bucket/bucket.ts'
import { markerKey } from './claim.ts'
import { retiredSilenceMs } from './limits.ts'
import { ownerOf, parseKey } from './log/formats.ts'
import { recoveryPrefix } from './recoveries.ts'
import { timeText } from './restore-plan.ts'

export interface BucketCluster {
  readonly name: string
  /** Null without a readable backup. */
  readonly backedUpAtMs: number | null
  readonly topicCount: number | null
  readonly restoredFrom: string | null
  /** The clusters whose backups may name its objects. */
  readonly neededBy: readonly string[]
  readonly hasBackup: boolean
  readonly problem: string | null
}

/** A cluster with a longer prefix has keys with more parts. */
function isOfLog(key: string): boolean {
  return key.split('/').length === 4 && parseKey(key) !== null
}

/** One request for each folder, however many objects it has. */
async function ownersOfLogs(bucket: Bucket): Promise<string[]> {
  const owners = new Set<string>()
  for (let after = ''; ;) {
    const { keys, isLast } = await bucket.list('', after)
    for (const key of keys) if (isOfLog(key)) owners.add(ownerOf(key))
    const last = keys.at(-1)
    if (isLast || last === undefined) return [...owners]
    after = last.includes('/') ? `${ownerOf(last)}/~` : last
  }
}

export async function clustersOf(bucket: Bucket): Promise<BucketCluster[]> {
  const source = { store: { bucket } }
  const found = await examineAll(source, await latestBackups(source))
  const names = new Set([...found.map(({ name }) => name), ...(await ownersOfLogs(bucket))])
  return [...names].sort().map((name) => {
    const own = found.find((one) => one.name === name)
    const descendants = found.filter(({ name: other, summary, line }) => {
      if (summary !== null) return summary.formerClusters.includes(name)
      if (other === name || line === lineFoundedBy(other)) return false
      return line === null || (own?.line ?? line) === line
    })
    return {
      name,
      backedUpAtMs: own?.summary?.atMs ?? null,
      topicCount: own?.summary?.topicIds.size ?? null,
      restoredFrom: own?.summary?.formerClusters[0] ?? null,
      neededBy: descendants.map((one) => one.name),
      hasBackup: own !== undefined,
      problem: own?.problem ?? null,
    }
  })
}

/** Why the cluster may still be running; null if it has been silent for a day. */
export function doubtAbout(cluster: BucketCluster, nowMs: number): string | null {
  const { name, backedUpAtMs, problem } = cluster
  if (problem !== null) return `the backup of cluster ${name} cannot be read: ${problem}`
  if (backedUpAtMs === null || nowMs - backedUpAtMs >= retiredSilenceMs) return null
  return `cluster ${name} wrote a backup at ${timeText(backedUpAtMs)}, and may be running`
}

/** Resolves with the number of deleted objects of logs. Can be repeated after a failure. */
export async function removeCluster(bucket: Bucket, name: string): Promise<number> {
  const backups = () => listBackups({ store: { bucket } }, name)
  // First, so that it stops writing if it ever returns, and nobody restores it any more.
  await bucket.remove([markerKey(name)])
  await bucket.remove((await backups()).map(({ key }) => key))
  const cluster = (await clustersOf(bucket)).find((one) => one.name === name)
  if (cluster?.hasBackup) throw new BucketError(`cluster ${name} has written another backup`)
  await bucket.remove(await keysOf(bucket, recoveryPrefix(name)))
  if (cluster === undefined || cluster.neededBy.length > 0) return 0
  let count = 0
  for await (const keys of pagesOf(bucket, `${name}/`)) {
    const own = keys.filter(isOfLog)
    await bucket.remove(own)
    count += own.length
  }
  return count
}
