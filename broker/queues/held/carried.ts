// The format of carried records: copies of waiting records at the end of their log, which let
// retention delete the originals (carrier.ts). Their batch has the attribute `carried`, and each
// has a last header with all that an index knew of it, so a new index needs nothing earlier. Pure.

import { type CompressionType, compressionIds } from '@samsa/proto/record/compression/codecs'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'

/** What the index knows of a waiting record that its headers do not tell. */
export interface Waiting {
  /** Where it was first written. That stays its identity, and its place in the order. */
  readonly offset: number
  readonly dueMs: number
  /** The questions asked about a half message; null for others, and once it is committed. */
  readonly asked: number | null
  readonly isNamed: boolean
}

/** With what only its first batch told. */
export interface Carried extends Waiting {
  readonly appendedMs: number
  readonly compression: CompressionType
}

const key = 'x-carried'

export function carriedHeader(carried: Carried): RecordHeader {
  const { offset, dueMs, asked, isNamed, appendedMs, compression } = carried
  const fields = [offset, dueMs, asked ?? -1, Number(isNamed), appendedMs, compression]
  return { key, value: Buffer.from(fields.join(' ')) }
}

/** Of a record in a carried batch; null if its last header is not such a one. */
export function carriedIn(headers: readonly RecordHeader[]): Carried | null {
  const last = headers.at(-1)
  const fields = last?.key === key ? String(last.value).split(' ') : []
  const numbers = fields.slice(0, 5).map(Number)
  const [offset = 0, dueMs = 0, asked = 0, named = 0, appendedMs = 0] = numbers
  const compression = fields[5] ?? ''
  if (!numbers.every(Number.isInteger) || !Object.hasOwn(compressionIds, compression)) return null
  return {
    offset,
    dueMs,
    asked: asked < 0 ? null : asked,
    isNamed: named === 1,
    appendedMs,
    compression: compression as CompressionType,
  }
}

export function withoutCarried(headers: readonly RecordHeader[]): RecordHeader[] {
  return headers.filter((header) => header.key !== key)
}
