// One upload of a led log, in the only safe order: data objects, the manifest, and then the commit,
// from which on replicas may delete.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import { decodeSnapshot, encodeSnapshot } from '../../log/producer/producer-snapshot.ts'
import { ProducerState } from '../../log/producer/producer-state.ts'
import { changeOf, isAppendOnly, keysFor, type LedLog, uploadedEndOf } from './context.ts'
import { type CopyOptions, copyRange } from './log/copy.ts'
import { abortedBeyond, type Entry, emptyManifest, type Manifest, spanOf } from './log/formats.ts'
import { writeManifest } from './log/manifest-writer.ts'

/**
 * The log at one moment. It holds for the bucket only once that reaches `endOffset`: the records
 * that allowed the deletions and deliveries may be the last ones.
 */
export interface Mark {
  readonly atMs: number
  readonly endOffset: number
  readonly startOffset: number
  readonly heldFrom: number
}

export interface UploadPlan {
  readonly state: RemoteLog
  /** The manifest to continue; null begins anew, with all that the disk has. */
  readonly base: Manifest | null
  readonly to: number
  /** The oldest comes first. */
  readonly marks: readonly Mark[]
  readonly onGap: CopyOptions['onGap']
}

export async function upload(led: LedLog, plan: UploadPlan): Promise<void> {
  const { log, store } = led
  const { state, to, marks, onGap } = plan
  const isRewrite = !state.isTiered && plan.base === null
  const from = isRewrite ? log.logStartOffset : uploadedEndOf(state)
  // Once all its records are deleted, an unclean leader may have had other producers before them.
  const base =
    plan.base?.endOffset === from && state.startOffset < from ? plan.base : emptyManifest(from)
  const { cleanings } = log
  const producers = await producersAfter(base, led)
  const epochs = [...base.epochs]
  const newKey = keysFor(led, state, state.sequence + 1)
  // A backup that loses nothing by it may arrive in parts, however large the log is.
  const mayBePart = isAppendOnly(log) && (state.manifest === '' || state.endOffset <= from)
  const objectsMax = isRewrite && !mayBePart ? Number.POSITIVE_INFINITY : store.layout.commitObjects
  const range = { ...led, from, to, objectsMax, newKey, producers, epochs, onGap }
  const added = await (isRewrite ? copyCompacted(range, cleanings) : copyRange(range))
  const endOffset = added.at(-1)?.endOffset ?? from
  // Otherwise a power failure could leave a sole replica that needs the bucket to start.
  if (endOffset > log.recoveryPoint) await log.flush()
  const mark = marks.findLast((one) => one.endOffset <= endOffset)
  const startOffset = state.isTiered
    ? state.startOffset
    : Math.max(base.startOffset, mark?.startOffset ?? 0)
  producers.expire(store.clock.nowMs(), store.config().producerIdExpirationMs)
  const aborted = await log.abortedWithin(endOffset - 1, endOffset)
  led.signal.throwIfAborted()
  const written = await writeManifest(store, newKey, {
    startOffset,
    endOffset,
    pages: base.pages,
    objects: [...base.objects, ...added],
    epochs,
    heldFrom: log.config.holdsRecords || marks.length === 0 ? (mark ?? base).heldFrom : endOffset,
    producers: startOffset < endOffset ? encodeSnapshot(producers.entries()) : Buffer.alloc(0),
    abortedProducers: abortedBeyond(endOffset, aborted),
  })
  const completeAtMs = mark?.atMs ?? state.completeAtMs
  await led.commit({ ...changeOf(state, written), startOffset, completeAtMs })
  led.dropped.bytes += state.bytes + spanOf(added).bytes - written.bytes
  led.dropped.objects += state.objectCount + added.length - written.objectCount
}

/**
 * Compaction may remove a value before it is copied, for a later one beyond the range. So the copy
 * goes on until a part of it has met no compaction. `cleanings` is from when the range was chosen.
 */
async function copyCompacted(range: CopyOptions, cleanings: number): Promise<Entry[]> {
  const { log, store } = range
  const beganMs = store.monotonicMs()
  let added = await copyRange(range)
  for (let seen = cleanings; seen !== log.cleanings;) {
    if (store.monotonicMs() - beganMs >= log.config.deleteRetentionMs) {
      throw new Error('the copy took longer than delete.retention.ms, and may lack tombstones')
    }
    seen = log.cleanings
    const from = added.at(-1)?.endOffset ?? range.from
    added = added.concat(await copyRange({ ...range, from, to: log.lastStableOffset }))
  }
  return added
}

async function producersAfter(manifest: Manifest, { log }: LedLog): Promise<ProducerState> {
  if (manifest.producers.length === 0) return log.producersAt(manifest.endOffset)
  const producers = new ProducerState()
  producers.restore(decodeSnapshot(manifest.producers), manifest.endOffset)
  return producers
}
