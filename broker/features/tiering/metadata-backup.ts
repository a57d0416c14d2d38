// Keeps a copy of the metadata in the bucket. It names the manifest of every partition, so it is
// all that a restore has to find.

import { SerialTasks } from '@samsa/base/limited-tasks'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { copyOf, encodeCopyFile } from '@samsa/controller/recovery/copy'
import { inTimeSlices } from '../../runtime/time-slices.ts'
import { backupKey, listBackups, stemOf } from './backups.ts'
import { BucketError } from './bucket/bucket.ts'
import {
  backsUpAll,
  orThrow,
  protectionOf,
  type TieringContext,
  topicDefaultsOf,
} from './context.ts'
import {
  metadataAttemptsMax,
  metadataBackupsKept,
  metadataBytesPerMs,
  metadataPauseMsMax,
} from './limits.ts'
import { missing } from './log/manifests.ts'

export class MetadataBackup {
  readonly #context: TieringContext
  readonly #tasks = new SerialTasks()
  #lastBytes = 0
  #keyIds = ''

  constructor(context: TieringContext) {
    this.#context = context
  }

  get isDue(): boolean {
    const { image, store } = this.#context
    const { backup, offset } = image()
    const ageMs = Math.abs(store.clock.nowMs() - backup.atMs)
    if (this.#keyIds !== store.keyIds.join()) return true
    // Also without a change, so that its age shows that the cluster was alive.
    if (ageMs >= Math.min(store.config().backupLagMs / 4, metadataPauseMsMax)) return true
    return offset > backup.offset && ageMs >= this.#lastBytes / metadataBytesPerMs
  }

  /** Writes a copy, and reads it as a restore would. */
  async verify(): Promise<void> {
    const { store, image } = this.#context
    await this.upload()
    const key = (await listBackups(this.#context, nameInBucket(image()))).at(-1)?.key ?? 'backups'
    if ((await store.bucket.verify(key)) === null) throw missing(key)
  }

  /** Any broker may: the controller accepts one for each sequence. */
  upload(): Promise<void> {
    return this.#tasks.run(async () => {
      for (let left = metadataAttemptsMax; left > 0; left--) if (await this.#upload()) return
      throw new BucketError(
        'other backups of the metadata overtake this one: is a copy of this cluster running?',
      )
    })
  }

  /** Resolves with whether the copy counts. */
  async #upload(): Promise<boolean> {
    const { store, controller, nodeId, newId } = this.#context
    const image = this.#context.image()
    const { offset, backup } = image
    const next = { sequence: backup.sequence + 1, offset, atMs: Math.floor(store.clock.nowMs()) }
    const topicDefaults = topicDefaultsOf(this.#context)
    const options = {
      topicDefaults,
      isOfAllTopics: backsUpAll(this.#context),
      ...protectionOf(this.#context),
    }
    const copy = copyOf({ ...image, backup: { ...backup, ...next, ...options } }, { nodeId })
    const content = await inTimeSlices(encodeCopyFile(copy))
    this.#lastBytes = content.length
    const keyIds = store.keyIds.join()
    await store.bucket.put(backupKey(image, next.sequence, newId()), [content])
    const all = await listBackups(this.#context, nameInBucket(image))
    // Metadata that has gone back in time finds later copies, which a restore would take. Its next
    // copy comes after them.
    const sequence = Math.max(next.sequence, all.at(-1)?.sequence ?? 0)
    const isLast = all.at(-1)?.key.startsWith(stemOf(image, next.sequence)) === true
    const counted = isLast ? next : { sequence, offset: -1, atMs: 0 }
    const outcome = await controller.commitBackup({ afterSequence: backup.sequence, ...counted })
    if (outcome.error === 'FENCED_STATE_EPOCH') return false
    orThrow(outcome)
    if (!isLast) return false
    this.#keyIds = keyIds
    await store.bucket.remove(all.slice(0, -metadataBackupsKept).map((one) => one.key))
    return true
  }
}
