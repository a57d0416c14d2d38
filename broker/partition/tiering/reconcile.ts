// Brings the metadata and the bucket together again when the bucket is ahead: after a recovery of
// the quorum, or a return to copies of the disks. Uploads that the disks no longer have are taken
// back in; the others are kept, and never swept.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import { emptyManifest, folderOf, isInherited, type Manifest } from '../../log/remote/formats.ts'
import { cutManifest, writeManifest } from '../../log/remote/manifest-writer.ts'
import { missing } from '../../log/remote/manifests.ts'
import { changeOf, hasGap, keysFor, type LedLog, type TieringContext } from './context.ts'

/** `manifest` is null if the bucket lacks it. Resolves with whether it has committed a change. */
export async function reconcile(
  led: LedLog,
  state: RemoteLog,
  manifest: Manifest | null,
): Promise<boolean> {
  const { store, log, events } = led
  const { clusterId } = led.image()
  const isLost = state.manifest !== '' && manifest === null
  const needsRepair = state.isTiered && (isLost || hasGap(state, log))
  const newest = await store.manifests.newestIn(folderOf(clusterId, state))
  // A manifest for the next sequence is usually one whose commit has failed.
  const isAhead = newest !== null && newest.sequence > state.sequence + (needsRepair ? 0 : 1)
  if (!isAhead && !needsRepair) return false
  // A stale leader sees the same, and is refused here.
  await led.commit(changeOf(state, null))
  const sequence = (isAhead ? newest : state).sequence + 1
  const unknown = isAhead ? [{ from: state.sequence + 1, to: newest.sequence }] : []
  const next = { sequence, forgotten: [...state.forgotten, ...unknown] }
  if (needsRepair) {
    const later = isAhead
      ? await store.manifests.download(newest.key)
      : isInherited(clusterId, state)
        ? await newestManifest(led, state)
        : null
    const upTo = Math.max(state.endOffset, log.logStartOffset)
    const repaired = joined(led, state, later ? await cutManifest(store, later, upTo) : manifest)
    const written = await writeManifest(store, keysFor(led, state, sequence), repaired)
    const { startOffset } = repaired
    await led.commit({ ...changeOf(state, { ...written, ...next }), startOffset })
  } else await led.commit(changeOf(state, next))
  const fields = { topic: log.topic, partition: log.partition, folder: state.folder, unknown }
  if (isAhead) events.warn(fields, 'the bucket has uploads that the metadata lacked; they are kept')
  return true
}

/** The latest one beside that of the metadata, which a cluster that went on has swept. */
export async function newestManifest(
  { store }: TieringContext,
  { manifest }: RemoteLog,
): Promise<Manifest | null> {
  const newest = await store.manifests.newestIn(manifest.slice(0, manifest.lastIndexOf('/') + 1))
  return newest === null || newest.key < manifest ? null : store.manifests.download(newest.key)
}

/** Makes the manifest reach the local log. */
function joined({ log, events }: LedLog, state: RemoteLog, manifest: Manifest | null): Manifest {
  const { topic, partition, logStartOffset } = log
  if (manifest === null) {
    // Giving up those records is for people to decide, by DeleteRecords.
    if (state.manifest !== '' && state.startOffset < logStartOffset) throw missing(state.manifest)
    return emptyManifest(Math.max(state.startOffset, logStartOffset))
  }
  const startOffset = Math.max(state.startOffset, manifest.startOffset)
  if (manifest.endOffset >= logStartOffset) return { ...manifest, startOffset }
  const fields = { topic, partition, from: manifest.endOffset, to: logStartOffset }
  events.warn(fields, 'neither the bucket nor the disk has these offsets; readers will skip them')
  const { pages, objects, epochs } = manifest
  return { ...emptyManifest(logStartOffset), startOffset, pages, objects, epochs }
}
