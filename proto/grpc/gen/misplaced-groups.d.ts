// Made by `npm run gen` from proto/grpc/misplaced-groups.proto: change it there.
import type * as grpc from '@grpc/grpc-js'
import type { Codec, Method } from '../service.ts'

export type Groups = {
  partition: number
  groups: Group[]
}
export interface GroupsInit {
  readonly partition?: number | null
  readonly groups?: readonly GroupInit[] | null
}
export const Groups: Codec<GroupsInit, Groups>

export type Group = {
  groupId: string
  records: StoredRecord[]
  offsets: StoredRecord[]
}
export interface GroupInit {
  readonly groupId?: string | null
  readonly records?: readonly StoredRecordInit[] | null
  readonly offsets?: readonly StoredRecordInit[] | null
}
export const Group: Codec<GroupInit, Group>

export type StoredRecord = {
  key: Buffer
  value: Buffer
  replaced: Buffer
}
export interface StoredRecordInit {
  readonly key?: Uint8Array | null
  readonly value?: Uint8Array | null
  readonly replaced?: Uint8Array | null
}
export const StoredRecord: Codec<StoredRecordInit, StoredRecord>

export type Waiting = {
  groupIds: string[]
}
export interface WaitingInit {
  readonly groupIds?: readonly string[] | null
}
export const Waiting: Codec<WaitingInit, Waiting>

export const MisplacedGroups: {
  readonly take: Method<GroupsInit, Groups, WaitingInit, Waiting>
}
export type MisplacedGroupsHandlers = {
  take: grpc.handleUnaryCall<Groups, WaitingInit>
}
