// Begins a new cluster that has a bucket: from a backup, or empty. Every broker runs this before it
// serves clients; one of them does the work. It only reads from the bucket.

import { isNamed, nameInBucket } from '@samsa/controller/bucket/name'
import { isNewCluster } from '@samsa/controller/bucket/restore'
import type { MetadataImage } from '@samsa/controller/image'
import { imageOfCopy } from '@samsa/controller/recovery/copy'
import { hasFurtherBrokers, nodeCount } from '@samsa/proto/node-brokers'
import { examineAll, type Found, latestBackups, latestIntactCopy } from './backups.ts'
import { BucketError } from './bucket/bucket.ts'
import { takeName } from './claim.ts'
import {
  isLowestLiveBroker,
  orThrow,
  protectionOf,
  type TieringContext,
  topicDefaultsOf,
} from './context.ts'
import { expeditedRoundMs, foundingLookMsMax } from './limits.ts'
import { isUsed, originOf } from './lineage.ts'
import { restoreParts } from './restore-plan.ts'

export async function restoreCluster(
  context: TieringContext,
  onPhase: (phase: string) => void,
): Promise<void> {
  const { image, store, logger } = context
  onPhase('the bucket is being read')
  const origin = await chosenCluster(context)
  if (origin === null) return
  let backup: Origin | null = await latestOf(context, origin)
  const desired = store.config().restoreBrokers ?? nodeCount(backup.image.brokers.values())
  for (let warned = ''; image().backup.restoreReport.length === 0;) {
    if (store.aborted) throw new Error('the node was closed during the restore')
    const live = [...image().brokers.values()].filter(({ fenced }) => !fenced)
    const count = nodeCount(live)
    const awaited = `${desired} ${nounOf(image())}s`
    const phase =
      count < desired
        ? `the restore waits for ${awaited} (samsa.restore.brokers), and has ${count}`
        : `cluster ${origin} is being restored`
    if (phase !== warned) logger.info({}, phase)
    warned = phase
    onPhase(phase)
    if (count < desired || !isLowestLiveBroker(context)) await store.pause(expeditedRoundMs)
    else await sendParts(context, backup ?? (await latestOf(context, origin)), count)
    // A cluster that runs goes on meanwhile, and deletes what only its earlier backups name.
    backup = null
  }
  logger.info({ report: image().backup.restoreReport }, 'the cluster is restored')
}

function nounOf({ brokers }: MetadataImage) {
  return hasFurtherBrokers([...brokers.values()]) ? 'node' : 'broker'
}

type Origin = Awaited<ReturnType<typeof latestOf>>

async function latestOf(context: TieringContext, name: string) {
  const { copy, damaged } = await latestIntactCopy(context, name)
  const notes =
    damaged === null ? [] : [`An older copy of the metadata was used: ${damaged.message}.`]
  const image = imageOfCopy(copy)
  const lacks = lackedProtection(image, context).join('; ')
  if (lacks === '') return { image, notes }
  const open = `more open than the one in the backup: ${lacks}`
  if (context.store.config().restoresUnprotected) {
    return { image, notes: [...notes, `This cluster is ${open}.`] }
  }
  throw new BucketError(
    `this cluster would be ${open}. Or accept that by samsa.restore.without.authorizer.enable=true`,
  )
}

/** What the former nodes had in their files, which no backup has, and this node lacks. */
function lackedProtection(image: MetadataImage, context: TieringContext): string[] {
  const [former, own] = [image.backup, protectionOf(context)]
  const logIns = former.logIns || (image.scramCredentials.size > 0 ? 'some' : 'none')
  const lacks: string[] = []
  if (logIns !== 'none' && own.logIns !== logIns && own.logIns !== 'all') {
    lacks.push(
      `its clients logged in on ${logIns} listeners, so set SASL or ssl.client.auth=required as ` +
        'before (on Kubernetes, the authentication of spec.listeners)',
    )
  }
  if (
    !context.access.isAuthorized &&
    (former.deniesByDefault || image.accessControlEntries.size > 0)
  ) {
    lacks.push(
      'ACLs protect nothing, so set authorizer.class.name and super.users as before (on ' +
        'Kubernetes, spec.authorization)',
    )
  } else if (former.deniesByDefault && !own.deniesByDefault) {
    lacks.push('what has no ACL was closed, so remove allow.everyone.if.no.acl.found')
  }
  return lacks
}

async function sendParts(context: TieringContext, backup: Origin, nodes: number) {
  const { image, controller } = context
  for (const part of restoreParts(
    backup.image,
    nodes,
    topicDefaultsOf(context),
    context.internalTopics,
    nounOf(image()),
  )) {
    const restoreReport = part.restoreReport.concat(
      part.restoreReport.length > 0 ? backup.notes : [],
    )
    orThrow(await controller.restorePart({ ...part, restoreReport }))
    // Before the topics, whose leaders tell inherited objects by the name in their keys.
    if (!part.formerClusters.includes(image().clusterId)) continue
    while (!isNamed(image())) await takeName(context)
  }
}

/** Whether a broker that starts has to restore, or to decide whether it must. */
export function needsOrigin({ image, store }: TieringContext): boolean {
  const { formerClusters, restoreReport } = image().backup
  if (formerClusters.length > 0) return restoreReport.length === 0
  const { restoreFrom, isNewIfEmpty } = store.config()
  return (restoreFrom !== null && !isNewIfEmpty) || (isNewCluster(image()) && !isNamed(image()))
}

/** Null if there is nothing to restore. */
async function chosenCluster(context: TieringContext): Promise<string | null> {
  const { image, store, logger } = context
  const found = image().backup.formerClusters.length > 0 ? [] : await backupsFor(context)
  // Another broker may have decided meanwhile.
  const [begun] = image().backup.formerClusters
  if (begun !== undefined) return begun
  if (!needsOrigin(context)) return null
  if (!isNewCluster(image())) {
    throw new BucketError(
      'only a new cluster can be restored, and this one has topics: start with empty disks, ' +
        'or without samsa.restore.from (--restore)',
    )
  }
  const others = found.filter(({ name }) => !isNamed(image()) || name !== nameInBucket(image()))
  const origin = originOf(others, image().clusterId, store.config())
  // As after a first start with another samsa.bucket.
  if (isNamed(image()) && origin?.summary?.formerClusters.includes(nameInBucket(image()))) {
    throw new BucketError(
      'this cluster has used the id of one in the backup: start with empty disks',
    )
  }
  if (origin !== null) return origin.name
  const clusters = others.filter(isUsed).map(({ name }) => name)
  if (clusters.length > 0) {
    logger.warn({ clusters }, 'this cluster begins empty; samsa.restore.from would restore one')
  }
  return null
}

async function backupsFor(context: TieringContext): Promise<Found[]> {
  const { store, logger } = context
  const { restoreFrom, isNewIfEmpty } = store.config()
  const reading = latestBackups(context).then((listed) => examineAll(context, listed))
  if (restoreFrom !== null || isNewIfEmpty) return reading
  // Nodes start while the store is down. Such a cluster later takes a name of its own.
  const tolerant = reading.catch((error: unknown) => {
    if (!(error instanceof BucketError)) throw error
    logger.warn({ reason: error.message }, 'this cluster begins without a look at its bucket')
    return []
  })
  return Promise.race([tolerant, store.pause(foundingLookMsMax).then(() => [])])
}
