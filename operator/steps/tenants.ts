// The condition TenantsLimited, which warns of other namespaces that have all rights. It is no part
// of Ready: the cluster's owner may mean it.

import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { bad, type Finding, good } from '../status/conditions.ts'
import type { Pass } from './step.ts'

export const tenantsCondition = 'TenantsLimited'

/** Records a warning when it changes for the worse. */
export async function tenantsFinding({ cluster, events }: Pass): Promise<Finding> {
  const finding = findingOf(cluster)
  const { status, reason, message: note } = finding
  const before = cluster.status?.conditions?.find(({ type }) => type === tenantsCondition)
  if (status === 'False' && before?.message !== note) {
    await events.record(cluster, { type: 'Warning', reason, action: 'Admit', note })
  }
  return finding
}

function findingOf({ metadata, spec }: KafkaCluster): Finding {
  const { tenants = [], topicNamespaces = [] } = spec
  const known = new Set([metadata.namespace, ...tenants.map(({ namespace }) => namespace)])
  const free = topicNamespaces.filter((namespace) => !known.has(namespace))
  if (free.length > 0) {
    const risk = 'these namespaces can make super users, and change or delete any topic'
    const fix = 'move them from topicNamespaces to tenants'
    return bad('NamespacesUnlimited', `${risk}, unless you ${fix}: ${free.join(', ')}`)
  }
  if (tenants.length === 0) return good('NoTenants')
  const [sharing] = Map.groupBy(tenants, ({ prefix }) => prefix)
    .values()
    .filter((all) => all.length > 1)
  if (sharing !== undefined) {
    const names = sharing.map(({ namespace }) => namespace).join(', ')
    return bad('SharedPrefix', `these namespaces have one prefix, and so share all names: ${names}`)
  }
  if (spec.authorization !== undefined) return good('TenantsLimited')
  return bad(
    'NoAuthorization',
    'without spec.authorization the clients of tenants may do everything',
  )
}
