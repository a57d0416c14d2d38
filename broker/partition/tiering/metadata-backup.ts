// Keeps a copy of the metadata in the bucket. It names the manifest of every partition, so it is
// all that a restore has to find.
//
//   backups/CLUSTER/SEQUENCE-OFFSET-RANDOM   the format of controller/recovery/copy.ts
//   CLUSTER/cluster                          shows a broker that it has the right bucket

import { copyOf, encodeCopyFile } from '@samsa/controller/recovery/copy'
import { SerialTasks } from '@samsa/proto/limited-tasks'
import { BucketError, keysOf } from '../../disk/bucket/bucket.ts'
import { padded } from '../../log/remote/formats.ts'
import { inTimeSlices } from '../../runtime/time-slices.ts'
import { isKeeper, orThrow, ownClusters, type TieringContext, topicDefaultsOf } from './context.ts'
import { metadataAttemptsMax, metadataBackupsKept, metadataBytesPerMs } from './limits.ts'

const markerKey = (clusterId: string) => `${clusterId}/cluster`

/** The oldest of each cluster comes first. Without an id, those of all clusters. */
export async function listBackups({ store }: TieringContext, clusterId?: string) {
  const keys = await keysOf(store.bucket, clusterId ? `backups/${clusterId}/` : 'backups/')
  return keys.flatMap((key) => {
    const [, cluster, sequence] = /^backups\/([^/]+)\/(\d{16})-\d{16}-[\w-]+$/.exec(key) ?? []
    return cluster === undefined ? [] : [{ key, cluster, sequence: Number(sequence) }]
  })
}

export function claimBucket({ store, image }: TieringContext): Promise<void> {
  const { clusterId } = image()
  return store.bucket.put(markerKey(clusterId), [Buffer.from(clusterId)])
}

/** Rejects unless this broker reaches the bucket that the others use, and has their keys. */
export async function checkBucket(context: TieringContext): Promise<void> {
  const { clusterId, backup } = context.image()
  if ((await context.store.bucket.get(markerKey(clusterId))) !== null) return
  if (backup.sequence === 0 && isKeeper(context)) return claimBucket(context)
  throw new BucketError(
    backup.sequence === 0
      ? 'the broker with the lowest id has not written to this bucket yet'
      : `the bucket has nothing of cluster ${clusterId}: give all brokers the same samsa.bucket, ` +
          'or if the former one is lost, run samsa backup now --new-bucket',
  )
}

export class MetadataBackup {
  readonly #context: TieringContext
  readonly #tasks = new SerialTasks()
  readonly #removedClusters = new Set<string>()
  #lastBytes = 0

  constructor(context: TieringContext) {
    this.#context = context
  }

  get isDue(): boolean {
    const { image, store } = this.#context
    const { backup, offset } = image()
    const ageMs = Math.abs(store.clock.nowMs() - backup.atMs)
    // Also without a change, so that its age shows that the cluster was alive.
    if (ageMs >= store.config().backupLagMs / 4) return true
    return offset > backup.offset && ageMs >= this.#lastBytes / metadataBytesPerMs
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
    const { clusterId, offset, backup } = image
    const next = { sequence: backup.sequence + 1, offset, atMs: Math.floor(store.clock.nowMs()) }
    const topicDefaults = topicDefaultsOf(this.#context)
    const copy = copyOf({ ...image, backup: { ...backup, ...next, topicDefaults } }, { nodeId })
    const content = await inTimeSlices(encodeCopyFile(copy))
    this.#lastBytes = content.length
    const stem = `backups/${clusterId}/${padded(next.sequence)}-${padded(offset)}-`
    await store.bucket.put(stem + newId(), [content])
    const all = await listBackups(this.#context, clusterId)
    // Metadata that has gone back in time finds later copies, which a restore would take. Its next
    // copy comes after them.
    const sequence = Math.max(next.sequence, all.at(-1)?.sequence ?? 0)
    const isLast = all.at(-1)?.key.startsWith(stem) === true
    const counted = isLast ? next : { sequence, offset: -1, atMs: 0 }
    const outcome = await controller.commitBackup({ afterSequence: backup.sequence, ...counted })
    if (outcome.error === 'FENCED_STATE_EPOCH') return false
    orThrow(outcome)
    if (!isLast) return false
    await store.bucket.remove(all.slice(0, -metadataBackupsKept).map((one) => one.key))
    await this.#removeRetired()
    return true
  }

  async #removeRetired(): Promise<void> {
    for (const cluster of ownClusters(this.#context).slice(1)) {
      if (this.#removedClusters.has(cluster)) continue
      const keys = (await listBackups(this.#context, cluster)).map(({ key }) => key)
      await this.#context.store.bucket.remove([...keys, markerKey(cluster)])
      this.#removedClusters.add(cluster)
    }
  }
}
