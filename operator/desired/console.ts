// A cluster's web console: the listener that it connects to, its configuration and its objects.
// Pure. People log in as users of the cluster. If the listener has no log-in, the console listens
// only inside its pod, and Kubernetes controls access to it through `kubectl port-forward`.

import type { KubeObject } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type NodeImage, pullSecretsOf } from './image.ts'
import { mechanismOf, protocolOf } from './listener-security.ts'
import {
  annotationKeys,
  bootstrapPortOf,
  bootstrapServiceName,
  consolePort,
  isKafka,
  type Listener,
  ownedMetadata,
} from './names.ts'
import { prefixOf } from './object-prefix.ts'
import type { Account } from './pods.ts'
import { restrictedContainer, restrictedPod } from './security-context.ts'
import { withTemplate } from './template.ts'

/** The user that reads cluster data for the charts. Not a valid KafkaUser name. */
export const consoleUser = 'samsa:console'
/** Key of the password in the console's Secret. */
export const passwordKey = 'password'
export const configFile = 'client.properties'
/** The authorities of the identity provider, if the spec names them. */
export const issuerCaFile = 'issuer-ca.pem'
export const configDir = '/etc/samsa'

const defaultResources = {
  requests: { cpu: '50m', memory: '128Mi' },
  limits: { memory: '512Mi' },
}

export const consoleName = (cluster: KafkaCluster) => `${prefixOf(cluster)}-console`

/** Omits `samsa.io/cluster`, which Services and policies use to select the nodes. */
export function consoleLabels({ metadata }: KafkaCluster): Record<string, string> {
  return { 'app.kubernetes.io/name': 'samsa-console', 'app.kubernetes.io/instance': metadata.name }
}

/** The best listener for the console; null if none is usable. */
export function consoleListener({ spec }: KafkaCluster): Listener | null {
  const named = spec.console?.listener
  const fits = (type = 'none') =>
    spec.console?.oidc === undefined ? type !== 'tls' && type !== 'oauth' : type === 'oauth'
  const usable = spec.listeners
    .filter((one) => isKafka(one) && one.proxyProtocol === undefined)
    .filter(
      ({ name, authentication }) =>
        fits(authentication?.type) && (named === undefined || name === named),
    )
  return usable.toSorted((a, b) => rankOf(a) - rankOf(b))[0] ?? null
}

/** By password or by single sign-on. */
export function hasLogIn(listener: Listener): boolean {
  return mechanismOf(listener) !== null || listener.authentication?.type === 'oauth'
}

/** The lower, the better. */
function rankOf(listener: Listener): number {
  const { type, tls, certificate } = listener
  const isInside = type === 'internal' || type === 'cluster-ip'
  const flaws = [mechanismOf(listener) === null, !isInside, !tls, certificate !== undefined]
  return flaws.reduce((rank, isFlaw) => rank * 2 + Number(isFlaw), 0)
}

/** The URL to open in a browser. */
export function consoleUrl(cluster: KafkaCluster, listener: Listener): string {
  const { namespace } = cluster.metadata
  if (!hasLogIn(listener)) return `http://127.0.0.1:${consolePort}`
  return (
    cluster.spec.console?.url ?? `http://${consoleName(cluster)}.${namespace}.svc:${consolePort}`
  )
}

export interface ConsoleAccess {
  readonly listener: Listener
  /** Trusted authorities in PEM; null: the default public ones. */
  readonly trusted: string | null
  /** Password of the console's user; null if the listener has no log-in. */
  readonly password: string | null
}

/** The console's client settings, with Kafka's property names. */
export function consoleSettings({ listener, trusted, password }: ConsoleAccess) {
  const settings: [string, string][] = [['security.protocol', protocolOf(listener)]]
  const mechanism = mechanismOf(listener)
  if (mechanism !== null && password !== null) {
    settings.push(['sasl.mechanism', mechanism])
    settings.push(['sasl.username', consoleUser], ['sasl.password', password])
  }
  if (listener.tls && trusted !== null) settings.push(['ssl.truststore.certificates', trusted])
  return settings
}

export interface ConsoleFacts {
  readonly cluster: KafkaCluster
  readonly listener: Listener
  readonly image: NodeImage
  readonly account: Account
  /** Digest of the configuration, which the console reads only at start. */
  readonly digest: string
}

export function consoleDeployment(facts: ConsoleFacts): KubeObject {
  const { cluster, digest } = facts
  const { replicas = 1, template } = cluster.spec.console ?? {}
  const pod = {
    metadata: {
      labels: consoleLabels(cluster),
      annotations: { [annotationKeys.restartHash]: digest },
    },
    spec: podSpec(facts),
  }
  const deployment = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: ownedMetadata(cluster, consoleName(cluster)),
    spec: {
      replicas,
      revisionHistoryLimit: 2,
      selector: { matchLabels: consoleLabels(cluster) },
      template: withTemplate(pod, template?.pod),
    },
  }
  return deployment
}

function podSpec({ cluster, listener, image, account }: ConsoleFacts): Record<string, unknown> {
  const probe = { httpGet: { path: '/icon.svg', port: 'http' }, periodSeconds: 10 }
  const files = [configFile, ...(cluster.spec.console?.oidc?.trusted ? [issuerCaFile] : [])]
  const container = {
    name: 'console',
    // The operator's image, not that of spec.version: older releases may have no console.
    image: image.name,
    imagePullPolicy: image.pullPolicy,
    args: argsOf(cluster, listener),
    ports: [{ name: 'http', containerPort: consolePort, protocol: 'TCP' }],
    resources: cluster.spec.console?.resources ?? defaultResources,
    // Probes come from outside the pod, so they cannot reach a console without log-in.
    ...(hasLogIn(listener) && {
      readinessProbe: { ...probe, periodSeconds: 5 },
      livenessProbe: { ...probe, timeoutSeconds: 5, failureThreshold: 6 },
    }),
    securityContext: restrictedContainer,
    volumeMounts: [{ name: 'config', mountPath: configDir, readOnly: true }],
  }
  return {
    automountServiceAccountToken: false,
    serviceAccountName: account.name,
    ...pullSecretsOf(image, account.pullSecrets),
    enableServiceLinks: false,
    securityContext: restrictedPod(image),
    volumes: [
      {
        name: 'config',
        secret: {
          secretName: consoleName(cluster),
          defaultMode: 0o440,
          items: files.map((key) => ({ key, path: key })),
        },
      },
    ],
    containers: [container],
  }
}

function argsOf(cluster: KafkaCluster, listener: Listener): string[] {
  const { namespace } = cluster.metadata
  const host = `${bootstrapServiceName(cluster, listener)}.${namespace}.svc`
  return [
    'console',
    `--bootstrap-server=${host}:${bootstrapPortOf(listener)}`,
    `--command-config=${configDir}/${configFile}`,
    `--listen=${hasLogIn(listener) ? '0.0.0.0' : '127.0.0.1'}:${consolePort}`,
    ...(hasLogIn(listener) ? ['--log-in', `--url=${consoleUrl(cluster, listener)}`] : []),
    ...(cluster.spec.console?.readOnly === true ? ['--read-only'] : []),
  ]
}

export function consoleService(cluster: KafkaCluster): KubeObject {
  const { replicas = 1, template } = cluster.spec.console ?? {}
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedMetadata(cluster, consoleName(cluster)),
    spec: {
      type: 'ClusterIP',
      selector: consoleLabels(cluster),
      ports: [{ name: 'http', port: consolePort, targetPort: consolePort, protocol: 'TCP' }],
      // A log-in session is valid only at the pod that created it.
      ...(replicas > 1 && { sessionAffinity: 'ClientIP' }),
    },
  }
  return withTemplate(service, template?.service) as KubeObject
}
