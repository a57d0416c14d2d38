// The pods of nodes and their volume claims. Pure. Pods meet the restricted Pod Security Standard
// and have no API token. They are replaced when their restart hash differs.

import { createHash } from 'node:crypto'
import type { Container, KubeObject, Pod } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { encryptionVolumes } from './encryption.ts'
import { imageOf, type NodeImage, pullSecretsOf } from './image.ts'
import { identityPem, nodesAuthority, operatorAuthority } from './inner-security.ts'
import { namedPorts } from './listener-ports.ts'
import { certificatesDir, clientsAuthority, nodePem, providedFilesOf } from './listener-security.ts'
import { metricsTokenSource } from './metrics-access.ts'
import {
  annotationKeys,
  type ClusterNode,
  claimName,
  configDir,
  hasRole,
  labelKeys,
  listenersOf,
  nodeLabels,
  nodesServiceName,
  ownedMetadata,
  ownerOf,
  podName,
  ports,
} from './names.ts'
import { prefixAnnotation, prefixOf } from './object-prefix.ts'
import { liveMetadata, restartingTemplate } from './pod-metadata.ts'
import { type Recovery, recoveryParts } from './recovery.ts'
import { restrictedContainer, restrictedPod } from './security-context.ts'
import { dataRoot, type NodeProperties } from './server-properties.ts'
import { asObject, merged, withTemplate } from './template.ts'
import { withTemplateMetadata } from './template-metadata.ts'

export const containerName = 'samsa'
/** Time for a stopping node to hand over its leaderships and then close its logs. */
const graceSeconds = 120

/** Filled in by the kubelet; see hostPlaceholder in addresses.ts. */
const hostAddress = {
  name: 'HOST_IP',
  valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } },
}

/** Not a config in the arguments: `spec.version` may name a release that would refuse it. */
const machineName = {
  name: 'SAMSA_MACHINE',
  valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } },
}

/** The operator decides, also for a single node: see steps/finalize.ts. */
const notFinalizing = { name: 'SAMSA_FINALIZE_UPGRADE', value: 'false' }

/** The brokers of a pod share its limit. */
export function resourcesOf({ pool, brokerCount }: Pick<ClusterNode, 'pool' | 'brokerCount'>) {
  const limits = { memory: `${768 * Math.max(1, brokerCount)}Mi` }
  return pool.resources ?? { requests: { cpu: '100m', memory: '192Mi' }, limits }
}

/** The ServiceAccount of the pods. */
export interface Account {
  readonly name: string
  /** Pull secrets that others have added to it. */
  readonly pullSecrets: readonly string[]
}

export interface PodFacts {
  readonly cluster: KafkaCluster
  readonly node: ClusterNode
  readonly image: NodeImage
  /** For a lost pod that returns as it was (steps/accepted-pods.ts). */
  readonly formerImage?: string
  readonly account: Account
  readonly properties: NodeProperties
  /** Null until the cluster has been founded. */
  readonly clusterId: string | null
  /** Annotation of the cluster by which users restart all pods. */
  readonly restartAt: string | undefined
  readonly recovery?: Recovery | null
}

/**
 * Key in a node's Secret for a copy of its pool, used after the pool is removed from the spec. Not
 * an annotation, because the pool's template may hold passwords.
 */
export const poolKey = 'pool.json'

export function configSecret(
  { cluster, node, properties }: PodFacts,
  more: Readonly<Record<string, string>> = {},
): KubeObject {
  const name = podName(cluster.metadata.name, node)
  // Without its size, so that scaling does not rewrite the Secrets of the other nodes.
  const pool = JSON.stringify({ ...node.pool, replicas: 0 })
  const files = {
    'server.properties': properties.text,
    [poolKey]: pool,
    ...properties.files,
    ...more,
  }
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: ownedMetadata(cluster, name, nodeLabels(cluster, node)),
    type: 'Opaque',
    data: Object.fromEntries(
      Object.entries(files).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
    ),
  }
  return secret
}

export function pod(facts: PodFacts): KubeObject {
  const { cluster, node, clusterId } = facts
  const { dynamic, restoreKey } = facts.properties
  const name = podName(cluster.metadata.name, node)
  const spec = podSpec(facts, name)
  const hash = restartHash(facts, spec, restartingTemplate(node.pool))
  const metadata = ownedMetadata(cluster, name, nodeLabels(cluster, node))
  const annotations = {
    // A sidecar may be injected in first place.
    'kubectl.kubernetes.io/default-container': containerName,
    [annotationKeys.restartHash]: hash,
    ...(dynamic.length > 0 && { [annotationKeys.startConfigs]: dynamic.join() }),
    ...(restoreKey !== undefined && { [annotationKeys.restore]: restoreKey }),
    ...(clusterId !== null && { [annotationKeys.clusterId]: clusterId }),
    ...(facts.formerImage !== undefined && { [annotationKeys.returned]: 'true' }),
  }
  // Not part of the hash: some Kubernetes distributions change the account's pull secrets.
  const pulling = { ...spec, ...pullSecretsOf(facts.image, facts.account.pullSecrets) }
  // Puts a failed node's last words into the pod's status. Worth no restart, so not hashed either.
  const container = { name: containerName, terminationMessagePolicy: 'FallbackToLogsOnError' }
  // Nor are these variables: a pod needs a new image to make use of them.
  const whole = merged(pulling, {
    containers: [{ ...container, env: [machineName, notFinalizing] }],
  })
  const built = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, annotations },
    spec: whole,
  }
  const labelled = withTemplateMetadata(built, liveMetadata(cluster, node.pool))
  const templated = withTemplate(labelled, node.pool.template?.pod) as DesiredPod
  const own: Partial<Container> =
    templated.spec.containers.find((one) => one.name === containerName) ?? {}
  // Not hashed, and added last, because a template may replace the list.
  const ports = [own.ports ?? [], namedPorts(facts.properties.text, node.brokerCount)].flat()
  const containers = templated.spec.containers.map((one) => (one === own ? { ...own, ports } : one))
  const usual = { ...templated, spec: { ...templated.spec, containers } }
  const recovery = facts.recovery ? recoveryParts(facts.recovery, own) : {}
  const created = merged(usual, recovery) as DesiredPod
  // Only the operator's own image is known to hold leases in its data directories; the spec may
  // name an older version.
  if (own.image !== facts.image.name) return created
  return merged(created, {
    metadata: { annotations: { [annotationKeys.leases]: 'true' } },
  }) as DesiredPod
}

type DesiredPod = Pod & Required<Pick<Pod, 'spec'>>

/** The restart hashes of a pod that is up to date. Up to format 8 the whole template counted. */
export function currentHashes(facts: PodFacts): string[] {
  const { cluster, node } = facts
  const spec = podSpec(facts, podName(cluster.metadata.name, node))
  const templates = [restartingTemplate(node.pool), asObject(node.pool.template?.pod)]
  return templates.map((template) => restartHash(facts, spec, template))
}

function restartHash(
  { properties, restartAt }: PodFacts,
  spec: unknown,
  template: unknown,
): string {
  const parts = [spec, template, properties.restartKey, restartAt]
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 32)
}

function podSpec(facts: PodFacts, name: string): Record<string, unknown> {
  const { cluster, node, image } = facts
  const { pool, zone } = node
  const clusterName = cluster.metadata.name
  const volumes = pool.volumes.map(({ id }) => ({
    name: `data-${id}`,
    persistentVolumeClaim: { claimName: claimName(clusterName, node.id, id) },
  }))
  return {
    hostname: name,
    subdomain: nodesServiceName(cluster),
    restartPolicy: 'Always',
    terminationGracePeriodSeconds: graceSeconds,
    automountServiceAccountToken: false,
    serviceAccountName: facts.account.name,
    ...pullSecretsOf(image),
    enableServiceLinks: false,
    securityContext: restrictedPod(image),
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: pool.topologyKey,
        whenUnsatisfiable: 'ScheduleAnyway',
        labelSelector: {
          matchLabels: { [labelKeys.cluster]: clusterName, [labelKeys.pool]: pool.name },
        },
      },
    ],
    affinity: {
      podAntiAffinity: preferOtherHosts(clusterName),
      ...(zone !== null && { nodeAffinity: onlyIn(pool.topologyKey, zone) }),
    },
    volumes: [
      { name: 'config', secret: { secretName: name, defaultMode: 0o440 } },
      { name: 'certificates', projected: certificateSources(cluster, name) },
      { name: 'tmp', emptyDir: { sizeLimit: '64Mi' } },
      ...encryptionVolumes(cluster).volumes,
      ...volumes,
    ],
    containers: [container(facts)],
  }
}

/**
 * Listener certificates are optional, so that a problem with them does not stop the whole node. The
 * certificate for connections between nodes is required to start.
 */
function certificateSources(owner: KafkaCluster, pod: string): unknown {
  const { name: cluster } = owner.metadata
  const source = (
    name: string,
    items: readonly [key: string, path: string][],
    optional = true,
  ) => ({
    secret: { name, optional, items: items.map(([key, path]) => ({ key, path })) },
  })
  return {
    defaultMode: 0o440,
    sources: [
      source(`${pod}-tls`, [
        ['tls.crt', 'tls.crt'],
        ['tls.key', 'tls.key'],
        [nodePem, nodePem],
        ...listenersOf(owner)
          .flatMap(providedFilesOf)
          .map((file): [string, string] => [file, file]),
      ]),
      source(`${cluster}-cluster-ca-cert`, [['ca.crt', 'cluster-ca.crt']]),
      source(`${cluster}-clients-ca-cert`, [['ca.crt', clientsAuthority]]),
      source(`${pod}-identity`, [[nodePem, identityPem]], false),
      source(`${cluster}-nodes-ca-cert`, [['ca.crt', nodesAuthority]], false),
      source(`${cluster}-operator-ca-cert`, [['ca.crt', operatorAuthority]], false),
      ...metricsTokenSource(owner),
    ],
  }
}

export const sameHostTerm = (clusterName: string, labels: Record<string, string> = {}) => ({
  topologyKey: 'kubernetes.io/hostname',
  labelSelector: { matchLabels: { [labelKeys.cluster]: clusterName, ...labels } },
})

function preferOtherHosts(clusterName: string): unknown {
  const podAffinityTerm = sameHostTerm(clusterName)
  return { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] }
}

function onlyIn(key: string, zone: string): unknown {
  const matchExpressions = [{ key, operator: 'In', values: [zone] }]
  return {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
  }
}

function container(facts: PodFacts): Record<string, unknown> {
  const { cluster, node, image, properties } = facts
  const { pool } = node
  const { overrides } = properties
  const probe = (path: string) => ({ httpGet: { path, port: 'http' } })
  return {
    name: containerName,
    image: facts.formerImage ?? imageOf(cluster, image),
    imagePullPolicy: image.pullPolicy,
    args: [
      'node',
      '--config',
      `${configDir}/server.properties`,
      ...overrides.flatMap((setting) => ['--override', setting]),
    ],
    ...(overrides.length > 0 && { env: [hostAddress] }),
    ports: [
      { name: 'grpc', containerPort: ports.grpc, protocol: 'TCP' },
      ...(hasRole(pool, 'controller')
        ? [{ name: 'controller', containerPort: ports.controller, protocol: 'TCP' }]
        : []),
      { name: 'http', containerPort: ports.http, protocol: 'TCP' },
    ],
    resources: resourcesOf(node),
    // Answers also during the recovery of logs, which may take long.
    livenessProbe: {
      ...probe('/healthz'),
      periodSeconds: 10,
      timeoutSeconds: 5,
      failureThreshold: 6,
    },
    readinessProbe: {
      ...probe('/readyz'),
      periodSeconds: 2,
      timeoutSeconds: 2,
      failureThreshold: 2,
    },
    securityContext: restrictedContainer,
    volumeMounts: [
      { name: 'config', mountPath: configDir, readOnly: true },
      { name: 'certificates', mountPath: certificatesDir, readOnly: true },
      { name: 'tmp', mountPath: '/tmp' },
      ...encryptionVolumes(cluster).mounts,
      ...pool.volumes.map(({ id }) => ({ name: `data-${id}`, mountPath: `${dataRoot}/${id}` })),
    ],
  }
}

/**
 * Argo CD, where it tracks by the label app.kubernetes.io/instance, takes a claim without an owner
 * for a leftover of the Application that has the cluster's name, and prunes it.
 */
export const unprunable: Readonly<Record<string, string>> = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
}

/** Owned by the cluster, and so deleted with it, only if the deletion policy is Delete. */
export function volumeClaims(
  cluster: KafkaCluster,
  node: ClusterNode,
  clusterId: string | null,
): KubeObject[] {
  const { name, namespace } = cluster.metadata
  const prefix = prefixOf(cluster)
  const annotations = {
    ...unprunable,
    ...(clusterId !== null && { [annotationKeys.clusterId]: clusterId }),
    ...(prefix !== name && { [prefixAnnotation]: prefix }),
  }
  return node.pool.volumes.map((volume) => {
    const claim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: {
        name: claimName(name, node.id, volume.id),
        namespace,
        labels: { ...nodeLabels(cluster, node), [labelKeys.volume]: String(volume.id) },
        ...(cluster.spec.deletionPolicy === 'Delete' && { ownerReferences: [ownerOf(cluster)] }),
        annotations: {
          ...annotations,
          ...(volume.class && { [annotationKeys.storageClass]: volume.class }),
        },
      },
      spec: {
        accessModes: [volume.accessMode],
        resources: { requests: { storage: volume.size } },
        ...(volume.class !== undefined && { storageClassName: volume.class }),
      },
    }
    return claim
  })
}
