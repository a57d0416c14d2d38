// Finds brokers that do not yet serve the names of the certificates in their Secret. A machine's
// address is known only after its pod has started, and the kubelet brings a changed Secret within a
// minute or two, or as soon as the pod changes. A renewal for the same names is not waited for.

import { listenerPem, nodePem } from '../desired/listener-security.ts'
import { annotationKeys, type ClusterNode, hasRole, listenersOf, ports } from '../desired/names.ts'
import { currentHashes } from '../desired/pods.ts'
import { isUnavailable, KubeError } from '../kube/errors.ts'
import { kinds, type Pod } from '../kube/objects.ts'
import { viewOf } from '../observe/pods.ts'
import type { SecretData } from '../pki/authority.ts'
import { trustDelayMs } from '../pki/decide.ts'
import { namesHash, readCertificate } from '../pki/read.ts'
import { podFacts } from './pod-facts.ts'
import type { Pass } from './step.ts'

export const notServed = 'CertificateNotServed'

/** Short, because the repair of pods comes later in the pass. */
const requestTimeoutMs = 2_000
/** The kubelet may see the change of the pod before that of the Secret. */
const remindEveryMs = 5_000

/** What the broker is behind with; null if nothing. `files` are those of its Secret. */
export async function unservedBy(
  pass: Pass,
  node: ClusterNode,
  files: SecretData,
): Promise<string | null> {
  const pod = pass.pods.get(node.id)
  const host = pod?.status?.podIP
  const desired = listenersOf(pass.cluster).flatMap(({ name, tls, certificate }) => {
    const facts = tls ? readCertificate(files[certificate ? listenerPem(name) : nodePem]) : null
    return facts === null ? [] : [{ name, ...facts }]
  })
  if (pod === undefined || host === undefined || desired.length === 0) return null
  const hash = namesHash(desired)
  const isKnown = pod.metadata.annotations?.[annotationKeys.servedNames] === hash
  if (isKnown || !shouldQuery(pass, node, pod)) return null

  const signal = AbortSignal.any([pass.signal, AbortSignal.timeout(requestTimeoutMs)])
  const served = await pass.admin.servedCertificates({ host, port: ports.http }, signal)
  // A listener that is missing in the response is not waited for.
  const behind = desired.find(({ name, certificate: { fingerprint256 } }) => {
    return (served?.get(name.toUpperCase()) ?? fingerprint256) !== fingerprint256
  })
  const isDone = served === null ? hasWaitedEnough(pass) : behind === undefined
  await annotate(pass, pod, isDone ? hash : `awaited-${Math.floor(pass.nowMs / remindEveryMs)}`)
  if (isDone) return null
  return behind === undefined
    ? `${pod.metadata.name} does not tell its certificates on port ${ports.http}`
    : `${pod.metadata.name} does not serve the new certificate of listener ${behind.name} yet`
}

/** `PodsReady` waits for the others, and an outdated pod may read other files than the spec's. */
function shouldQuery(pass: Pass, node: ClusterNode, pod: Pod): boolean {
  if (!hasRole(node.pool, 'broker') || viewOf(pod).state !== 'ready') return false
  const account = { name: pod.spec?.serviceAccountName ?? '', pullSecrets: [] }
  const hash = pod.metadata.annotations?.[annotationKeys.restartHash] ?? ''
  return currentHashes(podFacts(pass, node, account)).includes(hash)
}

/** A policy of the user's may keep the operator from the port for good. */
function hasWaitedEnough({ cluster, nowMs }: Pass): boolean {
  const before = cluster.status?.conditions?.find(({ reason }) => reason === notServed)
  return before !== undefined && nowMs - Date.parse(before.lastTransitionTime) >= trustDelayMs
}

async function annotate({ client, signal }: Pass, pod: Pod, value: string): Promise<void> {
  if (pod.metadata.annotations?.[annotationKeys.servedNames] === value) return
  const metadata = { annotations: { [annotationKeys.servedNames]: value } }
  try {
    await client.merge(kinds.pod, pod, { metadata }, signal)
  } catch (error) {
    // The pod has gone, or a policy refuses the change: the kubelet then takes its usual time.
    if (!(error instanceof KubeError) || isUnavailable(error)) throw error
  }
}
