// Balance: measures how busy the brokers are, and moves leaders or replicas away from a busy one.

import { type ClusterLoad, describeLoadName } from '@samsa/proto/kafka/describe-load'
import type { NamedOperation } from '../../protocols/kafka/admin/operation.ts'
import type { Feature } from '../feature.ts'
import { balanceConfig } from './config.ts'
import type { BalanceService } from './service.ts'

const describe: NamedOperation<BalanceService, null, ClusterLoad> = {
  name: describeLoadName,
  right: () => 'DESCRIBE',
  changes: () => [],
  run: async (service) => (await service.open()).describe(),
}

export const balance: Feature<BalanceService> = {
  config: balanceConfig,
  calls: async () => (await import('./calls.ts')).calls,
  adminOperations: [describe],
  loadService: async () => (await import('./service.ts')).BalanceService,
}
