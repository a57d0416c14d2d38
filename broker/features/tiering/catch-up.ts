// Lets an elected replica catch up from the bucket before it leads: after a restore, and after an
// unclean election, in which the bucket wins. A tiered log only starts at the uploaded end; a
// backup, and held records, are downloaded. Each step can be repeated after a crash.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { isMirrored } from '@samsa/controller/image'
import { baseOffset, lastOffset, leaderEpoch, recordCount } from '@samsa/proto/record/batch'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { batchAt, type LocalLog } from '../../log/local-log.ts'
import { decodeSnapshot, encodeSnapshot } from '../../log/producer/producer-snapshot.ts'
import { stateOf, type TieringContext, uploadedEndOf } from './context.ts'
import { isInherited, type Manifest } from './log/formats.ts'
import { missing } from './log/manifests.ts'
import { positionOf } from './log/object-reader.ts'
import { newestManifest } from './reconcile.ts'
import { withRestoredPositions } from './restored-positions.ts'

export interface Elected extends TieringContext {
  readonly log: LocalLog
  readonly leaderEpoch: number
  readonly isUnclean: boolean
  /** Runs a change of the log, unless the election is over: then it throws. */
  readonly change: (work: () => Promise<unknown>) => Promise<void>
}

/** False for every leader that has all committed records, so that it needs no store. */
export function mayBeBehind(elected: Elected): boolean {
  const state = stateOf(elected)
  if (state === undefined || !(state.isTiered || state.manifest)) return false
  const isShort = elected.log.logEndOffset < uploadedEndOf(state)
  return isShort || lacksMarkers(elected, state) || mayDiverge(elected, state)
}

/** All transactions below the uploaded end had committed markers. A mirror gets its source's. */
function lacksMarkers({ log, image, isUnclean }: Elected, state: RemoteLog): boolean {
  const { startOffset, endOffset, restoredEnd } = state
  const first = log.firstOpenTransaction
  if (first === null || startOffset >= endOffset || isMirrored(image(), log.topic)) return false
  const isRestored = isInherited(nameInBucket(image()), state)
  // It may still be running: a leader that never had its deleted records has uploaded past it.
  if (first < startOffset) return isUnclean || isRestored || first < restoredEnd
  // A restored log may have begun at the end of a later manifest.
  return (
    first < (isRestored && state.isTiered ? Math.max(endOffset, log.logStartOffset) : endOffset)
  )
}

/** A backup that differs is replaced instead. */
function mayDiverge({ log, isUnclean }: Elected, state: RemoteLog): boolean {
  const { isTiered, endOffset, epochs } = state
  if (!isTiered || epochs.length === 0 || endOffset <= log.logStartOffset) return false
  return (isUnclean || log.highWatermark < endOffset) && !agreesAt(endOffset, log, state)
}

function agreesAt(offset: number, log: LocalLog, { epochs }: Pick<Manifest, 'epochs'>): boolean {
  const epoch = epochs.findLast(({ startOffset }) => startOffset < offset)?.epoch
  return offset > log.logStartOffset && log.epochForOffset(offset - 1) === epoch
}

/** By the batch itself, because replicas of a once compacted log can know different epochs. */
async function diverges(elected: Elected, state: RemoteLog): Promise<boolean> {
  if (!mayDiverge(elected, state)) return false
  const batch = await batchAt(elected.log, state.endOffset - 1)
  if (batch === null || recordCount(batch, 0) === 0) return false
  const epoch = state.epochs.at(-1)?.epoch
  return leaderEpoch(batch, 0) !== epoch || lastOffset(batch, 0) !== state.endOffset - 1
}

export async function catchUp(elected: Elected): Promise<void> {
  const { log, store, change, logger } = elected
  const state = stateOf(elected)
  if (state === undefined) return
  const isBehind = log.logEndOffset < uploadedEndOf(state) || (await diverges(elected, state))
  if (!isBehind && !lacksMarkers(elected, state)) return
  if (state.startOffset >= state.endOffset) {
    return change(() => log.truncateFullyAndStartAt(state.startOffset))
  }
  const manifest =
    (await store.manifests.download(state.manifest)) ?? (await newestManifest(elected, state))
  if (manifest === null) throw missing(state.manifest)
  const { topic, partition, logEndOffset: from } = log
  if (isBehind || from < manifest.endOffset) await download(elected, state, manifest)
  await change(async () => {
    log.updateHighWatermark(Math.max(log.highWatermark, manifest.endOffset))
    await log.deleteRecords(Math.max(state.startOffset, manifest.startOffset))
    if (!isMirrored(elected.image(), topic)) await endTransactions(elected, manifest)
    await log.flush()
  })
  const fields = { topic, partition, from, to: log.logEndOffset }
  logger[from > 0 ? 'warn' : 'debug'](fields, 'a new leader has caught up from the bucket')
}

async function download(elected: Elected, state: RemoteLog, manifest: Manifest): Promise<void> {
  const { log, store, change } = elected
  const { endOffset } = manifest
  const heldFrom = log.config.holdsRecords ? manifest.heldFrom : endOffset
  const needed = Math.max(state.startOffset, state.isTiered ? heldFrom : 0)
  const agreed = [log.logEndOffset, log.highWatermark].find(
    (offset) => needed <= offset && offset < endOffset && agreesAt(offset, log, manifest),
  )
  if (agreed !== undefined) await change(() => log.truncateTo(agreed))
  const from = agreed ?? needed
  const isRestored = isInherited(nameInBucket(elected.image()), state)
  let hasBegun = agreed !== undefined
  for await (const entry of store.manifests.objects(manifest, (one) => one.endOffset > from)) {
    await store.withObject(entry, async (object) => {
      const stored = object.records.subarray(positionOf(object, from))
      const records = isRestored ? await withRestoredPositions(elected, stored) : stored
      // From `from`, not from the first batch: compaction leaves the log's start where it is.
      const start = Math.min(from, baseOffset(records, 0))
      if (!hasBegun)
        await change(() => log.truncateFullyAndStartAt(start, producersBefore(start, manifest)))
      hasBegun = true
      await change(() => log.appendAsFollower(records).written)
    })
  }
  if (hasBegun && log.logEndOffset >= endOffset) return
  await change(() => log.truncateFullyAndStartAt(endOffset, producersBefore(endOffset, manifest)))
}

/** Those that no batch from that offset on would bring back. */
function producersBefore(offset: number, manifest: Manifest): Buffer {
  const entries = producersOf(manifest)
  return encodeSnapshot(entries.filter(({ last }) => (last?.lastOffset ?? -1) < offset))
}

function producersOf({ producers }: Manifest) {
  return producers.length === 0 ? [] : decodeSnapshot(producers)
}

/** Their markers lay beyond the uploaded end, and no coordinator will write them again. */
async function endTransactions(elected: Elected, manifest: Manifest): Promise<void> {
  const { log, store } = elected
  const decidedEnd = (manifest.objects.at(-1) ?? manifest.pages.at(-1))?.endOffset ?? 0
  // The uploader knows no outcome of a transaction whose records were deleted before it saw one.
  const known = producersOf(manifest).filter((one) => one.currentTxnFirstOffset >= 0)
  const committed = new Set(known.map(({ producerId }) => producerId))
  for (const producerId of manifest.abortedProducers) committed.delete(producerId)
  for (const producer of log.activeProducers()) {
    const { producerId, producerEpoch, currentTxnStartOffset: first } = producer
    if (first < 0 || first >= decidedEnd) continue
    const type = committed.has(producerId) ? 'commit' : 'abort'
    const marker = encodeEndTransactionMarker(
      { type, coordinatorEpoch: Math.max(0, producer.coordinatorEpoch) },
      { producerId, producerEpoch, timestampMs: Math.floor(store.clock.nowMs()) },
    )
    await log.append(marker, { leaderEpoch: elected.leaderEpoch, origin: 'coordinator' }).written
  }
}
