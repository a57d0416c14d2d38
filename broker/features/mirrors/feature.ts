// Mirrors: topics, groups and definitions that follow another cluster.

import type { MirrorChange } from '@samsa/proto/kafka/mirrors'
import type { AuditedChange } from '../../protocols/kafka/admin/operation.ts'
import { taggedOperation } from '../../protocols/kafka/admin/operation.ts'
import { cluster } from '../../protocols/kafka/audit/change.ts'
import type { Feature } from '../feature.ts'
import type { MirrorService } from './service.ts'

export const mirrors: Feature<MirrorService> = {
  adminOperations: [
    taggedOperation(
      'describeCluster',
      'samsaMirrors',
      'samsaMirrors',
    )<MirrorService>({
      right: () => 'DESCRIBE',
      changes: () => [],
      refusal: (error) => error,
      run: (service) => service.describe(),
    }),
    taggedOperation(
      'alterReplicaLogDirs',
      'samsaMirror',
      'samsaMirrors',
    )<MirrorService>({
      right: () => 'ALTER',
      changes: changesOf,
      refusal: (error) => error,
      run: (service, request) => service.change(request),
    }),
    // For the mirror of another cluster, which follows this one.
    taggedOperation(
      'describeCluster',
      'samsaSource',
      'samsaSource',
    )<MirrorService>({
      right: () => 'DESCRIBE_CONFIGS',
      changes: () => [],
      refusal: ({ errorCode }) => ({ errorCode }),
      run: (service, { knownEdition }) => service.asSource(knownEdition),
    }),
  ],
  loadService: async () => (await import('./service.ts')).MirrorService,
}

function changesOf(request: MirrorChange): AuditedChange[] {
  const { action, name, source, pattern, followsRights, users, topics } = request
  if (['plan', 'sync', 'abort', 'plan-back', 'compare'].includes(action)) return []
  const settings = [`source=${source}`, `topics=${pattern}`, `rights=${followsRights}`]
  const cuts = request.tails.map((one) => `${one.topic}:${one.partition}@${one.cutOffset}`)
  const details =
    action === 'put'
      ? [...settings, ...[...users, ...request.hashes].map((user) => `user=${user.name}`)]
      : [...topics, ...cuts]
  const change = [`mirror ${name}: ${action}`, ...details].join(' ')
  return [{ resource: cluster, change }]
}
