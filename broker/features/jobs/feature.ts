// Job queues: what a topic and its share group need to be used as BullMQ is.

import type { Feature } from '../feature.ts'
import { adminOperations } from './admin.ts'
import type { JobsService } from './service.ts'

export const jobs: Feature<JobsService> = {
  calls: async () => (await import('./calls.ts')).calls,
  adminOperations,
  loadService: async () => (await import('./service.ts')).JobsService,
}
