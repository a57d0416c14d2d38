// Compares the committed offsets of consumer groups with the partitions, and watches the groups
// that have records waiting until they commit, or the time is up.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { type GroupOffset, offsetsOfGroups } from '@samsa/kafka-client/groups/group-offsets'
import {
  describeGroup,
  type ListedGroup,
  listGroups,
  whyGroupsMayLack,
} from '@samsa/kafka-client/groups/groups'
import { pause } from '@samsa/kafka-client/retry'
import { attempt } from './attempt.ts'
import { keyOf, type Offsets } from './collect-offsets.ts'
import { concurrentGroupsMax, observeIntervalMs } from './limits.ts'
import { type GroupSnapshot, type GroupsSnapshot, known, type Part } from './snapshot.ts'

export interface GroupsOptions {
  readonly offsets: Offsets
  readonly silent: ReadonlySet<number>
  readonly timeoutMs: number
  readonly observeMs: number
}

interface Watched extends GroupSnapshot {
  isRebalancing: boolean
  stalled: readonly (GroupSnapshot['stalled'][number] & { readonly offset: number })[]
}

const rebalancingStates = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling']
const isRebalancing = ({ state }: ListedGroup) => rebalancingStates.includes(state)
const hasMembers = ({ state }: ListedGroup) => state !== 'Empty' && state !== 'Dead'
const isSuspect = (group: Watched) => group.isRebalancing || group.stalled.length > 0

export async function collectGroups(
  cluster: Cluster,
  options: GroupsOptions,
): Promise<Part<GroupsSnapshot>> {
  const { offsets, silent, timeoutMs, observeMs } = options
  const first = await attempt(timeoutMs, async () => ({
    ...(await sample(cluster, silent, () => true)),
    lacking: await whyGroupsMayLack(cluster),
  }))
  if (first.kind === 'unknown') return first
  const { listed, committed, lacking } = first.value
  const gaps = lacking === null ? [] : [lacking]
  const groups = listed.map((one) => watchedOf(one, committed.get(one.groupId) ?? [], offsets))
  const unread = listed.filter(({ groupId }) => !committed.has(groupId)).length
  if (unread > 0) gaps.push(`the offsets of ${counted(unread, 'group')} could not be read`)
  const suspects = groups.filter(isSuspect)
  if (suspects.length === 0) return known({ groups, observedMs: 0, gaps })
  const gap =
    observeMs === 0
      ? `the progress of ${counted(suspects.length, 'group')} was not observed`
      : ((await observe(cluster, suspects, options)) ??
        (await keepAssigned(cluster, suspects, timeoutMs)))
  if (gap === null) return known({ groups, observedMs: observeMs, gaps })
  const unjudged = groups.map((one) => ({ ...one, isRebalancing: false, stalled: [] }))
  return known({ groups: unjudged, observedMs: 0, gaps: [...gaps, gap] })
}

/** Without share groups: their locks expire, so a worker that hangs stalls nothing. */
async function sample(
  cluster: Cluster,
  silent: ReadonlySet<number>,
  isNeeded: (groupId: string) => boolean,
) {
  const listed = (await listGroups(cluster, silent)).filter(
    ({ groupId, type }) => type.toLowerCase() !== 'share' && isNeeded(groupId),
  )
  return { listed, committed: await offsetsOfGroups(cluster, listed, { withLag: true }) }
}

function watchedOf(
  group: ListedGroup,
  committed: readonly GroupOffset[],
  { byPartition }: Offsets,
): Watched {
  const rows = committed.flatMap(({ topic, partition, offset, lag }) => {
    const log = byPartition.get(keyOf({ topic, partition }))
    if (log === undefined || offset === null) return []
    const lagRecords = Math.max(0, log.stable - Math.max(offset, log.start))
    // Some clients never commit past the marker that ends a transaction, which only Samsa tells.
    const waiting = Math.min(lagRecords, lag ?? (lagRecords > 1 ? lagRecords : 0))
    return [{ topic, partition, offset, lagRecords: waiting, missed: log.start - offset }]
  })
  return {
    groupId: group.groupId,
    hasMembers: hasMembers(group),
    isRebalancing: isRebalancing(group),
    lagRecords: rows.reduce((sum, { lagRecords }) => sum + lagRecords, 0),
    missedRecords: rows.reduce((sum, { missed }) => sum + Math.max(0, missed), 0),
    stalled: hasMembers(group) ? rows.filter(({ lagRecords }) => lagRecords > 0) : [],
  }
}

/** Clears what has made progress. Returns why that is not known, or null. */
async function observe(
  cluster: Cluster,
  suspects: readonly Watched[],
  { silent, timeoutMs, observeMs }: GroupsOptions,
): Promise<string | null> {
  const untilMs = performance.now() + observeMs
  for (let isLast = false; !isLast && suspects.some(isSuspect);) {
    const leftMs = Math.max(0, untilMs - performance.now())
    isLast = leftMs <= observeIntervalMs
    await pause(Math.min(leftMs, observeIntervalMs), cluster.signal)
    const ids = new Set(suspects.filter(isSuspect).map(({ groupId }) => groupId))
    const now = await attempt(timeoutMs, () => sample(cluster, silent, (id) => ids.has(id)))
    if (now.kind === 'unknown') return `the progress of groups: ${now.reason}`
    const listed = new Map(now.value.listed.map((one) => [one.groupId, one]))
    for (const group of suspects.filter(isSuspect)) {
      const current = listed.get(group.groupId)
      const committed = now.value.committed.get(group.groupId)
      if (current !== undefined && committed === undefined && group.stalled.length > 0) {
        if (isLast) return 'the progress of groups: not all offsets could be read again'
        continue
      }
      const offsets = new Map(committed?.map((one) => [keyOf(one), one.offset]))
      group.isRebalancing &&= current !== undefined && isRebalancing(current)
      group.stalled = group.stalled.filter((one) => offsets.get(keyOf(one)) === one.offset)
    }
  }
  return null
}

/** A group keeps the offsets of topics that it reads no longer. Returns as `observe` does. */
async function keepAssigned(
  cluster: Cluster,
  suspects: readonly Watched[],
  timeoutMs: number,
): Promise<string | null> {
  const stalled = suspects.filter((one) => one.stalled.length > 0 && !one.isRebalancing)
  const done = await attempt(timeoutMs, async () => {
    for (let from = 0; from < stalled.length; from += concurrentGroupsMax) {
      const part = stalled.slice(from, from + concurrentGroupsMax).map(async (group) => {
        const { members } = await describeGroup(cluster, group.groupId)
        const assigned = new Set(members.flatMap(({ partitions }) => partitions.map(keyOf)))
        group.stalled = group.stalled.filter((one) => assigned.has(keyOf(one)))
      })
      await Promise.all(part)
    }
  })
  return done.kind === 'known' ? null : `the members of groups: ${done.reason}`
}
