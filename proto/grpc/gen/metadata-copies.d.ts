// Made by `npm run gen` from proto/grpc/metadata-copies.proto: change it there.
import type * as grpc from '@grpc/grpc-js'
import type { Codec, Method } from '../service.ts'

export type ClaimRequest = {
  name: string
  seenAtMs: number
  recoveredAtMs: number
  insists: boolean
}
export interface ClaimRequestInit {
  readonly name?: string | null
  readonly seenAtMs?: number | null
  readonly recoveredAtMs?: number | null
  readonly insists?: boolean | null
}
export const ClaimRequest: Codec<ClaimRequestInit, ClaimRequest>

export type ClaimAnswer = {
  rivalAtMs: number
}
export interface ClaimAnswerInit {
  readonly rivalAtMs?: number | null
}
export const ClaimAnswer: Codec<ClaimAnswerInit, ClaimAnswer>

export type ReadRequest = {
}
export interface ReadRequestInit {
}
export const ReadRequest: Codec<ReadRequestInit, ReadRequest>

export type CopyPart = {
  header: CopyHeader | null
  records: Buffer[]
}
export interface CopyPartInit {
  readonly header?: CopyHeaderInit | null
  readonly records?: readonly Uint8Array[] | null
}
export const CopyPart: Codec<CopyPartInit, CopyPart>

export type CopyHeader = {
  nodeId: number
  clusterId: string
  recoveredAtMs: number
  offset: number
  epoch: number
  savedAtMs: number
  topicCount: number
  isImported: boolean
  directoryIds: string[]
  voter: string
  voters: string[]
  hasLeader: boolean
  foundedAtMs: number
}
export interface CopyHeaderInit {
  readonly nodeId?: number | null
  readonly clusterId?: string | null
  readonly recoveredAtMs?: number | null
  readonly offset?: number | null
  readonly epoch?: number | null
  readonly savedAtMs?: number | null
  readonly topicCount?: number | null
  readonly isImported?: boolean | null
  readonly directoryIds?: readonly string[] | null
  readonly voter?: string | null
  readonly voters?: readonly string[] | null
  readonly hasLeader?: boolean | null
  readonly foundedAtMs?: number | null
}
export const CopyHeader: Codec<CopyHeaderInit, CopyHeader>

export const MetadataCopies: {
  readonly read: Method<ReadRequestInit, ReadRequest, CopyPartInit, CopyPart>
}
export type MetadataCopiesHandlers = {
  read: grpc.handleServerStreamingCall<ReadRequest, CopyPartInit>
}

export const Recoveries: {
  readonly claim: Method<ClaimRequestInit, ClaimRequest, ClaimAnswerInit, ClaimAnswer>
}
export type RecoveriesHandlers = {
  claim: grpc.handleUnaryCall<ClaimRequest, ClaimAnswerInit>
}
