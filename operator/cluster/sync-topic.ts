// Makes a topic match its specification: creates it, adds partitions and sets configs. Partitions
// with another number of replicas are only counted. Configs that a topic has when it is first seen
// are adopted: they stay until the specification names them. If nothing has changed, it costs a
// single call of ClusterAdmin.

import { queueConfigs } from '@samsa/broker/config/queues'
import { catalog } from '@samsa/broker/features/table'
import { claimConfig, claimedConfigs } from '@samsa/controller/schemas-topic'
import { configTexts, type SpecConfigs } from '../config-texts.ts'
import { AdminError, type ClusterAdmin, type TopicFacts } from './admin.ts'
import {
  awaitedRestore,
  recreated,
  replaced,
  restoreDeleted,
  type TopicLoss,
} from './lost-topic.ts'
import { recordLoss } from './record-loss.ts'

type Configs = Readonly<Record<string, string>>

/** A client can declare a queue at any time, and without these its messages would be lost. */
const ofDeclarations = queueConfigs('')

export interface DesiredTopic {
  readonly name: string
  readonly partitions?: number
  readonly replicas?: number
  readonly config?: SpecConfigs
  readonly pruneAdopted?: boolean
}

/** What the status remembers of a topic from one pass to the next. */
export interface KnownTopic {
  readonly topicId?: string
  readonly adoptedConfigs?: Configs
}

export interface TopicSyncContext {
  readonly admin: ClusterAdmin
  /** The cluster's spec.config, which has the defaults of topics. */
  readonly brokerConfig: SpecConfigs
  /** Of the resource that names the topic. */
  readonly annotations?: Configs | undefined
  readonly nowMs: number
  /** Called before a change that deletes records. */
  readonly announce: (note: string) => Promise<void>
  readonly signal: AbortSignal
}

export interface KeptTopic {
  readonly facts: TopicFacts | null
  readonly known: KnownTopic
  /** Partitions that do not have the requested number of replicas yet. */
  readonly reassigning: number
  /** Why the topic cannot match without a change by the user; null if there is no such reason. */
  readonly problem: string | null
  /** What became of the topic that was known; null if it is still there. */
  readonly loss: TopicLoss | null
}

/** Null unless the topic has more partitions than the specification says, as after a revert. */
export function morePartitions({ partitions }: DesiredTopic, { facts }: KeptTopic): string | null {
  const count = facts?.partitions.length ?? 0
  if (partitions === undefined || partitions >= count) return null
  return `the topic keeps its ${count} partitions, because fewer would lose records: set partitions to ${count}`
}

/** Why no resource may manage the topic; null if one may. */
export function internalRefusal(name: string): string | null {
  if (!catalog.internalTopics.has(name)) return null
  return `${name} is an internal topic: the brokers manage it, by the cluster's spec.config`
}

export async function syncTopic(
  keeper: TopicSyncContext,
  desired: DesiredTopic,
  { topicId, adoptedConfigs }: KnownTopic,
): Promise<KeptTopic> {
  const known = {
    ...(topicId !== undefined && { topicId }),
    ...(adoptedConfigs !== undefined && { adoptedConfigs }),
  }
  const refused = (problem: string) => ({ facts: null, known, reassigning: 0, problem, loss: null })
  const refusal = internalRefusal(desired.name)
  if (refusal !== null) return refused(refusal)
  try {
    return await keep(keeper, desired, known)
  } catch (error) {
    if (!(error instanceof AdminError) || error.code === 'UNREACHABLE') throw error
    return refused(error.message)
  }
}

async function keep(
  keeper: TopicSyncContext,
  desired: DesiredTopic,
  before: KnownTopic,
): Promise<KeptTopic> {
  const { admin, signal } = keeper
  const { name, partitions = -1, replicas = -1 } = desired
  const config = configTexts(desired.config)
  const present = await admin.topic(name, signal)
  if (present === null) return create(keeper, desired, before)
  const { topicId = present.topicId } = before
  const loss = topicId === present.topicId ? null : replaced({ name, topicId }, present.topicId)
  const known = knownOf(present, desired, before)
  const count = present.partitions.length
  if (partitions > count) await admin.createPartitions(name, partitions, signal)
  const kept = { ...claimedOf(present.config), ...known.adoptedConfigs }
  await reconcileConfig(keeper, name, present.config, { ...kept, ...config })
  const changed = partitions > count ? await admin.topic(name, signal) : present
  const other = (changed ?? present).partitions.filter(
    (partition) => replicas >= 0 && partition.replicas.length !== replicas,
  )
  return { facts: changed, known, reassigning: other.length, problem: null, loss }
}

async function create(
  keeper: TopicSyncContext,
  desired: DesiredTopic,
  before: KnownTopic,
): Promise<KeptTopic> {
  const { admin, annotations, signal } = keeper
  const { name, partitions = -1, replicas = -1, pruneAdopted = false } = desired
  const lost = before.topicId === undefined ? null : { name, topicId: before.topicId }
  const inBucket = await (lost === null
    ? restoreDeleted(keeper, name)
    : awaitedRestore(admin, lost, annotations, signal))
  // The next pass adopts a topic that was restored.
  if (inBucket !== null) {
    return { facts: null, known: before, reassigning: 0, problem: inBucket.note, loss: inBucket }
  }
  const config = { ...(!pruneAdopted && before.adoptedConfigs), ...configTexts(desired.config) }
  await admin.createTopic({ name, partitions, replicas, config }, signal)
  // Someone else may have created it first, or the broker that missed it was behind.
  const facts = await admin.topic(name, signal)
  const known = facts === null ? {} : knownOf(facts, desired, before)
  const loss = lost === null || lost.topicId === facts?.topicId ? null : recreated(lost)
  return { facts, known, reassigning: 0, problem: null, loss }
}

/** What the schema registry has set when it claimed its topic. */
function claimedOf(config: Configs): Configs {
  if (config[claimConfig] !== 'true') return {}
  return Object.fromEntries(Object.entries(config).filter(([key]) => key in claimedConfigs))
}

function knownOf(
  { topicId, config }: TopicFacts,
  { config: provided, pruneAdopted = false }: DesiredTopic,
  before: KnownTopic,
): KnownTopic {
  const named = configTexts(provided)
  const found = before.topicId === topicId ? (before.adoptedConfigs ?? {}) : config
  const stays = (key: string) => key in ofDeclarations || (key in found && !pruneAdopted)
  const adopted = Object.entries(config).filter(([key]) => stays(key) && !(key in named))
  if (adopted.length === 0) return { topicId }
  return { topicId, adoptedConfigs: Object.fromEntries(adopted) }
}

export async function reconcileConfig(
  { admin, brokerConfig, announce, signal }: TopicSyncContext,
  name: string,
  present: Configs,
  desired: Configs,
): Promise<void> {
  const changes = Object.keys({ ...present, ...desired })
    .filter((key) => present[key] !== desired[key])
    .map((key) => [key, desired[key] ?? null] as const)
  if (changes.length === 0) return
  const broker = configTexts(brokerConfig)
  const loss = recordLoss({ topic: present, broker }, { topic: desired, broker })
  if (loss !== null) await announce(`topic ${name}: ${loss}`)
  await admin.setTopicConfig(name, Object.fromEntries(changes), signal)
}
