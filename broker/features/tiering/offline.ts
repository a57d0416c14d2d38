// What a node asks of its bucket without a running broker, each time by a thread of its own.

import type { BrokerConfig } from '../../config/broker-config.ts'
import type { Environment, RecoveryClaim } from '../feature.ts'
import { BucketError } from './bucket/bucket.ts'
import { BucketThread } from './bucket/bucket-thread.ts'
import { bucketConfig } from './config.ts'
import { claimRecovery } from './recoveries.ts'

const nameForm = /^[\w-]{1,255}$/

/** Only a node that may have to restore needs its bucket in order to start. */
export async function checkRestore(
  config: BrokerConfig,
  env: Environment | undefined,
): Promise<void> {
  const { bucket, tiering } = config.of(bucketConfig)
  if (bucket === null || (tiering.restoreFrom === null && !tiering.isNewIfEmpty)) return
  const thread = new BucketThread(bucket, env)
  try {
    await thread.list('', '')
  } finally {
    await thread.close()
  }
}

export async function claimInBucket(config: BrokerConfig, claim: RecoveryClaim): Promise<number> {
  const { bucket } = config.of(bucketConfig)
  if (bucket === null) return 0
  if (!nameForm.test(claim.name)) throw new BucketError('that is no name of a cluster')
  const thread = new BucketThread(bucket)
  try {
    return await claimRecovery(thread, claim)
  } finally {
    await thread.close()
  }
}
