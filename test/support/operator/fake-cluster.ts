// A fake Samsa cluster for the operator. Its brokers and voters are the ready pods, and the
// operator's requests take effect at once or by its next query.

import { metadataLevel } from '@samsa/controller/features'
import type { Acl } from '@samsa/kafka-client/access/acls'
import type { BucketStatus, DeletedTopic } from '@samsa/kafka-client/bucket/status'
import type { Address } from '@samsa/proto/address'
import { brokerIdStep, brokerIdsOf } from '@samsa/proto/node-brokers'
import type {
  BrokerDisks,
  ClusterAdmin,
  ClusterFacts,
  ScramChange,
  TopicFacts,
} from '../../../operator/cluster/admin.ts'
import { AdminError } from '../../../operator/cluster/admin.ts'
import type { ObjectStore } from '../kube-api/store.ts'

interface FakeTopic {
  /** The topic's name when absent. */
  id?: string
  replicas: number[][]
  config: Record<string, string>
  isr: (replicas: readonly number[], alive: ReadonlySet<number>) => number[]
}

const withoutMirrors = () => Promise.reject(new Error('mirrors are tested with real nodes'))

function changed(config: Record<string, string>, changes: Record<string, string | null>) {
  const entries = Object.entries({ ...config, ...changes })
  return Object.fromEntries(entries.filter((one): one is [string, string] => one[1] !== null))
}

export class FakeCluster implements ClusterAdmin {
  trafficOf = (): ReadonlyMap<string, number> => new Map()
  readonly mirror = withoutMirrors
  readonly putMirror = withoutMirrors
  readonly promoteMirror = withoutMirrors
  readonly deleteMirror = withoutMirrors
  readonly request = () => Promise.reject(new Error('definitions are tested with real nodes'))
  clusterId = 'cluster-id'
  level = metadataLevel
  /** The highest level that its brokers support. */
  supportedLevel = metadataLevel
  readonly topics = new Map<string, FakeTopic>()
  readonly groups = new Map<string, Record<string, string>>()
  readonly voters = new Set<number>()
  readonly registered = new Set<number>()
  /** By broker. */
  readonly space = new Map<number, BrokerDisks>()
  /** What nodes say in /readyz, by the address of their pod. */
  readonly reports = new Map<string, string>()
  /** What they say in /certificates; null is no answer. */
  readonly served = new Map<string, Map<string, string> | null>()
  readonly calls: string[] = []
  /** Brokers that serve although their pods are not ready. */
  readonly serving = new Set<number>()
  /** Voters that are behind the leader. */
  readonly lagging = new Set<number>()
  /** Number of reassignments that describe reports. */
  reassigning = 0
  /** Bytes per second, from the last reassign call. */
  throttle: number | null = null
  defaults: Record<string, string> = {}
  readonly refusedDefaults = new Set<string>()
  /** By user and mechanism. */
  readonly secretKeys = new Map<string, string>()
  readonly scram = new Map<string, Map<string, ScramChange['set'][number]>>()
  bucketStatus: BucketStatus | 'silent' | null = null
  acls: Acl[] = []
  readonly quotas = new Map<string, Record<string, number>>()
  /** By topic name: one that is created again has another id. */
  readonly #deletions = new Map<string, number>()
  readonly #inBucket = new Map<string, FakeTopic>()
  readonly #store: ObjectStore

  constructor(store: ObjectStore) {
    this.#store = store
  }

  /** Controllers and brokers whose pods are ready, optionally filtered by role. */
  alive(role?: 'broker' | 'controller'): Set<number> {
    const ready = new Set<number>()
    for (const pod of this.#store.list('v1/pods')) {
      const { conditions } = (pod['status'] ?? {}) as { conditions?: { status: string }[] }
      const isOther = role !== undefined && pod.metadata.labels?.[`samsa.io/${role}`] !== 'true'
      if (conditions?.[0]?.status === 'True' && !isOther) {
        const count = /"samsa\.brokers=(\d+)"/.exec(JSON.stringify(pod['spec']))?.[1] ?? 1
        const nodeId = Number(pod.metadata.labels?.['samsa.io/node-id'])
        for (const id of brokerIdsOf(nodeId, role === 'controller' ? 1 : Number(count)))
          ready.add(id)
      }
    }
    return ready
  }

  async pinnedTopics(topics: readonly string[]): Promise<ReadonlySet<string>> {
    const isPinned = (name: string) =>
      this.topics.get(name)?.config['samsa.balance.enable'] === 'false'
    return new Set(topics.filter(isPinned))
  }

  async finalizeUpgrade(level: number): Promise<boolean> {
    if (level <= this.supportedLevel) this.level = level
    return this.level === level
  }

  async describe(): Promise<ClusterFacts> {
    const alive = this.alive().union(this.serving)
    if (alive.size === 0) throw new AdminError('UNREACHABLE', 'no node answers')
    const controllers = this.alive('controller')
    for (const id of this.alive('broker')) this.registered.add(id)
    if (this.voters.size === 0) for (const id of controllers) this.voters.add(id)
    const caughtUp = [...this.voters].filter((id) => alive.has(id) && !this.lagging.has(id))
    const directories = (ids: Iterable<number>) => new Map([...ids].map((id) => [id, `dir-${id}`]))
    return {
      clusterId: this.clusterId,
      level: this.level,
      brokers: [...this.registered].map((id) => ({
        id,
        parentNodeId: id < brokerIdStep ? undefined : id % brokerIdStep,
        isFenced: !alive.has(id),
        rack: null,
      })),
      quorum: {
        voters: [...this.voters],
        leaderId: caughtUp[0] ?? -1,
        caughtUp,
        voterDirectories: directories(this.voters),
        observerDirectories: directories([...controllers].filter((id) => !this.voters.has(id))),
      },
      partitions: [...this.topics].flatMap(([topic, { replicas, isr }]) =>
        replicas.map((ids, index) => {
          const inSync = isr(ids, alive)
          const leader = inSync[0] ?? -1
          return { topic, index, replicas: ids, isr: inSync, minInsyncReplicas: 2, leader }
        }),
      ),
      reassigning: this.reassigning,
    }
  }

  async nodeReport({ host }: Address): Promise<string | null> {
    return this.reports.get(host) ?? null
  }

  async servedCertificates({ host }: Address): Promise<Map<string, string> | null> {
    return this.served.has(host) ? (this.served.get(host) ?? null) : new Map()
  }

  async traffic(): Promise<ReadonlyMap<string, number>> {
    return this.trafficOf()
  }

  async disks(brokers: readonly number[]): Promise<Map<number, BrokerDisks>> {
    return new Map(brokers.map((id) => [id, this.space.get(id) ?? { disks: [], failedDirs: [] }]))
  }

  async bucket(): Promise<BucketStatus | null> {
    if (this.bucketStatus === 'silent') throw new AdminError('UNREACHABLE', 'no broker answers')
    return this.bucketStatus
  }

  /** Deletes a topic of which the bucket keeps a backup. */
  async deleteBackedUp(name: string, over: Partial<DeletedTopic> = {}): Promise<void> {
    const topic = this.topics.get(name)
    const topicId = topic?.id ?? name
    if (topic !== undefined) this.#inBucket.set(topicId, topic)
    await this.deleteTopic(name)
    const deleted = { name, topicId, cause: '', isWhole: true, remoteBytes: 1, ...over }
    const status = { topics: [], problems: [], localTopics: [], restoredFrom: null }
    this.bucketStatus = { ...status, deletedTopics: [deleted] } as unknown as BucketStatus
  }

  async restoreTopic({ name, topicId }: { name: string; topicId: string }): Promise<void> {
    const topic = this.#inBucket.get(topicId)
    if (topic === undefined) throw new AdminError('UNKNOWN_TOPIC_ID', 'not in the bucket')
    this.#inBucket.delete(topicId)
    this.topics.set(name, { ...topic, id: `${topicId}-restored` })
  }

  async topic(name: string): Promise<TopicFacts | null> {
    const topic = this.topics.get(name)
    if (topic === undefined) return null
    const partitions = topic.replicas.map((replicas) => ({ replicas }))
    return { topicId: topic.id ?? name, partitions, config: topic.config }
  }

  async createTopic(topic: Parameters<ClusterAdmin['createTopic']>[0]): Promise<void> {
    // On the last broker of each node, where an operator that looks at node ids would miss it.
    const last = new Map([...this.registered].map((id) => [id % brokerIdStep, id]))
    const brokers = [...last.values()].slice(0, Math.max(1, topic.replicas))
    const replicas = Array.from({ length: Math.max(1, topic.partitions) }, () => brokers)
    const isr: FakeTopic['isr'] = (ids, alive) => ids.filter((id) => alive.has(id))
    const deletions = this.#deletions.get(topic.name)
    const id = deletions === undefined ? topic.name : `${topic.name}-${deletions + 1}`
    this.topics.set(topic.name, { id, replicas, config: topic.config, isr })
  }

  async createPartitions(name: string, count: number): Promise<void> {
    const { replicas = [] } = this.topics.get(name) ?? {}
    while (replicas.length < count) replicas.push(replicas[0] ?? [])
  }

  async setGroupConfig(name: string, changes: Record<string, string | null>) {
    const before = this.groups.get(name) ?? {}
    this.groups.set(name, changed(before, changes))
    return before
  }

  async setTopicConfig(name: string, changes: Record<string, string | null>): Promise<void> {
    const topic = this.topics.get(name)
    if (topic !== undefined) topic.config = changed(topic.config, changes)
  }

  async deleteTopic(name: string): Promise<void> {
    this.topics.delete(name)
    this.#deletions.set(name, (this.#deletions.get(name) ?? 0) + 1)
  }

  async brokerDefaults(): Promise<Record<string, string>> {
    return this.defaults
  }

  async aclsOf(principal: string): Promise<readonly Acl[]> {
    return this.acls.filter((acl) => acl.principal === principal)
  }

  async alterAcls({ add, remove }: Parameters<ClusterAdmin['alterAcls']>[0]): Promise<void> {
    this.calls.push(`acls +${add.length} -${remove.length}`)
    const gone = new Set(remove.map((acl) => JSON.stringify(acl)))
    this.acls = [...this.acls.filter((acl) => !gone.has(JSON.stringify(acl))), ...add]
  }

  async quotasOf(user: string): Promise<Readonly<Record<string, number>>> {
    return this.quotas.get(user) ?? {}
  }

  async alterQuotas(user: string, changes: Record<string, number | null>): Promise<void> {
    this.calls.push(`quotas ${user} ${JSON.stringify(changes)}`)
    const values = { ...this.quotas.get(user) }
    for (const [key, value] of Object.entries(changes)) {
      if (value === null) delete values[key]
      else values[key] = value
    }
    this.quotas.set(user, values)
  }

  async setBrokerDefaults(changes: Record<string, string | null>): Promise<void> {
    const refused = Object.keys(changes).find(
      (name) =>
        this.refusedDefaults.has(name) ||
        (name === 'min.insync.replicas' && changes[name] === null),
    )
    if (refused !== undefined) throw new AdminError('INVALID_CONFIG', 'the brokers refuse that')
    this.calls.push(`configs ${JSON.stringify(changes)}`)
    for (const [name, value] of Object.entries(changes)) {
      if (value === null) delete this.defaults[name]
      else this.defaults[name] = value
    }
  }

  async reassign(
    moves: Parameters<ClusterAdmin['reassign']>[0],
    throttle: number | null,
  ): Promise<void> {
    this.throttle = throttle
    for (const { topic, partition, replicas } of moves) {
      this.calls.push(`move ${topic}-${partition} to ${replicas.join(',')}`)
      const known = this.topics.get(topic)
      if (known !== undefined) known.replicas[partition] = [...replicas]
    }
  }

  async removeThrottles(): Promise<void> {
    this.throttle = null
  }

  async unregisterBroker(id: number): Promise<void> {
    this.calls.push(`unregister ${id}`)
    this.registered.delete(id)
  }

  async addVoter(id: number): Promise<void> {
    this.calls.push(`add voter ${id}`)
    this.voters.add(id)
  }

  async removeVoter(id: number): Promise<void> {
    this.calls.push(`remove voter ${id}`)
    this.voters.delete(id)
  }

  async scramOf(user: string): Promise<ScramChange['remove']> {
    if (this.secretKeys.has(user)) return ['SCRAM-SHA-256', 'SCRAM-SHA-512']
    return [...(this.scram.get(user)?.values() ?? [])].map(({ mechanism }) => mechanism)
  }

  async alterScram(user: string, { set, remove }: ScramChange): Promise<void> {
    this.calls.push(`scram ${user} +${set.length} -${remove.length}`)
    this.secretKeys.delete(user)
    const known = this.scram.get(user) ?? new Map<string, ScramChange['set'][number]>()
    for (const mechanism of remove) known.delete(mechanism)
    for (const credential of set) known.set(credential.mechanism, credential)
    if (known.size === 0) this.scram.delete(user)
    else this.scram.set(user, known)
  }

  async hasAccessKey(user: string): Promise<boolean> {
    return this.secretKeys.has(user)
  }

  async setAccessKey(user: string, secretKey: string): Promise<void> {
    this.calls.push(`access key ${user}`)
    this.scram.delete(user)
    this.secretKeys.set(user, secretKey)
  }
}
