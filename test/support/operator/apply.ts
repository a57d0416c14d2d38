// Applies manifests to a stage in their order, and reconciles each resource until it is ready.

import type { ClusterAdmin } from '@samsa/operator/cluster/admin'
import { EventRecorder } from '@samsa/operator/kube/event-recorder'
import { reconcileDefinition } from '@samsa/operator/reconcile/definitions/reconciler'
import { rows } from '@samsa/operator/reconcile/definitions/rows'
import { DeletionTimeouts } from '@samsa/operator/reconcile/deletion-timeouts'
import { reconcileTopic } from '@samsa/operator/reconcile/topic-reconciler'
import { reconcileUser } from '@samsa/operator/reconcile/user-reconciler'
import { kafkaTopic } from '@samsa/operator/resources/kafka-topic'
import { kafkaUser } from '@samsa/operator/resources/kafka-user'
import { expect } from 'vitest'
import { withDefaults } from './defaults.ts'
import { clusterPlace, type Stage } from './stage.ts'

export interface Manifest {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string }
  readonly [field: string]: unknown
}

/** `admin` takes the place of the stage's fake cluster for all but the KafkaCluster. */
export async function applyToStage(
  stage: Stage,
  objects: readonly object[],
  admin: ClusterAdmin = stage.cluster,
): Promise<void> {
  const { client, server } = stage
  // Ahead, so that new queues need not settle.
  const wallMs = () => Date.now() + 10_000
  const onError = (error: unknown) => stage.failures.push(error)
  const options = {
    client,
    wallMs,
    adminOf: () => admin,
    events: new EventRecorder({ client, instance: 'test', wallMs, onError }),
    clusterOf: () => server.store.get(clusterPlace) as never,
    usersNamed: () => [],
    topicsNamed: () => [],
    queuesOn: () => [],
    claiming: () => [],
    deletionTimeouts: new DeletionTimeouts(),
  }
  for (const object of objects as readonly Manifest[]) {
    const { apiVersion, kind, metadata, spec } = object
    const { name } = metadata
    const row = rows.find(({ definition }) => definition.kind === kind)
    const plural = row?.definition.plural ?? `${kind.toLowerCase()}s`
    const place = { collection: `${apiVersion}/${plural}`, namespace: 'ns', name }
    if (kind === 'Secret') server.store.create(place, object as never)
    else if (kind === 'KafkaCluster') {
      stage.create(spec as object)
      await stage.settle()
    } else {
      const isUser = kind === 'KafkaUser'
      const filled = withDefaults((row?.definition ?? (isUser ? kafkaUser : kafkaTopic)).spec, spec)
      server.store.create(place, { ...object, spec: filled } as never)
      const [stored, { signal }] = [server.store.get(place) as never, new AbortController()]
      if (row !== undefined) await reconcileDefinition(options, row, stored, signal)
      else await (isUser ? reconcileUser : reconcileTopic)(options, stored, signal)
      const ready = expect.objectContaining({ type: 'Ready', status: 'True' })
      expect(server.store.get(place)['status'], `${kind} ${name}`).toMatchObject({
        conditions: expect.arrayContaining([ready]),
      })
    }
  }
}
