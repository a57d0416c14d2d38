// The interface of a kind of group to the coordinator; each kind implements it in its own folder.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { GroupRecordKey } from '@samsa/proto/kafka/group-records'
import type { KeyValueRecord } from '../partition-writer.ts'
import type { Undo } from './apply-record.ts'
import type {
  CommitOffsetsEvent,
  DeletedTopic,
  DescribeGroupEvent,
  RequestEvent,
  ShardEvent,
} from './events.ts'
import type { Group } from './group.ts'
import type { GroupConfig } from './group-config.ts'
import type {
  DeletedGroup,
  JoinGroupRequest,
  ListedGroup,
  OffsetCommitRequest,
  OffsetFetchGroup,
  TxnOffsetCommitRequest,
} from './messages.ts'
import type { CommittedOffset } from './offsets/offset-store.ts'
import type { ShardState } from './shard-state.ts'
import type { Step } from './step.ts'
import type { Token } from './token.ts'

/** A record of a consumer, streams or share group, with its effect on the state. */
export interface GroupChange {
  readonly type: 'change'
  readonly record: { readonly type: string; readonly groupId: string; readonly value: unknown }
  readonly apply: (state: ShardState) => Undo
}

export interface GroupKind<G extends Group, Described = unknown> {
  listed(group: G): ListedGroup
  readonly describe: DescribeRules<Described>
  readonly memory: MemoryRules<G>
  /** Called when the shard has been loaded. */
  onLoaded(step: Step, group: G): void
  /** Called when the group was rolled back after a failed write; must set its timer again. */
  onRestored(step: Step, group: G): void
  /** The group's timer fired. */
  onTimeout(step: Step, group: G): void
  /** The connection of a request that waits in the group closed. */
  onAbandoned?(step: Step, group: G, token: number): void
  onDisconnected?(group: G, event: ShardEvent & { readonly type: 'disconnected' }): void
  /** Lets the kind handle a request in place of the shard's default. Returns whether it did. */
  onRequest?(step: Step, group: G, event: RequestEvent): boolean
  /** Called for DeleteGroups of an empty group. Returns true if it takes over the deletion. */
  onDelete?(step: Step, group: G, token: Token<DeletedGroup>): boolean
  onTopicsDeleted?(step: Step, group: G, topics: readonly DeletedTopic[]): void
  /** Records that remove the group; empty if nothing of it is stored. */
  tombstones(group: G): KeyValueRecord[]
  /** Reads a record of this kind; null for other kinds. Throws DecodeError for a damaged one. */
  readRecord?(key: GroupRecordKey, value: Buffer | null): GroupChange | null

  /** Null for kinds without committed offsets: the APIs for offsets do not find such groups. */
  readonly offsets: OffsetRules<G> | null
}

/** Each kind has its own request to describe groups, which does not find those of other kinds. */
export interface DescribeRules<Described> {
  respond(step: Step, event: DescribeGroupEvent): Described
  /** The response if the group's shard cannot be asked. */
  refuse(groupId: string, error: KafkaErrorName): Described
  /** Whether the request waits while the group is being deleted or converted. */
  readonly waitsForWrite: boolean
}

/** Estimates for the coordinator's budgets of memory. */
export interface MemoryRules<G extends Group> {
  /** The members, with what they have brought into the group. */
  membersBytes(group: G): number
  /** What the group keeps without members, besides its id and offsets. */
  keptBytes?(group: G): number
  /** The protocols of the member whose place a JoinGroup takes; null for a new member. */
  replacedProtocolsBytes?(group: G, request: JoinGroupRequest): number | null
}

export interface OffsetRules<G extends Group> {
  validateCommit(step: Step, group: G, event: CommitOffsetsEvent): KafkaErrorName | null
  /** Called once a commit is validated, before it is written: it counts as a sign of life. */
  onCommit?(step: Step, group: G, request: OffsetCommitRequest): void
  /** For producers that send a member id, generation or instance id (KIP-447). */
  validateTransactional(
    step: Step,
    group: G,
    request: TxnOffsetCommitRequest,
  ): KafkaErrorName | null
  validateFetch(group: G, request: OffsetFetchGroup): KafkaErrorName | null
  validateDelete(group: G): KafkaErrorName | null
  /** The time from which an offset's retention counts; null keeps all offsets. */
  retentionStart(group: G, config: GroupConfig): ((committed: CommittedOffset) => number) | null
  /** Whether a group is removed when it is empty and has no offsets. */
  mayExpire(group: G): boolean
}

export const sinceCommit = ({ commitTimestampMs }: CommittedOffset): number => commitTimestampMs

/** `listed` for the kinds whose protocol has their name. */
export function listedByType({ groupId, type, state }: Group): ListedGroup {
  return { groupId, protocolType: type, groupState: state, groupType: type }
}

/** Describes a consumer, share or streams group by an error. */
export function undescribed(
  groupId: string,
  error: KafkaErrorName,
  errorMessage: string | null = null,
) {
  const none = {
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    topology: null,
  }
  return { errorCode: errorCodes[error], errorMessage, groupId, ...none, members: [] }
}
