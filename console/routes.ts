// All API routes that the page may call.

import { accessRoutes } from './api/access.ts'
import { backupRoutes } from './api/backup.ts'
import { configRoutes } from './api/configs.ts'
import { findingRoutes } from './api/findings.ts'
import { groupRoutes } from './api/groups.ts'
import { heldRoutes } from './api/held.ts'
import { jobRoutes } from './api/jobs.ts'
import { listedRecordRoutes } from './api/listed-records.ts'
import { loadRoutes } from './api/load.ts'
import { mirrorRoutes } from './api/mirrors.ts'
import { mqttRoutes } from './api/mqtt.ts'
import { givingUpInOutage } from './api/outage.ts'
import { overviewRoutes } from './api/overview.ts'
import { partitionRoutes } from './api/partitions.ts'
import { purgeRoutes } from './api/purge.ts'
import { queueMessageRoutes } from './api/queue-messages.ts'
import { queueRoutes } from './api/queues.ts'
import { recordRoutes } from './api/records.ts'
import { redriveRoutes } from './api/redrive.ts'
import { replicaRoutes } from './api/replicas.ts'
import { scheduleRoutes } from './api/schedules.ts'
import { schemaChangeRoutes } from './api/schema-changes.ts'
import { schemaRoutes } from './api/schemas.ts'
import { tableRoutes } from './api/tables.ts'
import { topicRoutes } from './api/topics.ts'
import { transactionRoutes } from './api/transactions.ts'
import type { Route } from './http/routes.ts'

export const routes: readonly Route[] = [
  ...overviewRoutes,
  ...findingRoutes(),
  ...loadRoutes,
  ...partitionRoutes,
  ...topicRoutes,
  ...replicaRoutes,
  ...purgeRoutes,
  ...recordRoutes,
  ...listedRecordRoutes,
  ...redriveRoutes,
  ...heldRoutes,
  ...jobRoutes,
  ...scheduleRoutes,
  ...tableRoutes,
  ...configRoutes,
  ...groupRoutes,
  ...queueRoutes,
  ...queueMessageRoutes,
  ...mqttRoutes,
  ...schemaRoutes,
  ...schemaChangeRoutes,
  ...transactionRoutes,
  ...mirrorRoutes,
  ...backupRoutes,
  ...accessRoutes,
].map(givingUpInOutage)
