// Made by `npm run gen` from proto/grpc/log-ends.proto: change it there.
import type * as grpc from '@grpc/grpc-js'
import type { Codec, Method } from '../service.ts'

export type Partitions = {
  topicId: string
  partitions: number[]
}
export interface PartitionsInit {
  readonly topicId?: string | null
  readonly partitions?: readonly number[] | null
}
export const Partitions: Codec<PartitionsInit, Partitions>

export type Ends = {
  ends: End[]
}
export interface EndsInit {
  readonly ends?: readonly EndInit[] | null
}
export const Ends: Codec<EndsInit, Ends>

export type End = {
  offset: number
  errorCode: number
}
export interface EndInit {
  readonly offset?: number | null
  readonly errorCode?: number | null
}
export const End: Codec<EndInit, End>

export const LogEnds: {
  readonly find: Method<PartitionsInit, Partitions, EndsInit, Ends>
}
export type LogEndsHandlers = {
  find: grpc.handleUnaryCall<Partitions, EndsInit>
}
