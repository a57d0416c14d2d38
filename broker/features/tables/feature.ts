// Tables: topics as Iceberg tables in the bucket, and the catalog in which readers find them.

import { objectOf, text } from '@samsa/base/json-shape'
import { type TableStatus, tableOperations } from '@samsa/proto/kafka/tables'
import type { NamedOperation } from '../../protocols/kafka/admin/operation.ts'
import type { Feature } from '../feature.ts'
import { tablesConfig } from './config.ts'
import type { TableService } from './service.ts'

/** Each checks the caller's right to the topic, and records its own change. */
function operation(
  verb: keyof typeof tableOperations,
): NamedOperation<TableService, { readonly topic?: string }, TableStatus[]> {
  return {
    name: tableOperations[verb],
    takes: verb === 'describe' ? objectOf({}, { topic: text }) : objectOf({ topic: text }),
    right: () => null,
    changes: () => [],
    async run(service, { topic = '' }, caller) {
      // The doctor and the console ask every cluster.
      if (verb === 'describe' && topic === '' && !service.isUsed) return []
      return (await service.open()).admin[verb](caller, topic)
    },
  }
}

export const tables: Feature<TableService> = {
  config: tablesConfig,
  calls: async () => (await import('./calls.ts')).calls,
  listeners: [
    {
      protocol: 'catalog',
      openService: 'the catalog of tables',
      server: (service) => service.server(),
    },
  ],
  adminOperations: [operation('describe'), operation('flush'), operation('drop')],
  loadService: async () => (await import('./service.ts')).TableService,
}
