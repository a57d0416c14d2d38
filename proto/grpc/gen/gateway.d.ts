// Made by `npm run gen` from proto/grpc/gateway.proto: change it there.
import type * as grpc from '@grpc/grpc-js'
import type { Codec, Method } from '../service.ts'

export type Frame = {
  hello: Hello | null
  envelopes: Envelope[]
}
export interface FrameInit {
  readonly hello?: HelloInit | null
  readonly envelopes?: readonly EnvelopeInit[] | null
}
export const Frame: Codec<FrameInit, Frame>

export type Hello = {
  clusterId: string
  fromId: number
  toId: number
}
export interface HelloInit {
  readonly clusterId?: string | null
  readonly fromId?: number | null
  readonly toId?: number | null
}
export const Hello: Codec<HelloInit, Hello>

export type Envelope = {
  service: string
  callId: number
  errorCode: number
  json: string
  attachments: Buffer[]
}
export interface EnvelopeInit {
  readonly service?: string | null
  readonly callId?: number | null
  readonly errorCode?: number | null
  readonly json?: string | null
  readonly attachments?: readonly Uint8Array[] | null
}
export const Envelope: Codec<EnvelopeInit, Envelope>

export const Gateway: {
  readonly carry: Method<FrameInit, Frame, FrameInit, Frame>
}
export type GatewayHandlers = {
  carry: grpc.handleBidiStreamingCall<Frame, FrameInit>
}
