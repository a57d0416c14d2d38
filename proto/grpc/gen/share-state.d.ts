// Made by `npm run gen` from proto/grpc/share-state.proto: change it there.
import type * as grpc from '@grpc/grpc-js'
import type { Codec, Method } from '../service.ts'

export type Questions = {
  questions: Question[]
}
export interface QuestionsInit {
  readonly questions?: readonly QuestionInit[] | null
}
export const Questions: Codec<QuestionsInit, Questions>

export type Question = {
  groupId: string
  topicId: string
  partition: number
} & (
  | { ask: undefined; initialize: null; read: null; write: null; delete: null; readSummary: null }
  | { ask: 'initialize'; initialize: Initialize; read: null; write: null; delete: null; readSummary: null }
  | { ask: 'read'; initialize: null; read: Read; write: null; delete: null; readSummary: null }
  | { ask: 'write'; initialize: null; read: null; write: Write; delete: null; readSummary: null }
  | { ask: 'delete'; initialize: null; read: null; write: null; delete: Delete; readSummary: null }
  | { ask: 'readSummary'; initialize: null; read: null; write: null; delete: null; readSummary: ReadSummary }
)
export interface QuestionInit {
  readonly groupId?: string | null
  readonly topicId?: string | null
  readonly partition?: number | null
  readonly initialize?: InitializeInit | null
  readonly read?: ReadInit | null
  readonly write?: WriteInit | null
  readonly delete?: DeleteInit | null
  readonly readSummary?: ReadSummaryInit | null
}
export const Question: Codec<QuestionInit, Question>

export type Initialize = {
  stateEpoch: number
  startOffset: number
  progress: Progress | null
}
export interface InitializeInit {
  readonly stateEpoch?: number | null
  readonly startOffset?: number | null
  readonly progress?: ProgressInit | null
}
export const Initialize: Codec<InitializeInit, Initialize>

export type Progress = {
  batches: Batch[]
  deliveryMark: number
}
export interface ProgressInit {
  readonly batches?: readonly BatchInit[] | null
  readonly deliveryMark?: number | null
}
export const Progress: Codec<ProgressInit, Progress>

export type Read = {
  leaderEpoch: number
}
export interface ReadInit {
  readonly leaderEpoch?: number | null
}
export const Read: Codec<ReadInit, Read>

export type Write = {
  stateEpoch: number
  leaderEpoch: number
  startOffset: number
  deliveryCompleteCount: number
  batches: Batch[]
  deliveryMark: number | null
  recentDeliveries: RecentDeliveries[]
  holders: Holders | null
}
export interface WriteInit {
  readonly stateEpoch?: number | null
  readonly leaderEpoch?: number | null
  readonly startOffset?: number | null
  readonly deliveryCompleteCount?: number | null
  readonly batches?: readonly BatchInit[] | null
  readonly deliveryMark?: number | null
  readonly recentDeliveries?: readonly RecentDeliveriesInit[] | null
  readonly holders?: HoldersInit | null
}
export const Write: Codec<WriteInit, Write>

export type Holders = {
  memberIds: string[]
}
export interface HoldersInit {
  readonly memberIds?: readonly string[] | null
}
export const Holders: Codec<HoldersInit, Holders>

export type RecentDeliveries = {
  count: number
  endMs: number
}
export interface RecentDeliveriesInit {
  readonly count?: number | null
  readonly endMs?: number | null
}
export const RecentDeliveries: Codec<RecentDeliveriesInit, RecentDeliveries>

export type Delete = {
}
export interface DeleteInit {
}
export const Delete: Codec<DeleteInit, Delete>

export type ReadSummary = {
}
export interface ReadSummaryInit {
}
export const ReadSummary: Codec<ReadSummaryInit, ReadSummary>

export type Batch = {
  firstOffset: number
  lastOffset: number
  deliveryState: number
  deliveryCount: number
  reason: number
  dueMs: number
  interruptions: number
}
export interface BatchInit {
  readonly firstOffset?: number | null
  readonly lastOffset?: number | null
  readonly deliveryState?: number | null
  readonly deliveryCount?: number | null
  readonly reason?: number | null
  readonly dueMs?: number | null
  readonly interruptions?: number | null
}
export const Batch: Codec<BatchInit, Batch>

export type Answers = {
  answers: Answer[]
}
export interface AnswersInit {
  readonly answers?: readonly AnswerInit[] | null
}
export const Answers: Codec<AnswersInit, Answers>

export type Answer = {
  errorCode: number
  state: State | null
}
export interface AnswerInit {
  readonly errorCode?: number | null
  readonly state?: StateInit | null
}
export const Answer: Codec<AnswerInit, Answer>

export type State = {
  stateEpoch: number
  leaderEpoch: number
  startOffset: number
  deliveryCompleteCount: number
  batches: Batch[]
  deliveryMark: number | null
  recentDeliveries: RecentDeliveries[]
  holders: Holders | null
}
export interface StateInit {
  readonly stateEpoch?: number | null
  readonly leaderEpoch?: number | null
  readonly startOffset?: number | null
  readonly deliveryCompleteCount?: number | null
  readonly batches?: readonly BatchInit[] | null
  readonly deliveryMark?: number | null
  readonly recentDeliveries?: readonly RecentDeliveriesInit[] | null
  readonly holders?: HoldersInit | null
}
export const State: Codec<StateInit, State>

export const ShareState: {
  readonly ask: Method<QuestionsInit, Questions, AnswersInit, Answers>
}
export type ShareStateHandlers = {
  ask: grpc.handleUnaryCall<Questions, AnswersInit>
}
