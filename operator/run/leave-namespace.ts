// Removes our finalizers from a namespace that is deleted with the operator in it: nobody would be
// left to do so. Kubernetes stops the pods of such a namespace before it deletes anything else
// (KEP-5080), so a stopping operator still has its rights.

import type { Logger } from '@samsa/base/logger'
import { isNotFound, KubeError } from '../kube/errors.ts'
import { type Kind, kinds } from '../kube/objects.ts'
import { homeOf } from '../reconcile/cluster-ref.ts'
import {
  type DefinitionOptions,
  definitionFinalizer,
  reconcileDefinition,
} from '../reconcile/definitions/reconciler.ts'
import type { DefinitionResource } from '../reconcile/definitions/row.ts'
import { rows } from '../reconcile/definitions/rows.ts'
import { mirrorFinalizer, reconcileMirror } from '../reconcile/mirror-reconciler.ts'
import { reconcileTopic, topicFinalizer } from '../reconcile/topic-reconciler.ts'
import type { UserReconcilerOptions } from '../reconcile/user-access.ts'
import { userFinalizer } from '../reconcile/user-handover.ts'
import { reconcileUser } from '../reconcile/user-reconciler.ts'
import type { KafkaMirror } from '../resources/kafka-mirror.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import type { KafkaUser } from '../resources/kafka-user.ts'

/** A third of the pod's grace period; the rest is for the finalizers. */
const cleanUpWithinMs = 10_000
const parallelMax = 16

export type LeavingOptions = DefinitionOptions & UserReconcilerOptions & { readonly log: Logger }

/** Does nothing unless the namespace is being deleted. */
export async function leaveNamespace(options: LeavingOptions, namespace: string): Promise<void> {
  if (!(await isTerminating(options, namespace))) return
  const [topics, users, mirrors] = await Promise.all([
    options.client.list<KafkaTopic>(kinds.kafkaTopic, { namespace }),
    options.client.list<KafkaUser>(kinds.kafkaUser, { namespace }),
    options.client.list<KafkaMirror>(kinds.kafkaMirror, { namespace }),
  ])
  const signal = AbortSignal.timeout(cleanUpWithinMs)
  const of = { ...options, namespace }
  await Promise.all([
    release(of, kinds.kafkaTopic, topics.items, topicFinalizer, (topic) =>
      reconcileTopic(options, topic, signal),
    ),
    release(of, kinds.kafkaUser, users.items, userFinalizer, (user) =>
      reconcileUser(options, user, signal),
    ),
    release(of, kinds.kafkaMirror, mirrors.items, mirrorFinalizer, (mirror) =>
      reconcileMirror(options, mirror, signal),
    ),
    ...rows.map(async (row) => {
      const listed = options.client.list<DefinitionResource>(row.kind, { namespace })
      const { items } = await listed.catch(() => ({ items: [] }))
      await release(of, row.kind, items, definitionFinalizer, (one: DefinitionResource) =>
        reconcileDefinition(options, row, one, signal),
      )
    }),
  ])
}

/** By a dry run, which needs no right to read namespaces. */
async function isTerminating({ client }: LeavingOptions, namespace: string): Promise<boolean> {
  const { apiVersion, kind } = kinds.lease
  try {
    await client.dryRun(kinds.lease, { apiVersion, kind, metadata: { name: 'probe', namespace } })
    return false
  } catch (error) {
    if (!(error instanceof KubeError)) throw error
    return error.message.includes('is being terminated')
  }
}

async function release<T extends KafkaTopic | KafkaUser | KafkaMirror | DefinitionResource>(
  { client, log, namespace }: LeavingOptions & { readonly namespace: string },
  kind: Kind,
  items: readonly T[],
  finalizer: string,
  cleanUp: (deleted: T) => Promise<number | null>,
): Promise<void> {
  const held = items.filter(({ metadata }) => metadata.finalizers?.includes(finalizer))
  const letGo = async (one: T) => {
    const { metadata } = one
    // A cluster in another namespace stays, so the topic or user must leave it.
    if (homeOf(one).namespace !== namespace) {
      // Long ago, because no operator will be left to wait for a successor.
      const deletionTimestamp = new Date(0).toISOString()
      const deleted = { ...one, metadata: { ...metadata, deletionTimestamp } }
      const isDone = (await cleanUp(deleted).catch(() => 0)) === null
      if (isDone) return
      log.warn({ kind: kind.kind, name: metadata.name }, 'it is left behind in its cluster')
    }
    const finalizers = metadata.finalizers?.filter((name) => name !== finalizer)
    await client.merge(kind, one, { metadata: { finalizers } }).catch((error: unknown) => {
      if (!isNotFound(error)) throw error
    })
  }
  for (let from = 0; from < held.length; from += parallelMax) {
    await Promise.all(held.slice(from, from + parallelMax).map(letGo))
  }
}
