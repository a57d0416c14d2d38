// The route that tells how far the backup is behind, and what the bucket has.

import { bucketStatus } from '@samsa/kafka-client/bucket/requests'
import { omissionsOf, restoreNotesOf } from '@samsa/kafka-client/bucket/status'
import { type Call, get, type Route } from '../http/routes.ts'
import type { BackupView } from '../model.ts'

export const backupRoutes: readonly Route[] = [get('/api/backup', view)]

async function view({ cluster }: Call): Promise<BackupView> {
  const status = await bucketStatus(cluster)
  if (status === null) return { status, omissions: [], restoreNotes: [] }
  return { status, omissions: omissionsOf(status), restoreNotes: restoreNotesOf(status) }
}
