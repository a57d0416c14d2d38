// Removes offsets and groups: OffsetDelete, DeleteGroups, deleted topics, and expired offsets
// (KIP-211). Tombstones are written first, and the state changes when they are durable. Pending
// offsets of transactions are removed as well.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { KeyValueRecord } from '../../partition-writer.ts'
import type { AfterWrite } from '../after-write.ts'
import { lastChange } from '../commit-changes.ts'
import type { DeletedTopic, DeleteGroupEvent, DeleteOffsetsEvent } from '../events.ts'
import type { Group } from '../group.ts'
import { kindOf } from '../kinds.ts'
import type { DeletedGroup, OffsetDeleteResponse } from '../messages.ts'
import { offsetTombstone } from '../records.ts'
import type { Step } from '../step.ts'
import type { Token } from '../token.ts'
import { responseCodeOf } from '../write-errors.ts'
import type { GroupOffsets, OffsetKey } from './offset-store.ts'

export function deleteOffsets(step: Step, { groupId, request, token }: DeleteOffsetsEvent): void {
  const group = step.state.groups.get(groupId)
  const refuse = (error: KafkaErrorName) =>
    step.respond(token, { errorCode: errorCodes[error], topics: [] })
  if (group === undefined) return refuse('GROUP_ID_NOT_FOUND')
  const { offsets: rules } = kindOf(group)
  const error = rules === null ? 'GROUP_ID_NOT_FOUND' : rules.validateDelete(group)
  if (error !== null) return refuse(error)
  const offsets = step.state.offsetsOf(groupId)
  const inFlight = offsets.partitionsInFlight()
  // Deduplicated, or a small request that repeats a partition would write many large tombstones.
  const named = new Map<string, OffsetKey>()
  const topics = request.topics.map(({ name, partitions }) => {
    const isSubscribed = group.isSubscribedTo(name)
    const errorCode = isSubscribed ? errorCodes.GROUP_SUBSCRIBED_TO_TOPIC : errorCodes.NONE
    for (const { partitionIndex } of isSubscribed ? [] : partitions) {
      const exists =
        offsets.get(name, partitionIndex) !== undefined ||
        inFlight.get(name)?.has(partitionIndex) === true ||
        step.state.pendingOffsets.has(groupId, { topic: name, partition: partitionIndex })
      if (exists) named.set(`${partitionIndex}/${name}`, { topic: name, partition: partitionIndex })
    }
    return {
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    }
  })
  const keys = [...named.values()]
  const response: OffsetDeleteResponse = { errorCode: errorCodes.NONE, topics }
  if (keys.length === 0) {
    step.respond(token, response)
    return
  }
  step.write(
    tombstones(groupId, keys),
    { type: 'offsetsDeleted', groupId, keys, token, response },
    { divisible: true },
  )
}

export function onOffsetsDeleted(
  step: Step,
  { groupId, keys, token, response }: AfterWrite & { type: 'offsetsDeleted' },
  error: KafkaErrorName | null,
): void {
  if (error !== null) {
    step.respond(token, { errorCode: responseCodeOf(error), topics: [] })
    return
  }
  removeOffsets(step, groupId, keys)
  step.respond(token, response)
}

export function removeOffsets(step: Step, groupId: string, keys: readonly OffsetKey[]): void {
  const offsets = step.state.offsets.get(groupId)
  for (const key of keys) {
    offsets?.remove(key)
    step.state.pendingOffsets.supersede(groupId, key)
  }
  if (offsets?.isEmpty === true) step.state.offsets.delete(groupId)
}

export function deleteGroup(step: Step, { groupId, token }: DeleteGroupEvent): void {
  const group = step.state.groups.get(groupId)
  if (group === undefined) {
    step.respond(token, { groupId, errorCode: errorCodes.GROUP_ID_NOT_FOUND })
  } else if (group.state !== 'Empty') {
    step.respond(token, { groupId, errorCode: errorCodes.NON_EMPTY_GROUP })
  } else if (kindOf(group).onDelete?.(step, group, token) !== true) {
    writeDeletion(step, group, token)
  }
}

/** Requests to the group, except OffsetFetch and DescribeGroups, wait for this write to end. */
export function writeDeletion(step: Step, group: Group, token: Token<DeletedGroup> | null): void {
  const { groupId } = group
  const { offsets, pendingOffsets } = step.state
  const keys = [...(offsets.get(groupId)?.keys() ?? []), ...pendingOffsets.keys(groupId)]
  const ofGroup = kindOf(group).tombstones(group)
  const records = tombstones(groupId, keys, ofGroup)
  const after = { type: 'groupDeleted', groupId, keys, token } as const
  if (keys.length + ofGroup.length === 0) onGroupDeleted(step, after, null)
  else group.deletionWriteId = step.write(records, after, { divisible: true })
}

export function onGroupDeleted(
  step: Step,
  { groupId, keys, token }: AfterWrite & { type: 'groupDeleted' },
  error: KafkaErrorName | null,
): void {
  const group = step.state.groups.get(groupId)
  if (error === null) {
    step.state.groups.delete(groupId)
    removeOffsets(step, groupId, keys)
    step.cancel(groupId)
  } else if (group !== undefined) {
    group.deletionWriteId = null
    // Timers are ignored during a deletion. It failed, so set the timer again.
    step.schedule(groupId, step.now.monotonicMs)
  }
  if (token === null) return
  const errorCode = error === null ? errorCodes.NONE : responseCodeOf(error)
  step.respond(token, { groupId, errorCode })
}

/**
 * The periodic cleanup: removes expired offsets, and empty groups that have none left, if their
 * kind lets them expire.
 */
export function expireOffsets(step: Step): void {
  for (const group of step.state.groups.values()) {
    if (group.deletionWriteId !== null || lastChange(step, group.groupId) !== undefined) continue
    const { groupId } = group
    const offsets = step.state.offsets.get(groupId)
    const expired = offsets === undefined ? [] : expiredKeys(group, offsets, step)
    const isAll = offsets === undefined || leavesNothing(offsets, expired)
    const isPending = step.state.pendingOffsets.hasGroup(groupId)
    const mayGo = !isPending && kindOf(group).offsets?.mayExpire(group) === true
    if (isAll && group.state === 'Empty' && mayGo) {
      writeDeletion(step, group, null)
    } else {
      writeRemoval(step, groupId, expired)
    }
  }
}

function leavesNothing(offsets: GroupOffsets, expired: readonly OffsetKey[]): boolean {
  return expired.length === offsets.committedCount && offsets.inFlight.size === 0
}

/** Removes the offsets of deleted topics, except those for a new topic with the same name. */
export function removeTopics(step: Step, topics: readonly DeletedTopic[]): void {
  for (const group of step.state.groups.values()) {
    if (group.deletionWriteId === null) kindOf(group).onTopicsDeleted?.(step, group, topics)
  }
  const names = new Set(topics.map(({ name }) => name))
  const ids = new Set([zeroUuid, ...topics.map(({ id }) => id)])
  const { pendingOffsets } = step.state
  for (const groupId of new Set([...step.state.offsets.keys(), ...pendingOffsets.groupIds()])) {
    const deletionWriteId = step.state.groups.get(groupId)?.deletionWriteId ?? null
    if (deletionWriteId !== null) continue
    const offsets = step.state.offsets.get(groupId)
    const pending = pendingOffsets.keys(groupId).filter(({ topic }) => names.has(topic))
    // A tombstone removes the committed offset and the pending ones together, so a key is skipped
    // if any of them belongs to a new topic of that name.
    const keys = [...(offsets?.keys(names) ?? []), ...pending].filter((key) =>
      [offsets?.get(key.topic, key.partition), ...pendingOffsets.values(groupId, key)].every(
        (value) => ids.has(value?.topicId ?? zeroUuid),
      ),
    )
    writeRemoval(step, groupId, keys)
  }
}

function writeRemoval(step: Step, groupId: string, keys: readonly OffsetKey[]): void {
  if (keys.length === 0) return
  const records = tombstones(groupId, keys)
  step.write(records, { type: 'offsetsRemoved', groupId, keys }, { divisible: true })
}

/** Encodes the tombstones lazily: there may be millions, and each repeats the group id. */
function* tombstones(
  groupId: string,
  keys: readonly OffsetKey[],
  last: readonly KeyValueRecord[] = [],
): Generator<KeyValueRecord> {
  for (const key of keys) yield offsetTombstone(groupId, key)
  yield* last
}

/**
 * Finds expired offsets (KIP-211). Offsets of subscribed topics never expire. Retention starts when
 * a classic group becomes empty, and in all other cases with the commit. A classic group with
 * members keeps all offsets while it is rebalancing, or if its subscriptions are unknown.
 */
function expiredKeys(group: Group, offsets: GroupOffsets, step: Step): OffsetKey[] {
  const countsFrom = kindOf(group).offsets?.retentionStart(group, step.config) ?? null
  if (countsFrom === null) return []
  const nowMs = step.now.wallMs
  const inFlight = offsets.partitionsInFlight()
  const keys: OffsetKey[] = []
  for (const [topic, partitions] of offsets.topics()) {
    if (group.isSubscribedTo(topic)) continue
    for (const [partition, committed] of partitions) {
      const expiresMs =
        committed.expireTimestampMs === -1
          ? countsFrom(committed) + step.config.offsetsRetentionMs
          : committed.expireTimestampMs
      if (nowMs < expiresMs || inFlight.get(topic)?.has(partition) === true) continue
      if (step.state.pendingOffsets.has(group.groupId, { topic, partition })) continue
      keys.push({ topic, partition })
    }
  }
  return keys
}
