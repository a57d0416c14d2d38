// What the one reconciler of queues, exchanges, policies and schemas needs to know of each kind.
// Types only.

import type { ClusterAdmin } from '../../cluster/admin.ts'
import type { KubeEvent } from '../../kube/event-recorder.ts'
import type { Kind } from '../../kube/objects.ts'
import type { KafkaCluster } from '../../resources/kafka-cluster.ts'
import type { KafkaExchange } from '../../resources/kafka-exchange.ts'
import type { KafkaPolicy } from '../../resources/kafka-policy.ts'
import type { KafkaQueue } from '../../resources/kafka-queue.ts'
import type { KafkaSchema } from '../../resources/kafka-schema.ts'
import type { ResourceDefinition } from '../../resources/resource.ts'
import type { Finding } from '../../status/conditions.ts'
import type { Removal } from '../deletion.ts'
import type { Tenant } from '../tenant-limits.ts'
import type { TopicIndex } from '../topic-claims.ts'

export type DefinitionResource = KafkaQueue | KafkaExchange | KafkaPolicy | KafkaSchema

/** Identifies a definition in its cluster. */
export interface Identity {
  readonly noun: 'queue' | 'exchange' | 'policy' | 'operator policy' | 'subject'
  readonly vhost?: string
  readonly name: string
}

export interface Pass extends Required<TopicIndex> {
  readonly admin: ClusterAdmin
  readonly cluster: KafkaCluster
  readonly signal: AbortSignal
  /** The definition in words. */
  readonly what: string
  readonly nowMs: number
  readonly record: (event: KubeEvent) => Promise<void>
}

export interface Outcome<R extends DefinitionResource = DefinitionResource> {
  readonly finding: Finding
  /** Absent: it stays as it is. */
  readonly status?: NonNullable<R['status']>
  /** What the resource had was deleted by someone else, and is there again. */
  readonly loss?: Pick<KubeEvent, 'reason' | 'note'> | null
}

export interface Row<R extends DefinitionResource = DefinitionResource> {
  readonly kind: Kind
  readonly definition: ResourceDefinition
  identity(resource: R): Identity
  /** The definitions whose change concerns it. */
  needs(resource: R): Identity[]
  /** Whether a tenant may have a definition of this name. */
  isWithin(tenant: Tenant, resource: R): boolean
  /** What else the spec names, and the tenant does not have. */
  foreign(tenant: Tenant, resource: R): string[]
  /**
   * Changes nothing that is as the spec says. The cluster's refusals may be thrown. What only the
   * spec of a `predecessor` has named is removed, as after an edit, and not adopted.
   */
  keep(pass: Pass, resource: R, predecessor: R | undefined): Promise<Outcome<R>>
  /** Returns what it has to wait for; null when done. */
  remove(pass: Pass & Removal, resource: R): Promise<Finding | null>
}
