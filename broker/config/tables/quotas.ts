// Broker configs: the windows of client quotas and of other measured rates. The quotas themselves
// are set per client.

import { atLeast } from '../checks.ts'
import { type ConfigDefinition, className, int } from '../definition.ts'

export const quotaConfigs: readonly ConfigDefinition[] = [
  int('quota.window.num', 11, 'low', {
    check: atLeast(1),
    effective:
      'Maximum number of windows for which a client is throttled for using too much CPU time.',
  }),
  int('quota.window.size.seconds', 1, 'low', {
    check: atLeast(1),
    effective: 'Length of a quota window. A client can save up unused quota for this long.',
  }),
  int('replication.quota.window.num', 11, 'low', {
    check: atLeast(1),
    accepted: 'Samples kept for the replication rate.',
  }),
  int('replication.quota.window.size.seconds', 1, 'low', {
    check: atLeast(1),
    accepted: 'Length of a sample of the replication rate.',
  }),
  int('alter.log.dirs.replication.quota.window.num', 11, 'low', {
    check: atLeast(1),
    accepted: 'Samples kept for the rate of moves between directories.',
  }),
  int('alter.log.dirs.replication.quota.window.size.seconds', 1, 'low', {
    check: atLeast(1),
    accepted: 'Length of a sample of the rate of moves between directories.',
  }),
  int('controller.quota.window.num', 11, 'low', {
    check: atLeast(1),
    effective:
      'Number of windows for which a client can save up its controller_mutation_rate quota.',
  }),
  int('controller.quota.window.size.seconds', 1, 'low', {
    check: atLeast(1),
    effective: 'Length of a window of the controller_mutation_rate quota.',
  }),
  className('client.quota.callback.class', null, 'low', {
    accepted: 'Java class that decides quotas.',
  }),
]
