// Tracks which share partitions have a state at the share coordinator. Pure.

import type { TopicsView } from '../topics-view.ts'
import type { ShareGroup, StatePartitions, StateTopic } from './share-group.ts'

export type StateTopics = ReadonlyMap<string, StateTopic>

/** A requested state that does not exist after `retryIntervalMs` is requested again. */
interface PendingRequest {
  readonly topics: TopicsView
  readonly nowMs: number
  readonly retryIntervalMs: number
}

/** Partitions of subscribed topics without a state, for which none is being created. */
export function withoutState(group: ShareGroup, pending: PendingRequest): StateTopics {
  const { initialized, initializing } = group.statePartitions
  const missing = new Map<string, StateTopic>()
  for (const name of group.subscribedTopics) {
    const topic = pending.topics.byName(name)
    if (topic === undefined) continue
    const known = initialized.get(topic.id)?.partitions
    if ((known?.size ?? 0) >= topic.partitionCount) continue
    const lastRequest = group.requested.get(topic.id)
    const isInitializing = (index: number) => {
      const atMs = lastRequest?.get(index)?.atMs ?? Number.NEGATIVE_INFINITY
      const isRecent = pending.nowMs - atMs < pending.retryIntervalMs
      return isRecent && initializing.get(topic.id)?.partitions.has(index) === true
    }
    const partitions = new Set<number>()
    for (let index = 0; index < topic.partitionCount; index++) {
      if (known?.has(index) !== true && !isInitializing(index)) partitions.add(index)
    }
    if (partitions.size > 0) missing.set(topic.id, { name, partitions })
  }
  return missing
}

/** Whether some of these states were requested before with an unknown result. */
export function isRepeatedRequest({ statePartitions }: ShareGroup, topics: StateTopics): boolean {
  for (const [topicId, { partitions }] of topics) {
    const before = statePartitions.initializing.get(topicId)?.partitions
    for (const partition of partitions) if (before?.has(partition) === true) return true
  }
  return false
}

export function rememberRequested(
  group: ShareGroup,
  topics: StateTopics,
  lastRequest: { readonly atMs: number; readonly stateEpoch: number },
): void {
  for (const [topicId, { partitions }] of topics) {
    const ofTopic = group.requested.get(topicId) ?? new Map<number, typeof lastRequest>()
    group.requested.set(topicId, ofTopic)
    for (const partition of partitions) ofTopic.set(partition, lastRequest)
  }
}

/** Whether the state of a subscribed partition was requested and does not exist yet. */
export function awaitsState(group: ShareGroup): boolean {
  const { initializing, initialized } = group.statePartitions
  for (const [topicId, { name, partitions }] of initializing) {
    const known = initialized.get(topicId)?.partitions
    const isMissing = [...partitions].some((partition) => known?.has(partition) !== true)
    if (isMissing && group.isSubscribedTo(name)) return true
  }
  return false
}

export function rememberAwaited(group: ShareGroup, topics: TopicsView): void {
  for (const name of group.subscribedTopics) {
    if (topics.byName(name) === undefined) group.awaitedTopics.add(name)
  }
}

export function beginInitializing(
  { statePartitions: state, awaitedTopics }: ShareGroup,
  topics: StateTopics,
  view: TopicsView,
): StatePartitions {
  const [deleting, firstCounts] = [new Map(state.deleting), new Map(state.firstCounts)]
  for (const [topicId, { name }] of topics) {
    deleting.delete(topicId)
    if (firstCounts.has(topicId)) continue
    const count = awaitedTopics.has(name) ? 0 : (view.byId(topicId)?.partitionCount ?? 0)
    firstCounts.set(topicId, usedCount(state, topicId) ?? count)
  }
  return { ...state, initializing: union(state.initializing, topics), deleting, firstCounts }
}

/** Stands in for the first count up to format 2. Null if the topic is not in use. */
function usedCount({ initialized, initializing }: StatePartitions, topicId: string): number | null {
  const used = [initialized, initializing].flatMap((topics) => {
    return [...(topics.get(topicId)?.partitions ?? [])]
  })
  return used.length === 0 ? null : used.reduce((a, b) => Math.max(a, b)) + 1
}

/**
 * Partitions that were added after the group began start at 0, whatever share.auto.offset.reset
 * says: all their records are newer than the group, and producers may find them before it does.
 */
export function startsOfAdded(
  { firstCounts }: StatePartitions,
  topics: StateTopics,
): ReadonlyMap<string, ReadonlyMap<number, number>> {
  const starts = new Map<string, ReadonlyMap<number, number>>()
  for (const [topicId, { partitions }] of topics) {
    const added = [...partitions].filter((index) => index >= (firstCounts.get(topicId) ?? Infinity))
    if (added.length > 0) starts.set(topicId, new Map(added.map((index) => [index, 0])))
  }
  return starts
}

/** Call when the states were created or, with `isThere` false, their creation failed. */
export function endInitializing(
  state: StatePartitions,
  topics: StateTopics,
  isThere: boolean,
): StatePartitions {
  return {
    ...state,
    initializing: difference(state.initializing, topics),
    initialized: isThere ? union(state.initialized, topics) : state.initialized,
  }
}

/**
 * The partitions that still wait for a state with this epoch. Others were deleted, or requested
 * again.
 */
export function stillInitializing(
  { statePartitions, requested }: ShareGroup,
  { topics, stateEpoch }: { readonly topics: StateTopics; readonly stateEpoch: number },
): StateTopics {
  const still = new Map<string, StateTopic>()
  for (const [topicId, { name, partitions }] of topics) {
    const known = statePartitions.initializing.get(topicId)?.partitions
    const waiting = [...partitions].filter((index) => {
      const isLast = requested.get(topicId)?.get(index)?.stateEpoch === stateEpoch
      return isLast && known?.has(index) === true
    })
    if (waiting.length > 0) still.set(topicId, { name, partitions: new Set(waiting) })
  }
  return still
}

/** Moves these topics from the existing states to those being deleted. */
export function beginDeleting(
  state: StatePartitions,
  topicIds: readonly string[],
): StatePartitions {
  const deleting = new Map(state.deleting)
  for (const topicId of topicIds) {
    const name = state.initialized.get(topicId)?.name ?? state.initializing.get(topicId)?.name
    if (name !== undefined) deleting.set(topicId, name)
  }
  return { ...withoutTopics(state, topicIds), deleting }
}

export function withoutTopics(
  state: StatePartitions,
  topicIds: readonly string[],
): StatePartitions {
  const next = {
    initializing: new Map(state.initializing),
    initialized: new Map(state.initialized),
    deleting: new Map(state.deleting),
    firstCounts: new Map(state.firstCounts),
  }
  for (const topicId of topicIds) for (const topics of Object.values(next)) topics.delete(topicId)
  return next
}

/** All partitions that may have a state, including those being created or deleted. */
export function allTopics(state: StatePartitions, topics: TopicsView): StateTopics {
  const deleting = new Map<string, StateTopic>()
  for (const [topicId, name] of state.deleting) {
    const count = topics.byId(topicId)?.partitionCount
    // The states of deleted topics are deleted with them.
    if (count !== undefined) deleting.set(topicId, { name, partitions: firstPartitions(count) })
  }
  return union(union(state.initialized, state.initializing), deleting)
}

export function firstPartitions(count: number): ReadonlySet<number> {
  return new Set(Array.from({ length: count }, (_, index) => index))
}

function union(a: StateTopics, b: StateTopics): StateTopics {
  const both = new Map(a)
  for (const [topicId, { name, partitions }] of b) {
    const known = a.get(topicId)?.partitions ?? []
    both.set(topicId, { name, partitions: new Set([...known, ...partitions]) })
  }
  return both
}

function difference(a: StateTopics, b: StateTopics): StateTopics {
  const left = new Map(a)
  for (const [topicId, { name, partitions }] of a) {
    const gone = b.get(topicId)?.partitions
    if (gone === undefined) continue
    const rest = new Set([...partitions].filter((index) => !gone.has(index)))
    if (rest.size > 0) left.set(topicId, { name, partitions: rest })
    else left.delete(topicId)
  }
  return left
}
