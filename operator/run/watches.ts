// Watches the resources and the objects created for them, and reports each change with the cluster,
// topic or user it belongs to. Owns the informers.

import { labelKeys, userLabel } from '../desired/names.ts'
import type { KubeClient } from '../kube/client.ts'
import { Informer } from '../kube/informer.ts'
import { type Kind, type KubeObject, kinds } from '../kube/objects.ts'
import type { DefinitionResource, Row } from '../reconcile/definitions/row.ts'
import { rows } from '../reconcile/definitions/rows.ts'
import { nameInKafka } from '../reconcile/topic-claims.ts'
import { claimedName } from '../reconcile/user-rights.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaMirror } from '../resources/kafka-mirror.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import type { KafkaUser } from '../resources/kafka-user.ts'
import type { Timers } from '../timers.ts'
import { DefinitionIndex } from './definition-index.ts'
import { NameIndex } from './name-index.ts'

export interface WatchHandlers {
  readonly cluster: (key: string, now: KafkaCluster | null, before: KafkaCluster | null) => void
  readonly topic: (key: string, now: KafkaTopic | null, before: KafkaTopic | null) => void
  readonly user: (key: string, now: KafkaUser | null, before: KafkaUser | null) => void
  readonly mirror: (key: string, now: KafkaMirror | null, before: KafkaMirror | null) => void
  readonly definition: (
    row: Row,
    now: DefinitionResource | null,
    before: DefinitionResource | null,
  ) => void
  /** An object created for this cluster has changed. */
  readonly owned: (clusterKey: string) => void
  /** An object created for this user has changed. */
  readonly ownedByUser: (userKey: string) => void
  readonly onWatchError: (kind: string, error: unknown) => void
}

export interface WatchesOptions {
  readonly client: KubeClient
  /** Empty: all namespaces. */
  readonly namespaces: readonly string[]
  readonly timers: Timers
  readonly random: () => number
  readonly handlers: WatchHandlers
}

/** The kinds of created objects that are watched. */
const ownedKinds: readonly Kind[] = [
  kinds.pod,
  kinds.volumeClaim,
  kinds.service,
  kinds.secret,
  kinds.serviceAccount,
  kinds.disruptionBudget,
  kinds.networkPolicy,
  kinds.deployment,
]

export class Watches {
  readonly definitions: DefinitionIndex
  readonly #definitions: Informer<DefinitionResource & KubeObject>[]
  readonly #clusters: Informer<KafkaCluster & KubeObject>[]
  readonly #topics: Informer<KafkaTopic & KubeObject>[]
  readonly #users: Informer<KafkaUser & KubeObject>[]
  readonly #mirrors: Informer<KafkaMirror & KubeObject>[]
  readonly #topicNames = new NameIndex<KafkaTopic>(nameInKafka)
  readonly #userNames = new NameIndex<KafkaUser>(claimedName)
  readonly #owned: Informer<KubeObject>[]
  #isSynced = false

  constructor(options: WatchesOptions) {
    const { namespaces, handlers } = options
    this.definitions = new DefinitionIndex(() => options.timers.nowMs())
    const scopes = namespaces.length === 0 ? [undefined] : namespaces
    const make = <T extends KubeObject>(
      kind: Kind,
      onChange: (key: string, now: T | null, before: T | null) => void,
      labelSelector?: string,
    ) => scopes.map((namespace) => informer(options, kind, namespace, onChange, labelSelector))
    this.#clusters = make(kinds.kafkaCluster, handlers.cluster)
    this.#topics = make<KafkaTopic & KubeObject>(kinds.kafkaTopic, (key, now, before) => {
      this.#topicNames.change(key, now, before)
      handlers.topic(key, now, before)
    })
    this.#users = make<KafkaUser & KubeObject>(kinds.kafkaUser, (key, now, before) => {
      this.#userNames.change(key, now, before)
      handlers.user(key, now, before)
    })
    const ofCluster = (kind: Kind) =>
      make<KubeObject>(
        kind,
        (_key, now, before) => {
          const { labels, namespace } = (now ?? before)?.metadata ?? {}
          const name = labels?.[labelKeys.cluster]
          if (name !== undefined) handlers.owned(`${namespace}/${name}`)
        },
        labelKeys.cluster,
      )
    this.#owned = ownedKinds.flatMap(ofCluster)
    this.#mirrors = make(kinds.kafkaMirror, handlers.mirror)
    this.#definitions = rows.flatMap((row) =>
      make<DefinitionResource & KubeObject>(row.kind, (key, now, before) => {
        this.definitions.change(row, key, now)
        handlers.definition(row, now, before)
      }),
    )
    const ofUser = make<KubeObject>(
      kinds.secret,
      (_key, now, before) => {
        const { labels, namespace, ownerReferences } = (now ?? before)?.metadata ?? {}
        const owner = ownerReferences?.find(({ kind }) => kind === kinds.kafkaUser.kind)
        const name = owner?.name ?? labels?.[userLabel]
        if (name !== undefined) handlers.ownedByUser(`${namespace}/${name}`)
      },
      userLabel,
    )
    this.#owned.push(...ofUser)
  }

  get isSynced(): boolean {
    return this.#isSynced
  }

  /** Resolves when all objects have been listed once. */
  async start(): Promise<void> {
    const all = this.#all()
    for (const one of all) one.start()
    await Promise.all(all.map(({ synced }) => synced))
    this.#isSynced = true
  }

  cluster(key: string): KafkaCluster | undefined {
    return first(this.#clusters, key)
  }

  topic(key: string): KafkaTopic | undefined {
    return first(this.#topics, key)
  }

  user(key: string): KafkaUser | undefined {
    return first(this.#users, key)
  }

  mirror(key: string): KafkaMirror | undefined {
    return first(this.#mirrors, key)
  }

  /** The KafkaTopics with that topic name, of all clusters. */
  topicsNamed(name: string): Iterable<KafkaTopic> {
    return this.#topicNames.of(name)
  }

  usersNamed(name: string): Iterable<KafkaUser> {
    return this.#userNames.of(name)
  }

  /** What reconcilers look up. */
  get index() {
    return {
      clusterOf: (namespace: string, name: string) => this.cluster(`${namespace}/${name}`),
      topicsNamed: (name: string) => this.topicsNamed(name),
      usersNamed: (name: string) => this.usersNamed(name),
      queuesOn: (topic: string) => this.definitions.queuesOn(topic),
      predecessor: (key: string) => this.definitions.predecessor(key),
      claiming: (key: string) => this.definitions.claiming(key),
    }
  }

  *clusters(): Generator<KafkaCluster> {
    for (const one of this.#clusters) yield* one.all()
  }

  *topics(): Generator<KafkaTopic> {
    for (const one of this.#topics) yield* one.all()
  }

  *users(): Generator<KafkaUser> {
    for (const one of this.#users) yield* one.all()
  }

  *mirrors(): Generator<KafkaMirror> {
    for (const one of this.#mirrors) yield* one.all()
  }

  async close(): Promise<void> {
    await Promise.all(this.#all().map((one) => one.close()))
  }

  #all() {
    const resources = [this.#clusters, this.#topics, this.#users, this.#mirrors, this.#definitions]
    return [...resources.flat(), ...this.#owned]
  }
}

function informer<T extends KubeObject>(
  { client, timers, random, handlers }: WatchesOptions,
  kind: Kind,
  namespace: string | undefined,
  onChange: (key: string, now: T | null, before: T | null) => void,
  labelSelector: string | undefined,
): Informer<T> {
  return new Informer<T>({
    client,
    kind,
    ...(namespace !== undefined && { namespace }),
    ...(labelSelector !== undefined && { labelSelector }),
    onChange,
    onError: (error) => handlers.onWatchError(kind.kind, error),
    timers,
    random,
  })
}

function first<T extends KubeObject>(informers: readonly Informer<T>[], key: string) {
  for (const one of informers) {
    const found = one.get(key)
    if (found !== undefined) return found
  }
  return undefined
}

/**
 * Whether the resource was created, replaced or deleted, or its spec or annotations have changed.
 * The operator's own status updates need no new pass.
 */
export function isOtherSpec(
  now: Pick<KafkaCluster, 'metadata'> | null,
  before: Pick<KafkaCluster, 'metadata'> | null,
): boolean {
  if (now === null || before === null) return true
  const [a, b] = [now.metadata, before.metadata]
  return (
    a.uid !== b.uid ||
    a.generation !== b.generation ||
    a.deletionTimestamp !== b.deletionTimestamp ||
    JSON.stringify(a.annotations) !== JSON.stringify(b.annotations)
  )
}
