// Lets the bucket decide between recoveries of one quorum that cannot see each other: the first
// counts. A recovery writes its claim and then lists the claims, so the later of two writers always
// sees that it has a rival.
//
//   NAME/recovery-TIME   a quorum was founded then

import type { RecoveryClaim } from '../feature.ts'
import { latestIntactCopy, listBackups } from './backups.ts'
import { type Bucket, BucketError, keysOf } from './bucket/bucket.ts'
import { markerKey } from './claim.ts'

type Store = Omit<Bucket, 'close'>

export const recoveryPrefix = (name: string) => `${name}/recovery-`

/** Resolves with the time of the latest other recovery that was not seen; 0 if there is none. */
export async function claimRecovery(bucket: Store, claim: RecoveryClaim): Promise<number> {
  const { name, seenAtMs, recoveredAtMs, insists } = claim
  const prefix = recoveryPrefix(name)
  if ((await bucket.get(markerKey(name))) === null) {
    throw new BucketError(`the bucket has nothing of cluster ${name}`)
  }
  const backedUp = await backedUpRecovery(bucket, name)
  const rival = async (ownMs: number) => {
    const times = (await keysOf(bucket, prefix)).map((key) => Number(key.slice(prefix.length)))
    const others = [backedUp, ...times.filter((atMs) => atMs !== ownMs)]
    return Math.max(0, ...others.filter((atMs) => atMs > seenAtMs))
  }
  const earlier = await rival(0)
  if (recoveredAtMs === 0 || (earlier > 0 && !insists)) return earlier
  const key = `${prefix}${recoveredAtMs}`
  await bucket.put(key, [Buffer.from(key)])
  const found = await rival(recoveredAtMs)
  if (found > 0 && !insists) await bucket.remove([key])
  return found
}

/** Up to format 8 there are no claims, and a recovery that has heard every node needs none. */
async function backedUpRecovery(bucket: Store, name: string): Promise<number> {
  const source = { store: { bucket } }
  if ((await listBackups(source, name)).length === 0) return 0
  return (await latestIntactCopy(source, name)).copy.header.recoveredAtMs
}
