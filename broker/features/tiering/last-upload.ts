// Uploads the rest of a led log to a topic that can be restored: its own topic after the deletion,
// or a version of it (controller/bucket/undo.ts). Never drops a record that a version has.

import { type DeletedTopic, type RemoteLog, remoteLogKey } from '@samsa/controller/bucket/fields'
import type { LocalLog } from '../../log/local-log.ts'
import { isAppendOnly, type LedLog, uploadedEndOf } from './context.ts'
import { missing } from './log/manifests.ts'
import { upload } from './upload.ts'

const checkBytesMax = 1024 * 1024
const compacted = new Error('compaction has overtaken the backup')

/**
 * Commits one change to `topic`, by `led.commit`. Resolves with 'more' if it should be called
 * again, and with 'gap' if the disk's records do not continue those in the bucket.
 */
export async function uploadRest(
  led: LedLog,
  topic: DeletedTopic,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<'done' | 'more' | 'gap'> {
  const { log, store, image } = led
  const state = image().remoteLogs.get(remoteLogKey({ ...topic, partition: log.partition }))
  if (to <= (state?.manifest ? uploadedEndOf(state) : from)) return 'done'
  if (!state?.manifest && log.logStartOffset > from) return 'gap'
  if (state === undefined) {
    // As a backup, which suits a topic with any configs.
    await led.commit({ isTiered: false, startOffset: from, completeAtMs: -1, upload: null })
    return 'more'
  }
  const isReplaceable = !state.isTiered && (topic.cause === '' || state.manifest === '')
  const base = state.manifest ? await store.manifests.download(state.manifest) : null
  const isJoined = continues(led, state)
  if (!isReplaceable && !isJoined) return 'gap'
  if (!isReplaceable && state.manifest && base === null) throw missing(state.manifest)
  const onGap = async () => {
    const damage = await led.findDamage()
    if (damage !== null) throw damage
  }
  const plan = { state, base: isJoined ? base : null, to, marks: [], onGap }
  if (!isReplaceable || plan.base === null || isAppendOnly(log)) await upload(led, plan)
  else {
    // What compaction has removed may be the tombstone of a value that the backup has.
    await upload(led, { ...plan, onGap: () => Promise.reject(compacted) }).catch(
      (error: unknown) => {
        if (error !== compacted) throw error
        return upload(led, { ...plan, base: null })
      },
    )
  }
  return 'more'
}

/** The leadership's own check ends with it. */
export async function findDamage(log: LocalLog, isOver: () => boolean): Promise<Error | null> {
  for (const check = log.check(); !isOver();) {
    const piece = await check.next(checkBytesMax)
    if (piece.isLast) return piece.damage
  }
  throw new Error('the upload was given up')
}

function continues({ log }: LedLog, state: RemoteLog): boolean {
  const floor = uploadedEndOf(state)
  if (state.isTiered || floor <= log.logStartOffset) return floor >= log.logStartOffset
  return log.epochForOffset(floor - 1) === state.epochs.at(-1)?.epoch
}
