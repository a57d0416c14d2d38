// Keeps a topic as it was before a trim, a purge or a change of configs removed records. Such a
// version is stored like a deleted topic with an id and folders of its own, and so is listed,
// restored and expired like one. Its manifests name the objects of their `sources`. Pure.

import { resourceTypeOf } from '../configs.ts'
import { type DecideContext, type Decision, decided, Refusal } from '../decision.ts'
import {
  type ConfigOverrides,
  configOverrides,
  type MetadataImage,
  type TopicImage,
} from '../image.ts'
import type { NewRecord } from '../records/record.ts'
import type { Outcome } from '../requests.ts'
import { type DeletedTopic, type KeepTopic, type RemoteLog, remoteLogKey } from './fields.ts'
import {
  cleared,
  deletionOf,
  isOn,
  leadersOf,
  remoteLogsOf,
  storedTopic,
  usesBucket,
} from './state.ts'

type Context = Pick<DecideContext, 'newUuid'>

/** Trims within this time share a version: Kafka Streams trims twice a minute. */
const sharedMs = 3_600_000
export const versionsMax = 100
/** Of one decision, which must fit into an entry of the metadata log. */
const partitionsMax = 5_000

/** The causes whose leaders are not asked first, and so pause their retention. */
export const configCauses: readonly string[] = ['retention', 'compaction']

/** The newest comes first. */
export function versionsOf({ restorableTopics }: MetadataImage, topicId: string): DeletedTopic[] {
  return [...restorableTopics.values()]
    .filter((one) => one.sourceId === topicId && one.expiredAtMs === 0)
    .sort((a, b) => b.beganAtMs - a.beganAtMs)
}

function borrowed(image: MetadataImage, log: RemoteLog, topicId: string): RemoteLog {
  const folder = remoteLogKey({ topicId, partition: log.partition })
  const sources = [log.folder, ...log.sources]
  return { ...log, topicId, folder, sources, restoredEnd: 0, committedOffset: image.offset + 1 }
}

function newVersion(
  image: MetadataImage,
  topic: TopicImage,
  provided: Pick<DeletedTopic, 'topicId' | 'cause' | 'pending' | 'deletedAtMs'>,
) {
  const stored = storedTopic(image, topic)
  const deleted = deletionOf(stored, provided.deletedAtMs)
  const version = { ...deleted, ...provided, sourceId: topic.id, beganAtMs: provided.deletedAtMs }
  const logs = remoteLogsOf(image, stored).filter(({ manifest }) => manifest !== '')
  return { version, logs: logs.map((log) => borrowed(image, log, provided.topicId)) }
}

function recordsOf(version: DeletedTopic, logs: readonly RemoteLog[]): NewRecord[] {
  const records = logs.map((log): NewRecord => ({ type: 'remoteLog', ...log }))
  return [...records, { type: 'deletedTopic', ...version }]
}

/** Before a leader removes records. It then uploads the rest of its partition to the version. */
export function keepTopic(
  image: MetadataImage,
  request: KeepTopic,
  context: Context,
  nowMs: number,
): Decision<Outcome> {
  return decided(() => {
    const { partition, brokerId: leader, leaderEpoch, cause, localStartOffset } = request
    const topic = image.topicsById.get(request.topicId)
    const led = topic?.partitions[partition]
    if (topic === undefined || led?.leader !== leader || led.leaderEpoch !== leaderEpoch) {
      throw new Refusal('NOT_LEADER_OR_FOLLOWER', null)
    }
    if (!usesBucket(image)) throw new Refusal('INVALID_UPDATE_VERSION', null)
    const [own, deletedAtMs] = [{ partition, leader, leaderEpoch }, Math.floor(nowMs)]
    const live = image.remoteLogs.get(remoteLogKey(request))
    // Retention has overtaken such a backup, so the version begins with what the disk has.
    const fresh = (topicId: string) => {
      if (!live?.manifest) return []
      const log = borrowed(image, live, topicId)
      return [
        live.isTiered || live.endOffset >= localStartOffset
          ? log
          : cleared(log, log.committedOffset),
      ]
    }
    const versions = versionsOf(image, topic.id)
    const [last] = versions
    const isOpen =
      last?.cause === cause &&
      Math.abs(nowMs - last.beganAtMs) < sharedMs &&
      partition < last.partitionCount
    const kept = last && image.remoteLogs.get(remoteLogKey({ topicId: last.topicId, partition }))
    if (isOpen && last.pending.some((one) => one.partition === partition)) {
      // While the store is down, another version would have nothing more.
      if (kept?.manifest && (live?.endOffset ?? 0) <= kept.endOffset) return []
    } else if (isOpen) {
      const version = { ...last, deletedAtMs, pending: [...last.pending, own] }
      if (kept === undefined || isWithin(kept, live)) return recordsOf(version, fresh(last.topicId))
      if (kept.endOffset >= localStartOffset) return recordsOf(version, [])
    }
    if (versions.length >= versionsMax || topic.partitions.length > partitionsMax) {
      const limits = `${versionsMax} versions and ${partitionsMax} partitions`
      throw new Refusal('POLICY_VIOLATION', `a topic is kept with at most ${limits}`)
    }
    const provided = { topicId: context.newUuid(), cause, pending: [own], deletedAtMs }
    const { version, logs } = newVersion(image, topic, provided)
    const others = logs.filter((log) => log.partition !== partition)
    return recordsOf(version, [...others, ...fresh(provided.topicId)])
  })
}

/** Whether the live log still has all of a version that has no upload of its own. */
function isWithin(kept: RemoteLog, live: RemoteLog | undefined): boolean {
  if (!live?.manifest || kept.manifest.includes(`/${kept.folder}/`)) return false
  return live.startOffset <= kept.startOffset && live.endOffset >= kept.endOffset
}

const retentions = ['retention.ms', 'retention.bytes'] as const

/** A config without a value has an unknown default, which may be higher or lower than any limit. */
function causeOf(before: ConfigOverrides, after: ConfigOverrides): string | null {
  if (isOn(before, 'remote.storage.enable') && !isOn(after, 'remote.storage.enable')) {
    return 'tiering off'
  }
  const limitOf = (value: string) => (Number(value) < 0 ? Infinity : Number(value))
  const isLowered = retentions.some((name) => {
    const [from, to] = [before.get(name), after.get(name)]
    return from !== to && limitOf(to ?? '0') < limitOf(from ?? '-1')
  })
  const [from, to] = [before.get('cleanup.policy'), after.get('cleanup.policy')]
  const gains = (policy: string) =>
    from !== to && (to ?? policy).includes(policy) && !from?.includes(policy)
  if (gains('compact')) return 'compaction'
  return isLowered || gains('delete') ? 'retention' : null
}

/** Adds the versions that a change of configs calls for, so that no deletion comes between. */
export function withVersions<T>(
  image: MetadataImage,
  decision: Decision<T>,
  context: Context & Pick<DecideContext, 'configRules'>,
  nowMs: number,
): Decision<T> {
  if (!usesBucket(image)) return decision
  const configs = decision.records.filter((record) => record.type === 'config')
  if (configs.length === 0) return decision
  const changes = Map.groupBy(
    configs,
    (one) => `${resourceTypeOf(one.resourceType)}:${one.resourceName}`,
  )
  const changed = (type: 'topic' | 'broker', name: string) => {
    const overrides = new Map(configOverrides(image, type, name))
    for (const one of changes.get(`${type}:${name}`) ?? []) {
      if (one.value === null) overrides.delete(one.name)
      else overrides.set(one.name, one.value)
    }
    return overrides
  }
  const isOfBrokers = [...changes.keys()].some((key) => key.startsWith('broker:'))
  const defaults = defaultsOfBrokers(image, (name) => changed('broker', name))
  const topics = isOfBrokers
    ? [...image.topicsByName.values()].filter(
        ({ name }) => !context.configRules.isInternalTopic(name),
      )
    : [...changes.keys()].flatMap(
        (key) => (key.startsWith('topic:') && image.topicsByName.get(key.slice(6))) || [],
      )
  const records: NewRecord[] = []
  let room = partitionsMax
  for (const topic of topics) {
    const own = {
      before: configOverrides(image, 'topic', topic.name),
      after: changed('topic', topic.name),
    }
    const loss = lossUnder(defaults, own)
    if (loss === null || topic.partitions.length > room) continue
    const { cause, before, after } = loss
    if (versionsOf(image, topic.id).length >= versionsMax) continue
    room -= topic.partitions.length
    // Without tiering, what was not uploaded stays on the disks.
    const pending = configCauses.includes(cause) ? leadersOf(topic) : []
    const provided = { topicId: context.newUuid(), cause, pending, deletedAtMs: Math.floor(nowMs) }
    const { version, logs } = newVersion(image, topic, provided)
    const pinned = isOfBrokers ? formerDefaults(version, before, after) : []
    if (logs.length + pending.length === 0) continue
    records.push(...recordsOf({ ...version, configs: [...version.configs, ...pinned] }, logs))
  }
  return { ...decision, records: [...records, ...decision.records] }
}

type Configs = readonly (readonly [name: string, value: string])[]

/** A broker's, by the names of topic configs. */
interface Defaults {
  readonly ofFile: Configs
  /** The dynamic ones. */
  readonly before: Configs
  readonly after: Configs
}

/** One for each way in which brokers differ. */
function defaultsOfBrokers(image: MetadataImage, changed: (name: string) => ConfigOverrides) {
  const brokers =
    image.brokers.size > 0 ? [...image.brokers.values()] : [{ id: '', logDefaults: [] }]
  const all = brokers.map(({ id, logDefaults = [] }): Defaults => {
    const resources = ['', String(id)]
    const before = new Map(
      resources.flatMap((name) => defaultsIn(configOverrides(image, 'broker', name))),
    )
    const after = new Map(resources.flatMap((name) => defaultsIn(changed(name))))
    // Tools such as the operator edit the file along with a dynamic default, and no version is
    // saved at a restart. So the file may have the new value already, or lose its value next.
    const ofFile = logDefaults
      .filter(
        ({ name, value }) =>
          before.get(name) === after.get(name) || (after.get(name) ?? value) !== value,
      )
      .map(({ name, value }) => [name, value] as const)
    return { ofFile, before: [...before], after: [...after] }
  })
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()]
}

/** Why a topic loses records on any broker, and its dynamic configs there. */
function lossUnder(
  defaults: readonly Defaults[],
  own: Record<'before' | 'after', ConfigOverrides>,
) {
  for (const one of defaults) {
    const before = new Map([...one.before, ...own.before])
    const after = new Map([...one.after, ...own.after])
    const cause = causeOf(new Map([...one.ofFile, ...before]), new Map([...one.ofFile, ...after]))
    if (cause !== null) return { cause, before, after }
  }
  return null
}

function defaultsIn(overrides: ConfigOverrides): [string, string][] {
  return [...retentions, 'cleanup.policy'].flatMap((name): [string, string][] => {
    const value = overrides.get(`log.${name}`)
    return value === undefined ? [] : [[name, value]]
  })
}

/** Under the new ones, the restored topic would lose its records again. */
function formerDefaults(
  { configs }: DeletedTopic,
  before: ConfigOverrides,
  after: ConfigOverrides,
) {
  return [...retentions, 'cleanup.policy']
    .filter(
      (name) => before.get(name) !== after.get(name) && configs.every((one) => one.name !== name),
    )
    .map((name) => ({
      name,
      value: before.get(name) ?? (name === 'cleanup.policy' ? 'delete' : '-1'),
    }))
}
