// The controller's service between the two threads of a process: the same encoded messages as with
// gRPC, numbered by call. The broker acknowledges the bytes of its metadata stream (`follow`) with
// `taken`; unacknowledged bytes are limited.

import { status } from '@samsa/proto/grpc/status-codes'

export type CalledMethod = 'call' | 'session' | 'follow'

export type ToController =
  | {
      readonly type: 'call'
      readonly id: number
      readonly method: CalledMethod
      /** The request, if the method has one. */
      readonly bytes: Uint8Array
    }
  | { readonly type: 'message'; readonly id: number; readonly bytes: Uint8Array }
  /** The caller has ended its side of the stream. */
  | { readonly type: 'end'; readonly id: number }
  /** The caller has cancelled. */
  | { readonly type: 'cancel'; readonly id: number }
  | { readonly type: 'taken'; readonly id: number; readonly byteCount: number }

export type FromController =
  | { readonly type: 'message'; readonly id: number; readonly bytes: Uint8Array }
  | { readonly type: 'end'; readonly id: number; readonly failure: CallFailure | null }

export interface CallFailure {
  /** A gRPC status. */
  readonly code: number
  readonly details: string
}

export const nothing: Uint8Array = new Uint8Array(0)

/** Copied for the other thread: transferring a view would transfer the whole pool. */
export function ownBytes(bytes: Uint8Array): Uint8Array {
  return Uint8Array.from(bytes)
}

/** A Buffer for the codecs, without a copy. */
export function asBuffer({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength)
}

export class CallError extends Error {
  override readonly name = 'CallError'
  readonly code: number
  readonly details: string

  constructor({ code, details }: CallFailure) {
    super(details)
    this.code = code
    this.details = details
  }
}

export const threadEnded: CallFailure = {
  code: status.UNAVAILABLE,
  details: "the controller's thread has ended",
}
