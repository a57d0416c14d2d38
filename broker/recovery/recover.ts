// Plans the recovery of a quorum on one controller's machine, and leaves the file from which that
// controller founds it at its next start (controller-thread/succession.ts).

import { join } from 'node:path'
import { isNamed, nameInBucket } from '@samsa/controller/bucket/name'
import { copyOf, imageOfCopy } from '@samsa/controller/recovery/copy'
import { epochGap, foundingTime } from '@samsa/controller/recovery/epochs'
import { type Refounded, refound } from '@samsa/controller/recovery/refound'
import type { CopyHeader } from '@samsa/proto/grpc/gen/metadata-copies'
import { voterId } from '@samsa/raft/core/types'
import { replaceFile } from '../disk/atomic-file.ts'
import { DirectoryLockedError } from '../disk/directory-lock.ts'
import type { DirectoryLock } from '../disk/disk.ts'
import { lockAndLease, waitingForLease } from '../disk/lease/leased-disk.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import { ForeignDirectoryError } from '../log/checkpoint/meta-properties.ts'
import { type NodeIdentity, readIdentity } from '../node/identity.ts'
import { metadataLogPath } from '../node/metadata-log-path.ts'
import { openKeys } from '../node/node-keys.ts'
import { systemClock } from '../runtime/system-time.ts'
import { nextQuorumFile, replacedQuorumFile, writeCopyFile } from './copy-file.ts'
import { type ClaimResult, queryBucket } from './referee.ts'
import { copyAtPath, type Survey, type SurveyOptions, type SurveyResult, survey } from './survey.ts'
import { decideRecovery, directoriesOf, unanswered, type Verdict } from './verdict.ts'

export interface RecoveryOptions extends Omit<SurveyOptions, 'keys' | 'isStopped'> {
  /** A file to found the quorum from, in place of the newest copy. */
  readonly chosen: string | undefined
}

export interface RecoveryPlan {
  readonly results: readonly SurveyResult[]
  readonly unanswered: readonly SurveyResult[]
  readonly verdict: Verdict
  readonly isStopped: boolean
  /** Null unless the verdict is `lost`. */
  readonly founding: Founding | null
}

export interface Founding {
  readonly source: string
  readonly header: CopyHeader
  readonly risks: Refounded['risks']
  /** What the bucket knows of other recoveries. */
  readonly claimResult: ClaimResult
  /** Records this recovery in the bucket, unless another was first and this does not insist. */
  claim(insists: boolean): Promise<ClaimResult>
  /** Only for a stopped node. */
  execute(): Promise<void>
}

/** The node cannot start until `use` has settled. */
export async function withRecoveryPlan(
  options: RecoveryOptions,
  use: (plan: RecoveryPlan) => Promise<void>,
): Promise<void> {
  const { config, logger, chosen } = options
  const keys = await openKeys(config, logger)
  let lock: DirectoryLock | null = null
  try {
    const identity = await readIdentity(config)
    lock = await lockIfStopped(options)
    const isStopped = lock !== null
    const paths = options.paths.concat(chosen ?? [])
    const found = await survey({ ...options, paths, keys, isStopped })
    const { results, newest } = found
    const decision = decideRecovery(results)
    const isOverruled = chosen !== undefined && decision.kind === 'whole'
    const verdict: Verdict = isOverruled ? { kind: 'lost' } : decision
    const base =
      chosen === undefined ? newest : { source: chosen, copy: await copyAtPath(chosen, logger) }
    const isNeeded = verdict.kind === 'lost' && base !== null
    const founding = isNeeded ? await foundingOf(base, found, identity, { ...options, keys }) : null
    await use({
      results,
      unanswered: unanswered(results, config.nodeId),
      verdict,
      isStopped,
      founding,
    })
  } finally {
    await lock?.release()
    keys.close()
  }
}

async function lockIfStopped({ config, logger }: RecoveryOptions): Promise<DirectoryLock | null> {
  const folder = metadataLogPath(config)
  await nodeDisk.makeDirectory(folder)
  try {
    const onWait = (directory: string) => logger.warn({ directory }, waitingForLease)
    return (await lockAndLease(nodeDisk, folder, { onWait })).lock
  } catch (error) {
    if (error instanceof DirectoryLockedError) return null
    throw error
  }
}

async function foundingOf(
  { source, copy }: NonNullable<Survey['newest']>,
  { results, newest, brokers }: Survey,
  { clusterId, directoryId }: NodeIdentity,
  { config, chosen, keys }: RecoveryOptions & Pick<SurveyOptions, 'keys'>,
): Promise<Founding> {
  if (clusterId !== null && clusterId !== copy.header.clusterId) {
    throw new ForeignDirectoryError(
      `${config.metadataLogDir} belongs to cluster ${clusterId}, ${source} to ${copy.header.clusterId}`,
    )
  }
  const headers = results.flatMap(({ header }) => header ?? [])
  const highest = (field: 'recoveredAtMs' | 'epoch' | 'offset') =>
    Math.max(...headers.map((header) => header[field]))
  const base = imageOfCopy(copy)
  const seenAtMs = highest('recoveredAtMs')
  const call = async (recoveredAtMs: number, insists: boolean): Promise<ClaimResult> => {
    if (!isNamed(base)) return { kind: 'free' }
    const claim = { name: nameInBucket(base), seenAtMs, recoveredAtMs, insists }
    return queryBucket({ config, brokers, credentials: keys.toBrokers }, claim)
  }
  const claimResult = await call(0, false)
  const nowMs = Math.floor(systemClock.nowMs())
  const rivalAtMs = claimResult.kind === 'taken' ? claimResult.atMs : 0
  const { nodeId } = config
  const leastMs = Math.max(nowMs, seenAtMs + 1, rivalAtMs + 1, highest('offset') + 1)
  const recoveredAtMs = foundingTime(nodeId, leastMs)
  // A chosen file may be old, and its disks gone.
  const current = results.flatMap((one) => (one.source === chosen ? [] : (one.header ?? [])))
  const { image, risks } = refound(base, {
    nowMs,
    recoveredAtMs,
    newest: chosen === undefined || newest === null ? undefined : imageOfCopy(newest.copy),
    directories: directoriesOf(current),
  })
  const voter = voterId(nodeId, directoryId)
  const next = copyOf(image, { nodeId, epoch: highest('epoch') + epochGap, voter, voters: [voter] })
  const folder = metadataLogPath(config)
  const execute = async () => {
    const replaced = Buffer.from(String(seenAtMs))
    await replaceFile(nodeDisk, join(folder, replacedQuorumFile), replaced, 'durable')
    await writeCopyFile(nodeDisk, join(folder, nextQuorumFile), next)
  }
  const claim = async (insists: boolean) =>
    claimResult.kind === 'unknown' ? claimResult : call(recoveredAtMs, insists)
  return { source, header: copy.header, risks, claimResult, claim, execute }
}
