// Applies manifests to a stage in their order, and reconciles each resource until it is ready.

import type { ClusterAdmin } from '@samsa/operator/cluster/admin'
import { EventRecorder } from '@samsa/operator/kube/event-recorder'
import { Patience } from '@samsa/operator/reconcile/patience'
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
  const wallMs = () => stage.nowMs
  const onTrouble = (error: unknown) => stage.failures.push(error)
  const options = {
    client,
    wallMs,
    adminOf: () => admin,
    events: new EventRecorder({ client, instance: 'test', wallMs, onTrouble }),
    clusterOf: () => server.store.get(clusterPlace) as never,
    usersNamed: () => [],
    topicsNamed: () => [],
    patience: new Patience(),
  }
  for (const object of objects as readonly Manifest[]) {
    const { apiVersion, kind, metadata, spec } = object
    const { name } = metadata
    const place = { collection: `${apiVersion}/${kind}s`.toLowerCase(), namespace: 'ns', name }
    if (kind === 'Secret') server.store.create(place, object as never)
    else if (kind === 'KafkaCluster') {
      stage.create(spec as object)
      await stage.settle()
    } else {
      const isUser = kind === 'KafkaUser'
      const filled = withDefaults((isUser ? kafkaUser : kafkaTopic).spec, spec)
      server.store.create(place, { ...object, spec: filled } as never)
      const reconcile = isUser ? reconcileUser : reconcileTopic
      await reconcile(options, server.store.get(place) as never, new AbortController().signal)
      const ready = expect.objectContaining({ type: 'Ready', status: 'True' })
      expect(server.store.get(place)['status']).toMatchObject({
        conditions: expect.arrayContaining([ready]),
      })
    }
  }
}
