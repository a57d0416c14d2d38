// The ServiceAccount of the pods. Always the cluster's own: an existing one of the same name may
// have rights, for example in a cloud, that are meant for other pods.

import { consoleName } from '../desired/console.ts'
import { serviceAccount } from '../desired/network.ts'
import { prefixOf, suffixedName } from '../desired/object-prefix.ts'
import type { Account } from '../desired/pods.ts'
import { withTemplate } from '../desired/template.ts'
import { isInvalid } from '../kube/errors.ts'
import { type KubeObject, kinds, type ServiceAccount } from '../kube/objects.ts'
import { applyOwn, belongsToFormerCluster, conflictText, isOwn } from './own-objects.ts'
import type { Pass } from './step.ts'

/** Null if there is none to use; the reason is added to `taken` or `refused`. */
export async function reconcileServiceAccount(
  pass: Pass,
  { nameConflicts, refused }: { readonly nameConflicts: string[]; readonly refused: string[] },
): Promise<Account | null> {
  const { cluster, pods, client, signal } = pass
  const other = suffixedName(cluster)
  // Pods keep the name that they use: changing it back would replace all of them.
  const isMoved = [...pods.values()].some(({ spec }) => spec?.serviceAccountName === other)
  const namesInUse: string[] = []
  for (const name of new Set(isMoved ? [other] : [prefixOf(cluster), other])) {
    const { namespace } = cluster.metadata
    const present = await client.get<ServiceAccount>(kinds.serviceAccount, namespace, name, signal)
    if (present === null || isOwn(cluster, present)) {
      const template = cluster.spec.template?.serviceAccount
      const desired = withTemplate(serviceAccount(cluster, name), template) as KubeObject
      const created = await client
        .apply<ServiceAccount>(kinds.serviceAccount, desired, signal)
        .catch((error: unknown) => {
          if (!isInvalid(error)) throw error
          // Lost pods return under the account as it is.
          refused.push(`correct template.serviceAccount: ${(error as Error).message}`)
          return present
        })
      return created && accountOf(created)
    }
    namesInUse.push(conflictText(cluster, kinds.serviceAccount, present))
    // Wait until it is deleted: a cloud may have granted rights to that name.
    if (belongsToFormerCluster(cluster, present)) break
  }
  nameConflicts.push(...namesInUse)
  return null
}

/** The console shares the nodes' account unless that has a role: the bucket knows no ACLs. */
export async function reconcileConsoleAccount(
  pass: Pass,
  nameConflicts: string[],
): Promise<Account | null> {
  const { cluster } = pass
  const { bucket, template } = cluster.spec
  const hasBucket = (bucket ?? cluster.status?.bucket) !== undefined
  const mayHaveRole = template?.serviceAccount !== undefined || (hasBucket && !bucket?.credentials)
  if (!mayHaveRole) return reconcileServiceAccount(pass, { nameConflicts, refused: nameConflicts })
  const desired = serviceAccount(cluster, consoleName(cluster))
  const created = await applyOwn<ServiceAccount>(pass, kinds.serviceAccount, desired, nameConflicts)
  return created && accountOf(created)
}

function accountOf({ metadata, imagePullSecrets = [] }: ServiceAccount): Account {
  return { name: metadata.name, pullSecrets: imagePullSecrets.flatMap(({ name }) => name ?? []) }
}
