// The connections to the managed clusters, one client each, kept while the cluster exists.

import type { ClientSecurity } from '@samsa/kafka-client/security'
import { makeLeaf } from '@samsa/proto/key-stores/issue'
import type { ClusterAdmin } from '../cluster/admin.ts'
import { KafkaAdmin } from '../cluster/kafka-admin.ts'
import { operatorHostOf, operatorName, ports } from '../desired/names.ts'
import type { KubeClient } from '../kube/client.ts'
import { kinds, type Secret } from '../kube/objects.ts'
import { decoded } from '../pki/authority.ts'
import { isPair, readCertificate } from '../pki/read.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'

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

/**
 * The operator's client certificate for a cluster, and the authority of the brokers. The
 * certificate is created in memory, signed by an authority used only for this. Rejects until the
 * authorities have been created.
 */
export async function ownCredentials(
  client: KubeClient,
  { metadata }: KafkaCluster,
  nowMs: number,
  signal: AbortSignal,
): Promise<ClientSecurity> {
  const { name, namespace } = metadata
  const read = async (secret: string) =>
    decoded((await client.get<Secret>(kinds.secret, namespace, secret, signal))?.data)
  const { 'ca.crt': certificate = '', 'ca.key': key = '' } = await read(`${name}-operator-ca`)
  const { 'ca.crt': ca = '' } = await read(`${name}-nodes-ca-cert`)
  const authority = readCertificate(certificate)
  if (authority === null || !isPair(authority, key) || ca === '') {
    throw new Error('the certificates of the cluster are not made yet')
  }
  const { untilMs } = authority
  const request = { commonName: operatorName, hosts: [], fromMs: nowMs, untilMs }
  const own = await makeLeaf({ certificate, key, untilMs }, request)
  return { tls: { ca, cert: own.certificate, key: own.key }, logIn: null }
}
