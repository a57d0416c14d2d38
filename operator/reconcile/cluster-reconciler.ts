// Reconciles a KafkaCluster: reads its objects, runs every step, and writes the status. A failed
// step reports that in its own condition and does not stop the others. If the API server did not
// answer a step, its condition stays unchanged. The pass only fails if it is aborted, the objects
// cannot be read or the status cannot be written.

import type { ClusterAdmin, ClusterFacts } from '../cluster/admin.ts'
import { exposedAddresses } from '../desired/addresses.ts'
import type { NodeImage } from '../desired/image.ts'
import { tagOf, whyTooOld } from '../desired/image.ts'
import { type ClusterNode, hasRole, labelKeys, releasedFrom } from '../desired/names.ts'
import { type KnownNode, planNodes } from '../desired/node-ids.ts'
import { nodePorts } from '../desired/node-ports.ts'
import { formerPrefix, newPrefix } from '../desired/object-prefix.ts'
import type { KubeClient } from '../kube/client.ts'
import { isRefusal, isUnavailable, KubeError } from '../kube/errors.ts'
import type { EventRecorder } from '../kube/event-recorder.ts'
import {
  type KubeObject,
  kinds,
  type Pod,
  type Service,
  type VolumeClaim,
} from '../kube/objects.ts'
import { withKeptVolumes } from '../observe/kept-volumes.ts'
import { viewOf } from '../observe/pods.ts'
import { nodeIdOf, poolOf, recordedClusterId, zoneOf } from '../observe/volumes.ts'
import { type KafkaCluster, kafkaCluster } from '../resources/kafka-cluster.ts'
import { outsideTypes } from '../resources/listeners.ts'
import { bad, type Finding, good, unknown } from '../status/conditions.ts'
import { imageIn } from '../steps/accepted-pods.ts'
import { access } from '../steps/access.ts'
import { backupFinding, bucketFields } from '../steps/backup.ts'
import { bucketFacts } from '../steps/bucket-facts.ts'
import { certificates } from '../steps/certificates.ts'
import { webConsole } from '../steps/console.ts'
import { disruptionFinding, openIfForced } from '../steps/disruption.ts'
import { drain } from '../steps/drain.ts'
import { dynamicConfig } from '../steps/dynamic-config.ts'
import { finalizedCondition, finalizeUpgrade } from '../steps/finalize.ts'
import { machinesFinding } from '../steps/machines.ts'
import { monitoring } from '../steps/monitoring.ts'
import { moveApart } from '../steps/move-apart.ts'
import { pods } from '../steps/pods.ts'
import { quorum } from '../steps/quorum.ts'
import { rebalance } from '../steps/rebalance.ts'
import type { Pass, Step, StepResult } from '../steps/step.ts'
import { storage } from '../steps/storage.ts'
import { secretMetadata } from '../steps/template-metadata.ts'
import { tenantsCondition, tenantsFinding } from '../steps/tenants.ts'
import { topics } from '../steps/topics.ts'
import { whyPodsCannotReturn } from '../steps/try-pods.ts'
import { hibernate } from './hibernation.ts'
import { withBrokers } from './observe-brokers.ts'
import { ownPods } from './restored-pods.ts'
import { selectorField, takeScaleRequest } from './scale-request.ts'
import { withPools } from './surplus-nodes.ts'
import { newerFields } from './suspension.ts'
import { forgetUnstarted } from './unstarted-nodes.ts'
import { writeStatus } from './write-status.ts'

/** Run in this order, whether or not the previous ones succeed. */
const steps: readonly Step[] = [
  certificates,
  access,
  storage,
  monitoring,
  pods,
  quorum,
  dynamicConfig,
  topics,
  rebalance,
  drain,
  webConsole,
  secretMetadata,
]

export interface ClusterReconcilerOptions {
  readonly client: KubeClient
  readonly events: EventRecorder
  readonly adminOf: (cluster: KafkaCluster) => ClusterAdmin
  readonly image: NodeImage
  readonly clusterDomain?: string | undefined
  readonly wallMs: () => number
  /** Timeout of one step, and of the request for the cluster's state. */
  readonly stepTimeoutMs: number
  readonly onStepFailure: (cluster: string, condition: string, error: unknown) => void
}

type Status = NonNullable<KafkaCluster['status']>

/** Returns the delay until the next pass; null: after a change, or at the periodic resync. */
export async function reconcileCluster(
  options: ClusterReconcilerOptions,
  namespace: string,
  name: string,
  signal: AbortSignal,
): Promise<number | null> {
  const { client } = options
  const read = await client.get<KafkaCluster>(kinds.kafkaCluster, namespace, name, signal)
  // Kubernetes deletes the cluster's objects by their owner references; volume claims are owned
  // only with deletionPolicy Delete.
  if (read === null || read.metadata.deletionTimestamp !== undefined) return null
  const newer = newerFields(kafkaCluster, read)
  if (newer !== null) {
    const { reason, message: note } = newer
    await options.events.record(read, { type: 'Warning', reason, action: 'Reconcile', note })
    await writeClusterStatus(options, read, new Map([['Ready', newer]]), undefined, signal)
    await openIfForced({ cluster: read, client, signal })
    return null
  }
  // Also while paused: it is the user's edit of the spec.
  const found = await takeScaleRequest(options, read, signal)
  if (found.spec.paused) {
    const paused = new Map([['Ready', unknown('Paused', 'spec.paused is true')]])
    await writeClusterStatus(options, found, paused, undefined, signal)
    await openIfForced({ cluster: found, client, signal })
    return null
  }
  if (found.spec.hibernated === true) {
    const { events } = options
    const { findings, status } = await hibernate({ cluster: found, client, events, signal })
    await writeClusterStatus(options, found, findings, status, signal)
    await openIfForced({ cluster: found, client, signal })
    return null
  }
  const hasChanged = found.status?.observedGeneration !== found.metadata.generation
  const former = found.status?.prefix ?? (await prefixFor(options, found, signal))
  const named = (prefix: string) => ({ ...found, status: { ...found.status, prefix } })
  let cluster = named(former ?? newPrefix(found))
  if (hasChanged || found.status?.prefix === undefined) {
    const findings = hasChanged ? reconciling : new Map()
    const isKept = await writeClusterStatus(options, found, findings, cluster.status, signal)
    // The prefix could not be stored, so topics, users and later passes expect the old names.
    if (!isKept) cluster = named(former ?? name)
  }
  const pass = await observe(options, cluster, signal)
  const images = [...pass.pods.values()].flatMap((pod) => imageIn(pod) ?? [])
  const tooOld = whyTooOld(cluster, options.image, images)
  if (tooOld !== null) {
    const refused = new Map(
      ['Ready', 'Progressing'].map((type) => [type, bad('ReleaseTooOld', tooOld)]),
    )
    await writeClusterStatus(options, cluster, refused, undefined, signal)
    await openIfForced({ cluster, client, signal })
    return null
  }
  return runSteps(options, { ...pass, noReturn: await whyPodsCannotReturn(pass) })
}

/**
 * The prefix of an existing cluster's objects; null for a new cluster. It is stored before any
 * object is created.
 */
async function prefixFor(
  { client }: ClusterReconcilerOptions,
  cluster: KafkaCluster,
  signal: AbortSignal,
): Promise<string | null> {
  const { name, namespace } = cluster.metadata
  const where = { namespace, labelSelector: `${labelKeys.cluster}=${name}` }
  const kept = { namespace, labelSelector: releasedFrom(cluster) }
  const [claims, released, services] = await Promise.all([
    client.list(kinds.volumeClaim, where, signal),
    client.list(kinds.volumeClaim, kept, signal),
    client.list(kinds.service, where, signal),
  ])
  return formerPrefix(cluster, [...claims.items, ...released.items], services.items)
}

/** Written first, so that `kubectl wait` does not see the Ready of the previous generation. */
const reconciling = new Map<string, Finding>([
  ['Ready', bad('Reconciling', 'the spec has changed')],
  ['Progressing', good('Reconciling', 'the spec has changed')],
])

async function observe(
  options: ClusterReconcilerOptions,
  cluster: KafkaCluster,
  signal: AbortSignal,
): Promise<Pass> {
  const { client, events, image, wallMs } = options
  const { name, namespace } = cluster.metadata
  const labelSelector = `${labelKeys.cluster}=${name}`
  const where = { namespace, labelSelector }
  const kept = { namespace, labelSelector: releasedFrom(cluster) }
  const [podList, claimList, releasedList, serviceList] = await Promise.all([
    client.list<Pod>(kinds.pod, where, signal),
    client.list<VolumeClaim>(kinds.volumeClaim, where, signal),
    client.list<VolumeClaim>(kinds.volumeClaim, kept, signal),
    client.list<Service>(kinds.service, where, signal),
  ])
  const ours = await ownPods({ cluster, client, events, signal }, podList.items)
  const admin = options.adminOf(cluster)
  const { live, adminProblem } = await call(admin, options.stepTimeoutMs, signal)
  const clusterId = recordedClusterId(cluster, claimList.items) ?? live?.clusterId ?? null
  const known = knownNodes(cluster, ours, claimList.items)
  const released = nodesReportedBy(releasedList.items)
  const podOf = new Map(ours.flatMap((pod) => pairOf(pod)))
  const forgotten = await forgetUnstarted(
    { cluster, pods: podOf, claims: claimList.items, live, clusterId, client, events, signal },
    planNodes(cluster.spec.nodePools, known, released),
  )
  for (const id of forgotten) podOf.delete(id)
  const claims = claimList.items.filter((claim) => !forgotten.has(nodeIdOf(claim) ?? -1))
  const staying = known.filter(({ id }) => !forgotten.has(id))
  const plan = planNodes(cluster.spec.nodePools, staying, released)
  const whole = (node: ClusterNode) => withKeptVolumes(node, claims, podOf.get(node.id))
  const own = live?.clusterId === clusterId ? live : null
  const nowMs = wallMs()
  const { nodes, surplus } = withBrokers(plan, { cluster, pods: podOf, live: own, nowMs })
  const desired = nodes.map(whole)
  const serviceOf = new Map(serviceList.items.map((one) => [one.metadata.name, one]))
  // Clients still reach nodes that are being removed, until these have no replicas left.
  const reached = [
    ...desired,
    ...(await withPools({ cluster, client, signal }, surplus)).map(whole),
  ]
  const brokers = reached.filter(({ pool }) => hasRole(pool, 'broker'))
  const requested = nodePorts({ cluster, nodes: reached, services: serviceOf, pods: podOf })
  const exposed = exposedAddresses(cluster, brokers, serviceOf, requested)
  return {
    cluster,
    nodes: desired,
    surplus,
    reached,
    pods: podOf,
    noReturn: [],
    claims,
    clusterId,
    bucket: await bucketFacts({ cluster, clusterId, pods: podOf, live, admin, client, signal }),
    live,
    adminProblem,
    admin,
    client,
    events,
    exposed,
    nodePorts: requested,
    services: serviceOf,
    image,
    clusterDomain: options.clusterDomain,
    nowMs,
    signal,
  }
}

function pairOf(pod: Pod): [number, Pod][] {
  const id = nodeIdOf(pod)
  return id === null ? [] : [[id, pod]]
}

/** The nodes of the status, and all that have a pod or volumes. */
function knownNodes(
  { status }: KafkaCluster,
  podList: readonly Pod[],
  claims: readonly VolumeClaim[],
): KnownNode[] {
  const known = new Map<number, KnownNode>()
  for (const { id, pool, zone } of status?.nodes ?? []) {
    known.set(id, { id, pool, ...(zone !== undefined && { zone }) })
  }
  for (const node of nodesReportedBy([...claims, ...podList])) known.set(node.id, node)
  return [...known.values()]
}

function nodesReportedBy(objects: readonly KubeObject[]): KnownNode[] {
  return objects.flatMap((object) => {
    const [id, pool, zone] = [nodeIdOf(object), poolOf(object), zoneOf(object)]
    if (id === null || pool === null) return []
    const isController = object.metadata.labels?.[labelKeys.isController] === 'true'
    return [{ id, pool, isController, ...(zone !== null && { zone }) }]
  })
}

/** With a timeout, so that pods are also repaired if the cluster does not answer. */
async function call(
  admin: ClusterAdmin,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<{ live: ClusterFacts | null; adminProblem: string | null }> {
  const timeout = AbortSignal.timeout(timeoutMs)
  try {
    const live = await admin.describe(AbortSignal.any([signal, timeout]))
    return { live, adminProblem: null }
  } catch (error) {
    if (signal.aborted) throw error
    // The API server did not return the credentials, which says nothing about the cluster.
    if (isUnavailable(error)) throw error
    const text = error instanceof Error ? error.message : String(error)
    const late = `the cluster did not tell its state within ${timeoutMs} ms`
    return { live: null, adminProblem: timeout.aborted ? late : text }
  }
}

async function runSteps(options: ClusterReconcilerOptions, pass: Pass): Promise<number | null> {
  const findings = new Map<string, Finding>()
  const status: Partial<Status> = {}
  let requeueAfterMs: number | null = null
  /** How long to wait before calling the API server again; null if it answered all steps. */
  let busyMs: number | null = null
  for (const step of steps) {
    const result = await runStep(options, step, pass)
    if (result.busyMs !== null) busyMs = Math.max(busyMs ?? 0, result.busyMs)
    findings.set(step.condition, result.finding)
    Object.assign(status, result.status)
    requeueAfterMs = sooner(requeueAfterMs, result.requeueAfterMs)
  }
  const isReady = [...findings.values()].every((finding) => finding.status === 'True')
  const worst = [...findings].find(([, finding]) => finding.status !== 'True')
  const why = worst === undefined ? '' : `${worst[0]}: ${worst[1].message}`
  findings.set('Ready', isReady ? good('Ready') : bad(worst?.[1].reason ?? 'NotReady', why))
  const moving = isReady ? bad('Settled', '') : good(worst?.[1].reason ?? 'NotReady', why)
  findings.set('Progressing', moving)
  findings.set('Degraded', degraded(pass))
  findings.set('ReplicasApart', machinesFinding(pass))
  findings.set('DisruptionAllowed', disruptionFinding(pass))
  findings.set('BackupReady', backupFinding(pass))
  findings.set('ListenersSecured', listenersSecured(pass))
  findings.set(finalizedCondition, await finalizeUpgrade(pass, isReady))
  findings.set(tenantsCondition, await tenantsFinding(pass))
  const { clusterId } = pass
  const version = runningVersion(pass)
  const { listeners, rebalance: balanced, voters, prefix } = pass.cluster.status ?? {}
  const managed = pass.cluster.status?.topics?.filter(({ name }) =>
    pass.cluster.spec.topics?.some((topic) => topic.name === name),
  )
  const fields = {
    // Keep the previous values of steps that got no response.
    ...(busyMs !== null && pass.cluster.status),
    // The next four are also kept when their step fails. The listeners contain the node ports to
    // request again.
    ...(listeners !== undefined && { listeners }),
    // Tells which brokers have not yet received their share of replicas.
    ...(balanced !== undefined && { rebalance: balanced }),
    // Tells which controllers being removed a cluster without a leader may still need.
    ...(voters !== undefined && clusterId !== null && { voters }),
    // Tells which configs are adopted, and which the operator may remove.
    ...(managed !== undefined && managed.length > 0 && { topics: managed }),
    ...status,
    ...(await bucketFields(pass)),
    ...selectorField(pass.cluster),
    ...(prefix !== undefined && { prefix }),
    ...(clusterId !== null && { clusterId }),
    ...(version !== undefined && { version }),
  }
  await writeClusterStatus(options, pass.cluster, findings, fields, pass.signal)
  if (isReady && busyMs === null) {
    await moveApart(pass).catch((error: unknown) => {
      if (pass.signal.aborted) throw error
      options.onStepFailure(pass.cluster.metadata.name, 'ReplicasApart', error)
    })
  }
  return busyMs ?? requeueAfterMs
}

/** It changes when no ready node has the former one. */
function runningVersion({ cluster, pods: present }: Pass): string | undefined {
  const before = cluster.status?.version
  const versions = [...present.values()]
    .filter((pod) => viewOf(pod).state === 'ready')
    .map((pod) => imageIn(pod))
    .map((image) => image && tagOf(image))
  return versions.includes(before) ? before : (versions[0] ?? before)
}

function listenersSecured({ cluster }: Pass): Finding {
  const open = cluster.spec.listeners
    .filter(({ type }) => outsideTypes.includes(type))
    .filter(({ authentication }) => (authentication?.type ?? 'none') === 'none')
    .map(({ name }) => name)
  if (open.length === 0) return good('ListenersSecured')
  return bad('NoLogIn', `clients outside Kubernetes need no log-in on: ${open.join(', ')}`)
}

const offlineNamesMax = 3

function degraded({ live }: Pass): Finding {
  if (live === null) return unknown('ClusterUnreachable', 'the cluster cannot be asked')
  const under = live.partitions.filter(({ isr, replicas }) => isr.length < replicas.length)
  const offline = live.partitions.filter(({ leader }) => leader < 0)
  if (offline.length > 0) {
    const names = offline.slice(0, offlineNamesMax).map(({ topic, index }) => `${topic}-${index}`)
    const rest = offline.length > names.length ? ` and ${offline.length - names.length} more` : ''
    return good('OfflinePartitions', `no leader for ${names.join(', ')}${rest}`)
  }
  if (under.length > 0) return good('UnderReplicated', `${under.length} partitions lack replicas`)
  return bad('AllReplicated', '')
}

/** With a timeout. An error becomes the step's finding, unless the API server did not answer. */
async function runStep(
  options: ClusterReconcilerOptions,
  step: Step,
  pass: Pass,
): Promise<StepResult & { readonly busyMs: number | null }> {
  const timeout = AbortSignal.timeout(options.stepTimeoutMs)
  const signal = AbortSignal.any([pass.signal, timeout])
  try {
    return { ...(await step.run({ ...pass, signal })), busyMs: null }
  } catch (error) {
    if (pass.signal.aborted) throw error
    options.onStepFailure(pass.cluster.metadata.name, step.condition, error)
    const text = error instanceof Error ? error.message : String(error)
    if (isUnavailable(error)) {
      const finding = known(pass.cluster, step) ?? unknown('ApiServerBusy', text)
      const requestedMs = error instanceof KubeError ? (error.retryAfterMs ?? 0) : 0
      return { finding, requeueAfterMs: null, busyMs: Math.max(stepRetryMs, requestedMs) }
    }
    const reason = timeout.aborted ? 'TimedOut' : 'Failed'
    return { finding: bad(reason, text), requeueAfterMs: stepRetryMs, busyMs: null }
  }
}

/** The existing condition, if it was determined for the current generation. */
function known({ status, metadata }: KafkaCluster, { condition }: Step): Finding | null {
  const before = status?.conditions?.find(({ type }) => type === condition)
  return before?.observedGeneration === metadata.generation ? before : null
}

const stepRetryMs = 2_000

function sooner(a: number | null, b: number | null): number | null {
  if (a === null) return b
  return b === null ? a : Math.min(a, b)
}

/**
 * A field that the API server refuses keeps its value, so that the conditions and the other fields
 * are written: the operator may be upgraded before its CRDs. Returns whether the prefix is stored.
 */
async function writeClusterStatus(
  options: ClusterReconcilerOptions,
  cluster: KafkaCluster,
  findings: ReadonlyMap<string, Finding>,
  fields: Partial<Status> | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  try {
    await writeStatus(options, kinds.kafkaCluster, cluster, { findings, fields }, signal)
    return true
  } catch (error) {
    if (!isRefusal(error) || fields === undefined) throw error
    const now: Readonly<Record<string, unknown>> = fields
    const before: typeof now = { ...cluster.status }
    const refused = Object.keys(fields).find(
      (key) => now[key] !== undefined && new RegExp(`status\\.${key}\\b`).test(error.message),
    )
    if (refused === undefined) throw error
    const note = `status.${refused} is not updated; upgrade the definitions: ${error.message}`
    await options.events.record(cluster, {
      type: 'Warning',
      reason: 'StatusRefused',
      action: 'Report',
      note,
    })
    const former = before[refused]
    const others = { ...fields, [refused]: former === now[refused] ? undefined : former }
    const isStored = await writeClusterStatus(options, cluster, findings, others, signal)
    return isStored && refused !== 'prefix'
  }
}
