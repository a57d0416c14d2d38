// The connections to the managed clusters, one client each, kept while the cluster exists.

import type { ClusterAdmin } from '../cluster/admin.ts'
import { KafkaAdmin } from '../cluster/kafka-admin.ts'
import { operatorHostOf, ports } from '../desired/names.ts'
import type { KubeClient } from '../kube/client.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { ownCredentials } from './own-credentials.ts'

/** Shorter than the timeout of a step, so that the step can report the reason. */
const timeoutMs = 10_000

export interface AdminsOptions {
  readonly client: KubeClient
  readonly wallMs: () => number
}

export class Admins {
  readonly #options: AdminsOptions
  readonly #kept = new Map<string, { readonly bootstrap: string; readonly admin: KafkaAdmin }>()

  constructor(options: AdminsOptions) {
    this.#options = options
  }

  of(cluster: KafkaCluster): ClusterAdmin {
    const { uid } = cluster.metadata
    const kept = this.#kept.get(uid)
    const bootstrap = `${operatorHostOf(cluster)}:${ports.operator}`
    // The cached cluster object may not have its prefix yet.
    const isKnown = cluster.status?.prefix === undefined || kept?.bootstrap === bootstrap
    if (kept !== undefined && isKnown) return kept.admin
    kept?.admin.close()
    const { client, wallMs } = this.#options
    const security = (signal: AbortSignal) => ownCredentials(client, cluster, wallMs(), signal)
    const admin = new KafkaAdmin({ bootstrap, timeoutMs, security })
    this.#kept.set(uid, { bootstrap, admin })
    return admin
  }

  forget(uid: string): void {
    this.#kept.get(uid)?.admin.close()
    this.#kept.delete(uid)
  }

  close(): void {
    for (const { admin } of this.#kept.values()) admin.close()
    this.#kept.clear()
  }
}
