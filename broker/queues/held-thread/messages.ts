// The messages of the thread that keeps the indexes of undelivered records (held/hold-indexes.ts).

import { isMarkedAsUntransferable } from 'node:worker_threads'
import type { IndexRequest, IndexResponse } from '../held/hold-indexes.ts'

export type FromHeldThread =
  | { readonly type: 'response'; readonly response: IndexResponse<IndexRequest['type']> }
  | { readonly type: 'failed'; readonly message: string }

/** The batches that a request carries; its sender does not use them afterwards. */
export function bytesOf(request: IndexRequest): readonly Uint8Array[] {
  if (request.type === 'take') return request.pieces.map(({ bytes }) => bytes)
  return request.type === 'fold' && request.batches !== null ? [request.batches] : []
}

/** The buffers that can be transferred to the other thread instead of copied: not Node's pool. */
export function movable(views: readonly Uint8Array[]): ArrayBuffer[] {
  const memory = new Set(views.map(({ buffer }) => buffer as ArrayBuffer))
  return [...memory].filter((buffer) => !isMarkedAsUntransferable(buffer))
}

/** The same request, with batches that can all be transferred. */
export function packed(request: IndexRequest): IndexRequest {
  if (request.type !== 'take' && request.type !== 'fold') return request
  const views = outOfPool(bytesOf(request))
  if (request.type === 'fold') return { ...request, batches: views[0] ?? null }
  const pieces = request.pieces.map(({ bytes, isExcerpt }, at) => {
    return { bytes: views[at] ?? bytes, isExcerpt }
  })
  return { ...request, pieces }
}

/**
 * Copies the views that lie in Node's pool to one buffer of their own. Otherwise a message copies
 * the whole pool, up to 64 KiB, for a record of any size.
 */
export function outOfPool(views: readonly Uint8Array[]): readonly Uint8Array[] {
  const isPooled = ({ buffer }: Uint8Array) => isMarkedAsUntransferable(buffer)
  const sizeBytes = views.reduce((sum, view) => sum + (isPooled(view) ? view.length : 0), 0)
  if (sizeBytes === 0) return views
  const own = Buffer.allocUnsafeSlow(sizeBytes)
  let end = 0
  return views.map((view) => {
    if (!isPooled(view)) return view
    own.set(view, end)
    end += view.length
    return own.subarray(end - view.length, end)
  })
}
