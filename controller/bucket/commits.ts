// Decides what counts in the bucket. An upload counts only for the current leader, and only from
// the sequence that it was based on: so a stale broker can leave orphans, and nothing worse. Pure.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { checkedEpoch } from '../broker-epoch.ts'
import { type Decision, decided, outcomeOf, Refusal } from '../decision.ts'
import type { BrokerId, MetadataImage } from '../image.ts'
import type { NewRecord } from '../records/record.ts'
import type { Outcome } from '../requests.ts'
import {
  type CommitBackup,
  type CommitUploads,
  type DeletedTopic,
  type ExpireTopic,
  emptyUpload,
  type RemoteChange,
  type RemoteLog,
  remoteLogKey,
} from './fields.ts'
import { cleared, isTiered, remoteLogsOf } from './state.ts'

type Change = Omit<RemoteChange, 'isLast'>
export function commitUploads(
  image: MetadataImage,
  { brokerId, brokerEpoch, changes }: CommitUploads,
): Decision<KafkaErrorName[]> {
  checkedEpoch(image, brokerId, brokerEpoch)
  const changed = new Map<string, RemoteLog>()
  const finished = new Map<DeletedTopic, Set<number>>()
  const response = changes.map(({ isLast, ...change }) => {
    const key = remoteLogKey(change)
    return outcomeOf(() => {
      const kept = image.restorableTopics.get(change.topicId)
      if (kept === undefined) checkLeader(image, brokerId, change)
      else checkPending(image, kept, { ...change, brokerId })
      if (kept !== undefined && isLast) {
        finished.set(kept, (finished.get(kept) ?? new Set<number>()).add(change.partition))
        return
      }
      const before = changed.get(key) ?? image.remoteLogs.get(key)
      const after = changedLog(before, change, image.offset + 1)
      if (after !== before) changed.set(key, after)
    }).error
  })
  const records = [...changed.values()].map((log): NewRecord => ({ type: 'remoteLog', ...log }))
  for (const [topic, partitions] of finished) {
    const pending = topic.pending.filter(({ partition }) => !partitions.has(partition))
    const hasLogs = [...changed.values(), ...remoteLogsOf(image, topic)].some(
      ({ topicId }) => topicId === topic.topicId,
    )
    records.push({
      type: 'deletedTopic',
      ...topic,
      pending,
      isRemoved: !hasLogs && pending.length === 0,
    })
  }
  return { records, response }
}

/** The last leader of a deleted topic counts, and the present one of a topic that lives on. */
function checkPending(
  image: MetadataImage,
  kept: DeletedTopic,
  change: Change & { brokerId: BrokerId },
) {
  const waiting = kept.pending.find(({ partition }) => partition === change.partition)
  if (waiting === undefined || kept.expiredAtMs > 0) throw new Refusal('UNKNOWN_TOPIC_ID', null)
  const led =
    kept.cause === '' ? waiting : image.topicsById.get(kept.sourceId)?.partitions[change.partition]
  if (led?.leader !== change.brokerId || led.leaderEpoch !== change.leaderEpoch) {
    throw new Refusal('NOT_LEADER_OR_FOLLOWER', null)
  }
}

function checkLeader(image: MetadataImage, brokerId: BrokerId, change: Change): void {
  const topic = image.topicsById.get(change.topicId)
  const partition = topic?.partitions[change.partition]
  if (topic === undefined || partition === undefined) throw new Refusal('UNKNOWN_TOPIC_ID', null)
  if (partition.leader !== brokerId || partition.leaderEpoch !== change.leaderEpoch) {
    throw new Refusal('NOT_LEADER_OR_FOLLOWER', null)
  }
  if (isTiered(image, topic.name) !== change.isTiered) throw outdated()
}

const outdated = () => new Refusal('FENCED_STATE_EPOCH', 'The metadata has changed meanwhile.')

function changedLog(
  before: RemoteLog | undefined,
  change: Change,
  committedOffset: number,
): RemoteLog {
  const { upload, leaderEpoch: _, ...provided } = change
  if (before?.isTiered !== change.isTiered) {
    if (upload !== null) throw outdated()
    const fresh = {
      ...emptyUpload(0),
      folder: remoteLogKey(change),
      restoredEnd: 0,
      sources: [],
      committedOffset,
    }
    const empty = before === undefined ? fresh : cleared(before, committedOffset)
    return { ...empty, ...provided, endOffset: change.startOffset }
  }
  // DeleteRecords may have overtaken an upload. A backup follows its log, wherever that starts.
  const startOffset = change.isTiered
    ? Math.max(before.startOffset, change.startOffset)
    : change.startOffset
  if (upload === null) {
    return change.isTiered && startOffset > before.startOffset ? { ...before, startOffset } : before
  }
  const { afterSequence, ...next } = upload
  const isRepeated = next.sequence === before.sequence && next.manifest === before.manifest
  if (isRepeated) return before
  if (afterSequence !== before.sequence || next.sequence <= afterSequence) throw outdated()
  return { ...before, ...provided, ...next, startOffset, committedOffset }
}

export function commitBackup(
  image: MetadataImage,
  { afterSequence, ...next }: CommitBackup,
): Decision<Outcome> {
  return decided(() => {
    const { backup } = image
    if (next.sequence === backup.sequence && next.atMs === backup.atMs) return []
    if (afterSequence !== backup.sequence) throw outdated()
    // A copy that lacks only this record needs no successor.
    const offset = next.offset === image.offset ? image.offset + 1 : next.offset
    return [{ type: 'backup', ...backup, ...next, offset }]
  })
}

export function expireTopic(
  image: MetadataImage,
  { topicId, isEmptied }: ExpireTopic,
  nowMs: number,
): Decision<Outcome> {
  return decided(() => {
    const topic = image.restorableTopics.get(topicId)
    if (topic === undefined || isEmptied !== topic.expiredAtMs > 0) return []
    const expiredAtMs = Math.floor(nowMs)
    // The sweeps of their sources wait until a backup of the metadata has this offset.
    const borrowers = remoteLogsOf(image, topic)
      .filter(({ sources }) => sources.length > 0 && !isEmptied)
      .map((log): NewRecord => ({ type: 'remoteLog', ...log, committedOffset: image.offset + 1 }))
    return [...borrowers, { type: 'deletedTopic', ...topic, expiredAtMs, isRemoved: isEmptied }]
  })
}
