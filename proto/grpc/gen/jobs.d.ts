// Made by `npm run gen` from proto/grpc/jobs.proto: change it there.
import type * as grpc from '@grpc/grpc-js'
import type { Codec, Method } from '../service.ts'

export type DeclareQueueRequest = {
  queue: string
  partitions: number
  ordered: boolean
}
export interface DeclareQueueRequestInit {
  readonly queue?: string | null
  readonly partitions?: number | null
  readonly ordered?: boolean | null
}
export const DeclareQueueRequest: Codec<DeclareQueueRequestInit, DeclareQueueRequest>

export type Queue = {
  groupId: string
  deadLetterTopic: string
  ordered: boolean
  hasPriorities: boolean
  retryDelayMaxMs: number
  deliveryLimit: number
  topicId: string
  flowWaitMaxMs: number
  limits: Limits | null
}
export interface QueueInit {
  readonly groupId?: string | null
  readonly deadLetterTopic?: string | null
  readonly ordered?: boolean | null
  readonly hasPriorities?: boolean | null
  readonly retryDelayMaxMs?: number | null
  readonly deliveryLimit?: number | null
  readonly topicId?: string | null
  readonly flowWaitMaxMs?: number | null
  readonly limits?: LimitsInit | null
}
export const Queue: Codec<QueueInit, Queue>

export type Limits = {
  paused: boolean | null
  concurrency: number | null
  keyConcurrency: number | null
  rateMax: number | null
  rateWindowMs: number | null
}
export interface LimitsInit {
  readonly paused?: boolean | null
  readonly concurrency?: number | null
  readonly keyConcurrency?: number | null
  readonly rateMax?: number | null
  readonly rateWindowMs?: number | null
}
export const Limits: Codec<LimitsInit, Limits>

export type SetLimitsRequest = {
  queue: string
  limits: Limits | null
}
export interface SetLimitsRequestInit {
  readonly queue?: string | null
  readonly limits?: LimitsInit | null
}
export const SetLimitsRequest: Codec<SetLimitsRequestInit, SetLimitsRequest>

export type AddJobsRequest = {
  queue: string
  partition: number
  batch: Buffer
}
export interface AddJobsRequestInit {
  readonly queue?: string | null
  readonly partition?: number | null
  readonly batch?: Uint8Array | null
}
export const AddJobsRequest: Codec<AddJobsRequestInit, AddJobsRequest>

export type AddJobsResponse = {
  added: boolean[]
}
export interface AddJobsResponseInit {
  readonly added?: readonly boolean[] | null
}
export const AddJobsResponse: Codec<AddJobsResponseInit, AddJobsResponse>

export type CancelJobRequest = {
  queue: string
  partition: number
  id: string
}
export interface CancelJobRequestInit {
  readonly queue?: string | null
  readonly partition?: number | null
  readonly id?: string | null
}
export const CancelJobRequest: Codec<CancelJobRequestInit, CancelJobRequest>

export type CancelJobResponse = {
  cancelled: boolean
}
export interface CancelJobResponseInit {
  readonly cancelled?: boolean | null
}
export const CancelJobResponse: Codec<CancelJobResponseInit, CancelJobResponse>

export type CountJobsRequest = {
  queue: string
}
export interface CountJobsRequestInit {
  readonly queue?: string | null
}
export const CountJobsRequest: Codec<CountJobsRequestInit, CountJobsRequest>

export type JobCounts = {
  ready: number
  locked: number
  held: number
  dying: number
  dead: number | null
}
export interface JobCountsInit {
  readonly ready?: number | null
  readonly locked?: number | null
  readonly held?: number | null
  readonly dying?: number | null
  readonly dead?: number | null
}
export const JobCounts: Codec<JobCountsInit, JobCounts>

export type GetJobsRequest = {
  queue: string
  ids: string[]
  withoutValues: boolean
}
export interface GetJobsRequestInit {
  readonly queue?: string | null
  readonly ids?: readonly string[] | null
  readonly withoutValues?: boolean | null
}
export const GetJobsRequest: Codec<GetJobsRequestInit, GetJobsRequest>

export type ListJobsRequest = {
  queue: string
  state: string
  limit: number
  cursor: string
}
export interface ListJobsRequestInit {
  readonly queue?: string | null
  readonly state?: string | null
  readonly limit?: number | null
  readonly cursor?: string | null
}
export const ListJobsRequest: Codec<ListJobsRequestInit, ListJobsRequest>

export type JobPage = {
  jobs: Job[]
  cursor: string | null
}
export interface JobPageInit {
  readonly jobs?: readonly JobInit[] | null
  readonly cursor?: string | null
}
export const JobPage: Codec<JobPageInit, JobPage>

export type Job = {
  id: string
  name: string
  state: string
  orderKey: string | null
  headers: ScheduleHeader[]
  value: Buffer | null
  progress: string | null
  result: string | null
  error: string | null
  attempts: number
  timestamp: number | null
  processedOn: number | null
  finishedOn: number | null
  runAt: number | null
  awaits: string
}
export interface JobInit {
  readonly id?: string | null
  readonly name?: string | null
  readonly state?: string | null
  readonly orderKey?: string | null
  readonly headers?: readonly ScheduleHeaderInit[] | null
  readonly value?: Uint8Array | null
  readonly progress?: string | null
  readonly result?: string | null
  readonly error?: string | null
  readonly attempts?: number | null
  readonly timestamp?: number | null
  readonly processedOn?: number | null
  readonly finishedOn?: number | null
  readonly runAt?: number | null
  readonly awaits?: string | null
}
export const Job: Codec<JobInit, Job>

export type ChangeJobRequest = {
  queue: string
  id: string
  change: string
}
export interface ChangeJobRequestInit {
  readonly queue?: string | null
  readonly id?: string | null
  readonly change?: string | null
}
export const ChangeJobRequest: Codec<ChangeJobRequestInit, ChangeJobRequest>

export type ChangeJobResponse = {
  changed: boolean
}
export interface ChangeJobResponseInit {
  readonly changed?: boolean | null
}
export const ChangeJobResponse: Codec<ChangeJobResponseInit, ChangeJobResponse>

export type ReadJobEventsRequest = {
  queue: string
  cursor: string
  waitMs: number
}
export interface ReadJobEventsRequestInit {
  readonly queue?: string | null
  readonly cursor?: string | null
  readonly waitMs?: number | null
}
export const ReadJobEventsRequest: Codec<ReadJobEventsRequestInit, ReadJobEventsRequest>

export type JobEvents = {
  events: JobEvent[]
  cursor: string
}
export interface JobEventsInit {
  readonly events?: readonly JobEventInit[] | null
  readonly cursor?: string | null
}
export const JobEvents: Codec<JobEventsInit, JobEvents>

export type JobEvent = {
  event: string
  jobId: string
  timestamp: number
  progress: string | null
  result: string | null
  error: string | null
}
export interface JobEventInit {
  readonly event?: string | null
  readonly jobId?: string | null
  readonly timestamp?: number | null
  readonly progress?: string | null
  readonly result?: string | null
  readonly error?: string | null
}
export const JobEvent: Codec<JobEventInit, JobEvent>

export type Schedule = {
  name: string
  cron: string
  timeZone: string
  value: Buffer | null
  key: string | null
  headers: ScheduleHeader[]
  nextRunMs: number
}
export interface ScheduleInit {
  readonly name?: string | null
  readonly cron?: string | null
  readonly timeZone?: string | null
  readonly value?: Uint8Array | null
  readonly key?: string | null
  readonly headers?: readonly ScheduleHeaderInit[] | null
  readonly nextRunMs?: number | null
}
export const Schedule: Codec<ScheduleInit, Schedule>

export type ScheduleHeader = {
  key: string
  value: string
}
export interface ScheduleHeaderInit {
  readonly key?: string | null
  readonly value?: string | null
}
export const ScheduleHeader: Codec<ScheduleHeaderInit, ScheduleHeader>

export type SetScheduleRequest = {
  queue: string
  schedule: Schedule | null
  remove: boolean
}
export interface SetScheduleRequestInit {
  readonly queue?: string | null
  readonly schedule?: ScheduleInit | null
  readonly remove?: boolean | null
}
export const SetScheduleRequest: Codec<SetScheduleRequestInit, SetScheduleRequest>

export type SetScheduleResponse = {
  existed: boolean
}
export interface SetScheduleResponseInit {
  readonly existed?: boolean | null
}
export const SetScheduleResponse: Codec<SetScheduleResponseInit, SetScheduleResponse>

export type ListSchedulesRequest = {
  queue: string
}
export interface ListSchedulesRequestInit {
  readonly queue?: string | null
}
export const ListSchedulesRequest: Codec<ListSchedulesRequestInit, ListSchedulesRequest>

export type ListSchedulesResponse = {
  schedules: Schedule[]
}
export interface ListSchedulesResponseInit {
  readonly schedules?: readonly ScheduleInit[] | null
}
export const ListSchedulesResponse: Codec<ListSchedulesResponseInit, ListSchedulesResponse>

export const Jobs: {
  readonly declareQueue: Method<DeclareQueueRequestInit, DeclareQueueRequest, QueueInit, Queue>
  readonly setLimits: Method<SetLimitsRequestInit, SetLimitsRequest, QueueInit, Queue>
  readonly addJobs: Method<AddJobsRequestInit, AddJobsRequest, AddJobsResponseInit, AddJobsResponse>
  readonly cancelJob: Method<CancelJobRequestInit, CancelJobRequest, CancelJobResponseInit, CancelJobResponse>
  readonly countJobs: Method<CountJobsRequestInit, CountJobsRequest, JobCountsInit, JobCounts>
  readonly getJobs: Method<GetJobsRequestInit, GetJobsRequest, JobPageInit, JobPage>
  readonly listJobs: Method<ListJobsRequestInit, ListJobsRequest, JobPageInit, JobPage>
  readonly changeJob: Method<ChangeJobRequestInit, ChangeJobRequest, ChangeJobResponseInit, ChangeJobResponse>
  readonly readJobEvents: Method<ReadJobEventsRequestInit, ReadJobEventsRequest, JobEventsInit, JobEvents>
  readonly setSchedule: Method<SetScheduleRequestInit, SetScheduleRequest, SetScheduleResponseInit, SetScheduleResponse>
  readonly listSchedules: Method<ListSchedulesRequestInit, ListSchedulesRequest, ListSchedulesResponseInit, ListSchedulesResponse>
}
export type JobsHandlers = {
  declareQueue: grpc.handleUnaryCall<DeclareQueueRequest, QueueInit>
  setLimits: grpc.handleUnaryCall<SetLimitsRequest, QueueInit>
  addJobs: grpc.handleUnaryCall<AddJobsRequest, AddJobsResponseInit>
  cancelJob: grpc.handleUnaryCall<CancelJobRequest, CancelJobResponseInit>
  countJobs: grpc.handleUnaryCall<CountJobsRequest, JobCountsInit>
  getJobs: grpc.handleUnaryCall<GetJobsRequest, JobPageInit>
  listJobs: grpc.handleUnaryCall<ListJobsRequest, JobPageInit>
  changeJob: grpc.handleUnaryCall<ChangeJobRequest, ChangeJobResponseInit>
  readJobEvents: grpc.handleUnaryCall<ReadJobEventsRequest, JobEventsInit>
  setSchedule: grpc.handleUnaryCall<SetScheduleRequest, SetScheduleResponseInit>
  listSchedules: grpc.handleUnaryCall<ListSchedulesRequest, ListSchedulesResponseInit>
}
