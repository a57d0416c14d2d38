// Kubernetes objects as raw JSON, because the classes of client libraries drop unknown fields. Only
// their types are the library's. Lists the kinds that the operator uses.

import type * as api from '@kubernetes/client-node'

/** A class of the library as the API server sends it: times are text. */
export type Json<T> = T extends Date
  ? string
  : T extends object
    ? { readonly [Key in keyof T]: Json<T[Key]> }
    : T

export type Metadata = Json<api.V1ObjectMeta> & { readonly name: string }
export type OwnerReference = Json<api.V1OwnerReference>

export interface KubeObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: Metadata
}

/** The library leaves the fields of KubeObject optional. */
type ObjectOf<T> = KubeObject & Json<Omit<T, keyof KubeObject>>

export type Container = Json<api.V1Container>
export type Deployment = ObjectOf<api.V1Deployment>
export type Lease = ObjectOf<api.V1Lease>
export type Pod = ObjectOf<api.V1Pod>
export type Secret = ObjectOf<api.V1Secret>
export type Service = ObjectOf<api.V1Service>
export type ServiceAccount = ObjectOf<api.V1ServiceAccount>
export type VolumeClaim = ObjectOf<api.V1PersistentVolumeClaim>

/** A kind, and its path in the API. */
export interface Kind {
  readonly apiVersion: string
  readonly kind: string
  readonly plural: string
  /** False for kinds without a namespace. */
  readonly namespaced?: false
}

export const kinds = {
  pod: { apiVersion: 'v1', kind: 'Pod', plural: 'pods' },
  service: { apiVersion: 'v1', kind: 'Service', plural: 'services' },
  secret: { apiVersion: 'v1', kind: 'Secret', plural: 'secrets' },
  configMap: { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps' },
  serviceAccount: { apiVersion: 'v1', kind: 'ServiceAccount', plural: 'serviceaccounts' },
  volumeClaim: {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    plural: 'persistentvolumeclaims',
  },
  node: { apiVersion: 'v1', kind: 'Node', plural: 'nodes', namespaced: false },
  deployment: { apiVersion: 'apps/v1', kind: 'Deployment', plural: 'deployments' },
  disruptionBudget: {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    plural: 'poddisruptionbudgets',
  },
  networkPolicy: {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    plural: 'networkpolicies',
  },
  podMonitor: {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'PodMonitor',
    plural: 'podmonitors',
  },
  lease: { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', plural: 'leases' },
  event: { apiVersion: 'events.k8s.io/v1', kind: 'Event', plural: 'events' },
  kafkaCluster: { apiVersion: 'samsa.io/v1', kind: 'KafkaCluster', plural: 'kafkaclusters' },
  kafkaTopic: { apiVersion: 'samsa.io/v1', kind: 'KafkaTopic', plural: 'kafkatopics' },
  kafkaUser: { apiVersion: 'samsa.io/v1', kind: 'KafkaUser', plural: 'kafkausers' },
  kafkaMirror: { apiVersion: 'samsa.io/v1', kind: 'KafkaMirror', plural: 'kafkamirrors' },
  kafkaQueue: { apiVersion: 'samsa.io/v1', kind: 'KafkaQueue', plural: 'kafkaqueues' },
  kafkaExchange: { apiVersion: 'samsa.io/v1', kind: 'KafkaExchange', plural: 'kafkaexchanges' },
  kafkaPolicy: { apiVersion: 'samsa.io/v1', kind: 'KafkaPolicy', plural: 'kafkapolicies' },
  kafkaSchema: { apiVersion: 'samsa.io/v1', kind: 'KafkaSchema', plural: 'kafkaschemas' },
} as const satisfies Record<string, Kind>

/** Identifies an object among those of its kind. */
export function keyOf({ metadata }: Pick<KubeObject, 'metadata'>): string {
  return metadata.namespace === undefined ? metadata.name : `${metadata.namespace}/${metadata.name}`
}

/** The path of a kind, or of one object; without `namespace`, of all namespaces. */
export function pathOf(
  kind: Kind,
  namespace?: string,
  name?: string,
  subresource?: string,
): string {
  const root = kind.apiVersion.includes('/')
    ? `/apis/${kind.apiVersion}`
    : `/api/${kind.apiVersion}`
  const isNamespaced = !('namespaced' in kind) && namespace !== undefined
  const parts = [
    root,
    ...(isNamespaced ? ['namespaces', encodeURIComponent(namespace)] : []),
    kind.plural,
    ...(name === undefined ? [] : [encodeURIComponent(name)]),
    ...(subresource === undefined ? [] : [subresource]),
  ]
  return parts.join('/')
}
