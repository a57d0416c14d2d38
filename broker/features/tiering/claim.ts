// Gives a cluster a place of its own in the bucket, and checks that a broker has reached it.
// Never writes where another cluster has written, even one with the same id.
//
//   ID/claim-TOKEN   while a cluster finds out whether it alone wants its id as its name
//   NAME/cluster     shows a broker that it has the right bucket

import { isNamed, nameInBucket } from '@samsa/controller/bucket/name'
import type { MetadataImage } from '@samsa/controller/image'
import {
  examine,
  examineAll,
  latestBackups,
  lineFoundedBy,
  listBackups,
  type Summary,
} from './backups.ts'
import { BucketError } from './bucket/bucket.ts'
import { isLowestLiveBroker, orThrow, type TieringContext } from './context.ts'
import { tokenLength } from './limits.ts'

export const markerKey = (name: string) => `${name}/cluster`
const claimKey = ({ clusterId, backup }: MetadataImage) => `${clusterId}/claim-${backup.token}`

/** Whether a cluster of that name has this id. */
export function hasId(name: string, clusterId: string): boolean {
  return name === clusterId || name.startsWith(`${clusterId}-`)
}

const notYet = () =>
  new BucketError('the broker with the lowest id has not written to this bucket yet')

export class Claim {
  readonly #context: TieringContext
  /** The backups under the cluster's name are known to be its own. */
  #isVerified = false
  /** The key with which this process has written the marker. */
  #markedWith: string | undefined

  constructor(context: TieringContext) {
    this.#context = context
  }

  /** Rejects unless this broker reaches the bucket that the others use, and has their keys. */
  async check(): Promise<void> {
    const { image, store } = this.#context
    if (!isNamed(image()) && isLowestLiveBroker(this.#context)) await takeName(this.#context)
    if (!isNamed(image())) throw notYet()
    await this.#verify()
    const [name, isFirst] = [nameInBucket(image()), image().backup.sequence === 0]
    if ((await store.bucket.get(markerKey(name))) !== null) {
      // So that the first key can leave the key file one day.
      const isOld = this.#markedWith !== store.keyIds[0] && isLowestLiveBroker(this.#context)
      return isOld ? this.#mark() : undefined
    }
    if (isFirst && isLowestLiveBroker(this.#context)) return this.#mark()
    this.#isVerified = false
    if (isFirst) throw notYet()
    throw new BucketError(
      `the bucket has nothing of cluster ${name}: give all brokers the same samsa.bucket, ` +
        'or if the former one is lost, run samsa backup now --new-bucket',
    )
  }

  /** Accepts a bucket that lacks this cluster's objects. */
  async accept(): Promise<void> {
    if (!isNamed(this.#context.image())) return this.check()
    await this.#verify()
    await this.#mark()
  }

  async #mark(): Promise<void> {
    const { image, store } = this.#context
    const name = nameInBucket(image())
    const [keyId] = store.keyIds
    await store.bucket.put(markerKey(name), [Buffer.from(name)])
    this.#markedWith = keyId
    await store.bucket.remove([claimKey(image())])
  }

  /** The name was free in the first bucket, but samsa.bucket may have changed since. */
  async #verify(): Promise<void> {
    if (this.#isVerified) return
    const { image } = this.#context
    const latest = (await listBackups(this.#context, nameInBucket(image()))).at(-1)
    if (latest !== undefined) {
      const { name, sequence, summary, problem } = await examine(this.#context, latest)
      // A damaged copy of its own must not stop the next one.
      if (problem !== null && Math.abs(sequence - image().backup.sequence) > 1) {
        throw new BucketError(`${problem}; if this cluster has written that object, delete it`)
      }
      if (summary !== null && !isOwn(summary, image())) {
        throw new BucketError(
          `the bucket has the backup of another cluster with the id ${name}, which is left as it ` +
            `is: to restore it, start on empty disks with samsa.restore.from=${name}; to go on ` +
            'with this cluster, give it another samsa.bucket',
        )
      }
    }
    this.#isVerified = true
  }
}

/** Up to format 8 clusters have no token, but the ids of their topics are random, too. */
function isOwn(found: Summary, { backup, topicsById, restorableTopics }: MetadataImage): boolean {
  if (found.token !== '' && backup.token !== '') return found.token === backup.token
  if (found.atMs === backup.atMs || found.topicIds.size === 0) return true
  return [...found.topicIds].some((id) => topicsById.has(id) || restorableTopics.has(id))
}

/** Any broker may: the controller accepts the first name. */
export async function takeName(context: TieringContext): Promise<void> {
  const { image, controller, newId, logger } = context
  const { clusterId, backup } = image()
  const isUsed = backup.formerClusters.includes(clusterId) || (await isInBackups(context))
  orThrow(await controller.nameCluster({ token: newId().slice(0, tokenLength), name: '' }))
  const { token } = image().backup
  if (token === '') return
  const name = isUsed || !(await claimId(context)) ? `${clusterId}-${token}` : clusterId
  orThrow(await controller.nameCluster({ token, name }))
  if (nameInBucket(image()) === clusterId) return
  logger.warn({ name }, "another cluster has used this cluster's id in the bucket")
}

/** A name is never used again while a backup descends from it. */
async function isInBackups(context: TieringContext): Promise<boolean> {
  const { clusterId } = context.image()
  const listed = await latestBackups(context)
  const own = lineFoundedBy(clusterId)
  if (listed.some(({ name, line }) => name === clusterId || line === own)) return true
  const restored = listed.filter(({ name, line }) => line !== lineFoundedBy(name))
  const found = await examineAll(context, restored)
  return found.some(({ summary }) => summary?.formerClusters.includes(clusterId))
}

/**
 * The bucket has no compare-and-set, so a cluster writes its claim and then lists the claims. Of
 * two clusters that claim at the same time, the later writer sees both claims and gives up.
 */
async function claimId({ image, store: { bucket } }: TieringContext): Promise<boolean> {
  const [{ clusterId }, own] = [image(), claimKey(image())]
  const isAlone = async () => {
    const { keys, isLast } = await bucket.list(`${clusterId}/`, '')
    return isLast && keys.every((key) => key === own)
  }
  if (!(await isAlone())) return false
  await bucket.put(own, [Buffer.from(clusterId)])
  return isAlone()
}
