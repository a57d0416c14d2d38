// Brings the metadata and the bucket together again when the bucket is ahead: after a recovery of
// the quorum, or a return to copies of the disks. Uploads that the disks no longer have are taken
// back in; the others are kept, and never swept.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import { nameInBucket } from '@samsa/controller/bucket/name'
import {
  changeOf,
  hasGap,
  isForgotten,
  keysFor,
  type LedLog,
  stateOf,
  type TieringContext,
} from './context.ts'
import { emptyManifest, folderOf, isInherited, type Manifest, ownerOf } from './log/formats.ts'
import { truncateManifest, writeManifest } from './log/manifest-writer.ts'
import { type Listed, missing } from './log/manifests.ts'

/** `manifest` is null if the bucket lacks it. Resolves with whether `state` is outdated. */
export async function reconcile(
  led: LedLog,
  state: RemoteLog,
  manifest: Manifest | null,
): Promise<boolean> {
  const { store, log, logger } = led
  const [cluster, { recoveredAtMs }] = [nameInBucket(led.image()), led.image()]
  const isLost = state.manifest !== '' && manifest === null
  const needsRepair = state.isTiered && (isLost || hasGap(state, log))
  const listed = await store.manifests.listed(folderOf(cluster, state))
  const newest = listed.at(-1)
  // A manifest for the next sequence is usually one whose commit has failed. The offsets of a
  // recovered quorum begin at the time of its recovery.
  const isInDoubt = needsRepair || state.committedOffset < recoveredAtMs
  const isAhead = newest !== undefined && newest.sequence > state.sequence + (isInDoubt ? 0 : 1)
  if (!isAhead && !needsRepair) return false
  // A stale leader sees the same, and is refused here.
  await led.commit(changeOf(state, null))
  // DeleteRecords, or a commit without a response, has made it look so.
  if (stateOf(led) !== state) return true
  const sequence = (isAhead ? newest : state).sequence + 1
  const unknown = isAhead ? [{ from: state.sequence + 1, to: newest.sequence }] : []
  const next = { sequence, forgotten: [...state.forgotten, ...unknown] }
  if (needsRepair) {
    // An earlier leader, whose disk had more, may have left them alone.
    const lacked = isAhead ? listed : listed.filter((one) => isForgotten(state, one.sequence))
    const later =
      isInherited(cluster, state) && !isAhead
        ? await newestManifest(led, state)
        : await reaching(
            led,
            lacked.filter(
              (one) => one.sequence > state.sequence || isForgotten(state, one.sequence),
            ),
          )
    const isOfUse = later !== null && later.endOffset >= state.endOffset
    const upTo = Math.max(state.endOffset, log.logStartOffset)
    const repaired = joined(
      led,
      state,
      isOfUse ? await truncateManifest(store, later, upTo) : manifest,
    )
    const written = await writeManifest(store, keysFor(led, state, sequence), repaired)
    const { startOffset } = repaired
    await led.commit({ ...changeOf(state, { ...written, ...next }), startOffset, completeAtMs: -1 })
  } else await led.commit(changeOf(state, next))
  const fields = { topic: log.topic, partition: log.partition, folder: state.folder, unknown }
  if (isAhead) logger.warn(fields, 'the bucket has uploads that the metadata lacked; they are kept')
  return true
}

/**
 * The latest manifest that reaches the disk, or else the longest. The very latest may be the repair
 * of an earlier leader, which is cut where that one's disk began.
 */
async function reaching(
  { store, log }: LedLog,
  listed: readonly Listed[],
): Promise<Manifest | null> {
  let longest: Manifest | null = null
  for (const same of [...Map.groupBy(listed, ({ sequence }) => sequence).values()].toReversed()) {
    const one = await store.manifests.newestOf(same)
    if (one !== null && one.endOffset > (longest?.endOffset ?? -1)) longest = one
    if (longest !== null && longest.endOffset >= log.logStartOffset) break
  }
  return longest
}

/** The latest one beside that of the metadata, which a cluster that went on has swept. */
export async function newestManifest(
  { store }: TieringContext,
  state: RemoteLog,
): Promise<Manifest | null> {
  // Not the manifest's folder: that may be another topic's.
  const folder = folderOf(ownerOf(state.manifest), state)
  const least = folder + state.manifest.slice(state.manifest.lastIndexOf('/') + 1)
  const listed = await store.manifests.listed(folder)
  return store.manifests.newestOf(listed.filter(({ key }) => key >= least))
}

/** Makes the manifest reach the local log. */
function joined({ log, logger }: LedLog, state: RemoteLog, manifest: Manifest | null): Manifest {
  const { topic, partition, logStartOffset } = log
  if (manifest === null) {
    // Giving up those records is for people to decide, by DeleteRecords.
    if (state.manifest !== '' && state.startOffset < logStartOffset) throw missing(state.manifest)
    return emptyManifest(Math.max(state.startOffset, logStartOffset))
  }
  const startOffset = Math.max(state.startOffset, manifest.startOffset)
  if (manifest.endOffset >= logStartOffset) return { ...manifest, startOffset }
  const fields = { topic, partition, from: manifest.endOffset, to: logStartOffset }
  logger.warn(fields, 'neither the bucket nor the disk has these offsets; readers will skip them')
  // Without epochs: a replica that has the records of the gap would seem to diverge.
  const { pages, objects, abortedProducers } = manifest
  return { ...emptyManifest(logStartOffset), startOffset, pages, objects, abortedProducers }
}
