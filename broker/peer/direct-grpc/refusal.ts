// Says why a leader, or a proxy between two nodes, refuses a call. Pure.

import { fieldsOf } from './header-block.ts'

export function refusedWith(status: number): string {
  return `the peer answers with HTTP status ${status}: is a proxy between the nodes?`
}

/** Null unless the bytes begin a response of HTTP/1. */
export function statusOfHttp1(bytes: Buffer): number | null {
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(bytes.toString('latin1', 0, 12))?.[1]
  return status === undefined ? null : Number(status)
}

/** Of the headers or trailers of a response; null if they are no refusal. */
export function refusalIn(block: Buffer): string | null {
  const fields = fieldsOf(block)
  const status = Number(fields.get(':status'))
  if (status > 200) return refusedWith(status)
  const code = Number(fields.get('grpc-status'))
  if (!(code > 0)) return null
  return `refused with gRPC status ${code}: ${percentDecoded(fields.get('grpc-message') ?? '')}`
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    // gRPC's protocol asks to show an invalid message as it is.
    return text
  }
}
