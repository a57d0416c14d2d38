// The messages of the thread that keeps the indexes of undelivered records (held/hold-indexes.ts).

import { isMarkedAsUntransferable } from 'node:worker_threads'
import type { IndexAnswer, IndexRequest } from '../held/hold-indexes.ts'

export type FromHeldThread =
  | { readonly type: 'answer'; readonly answer: IndexAnswer<IndexRequest['type']> }
  | { readonly type: 'failed'; readonly message: string }

/** The batches that a request carries; its sender does not use them afterwards. */
export function bytesOf(request: IndexRequest): readonly Uint8Array[] {
  if (request.type === 'take') return request.pieces.map(({ bytes }) => bytes)
  return request.type === 'fold' && request.batches !== null ? [request.batches] : []
}

/** The buffers that can be transferred to the other thread instead of copied: not Node's pool. */
export function movable(views: readonly Uint8Array[]): ArrayBuffer[] {
  const memory = views.map(({ buffer }) => buffer as ArrayBuffer)
  return memory.filter((buffer) => !isMarkedAsUntransferable(buffer))
}
