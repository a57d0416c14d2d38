// Made by `npm run gen` from proto/grpc/share-leaders.proto: change it there.
import type * as grpc from '@grpc/grpc-js'
import type { Codec, Method } from '../service.ts'

export type Replica = {
  topicId: string
  partition: number
}
export interface ReplicaInit {
  readonly topicId?: string | null
  readonly partition?: number | null
}
export const Replica: Codec<ReplicaInit, Replica>

export type MetadataOffset = {
  offset: number
}
export interface MetadataOffsetInit {
  readonly offset?: number | null
}
export const MetadataOffset: Codec<MetadataOffsetInit, MetadataOffset>

export type GroupId = {
  groupId: string
}
export interface GroupIdInit {
  readonly groupId?: string | null
}
export const GroupId: Codec<GroupIdInit, GroupId>

export type SharePartition = {
  groupId: string
  topicId: string
  partition: number
}
export interface SharePartitionInit {
  readonly groupId?: string | null
  readonly topicId?: string | null
  readonly partition?: number | null
}
export const SharePartition: Codec<SharePartitionInit, SharePartition>

export type Created = {
  errorCode: number
}
export interface CreatedInit {
  readonly errorCode?: number | null
}
export const Created: Codec<CreatedInit, Created>

export type Shares = {
  groupId: string
  topicId: string
  partitions: number[]
}
export interface SharesInit {
  readonly groupId?: string | null
  readonly topicId?: string | null
  readonly partitions?: readonly number[] | null
}
export const Shares: Codec<SharesInit, Shares>

export type Settled = {
}
export interface SettledInit {
}
export const Settled: Codec<SettledInit, Settled>

export type Starts = {
  groupId: string
  topicId: string
  starts: Start[]
}
export interface StartsInit {
  readonly groupId?: string | null
  readonly topicId?: string | null
  readonly starts?: readonly StartInit[] | null
}
export const Starts: Codec<StartsInit, Starts>

export type Start = {
  partition: number
  startOffset: number
}
export interface StartInit {
  readonly partition?: number | null
  readonly startOffset?: number | null
}
export const Start: Codec<StartInit, Start>

export type Counts = {
  counts: PartitionCount[]
}
export interface CountsInit {
  readonly counts?: readonly PartitionCountInit[] | null
}
export const Counts: Codec<CountsInit, Counts>

export type PartitionCount = {
  partition: number
  locked: number
  held: number
  dying: number
  unreadFrom: number
  ready: number
}
export interface PartitionCountInit {
  readonly partition?: number | null
  readonly locked?: number | null
  readonly held?: number | null
  readonly dying?: number | null
  readonly unreadFrom?: number | null
  readonly ready?: number | null
}
export const PartitionCount: Codec<PartitionCountInit, PartitionCount>

export type Lags = {
  lags: number[]
}
export interface LagsInit {
  readonly lags?: readonly number[] | null
}
export const Lags: Codec<LagsInit, Lags>

export type Letters = {
  groupId: string
  topicId: string
  partitions: number[]
  sourceTopic: string
}
export interface LettersInit {
  readonly groupId?: string | null
  readonly topicId?: string | null
  readonly partitions?: readonly number[] | null
  readonly sourceTopic?: string | null
}
export const Letters: Codec<LettersInit, Letters>

export type LetterCount = {
  letters: number
}
export interface LetterCountInit {
  readonly letters?: number | null
}
export const LetterCount: Codec<LetterCountInit, LetterCount>

export const ShareLeaders: {
  readonly settle: Method<SharesInit, Shares, SettledInit, Settled>
}
export type ShareLeadersHandlers = {
  settle: grpc.handleUnaryCall<Shares, SettledInit>
}

export const ShareCounts: {
  readonly count: Method<StartsInit, Starts, CountsInit, Counts>
  readonly countLags: Method<StartsInit, Starts, LagsInit, Lags>
  readonly countLetters: Method<LettersInit, Letters, LetterCountInit, LetterCount>
}
export type ShareCountsHandlers = {
  count: grpc.handleUnaryCall<Starts, CountsInit>
  countLags: grpc.handleUnaryCall<Starts, LagsInit>
  countLetters: grpc.handleUnaryCall<Letters, LetterCountInit>
}

export const ShareGroups: {
  readonly createState: Method<SharePartitionInit, SharePartition, CreatedInit, Created>
  readonly checkGroupId: Method<GroupIdInit, GroupId, CreatedInit, Created>
}
export type ShareGroupsHandlers = {
  createState: grpc.handleUnaryCall<SharePartition, CreatedInit>
  checkGroupId: grpc.handleUnaryCall<GroupId, CreatedInit>
}

export const QueueReplicas: {
  readonly empty: Method<SharePartitionInit, SharePartition, CreatedInit, Created>
  readonly sync: Method<ReplicaInit, Replica, CreatedInit, Created>
  readonly catchUp: Method<MetadataOffsetInit, MetadataOffset, CreatedInit, Created>
}
export type QueueReplicasHandlers = {
  empty: grpc.handleUnaryCall<SharePartition, CreatedInit>
  sync: grpc.handleUnaryCall<Replica, CreatedInit>
  catchUp: grpc.handleUnaryCall<MetadataOffset, CreatedInit>
}
