// Tiered storage, backups and restores: all that a cluster keeps in a bucket.

import type { BucketChange } from '@samsa/proto/kafka/bucket'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { AuditedChange } from '../../protocols/kafka/admin/operation.ts'
import { taggedOperation } from '../../protocols/kafka/admin/operation.ts'
import { cluster } from '../../protocols/kafka/audit/change.ts'
import type { Feature } from '../feature.ts'
import { bucketConfig } from './config.ts'
import type { TieringService } from './service.ts'

const success = { errorCode: errorCodes.NONE, errorMessage: null }

export const tiering: Feature<TieringService> = {
  config: bucketConfig,
  adminOperations: [
    taggedOperation(
      'describeCluster',
      'samsaBucket',
      'samsaBucket',
    )<TieringService>({
      right: () => 'DESCRIBE',
      changes: () => [],
      refusal: (error) => error,
      run: async ({ tiering }, { topics }) => ({ ...success, ...(await tiering.report(topics)) }),
    }),
    taggedOperation(
      'alterReplicaLogDirs',
      'samsaBucket',
      'samsaBucket',
    )<TieringService>({
      right: () => 'ALTER',
      changes: changesOf,
      refusal: (error) => error,
      run: async ({ tiering }, request) => ({ ...success, ...(await tiering.change(request)) }),
    }),
  ],
  checkFirstStart: async (config, env) => (await import('./offline.ts')).checkRestore(config, env),
  claimRecovery: async (config, claim) =>
    (await import('./offline.ts')).claimInBucket(config, claim),
  loadService: async () => (await import('./service.ts')).TieringService,
}

function changesOf({ action, topicId, name }: BucketChange): AuditedChange[] {
  const changed = (change: string) => [{ resource: cluster, change }]
  if (action === 'erase') return changed(`erase ${topicId}`)
  if (action === 'claim') return changed('use a new bucket')
  return action === 'restore-topic' ? changed(`restore ${topicId} as ${name}`) : []
}
