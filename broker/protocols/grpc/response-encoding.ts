// Encodes a ReadResponse without copying its records: the batches are read into memory with
// headroom, where the other fields are written. That works because protobuf fields may come in any
// order.

import { ReadResponse, type ReadResponseInit } from '@samsa/proto/grpc/gen/storage'

/** Headroom before the records; they are moved if a list of aborted transactions needs more. */
export const headroomBytes = 128

/** A response without its records. */
export type ReadProgress = Omit<ReadResponseInit, 'records' | 'batches'>

export interface OutgoingResponse {
  readonly progress: ReadProgress
  /**
   * Encoded field 1 or 2 with its tag, as a view with headroom; may be empty. Null once the
   * response is encoded, so that a slow caller does not keep the memory in use.
   */
  content: Buffer | null
}

/** Tag of field 2, `batches`. */
const batchesTag = 0x12
const longestPrefixBytes = 6

/** Encodes batches that are in a buffer; overwrites up to `headroomBytes` before them. */
export function batchesContent(buffer: Buffer, position: number, sizeBytes: number): Buffer {
  let prefixBytes = 2
  for (let rest = sizeBytes >>> 7; rest > 0; rest >>>= 7) prefixBytes++
  let at = position - prefixBytes
  buffer[at++] = batchesTag
  let rest = sizeBytes
  while (rest > 0x7f) {
    buffer[at++] = (rest & 0x7f) | 0x80
    rest >>>= 7
  }
  buffer[at] = rest
  return buffer.subarray(position - prefixBytes, position + sizeBytes)
}

/** Returns the encoded message; may be called once. */
export function encodeReadResponse(response: OutgoingResponse): Buffer {
  const { progress, content } = response
  const head = ReadResponse.encode(progress).finish() as Buffer
  response.content = null
  if (content === null || content.length === 0) return head
  if (head.length > headroomBytes - longestPrefixBytes) return Buffer.concat([head, content])
  const start = content.byteOffset - head.length
  const message = Buffer.from(content.buffer, start, head.length + content.length)
  head.copy(message)
  return message
}
