// ClusterAdmin by the Kafka protocol, with the same client as the `samsa` command. Owns the
// connections to one cluster. They are reopened after any failure but a broker's error response,
// because an address may belong to another pod by then, and regularly, because certificates change.
// A call rejects with an AdminError, or with the reason of its aborted signal.

import { listAccessKeys, setAccessKey } from '@samsa/kafka-client/access/access-keys'
import { type Acl, addAcls, listAcls, removeAcls } from '@samsa/kafka-client/access/acls'
import { alterQuota, describeQuotas } from '@samsa/kafka-client/access/quotas'
import { alterScram, describeScram, type ScramName } from '@samsa/kafka-client/access/users'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { bucketStatus, restoreTopic } from '@samsa/kafka-client/bucket/requests'
import type { BucketStatus } from '@samsa/kafka-client/bucket/status'
import { Cluster } from '@samsa/kafka-client/cluster'
import { isUnknownTopic, KafkaError } from '@samsa/kafka-client/errors'
import { type Promotion, tryToPromote } from '@samsa/kafka-client/mirror/promotion'
import {
  changeMirror,
  describeMirrors,
  type MirrorSettings,
  putMirror,
} from '@samsa/kafka-client/mirror/requests'
import type { MirrorStatus } from '@samsa/kafka-client/mirror/status'
import {
  describeCluster,
  finalizeUpgrade,
  samsaLevelIn,
  unregisterBroker,
  upgradeLevels,
} from '@samsa/kafka-client/nodes/cluster-state'
import { partitionTraffic } from '@samsa/kafka-client/nodes/load'
import { replicaSizes } from '@samsa/kafka-client/nodes/log-dirs'
import { addVoter, describeQuorum, removeVoter } from '@samsa/kafka-client/nodes/quorum'
import { removeThrottles, setThrottles } from '@samsa/kafka-client/nodes/throttles'
import type { ClientSecurity } from '@samsa/kafka-client/security'
import { changeConfigs, describeConfigs, pinnedTopics } from '@samsa/kafka-client/topics/configs'
import {
  alterReassignments,
  describePartitions,
  listReassignments,
} from '@samsa/kafka-client/topics/partitions'
import { addPartitions, deleteTopics, type NewTopic } from '@samsa/kafka-client/topics/topics'
import {
  AdminError,
  type ApiRequest,
  type BrokerDisks,
  type ClusterAdmin,
  type ClusterFacts,
  type Reassignment,
  type ScramChange,
  type TopicFacts,
} from './admin.ts'
import { callApi } from './api-requests.ts'
import { Batch } from './batch.ts'
import { nodeReport, servedCertificates } from './node-report.ts'
import { quorumFacts } from './quorum-facts.ts'
import { TopicConfigs } from './topic-configs.ts'
import { makeTopics, topicFacts } from './topic-facts.ts'

export interface KafkaAdminOptions {
  /** host:port, separated by commas. */
  readonly bootstrap: string
  /** Timeout of a call, with its retries. */
  readonly timeoutMs: number
  /** Called for new connections; without it they use plaintext. */
  readonly security?: (signal: AbortSignal) => Promise<ClientSecurity>
}

/**
 * Older connections are reopened by the next call that finds no other in progress. Well below the
 * five minutes between distributing a new certificate authority and signing with it, so that the
 * connections trust it in time.
 */
const keptMaxMs = 120_000

export class KafkaAdmin implements ClusterAdmin {
  readonly nodeReport = nodeReport
  readonly servedCertificates = servedCertificates
  readonly #options: KafkaAdminOptions
  readonly #minInsync = new TopicConfigs('min.insync.replicas')
  readonly #closing = new AbortController()
  /** Topics are described and created by the hundred; single requests would take minutes. */
  readonly #looks = new Batch({
    ...batching,
    run: (names: readonly string[]) =>
      this.#call(this.#closing.signal, (cluster) => topicFacts(cluster, names)),
  })
  readonly #creations = new Batch({
    ...batching,
    run: (topics: readonly NewTopic[]) =>
      this.#call(this.#closing.signal, (cluster) => makeTopics(cluster, topics)),
  })
  /** Each new topic asks, and each answer lists all topics. */
  readonly #buckets = new Batch({
    ...batching,
    run: async (calls: readonly null[]) => {
      const status = await this.#call(this.#closing.signal, bucketStatus)
      return calls.map(() => status)
    },
  })
  #cluster: Promise<Cluster> | null = null
  #openedMs = 0
  #underWay = 0

  constructor(options: KafkaAdminOptions) {
    this.#options = options
  }

  /** Calls in progress fail. */
  close(): void {
    this.#closing.abort()
    this.#drop()
  }

  describe(signal: AbortSignal): Promise<ClusterFacts> {
    return this.#call(signal, async (cluster) => {
      const { clusterId, brokers, features } = await describeCluster(cluster)
      const quorum = quorumFacts(await describeQuorum(cluster))
      const found = await describePartitions(cluster, null)
      const topics = new Set(found.map(({ topic }) => topic))
      const minInsync = await this.#minInsync.of(cluster, [...topics])
      const reassignments = await listReassignments(cluster)
      return {
        clusterId,
        brokers: brokers.map(({ id, parentNodeId, fenced, rack }) => ({
          id,
          parentNodeId,
          isFenced: fenced,
          rack,
        })),
        quorum,
        partitions: found.map(({ topic, index, replicas, isr, leader }) => ({
          topic,
          index,
          replicas,
          isr,
          leader,
          minInsyncReplicas: Number(minInsync.get(topic) ?? 1),
        })),
        reassigning: reassignments.length,
        level: samsaLevelIn(features),
      }
    })
  }

  traffic(signal: AbortSignal): Promise<ReadonlyMap<string, number>> {
    return this.#call(signal, partitionTraffic)
  }

  pinnedTopics(topics: readonly string[], signal: AbortSignal): Promise<ReadonlySet<string>> {
    return this.#call(signal, (cluster) => pinnedTopics(cluster, topics))
  }

  disks(brokers: readonly number[], signal: AbortSignal): Promise<Map<number, BrokerDisks>> {
    return this.#call(signal, (cluster) => replicaSizes(cluster, brokers, []))
  }

  bucket(signal: AbortSignal): Promise<BucketStatus | null> {
    return unlessAborted(this.#buckets.add(null), signal)
  }

  restoreTopic(
    deleted: Parameters<ClusterAdmin['restoreTopic']>[0],
    signal: AbortSignal,
  ): Promise<void> {
    return this.#call(signal, (cluster) => restoreTopic(cluster, { ...deleted, keepsAll: false }))
  }

  async topic(name: string, signal: AbortSignal): Promise<TopicFacts | null> {
    const facts = await unlessAborted(this.#looks.add(name), signal)
    if (facts instanceof KafkaError) throw adminError(facts)
    return facts
  }

  async createTopic(
    { name, partitions, replicas, config }: Parameters<ClusterAdmin['createTopic']>[0],
    signal: AbortSignal,
  ): Promise<void> {
    const configs = Object.entries(config)
    const topic = { name, partitions, replicationFactor: replicas, assignments: [], configs }
    const error = await unlessAborted(this.#creations.add(topic), signal)
    if (error !== null) throw adminError(error)
  }

  createPartitions(topic: string, count: number, signal: AbortSignal): Promise<void> {
    return this.#call(signal, (cluster) => addPartitions(cluster, topic, count))
  }

  setTopicConfig(
    topic: string,
    changes: Readonly<Record<string, string | null>>,
    signal: AbortSignal,
  ): Promise<void> {
    const list = Object.entries(changes).map(([name, value]) => ({ name, value }))
    return this.#call(signal, async (cluster) => {
      this.#minInsync.forget(topic)
      await changeConfigs(cluster, { type: 'topic', name: topic }, list)
    })
  }

  deleteTopic(topic: string, signal: AbortSignal): Promise<void> {
    return this.#call(signal, async (cluster) => {
      const [outcome] = await deleteTopics(cluster, [topic])
      if (outcome?.error !== undefined && !isUnknownTopic(outcome.error)) throw outcome.error
    })
  }

  setGroupConfig(
    group: string,
    config: Readonly<Record<string, string | null>>,
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, string>>> {
    const resource = { type: 'group', name: group } as const
    return this.#call(signal, async (cluster) => {
      const present = await describeConfigs(cluster, resource, Object.keys(config))
      const own = present.filter(({ source }) => source === 'group')
      const values = new Map(own.map(({ name, value }) => [name, value ?? '']))
      const changes = Object.entries(config)
        .filter(([name, value]) => (values.get(name) ?? null) !== value)
        .map(([name, value]) => ({ name, value }))
      if (changes.length > 0) await changeConfigs(cluster, resource, changes)
      return Object.fromEntries(values)
    })
  }

  brokerDefaults(signal: AbortSignal): Promise<Readonly<Record<string, string>>> {
    return this.#call(signal, async (cluster) => {
      const configs = await describeConfigs(cluster, allBrokers, null)
      const set = configs.filter(({ source }) => source === 'all brokers')
      return Object.fromEntries(set.map(({ name, value }) => [name, value ?? '']))
    })
  }

  setBrokerDefaults(
    changes: Readonly<Record<string, string | null>>,
    signal: AbortSignal,
  ): Promise<void> {
    const list = Object.entries(changes).map(([name, value]) => ({ name, value }))
    return this.#call(signal, async (cluster) => {
      // Topics may inherit the changed defaults.
      this.#minInsync.clear()
      await changeConfigs(cluster, allBrokers, list)
    })
  }

  reassign(
    moves: readonly Reassignment[],
    throttle: number | null,
    signal: AbortSignal,
  ): Promise<void> {
    return this.#call(signal, async (cluster) => {
      const topics = [...new Set(moves.map(({ topic }) => topic))]
      const present = await describePartitions(cluster, topics)
      const replicas = new Map(present.map((one) => [`${one.topic}-${one.index}`, one.replicas]))
      const desired = moves.map(({ topic, partition, replicas: to }) => {
        const from = replicas.get(`${topic}-${partition}`) ?? []
        return { topic, index: partition, from, to }
      })
      if (throttle !== null) await setThrottles(cluster, desired, throttle)
      const [refused] = await alterReassignments(cluster, desired)
      if (refused !== undefined) throw refused.error
    })
  }

  removeThrottles(signal: AbortSignal): Promise<void> {
    return this.#call(signal, async (cluster) => {
      const topics = await cluster.refresh(null)
      const names = topics.map(({ name }) => name)
      await removeThrottles(cluster, names)
    })
  }

  finalizeUpgrade(level: number, signal: AbortSignal): Promise<boolean> {
    return this.#call(signal, async (cluster) => {
      const isSupported = ((await upgradeLevels(cluster))?.highest ?? 0) >= level
      if (isSupported) await finalizeUpgrade(cluster, level)
      return isSupported
    })
  }

  unregisterBroker(id: number, signal: AbortSignal): Promise<void> {
    // The broker that has listed it may have been behind.
    return this.#call(signal, (cluster) =>
      unregisterBroker(cluster, id).catch(unless('BROKER_ID_NOT_REGISTERED')),
    )
  }

  addVoter(
    id: number,
    directoryId: string,
    host: string,
    port: number,
    signal: AbortSignal,
  ): Promise<void> {
    const listeners = [{ name: 'CONTROLLER', host, port }]
    return this.#call(signal, async (cluster) => {
      await cluster.refresh([])
      await addVoter(cluster, { id, directoryId, listeners }).catch(unless('DUPLICATE_VOTER'))
    })
  }

  removeVoter(id: number, directoryId: string, signal: AbortSignal): Promise<void> {
    return this.#call(signal, async (cluster) => {
      await cluster.refresh([])
      await removeVoter(cluster, { id, directoryId }).catch(unless('VOTER_NOT_FOUND'))
    })
  }

  scramOf(user: string, signal: AbortSignal): Promise<readonly ScramName[]> {
    return this.#call(signal, (cluster) => describeScram(cluster, user))
  }

  alterScram(user: string, change: ScramChange, signal: AbortSignal): Promise<void> {
    return this.#call(signal, (cluster) => alterScram(cluster, user, change))
  }

  hasAccessKey(user: string, signal: AbortSignal): Promise<boolean> {
    return this.#call(signal, async (cluster) => (await listAccessKeys(cluster)).has(user))
  }

  setAccessKey(user: string, secretKey: string, signal: AbortSignal): Promise<void> {
    return this.#call(signal, (cluster) => setAccessKey(cluster, { user, secretKey }))
  }

  aclsOf(principal: string, signal: AbortSignal): Promise<readonly Acl[]> {
    return this.#call(signal, (cluster) => listAcls(cluster, { principal }))
  }

  alterAcls(change: Parameters<ClusterAdmin['alterAcls']>[0], signal: AbortSignal): Promise<void> {
    // The changes that restrict access come first, so that the user never has additional rights in
    // between.
    const denials = ({ permission }: Acl) => permission === 'deny'
    const rights = ({ permission }: Acl) => permission === 'allow'
    return this.#call(signal, async (cluster) => {
      await addAcls(cluster, change.add.filter(denials))
      await removeAcls(cluster, change.remove.filter(rights))
      await removeAcls(cluster, change.remove.filter(denials))
      await addAcls(cluster, change.add.filter(rights))
    })
  }

  quotasOf(user: string, signal: AbortSignal): Promise<Readonly<Record<string, number>>> {
    return this.#call(signal, async (cluster) => {
      const [found] = await describeQuotas(cluster, userEntity(user), { strict: true })
      return found?.values ?? {}
    })
  }

  alterQuotas(
    user: string,
    changes: Readonly<Record<string, number | null>>,
    signal: AbortSignal,
  ): Promise<void> {
    return this.#call(signal, (cluster) => alterQuota(cluster, userEntity(user), changes))
  }

  async mirror(name: string, signal: AbortSignal): Promise<MirrorStatus | null> {
    return (await this.#call(signal, describeMirrors)).find((one) => one.name === name) ?? null
  }

  async putMirror(settings: MirrorSettings, signal: AbortSignal): Promise<void> {
    await this.#call(signal, (cluster) => putMirror(cluster, settings, { validateOnly: false }))
  }

  promoteMirror(promotion: Promotion, signal: AbortSignal): Promise<string[]> {
    return this.#call(signal, (cluster) => tryToPromote(cluster, promotion))
  }

  async deleteMirror(name: string, signal: AbortSignal): Promise<void> {
    await this.#call(signal, (cluster) =>
      changeMirror(cluster, { action: 'delete', name }).catch(unless('RESOURCE_NOT_FOUND')),
    )
  }

  request<T>(request: ApiRequest, signal: AbortSignal): Promise<T> {
    return this.#call(signal, (cluster) => callApi<T>(cluster, request))
  }

  async #call<T>(signal: AbortSignal, action: (cluster: Cluster) => Promise<T>): Promise<T> {
    signal.throwIfAborted()
    const isOld = performance.now() - this.#openedMs > keptMaxMs
    if (isOld && this.#underWay === 0) this.#drop()
    const opening = this.#open()
    this.#underWay++
    try {
      return await unlessAborted(opening.then(action), signal)
    } catch (error) {
      const isResponse = error instanceof KafkaError || error instanceof AdminError
      if (!isResponse && this.#cluster === opening) this.#drop()
      if (signal.aborted) throw signal.reason
      throw adminError(error)
    } finally {
      this.#underWay--
    }
  }

  #open(): Promise<Cluster> {
    if (this.#cluster === null) {
      this.#cluster = this.#connect()
      this.#openedMs = performance.now()
    }
    return this.#cluster
  }

  async #connect(): Promise<Cluster> {
    const { bootstrap, timeoutMs, security } = this.#options
    const { signal } = this.#closing
    return new Cluster({
      bootstrap: parseAddresses(bootstrap),
      requestTimeoutMs: timeoutMs,
      signal,
      ...(security !== undefined && { security: await security(signal) }),
    })
  }

  #drop(): void {
    this.#cluster?.then(
      (cluster) => cluster.close(),
      () => undefined, // The connection failed, which was reported to the caller.
    )
    this.#cluster = null
  }
}

/** KafkaTopics that are reconciled at the same time share their requests. */
const batching = { lingerMs: 5, sizeMax: 200 }

const allBrokers = { type: 'broker', name: '' } as const

function isOf(error: unknown, name: KafkaError['kafkaError']): boolean {
  return error instanceof KafkaError && error.kafkaError === name
}

/** Ignores the error that says that the change was made already. */
function unless(name: KafkaError['kafkaError']): (error: unknown) => void {
  return (error) => {
    if (!isOf(error, name)) throw error
  }
}

function adminError(error: unknown): AdminError {
  if (error instanceof AdminError) return error
  const text = error instanceof Error ? error.message : String(error)
  const message = text.replace(/nothing listens at \S+$/, '$&: no broker is ready')
  const code = error instanceof KafkaError && !error.retriable ? error.kafkaError : 'UNREACHABLE'
  return new AdminError(code, message, { cause: error })
}

/** Rejects on abort without waiting for the call, which ends by its own timeout. */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason as Error)
    signal.addEventListener('abort', onAbort, { once: true })
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort))
  })
}

const userEntity = (name: string) => [{ type: 'user', name } as const]
