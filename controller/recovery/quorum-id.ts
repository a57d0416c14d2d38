// The name by which voters tell their quorum from others. It stands where they exchange the cluster
// id, so that a recovered quorum and the one that it replaced refuse each other in every release.

export interface QuorumIdentity {
  readonly clusterId: string
  /** 0 for the first quorum of a cluster. */
  readonly recoveredAtMs: number
}

/** The code of the error after which a node only has to start again, to join a later quorum. */
export const quorumReplaced = 'QUORUM_REPLACED'

export function quorumId({ clusterId, recoveredAtMs }: QuorumIdentity): string {
  return recoveredAtMs === 0 ? clusterId : `${clusterId}/${recoveredAtMs}`
}

export function parseQuorumId(id: string): QuorumIdentity {
  const [, clusterId = id, recoveredAtMs = 0] = /^(.+)\/(\d{1,15})$/.exec(id) ?? []
  return { clusterId, recoveredAtMs: Number(recoveredAtMs) }
}

export function replaces(later: QuorumIdentity, earlier: QuorumIdentity): boolean {
  return later.clusterId === earlier.clusterId && later.recoveredAtMs > earlier.recoveredAtMs
}

export const givingUp =
  'To give up the former topics, configs, users and ACLs instead, stop all nodes and delete ' +
  'metadata.copy in their log.dirs'

/**
 * Why a node with metadata of `foundedAtMs` is a stranger to this cluster, whose id it may share;
 * null if it is none. Up to format 9 that time is absent, and such a node is judged by whether
 * it is registered.
 */
export function otherFounding(
  cluster: { readonly foundedAtMs: number },
  foundedAtMs: number | null | undefined,
  isRegistered: boolean,
): string | null {
  const known = foundedAtMs ?? cluster.foundedAtMs
  if (cluster.foundedAtMs === 0 || known === cluster.foundedAtMs) return null
  if (known === 0 && isRegistered) return null
  return (
    'the node has data of another cluster: the controllers may have lost their disks and founded ' +
    'a new one with the same id. Stop them, move their data away and run samsa quorum recover'
  )
}
