// Decides from the backups in a bucket what a new cluster begins with. Never guesses, and passes
// over no backup that samsa.restore.ignored.clusters does not name: so a word that stays in a
// configuration does not cover the clusters that come after it. Pure.

import type { Found } from './backups.ts'
import { BucketError } from './bucket/bucket.ts'
import { hasId } from './claim.ts'
import type { TieringConfig } from './config.ts'
import { counted, restoredAsOfMs, timeText } from './restore-plan.ts'

type RestoreConfig = Pick<TieringConfig, 'restoreFrom' | 'isNewIfEmpty' | 'ignoredClusters'>

/** The backup to restore; null to begin empty. `all` are those of other clusters. */
export function originOf(
  all: readonly Found[],
  clusterId: string,
  restoreConfig: RestoreConfig,
): Found | null {
  const { restoreFrom, isNewIfEmpty, ignoredClusters } = restoreConfig
  const found = all.filter(({ name }) => name === restoreFrom || !ignoredClusters.includes(name))
  if (restoreFrom === 'latest') return latestOf(found, isNewIfEmpty)
  if (restoreFrom !== null) return named(found, restoreFrom)
  const barring = found.filter((one) => isUsed(one) && (isNewIfEmpty || hasId(one.name, clusterId)))
  if (barring.length === 0) return null
  const what = isNewIfEmpty ? 'backups' : 'backups with the same id (CLUSTER_ID)'
  throw new BucketError(
    `this cluster is empty, but the bucket has ${what}: ${listed(barring)}. To restore, set ` +
      `samsa.restore.from=latest. To begin empty beside them, ${ignoring(barring)}`,
  )
}

function latestOf(found: readonly Found[], isNewIfEmpty: boolean): Found | null {
  requireReadable(found)
  const ends = found.filter((one) => !found.some((other) => succeeds(other, one)))
  const used = ends.filter(isUsed)
  const [only, second] = used.length > 0 ? used : ends
  if (only !== undefined && second === undefined) return only
  if (used.length === 0 && isNewIfEmpty) return null
  if (only === undefined) throw noBackup()
  throw new BucketError(
    `set samsa.restore.from to one of these clusters: ${listed(used.length > 0 ? used : ends)}; ` +
      'or name the others in samsa.restore.ignored.clusters',
  )
}

function named(found: readonly Found[], name: string): Found {
  const chosen = found.find((one) => one.name === name)
  if (found.length === 0) throw noBackup()
  if (chosen === undefined) {
    throw new BucketError(`set samsa.restore.from to one of these clusters: ${listed(found)}`)
  }
  const { summary, line, problem } = chosen
  if (summary === null) throw new BucketError(String(problem))
  const kin = found.filter((one) => (one.line ?? line) === line)
  requireReadable(kin.filter((one) => !summary.formerClusters.includes(one.name)))
  const isLater = ({ summary: other }: Found) =>
    other !== null && other.formerClusters.includes(name) && other.atMs > summary.atMs
  const newer = kin.filter((one) => succeeds(one, chosen) || isLater(one))
  if (newer.length === 0) return chosen
  throw new BucketError(
    `cluster ${name} has newer descendants, whose records it lacks: ${listed(newer)}. To restore ` +
      `the newest, set samsa.restore.from=latest. To go back to ${name}, ${ignoring(newer)}`,
  )
}

/** Not so for a trial: the cluster that it was restored from has gone on. */
function succeeds({ summary: descendant }: Found, { name, summary: former }: Found): boolean {
  if (descendant === null || former === null || !descendant.formerClusters.includes(name))
    return false
  return Date.parse(timeText(former.atMs)) <= restoredAsOfMs(descendant)
}

export function isUsed({ summary }: Found): boolean {
  return summary === null || summary.topicIds.size + summary.formerClusters.length > 0
}

function requireReadable(found: readonly Found[]): void {
  const unreadable = found.find(({ summary }) => summary === null)
  if (unreadable === undefined) return
  throw new BucketError(
    `cluster ${unreadable.name} may have the newest backup, but ${unreadable.problem}. ` +
      `To do without it, ${ignoring([unreadable])}`,
  )
}

function noBackup(): BucketError {
  return new BucketError('the bucket has no backup of another cluster: check its name and prefix')
}

function ignoring(found: readonly Found[]): string {
  return `add ${found.map(({ name }) => name).join()} to samsa.restore.ignored.clusters`
}

function listed(found: readonly Found[]): string {
  return found.map(described).join(', ')
}

function described({ name, summary }: Found): string {
  if (summary === null) return `${name} (unreadable)`
  const origin = summary.formerClusters.slice(0, 1).map((id) => `restored from ${id}`)
  const facts = [counted(summary.topicIds.size, 'topic'), timeText(summary.atMs), ...origin]
  return `${name} (${facts.join(', ')})`
}
