// Computes rates, lag and changes from two surveys of a cluster (survey.ts). Pure. Records are
// counted by log end offsets, bytes by the growth of the leaders' logs.

import { counted } from '@samsa/kafka-client/counted'
import { sumOfLags } from '@samsa/kafka-client/groups/group-lag'
import type { Event, Rates } from '../model.ts'
import { lacksGroups, lagsOf } from './lags.ts'
import type { Survey } from './survey.ts'

export interface Measured {
  readonly total: Rates
  /** By topic: records and bytes per second. */
  readonly topics: ReadonlyMap<string, { readonly records: number; readonly bytes: number }>
  /**
   * By group: records that it has not read yet. Null if that is not known of all partitions, and
   * when the group has just begun to read, so that the jump from nothing is not taken for growth.
   */
  readonly lags: ReadonlyMap<string, number | null>
  /** The sum of the lags that are known, while `total.lag` is null. */
  readonly lagAtLeast: number | null
}

/** The size of each partition's log at its leader, so that other replicas are not counted. */
export function leaderSizes({ partitions, sizes }: Survey): Map<string, number> {
  const found = new Map<string, number>()
  for (const { topic, index, leader } of partitions) {
    const key = `${topic}-${index}`
    const size = sizes.get(leader)?.sizes.get(key)
    if (size !== undefined) found.set(key, size)
  }
  return found
}

export function measure(before: Survey, after: Survey): Measured {
  const seconds = Math.max(0.001, (after.timeMs - before.timeMs) / 1000)
  const topics = new Map<string, { records: number; bytes: number }>()
  const [sizesBefore, sizesAfter] = [leaderSizes(before), leaderSizes(after)]
  let [recordsIn, bytesIn] = [0, 0]
  for (const { topic, index, isInternal } of after.partitions) {
    const key = `${topic}-${index}`
    const records = grown(before.ends.get(key), after.ends.get(key)) / seconds
    const bytes = grown(sizesBefore.get(key), sizesAfter.get(key)) / seconds
    const sum = topics.get(topic) ?? { records: 0, bytes: 0 }
    topics.set(topic, { records: sum.records + records, bytes: sum.bytes + bytes })
    if (isInternal) continue
    recordsIn += records
    bytesIn += bytes
  }
  const found = [...lagsOf(after)]
  const lags = new Map(
    found.map(([groupId, { lag: behind, isPartial }]) => {
      const isNew = behind > 0 && (before.committed.get(groupId)?.length ?? 0) === 0
      return [groupId, isPartial || isNew ? null : behind]
    }),
  )
  const all = sumOfLags(found.map(([, one]) => one))
  const lag = all.isPartial || lacksGroups(after) ? null : all.lag
  const read = readBetween(before, after, sizesAfter)
  const [recordsOut, bytesOut] = [read.records / seconds, read.bytes / seconds]
  const total = { recordsIn, bytesIn, recordsOut, bytesOut, lag }
  return { total, topics, lags, lagAtLeast: lag === null ? all.lag : null }
}

/** The increase; 0 if a value is unknown, or if it fell by retention or a recreated topic. */
function grown(before: number | undefined, after: number | undefined): number {
  return before === undefined || after === undefined ? 0 : Math.max(0, after - before)
}

/**
 * What groups consumed between the surveys. Kafka's protocol does not report the bytes fetched,
 * so each offset counts as the average of its partition: the log's size over its range of offsets.
 */
function readBetween(
  before: Survey,
  after: Survey,
  sizes: ReadonlyMap<string, number>,
): { records: number; bytes: number } {
  const sum = { records: 0, bytes: 0 }
  for (const [groupId, offsets] of after.committed) {
    const earlier = new Map(
      (before.committed.get(groupId) ?? []).map((one) => [
        `${one.topic}-${one.partition}`,
        one.offset,
      ]),
    )
    for (const { topic, partition, offset } of offsets) {
      const key = `${topic}-${partition}`
      const records = grown(earlier.get(key) ?? undefined, offset ?? undefined)
      const kept = grown(after.starts?.get(key), after.ends.get(key))
      sum.records += records
      if (kept > 0) sum.bytes += (records * (sizes.get(key) ?? 0)) / kept
    }
  }
  return sum
}

/** Returns the events in order of importance; the caller limits their number. */
export function changesBetween(
  before: Survey,
  after: Survey,
  statesBefore: ReadonlyMap<string, string> = statesOf(before),
): Event[] {
  const timeMs = after.timeMs
  const events: Event[] = []
  const add = (
    kind: Event['kind'],
    text: string,
    link: string | null,
    subject: Event['subject'] = null,
  ) => events.push({ timeMs, kind, text, link, subject })
  const fenced = new Map(before.state.brokers.map((one) => [one.id, one.fenced]))
  for (const { id, fenced: isFenced } of after.state.brokers) {
    const was = fenced.get(id)
    if (was === undefined) add('good', `Broker ${id} joined`, `/nodes/${id}`)
    else if (was && !isFenced) add('good', `Broker ${id} is online again`, `/nodes/${id}`)
    else if (!was && isFenced) add('bad', `Broker ${id} went offline`, `/nodes/${id}`)
    fenced.delete(id)
  }
  for (const id of fenced.keys()) add('neutral', `Broker ${id} was unregistered`, null)
  if (after.quorum !== null && before.quorum !== null) {
    const { leaderId } = after.quorum
    if (leaderId !== before.quorum.leaderId && leaderId >= 0) {
      add('neutral', `Controller ${leaderId} became the active controller`, null)
    }
  }
  const link = (name: string) => `/topics/${pathPart(name)}`
  const [topicsBefore, topics] = [topicsOf(before), topicsOf(after)]
  for (const [name, partitions] of topics) {
    const had = topicsBefore.get(name)
    const subject = { kind: 'topic', name } as const
    if (had === undefined) add('neutral', `Topic ${name} was created`, link(name), subject)
    else if (had < partitions) {
      const text = `Topic ${name} grew from ${had} to ${partitions} partitions`
      add('neutral', text, link(name), subject)
    }
  }
  // Only counted: the brokers can no longer be asked who may see a deleted topic.
  const removed = [...topicsBefore.keys()].filter((name) => !topics.has(name)).length
  if (removed > 0) add('neutral', `${counted(removed, 'topic')} deleted`, null)
  for (const [groupId, state] of statesOf(after)) {
    const was = statesBefore.get(groupId)
    const path = `/groups/${pathPart(groupId)}`
    const subject = { kind: 'group', name: groupId } as const
    if (was === undefined) add('neutral', `Group ${groupId} was created`, path, subject)
    else if (state === 'Empty' && was !== 'Empty') {
      add('neutral', `Group ${groupId} became empty`, path, subject)
    }
  }
  return events
}

/** Encodes a name as the page does: a name of only dots gets two more. */
function pathPart(name: string): string {
  return encodeURIComponent(name).replace(/^\.+$/, '$&..')
}

/** The partition count of each non-internal topic. */
function topicsOf({ partitions }: Survey): Map<string, number> {
  const topics = new Map<string, number>()
  for (const { topic, isInternal } of partitions) {
    if (!isInternal) topics.set(topic, (topics.get(topic) ?? 0) + 1)
  }
  return topics
}

function statesOf({ groups }: Survey): Map<string, string> {
  return new Map(groups.map(({ groupId, state }) => [groupId, state]))
}
