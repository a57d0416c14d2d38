// Restores a new cluster from a backup in its bucket. Every broker runs this before it serves
// clients; one of them does the work. It only reads from the bucket.

import { isNewCluster } from '@samsa/controller/bucket/restore'
import type { MetadataImage } from '@samsa/controller/image'
import { decodeCopyFile, imageOfCopy } from '@samsa/controller/recovery/copy'
import { BucketError } from '../../disk/bucket/bucket.ts'
import { missing } from '../../log/remote/manifests.ts'
import { isKeeper, orThrow, type TieringContext, topicDefaultsOf } from './context.ts'
import { hurriedRoundMs } from './limits.ts'
import { listBackups } from './metadata-backup.ts'
import { counted, restoreParts, timeText } from './restore-plan.ts'

export async function restoreCluster(
  context: TieringContext,
  onPhase: (phase: string) => void,
): Promise<void> {
  const { image, store, controller, events } = context
  const { restoreFrom, restoreBrokers } = store.config()
  const [begun] = image().backup.formerClusters
  if (begun === undefined && !isNewCluster(image())) {
    throw new BucketError(
      'only a new cluster can be restored, and this one has topics: start with empty disks, ' +
        'or without samsa.restore.from (--restore)',
    )
  }
  onPhase('the backup is being read')
  const backup = await chosenBackup(context, begun ?? restoreFrom ?? 'latest')
  const wanted = restoreBrokers ?? backup.brokers.size
  for (let told = ''; image().backup.restoreReport.length === 0; ) {
    if (store.aborted) throw new Error('the node was closed during the restore')
    const count = [...image().brokers.values()].filter(({ fenced }) => !fenced).length
    const phase =
      count < wanted
        ? `the restore waits for ${wanted} brokers (samsa.restore.brokers), and has ${count}`
        : `cluster ${backup.clusterId} is being restored`
    if (phase !== told) events.info({}, phase)
    told = phase
    onPhase(phase)
    if (count < wanted || !isKeeper(context)) await store.pause(hurriedRoundMs)
    else {
      const parts = restoreParts(backup, count, topicDefaultsOf(context))
      for (const part of parts) orThrow(await controller.restorePart(part))
    }
  }
  events.info({ report: image().backup.restoreReport }, 'the cluster is restored')
}

/** Never guesses: a trial, or a cluster started by mistake, has a later backup than the lost one. */
async function chosenBackup(context: TieringContext, from: string): Promise<MetadataImage> {
  const latest = new Map((await listBackups(context)).map(({ cluster, key }) => [cluster, key]))
  latest.delete(context.image().clusterId)
  const found: MetadataImage[] = []
  for (const [cluster, key] of latest) {
    if (from !== 'latest' && from !== cluster) continue
    const content = await context.store.bucket.get(key)
    if (content === null) throw missing(key)
    found.push(imageOfCopy(decodeCopyFile(content)))
  }
  const used = found.filter((image) => !isNewCluster(image))
  const candidates = used.length > 0 ? used : found
  const [only] = candidates
  if (only !== undefined && candidates.length === 1) return only
  if (latest.size === 0) {
    throw new BucketError('the bucket has no backup of another cluster: check its name and prefix')
  }
  const choices = only === undefined ? [...latest.keys()] : candidates.map(described)
  throw new BucketError(`set samsa.restore.from to one of these clusters: ${choices.join(', ')}`)
}

function described({ clusterId, topicsById, backup }: MetadataImage): string {
  const origin = backup.formerClusters.slice(0, 1).map((id) => `restored from ${id}`)
  const facts = [counted(topicsById.size, 'topic'), timeText(backup.atMs), ...origin]
  return `${clusterId} (${facts.join(', ')})`
}
