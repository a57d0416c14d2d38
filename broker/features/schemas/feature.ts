// The schema registry with Confluent's REST API, and the validation of records.

import { schemasReplicaTargets } from '@samsa/controller/schemas-topic'
import { taggedOperation } from '../../protocols/kafka/admin/operation.ts'
import type { Feature } from '../feature.ts'
import type { SchemaService } from './service.ts'

export const schemas: Feature<SchemaService> = {
  replicaTargets: schemasReplicaTargets,
  calls: async () => (await import('./calls.ts')).calls,
  listeners: [
    {
      protocol: 'registry',
      openService: 'the schema registry',
      server: (service) => service.server(),
    },
  ],
  adminOperations: [
    // Each route of the REST API checks its own right, and records its own changes.
    taggedOperation(
      'describeCluster',
      'samsaRegistry',
      'samsaRegistry',
    )<SchemaService>({
      right: () => null,
      changes: () => [],
      refusal: ({ errorMessage }) => ({ status: 500, body: Buffer.from(errorMessage) }),
      run: (service, request, caller) => service.restApi(caller, request),
    }),
  ],
  loadService: async () => (await import('./service.ts')).SchemaService,
}
