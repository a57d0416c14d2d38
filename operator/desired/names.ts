// Names, labels, annotations and ports that pods, Services, certificates and the status have in
// common. Pure.

import { hash } from 'node:crypto'
import type { KubeObject, Metadata, OwnerReference } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { prefixOf } from './object-prefix.ts'

export const ports = { grpc: 19_092, controller: 19_093, operator: 19_094, http: 8_080 } as const
/** The default port of `samsa console`. */
export const consolePort = 14_092

/** Where a node has the Secret with its configuration. */
export const configDir = '/etc/samsa'

export const labelKeys = {
  cluster: 'samsa.io/cluster',
  nodeId: 'samsa.io/node-id',
  pool: 'samsa.io/pool',
  volume: 'samsa.io/volume',
  zone: 'samsa.io/zone',
  /** On volume claims of removed nodes, until a new node with the same id adopts them. */
  released: 'samsa.io/released',
  isBroker: 'samsa.io/broker',
  isController: 'samsa.io/controller',
} as const

export const annotationKeys = {
  /**
   * On volume claims: id of the cluster whose data they hold, set once their node has run in it and
   * checked before adoption. On pods: id of the cluster that they were created for.
   */
  clusterId: 'samsa.io/cluster-id',
  /** On volume claims: the StorageClass that the spec named, if it named one. */
  storageClass: 'samsa.io/storage-class',
  /** Set by users on a cluster, to its id: a new, empty cluster may be founded in its place. */
  abandon: 'samsa.io/abandon-cluster-id',
  /** Set by users on a cluster without a majority (steps/recovery.ts); on the pod that does it. */
  recover: 'samsa.io/recover',
  /** On a cluster: the outcome of the last such request. */
  lastRecovery: 'samsa.io/last-recovery',
  /** Set by users on a volume claim whose machine is gone (steps/give-up-claims.ts). */
  giveUp: 'samsa.io/give-up',
  /** Set by users on a cluster to allow a change of its bucket (steps/bucket-change.ts). */
  acceptBucket: 'samsa.io/accept-bucket',
  /** On pods: the restore that the broker was created for. */
  restore: 'samsa.io/restore',
  /** On pods: hash of all settings that need a restart. */
  restartHash: 'samsa.io/restart-hash',
  /** On pods: made as the node last ran, and not as the spec says (steps/accepted-pods.ts). */
  returned: 'samsa.io/returned',
  /** On a node's Secret: the restart hash for which the operator has last deleted its pod. */
  replacedFor: 'samsa.io/replaced-for',
  /** On pods: names of the dynamic configs in the file that the node started with. */
  startConfigs: 'samsa.io/start-configs',
  /**
   * On pods: the node holds leases in its data directories, so that no second process writes there.
   * Such a pod may be force-deleted (steps/lost-pods.ts).
   */
  leases: 'samsa.io/leases',
  /** On pods: hash of the names in the certificates that the broker was seen to serve. */
  servedNames: 'samsa.io/served-names',
  /** On pods that share a machine: the scheduler's last answer (steps/move-apart.ts). */
  freeMachine: 'samsa.io/free-machine',
  /** On a pod that is to be replaced for a free machine, and on its Secret until then. */
  move: 'samsa.io/move',
  /** On the successor of such a pod. */
  moved: 'samsa.io/moved',
  /** Set by users on a pod or cluster to restart it. */
  restartAt: 'samsa.io/restart-at',
  /** Set by users on a cluster: each new value starts a rebalance. */
  rebalance: 'samsa.io/rebalance',
  /** Set by users on a cluster to approve a waiting rolling update. */
  approved: 'samsa.io/approved-generation',
  /** Set by users on a cluster to allow evictions in any state. */
  allowDrain: 'samsa.io/allow-drain',
  /** Set by users on any resource: newer fields to do without (reconcile/suspension.ts). */
  ignoreFields: 'samsa.io/ignore-fields',
} as const

/** Listener for the operator, independent of the authentication of client listeners. */
export const operatorListener = 'SAMSA_OPERATOR'
/** Common name in the operator's certificate; not a valid name of a KafkaUser. */
export const operatorName = 'samsa:operator'

type Role = 'broker' | 'controller'
export type NodePool = KafkaCluster['spec']['nodePools'][number]
export type Listener = KafkaCluster['spec']['listeners'][number]

const ofRegistry = { name: 'registry', protocol: 'registry', type: 'cluster-ip' } as const

/** With the one that `spec.schemaRegistry` stands for. */
export function listenersOf({ spec }: KafkaCluster): readonly Listener[] {
  const { listeners, schemaRegistry } = spec
  return schemaRegistry ? [...listeners, { ...schemaRegistry, ...ofRegistry }] : listeners
}

export const isKafka = ({ protocol = 'kafka' }: Listener) => protocol === 'kafka'
export const isRocketMq = ({ protocol }: Listener) => protocol === 'rocketmq'
/**
 * Whether clients are told an address for each broker. gRPC clients use it where it costs no
 * Service, and are relayed by any broker otherwise.
 */
export const isAdvertised = (one: Listener) =>
  isKafka(one) ||
  isRocketMq(one) ||
  (one.protocol === 'grpc' && one.type === 'internal' && !one.proxyProtocol)
/** Whether clients cannot work until the brokers know an address that is outside their pods. */
export const needsAddresses = (one: Listener) => hasBrokerServices(one) || isRocketMq(one)
/** Only Kafka's clients must reach each broker. */
export const hasBrokerServices = (one: Listener) => isKafka(one) && one.type !== 'internal'

/** A node without the role broker counts as its only broker here. See node-brokers.ts. */
export interface NodeBrokers {
  /** The brokers of its next pod. */
  readonly brokerCount: number
  /** All that it has or gets, also those that leave. The first is the node's own id. */
  readonly brokerIds: readonly number[]
}

/** A node of the cluster; its pod need not exist. */
export interface ClusterNode extends NodeBrokers {
  readonly id: number
  readonly pool: NodePool
  /** Zone of its pod and volumes, also its rack; null if the pool has no zones. */
  readonly zone: string | null
}

export function hasRole(pool: NodePool, role: Role): boolean {
  return pool.roles.includes(role)
}

/** The parts of a node's names; its pool may no longer be in the spec. */
export interface NodeName {
  readonly id: number
  readonly pool: { readonly name: string }
}

export const podName = (cluster: string, { id, pool }: NodeName) => `${cluster}-${pool.name}-${id}`
export const claimName = (cluster: string, nodeId: number, volumeId: number) =>
  `data-${volumeId}-${cluster}-${nodeId}`
export const nodesServiceName = (cluster: KafkaCluster) => `${prefixOf(cluster)}-nodes`
/** Service of all brokers for the operator. */
export const operatorServiceName = (cluster: KafkaCluster) => `${prefixOf(cluster)}-operator`
export const bootstrapServiceName = (cluster: KafkaCluster, { name, type }: Listener) =>
  name === ofRegistry.name && cluster.spec.schemaRegistry
    ? `${prefixOf(cluster)}-registry`
    : `${prefixOf(cluster)}-${type === 'internal' ? '' : `${name}-`}bootstrap`
export const bootstrapPortOf = ({ bootstrap, port }: Listener) => bootstrap?.port ?? port
export const brokerServiceName = (cluster: KafkaCluster, listener: Listener, id: number) =>
  `${prefixOf(cluster)}-${listener.name}-${id}`

/** DNS name of a node within the Kubernetes cluster. */
export function hostOf(cluster: KafkaCluster, node: NodeName): string {
  const { name, namespace } = cluster.metadata
  return `${podName(name, node)}.${nodesServiceName(cluster)}.${namespace}.svc`
}

/** The operator's bootstrap address. */
export function operatorHostOf(cluster: KafkaCluster): string {
  return `${operatorServiceName(cluster)}.${cluster.metadata.namespace}.svc`
}

interface Named {
  readonly metadata: { readonly name: string }
}

export const userLabel = 'samsa.io/user'

const labelValueMax = 63

/** Labels of a user's Secret. A name that is too long for a label ends in its hash. */
export function userLabels({ metadata: { name } }: Named): Record<string, string> {
  const end = `-${hash('sha256', name).slice(0, 16)}`
  const value = name.length > labelValueMax ? name.slice(0, labelValueMax - end.length) + end : name
  return { 'app.kubernetes.io/managed-by': 'samsa-operator', [userLabel]: value }
}

export function clusterLabels(cluster: Named): Record<string, string> {
  return {
    'app.kubernetes.io/name': 'samsa',
    'app.kubernetes.io/instance': cluster.metadata.name,
    'app.kubernetes.io/managed-by': 'samsa-operator',
    [labelKeys.cluster]: cluster.metadata.name,
  }
}

/** Label selector for the volume claims of removed nodes. */
export function releasedFrom({ metadata }: KafkaCluster): string {
  return `${labelKeys.released}=true,app.kubernetes.io/instance=${metadata.name}`
}

export function nodeLabels(
  cluster: KafkaCluster,
  { id, pool, zone }: ClusterNode,
): Record<string, string> {
  return {
    ...clusterLabels(cluster),
    [labelKeys.pool]: pool.name,
    [labelKeys.nodeId]: String(id),
    ...(zone !== null && { [labelKeys.zone]: zone }),
    [labelKeys.isBroker]: String(hasRole(pool, 'broker')),
    [labelKeys.isController]: String(hasRole(pool, 'controller')),
  }
}

export function ownerOf(cluster: KafkaCluster): OwnerReference {
  const { apiVersion, kind, metadata } = cluster
  const { name, uid } = metadata
  return { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true }
}

/** Decides by the owner reference, because names and labels may be used by others, too. */
export function isOwnedBy(owner: KubeObject, { metadata }: KubeObject): boolean {
  const { uid } = owner.metadata
  return metadata.ownerReferences?.some((one) => one.uid === uid) === true
}

/** Whether the object was restored from a backup: it has these labels, but no owner. */
export function isRestored(labels: Record<string, string>, { metadata }: KubeObject): boolean {
  const { labels: present = {}, ownerReferences = [] } = metadata
  const isLabelled = Object.entries(labels).every(([key, value]) => present[key] === value)
  return ownerReferences.length === 0 && isLabelled
}

/** Metadata of an object that is deleted with the cluster. */
export function ownedMetadata(
  cluster: KafkaCluster,
  name: string,
  labels: Record<string, string> = clusterLabels(cluster),
): Metadata {
  const { namespace } = cluster.metadata
  return { name, namespace, labels, ownerReferences: [ownerOf(cluster)] }
}
