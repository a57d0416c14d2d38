// Converts a key or value for display: a short preview for lists, as text or hex, and a longer part
// for an opened record. Pure.

import type { Decoded, Schemas } from '@samsa/kafka-client/schema-registry/schemas'
import { listedBySchemaBytesMax, previewBytes, schemasAskedMax, shownBytesMax } from '../limits.ts'
import type { BySchema, Part, Preview } from '../model.ts'

/** Control characters, which are rare in text and frequent in binary formats. */
const controls = /(?![\t\n\v\f\r])\p{Cc}/gu

/** The schemas to decode with; `missing` collects the ids of those that are not loaded yet. */
export interface SchemaReader {
  readonly schemas: Schemas
  readonly missing: Set<number>
}

/** Undefined for bytes without a schema, or whose schema is not loaded or does not fit. */
export function jsonBySchema(
  bytes: Buffer | null,
  reader: SchemaReader | null,
  bytesMax: number,
): string | undefined {
  if (bytes === null || reader === null || bytes.length > bytesMax) return undefined
  const read = reader.schemas.read(bytes)
  if (read?.kind === 'unknown' && reader.missing.size < schemasAskedMax) reader.missing.add(read.id)
  return read?.kind === 'record' ? read.json : undefined
}

export function previewOf(
  bytes: Buffer | null,
  reader: SchemaReader | null = null,
): Preview | null {
  if (bytes === null) return null
  const json = jsonBySchema(bytes, reader, listedBySchemaBytesMax)
  if (json !== undefined) {
    return { kind: 'text', text: json.slice(0, previewBytes), bytes: bytes.length }
  }
  const first = bytes.subarray(0, previewBytes)
  const text = textOf(first)
  if (text !== undefined) return { kind: 'text', text, bytes: bytes.length }
  const digits = first.subarray(0, previewBytes / 8).toString('hex')
  return { kind: 'binary', text: digits.replaceAll(/(..)(?=.)/g, '$1 '), bytes: bytes.length }
}

/**
 * Undefined for invalid UTF-8, or if over a tenth are control characters. An incomplete last
 * character is dropped.
 */
function textOf(bytes: Buffer): string | undefined {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, {
      stream: true,
    })
    const odd = text.match(controls)?.length ?? 0
    return odd * 10 > text.length ? undefined : text
  } catch {
    return undefined
  }
}

export function partOf(bytes: Buffer | null, schemas: Schemas | null = null): Part | null {
  if (bytes === null) return null
  return {
    base64: bytes.subarray(0, shownBytesMax).toString('base64'),
    bytes: bytes.length,
    bySchema: bySchemaOf(schemas?.read(bytes)),
  }
}

const typeNames = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' } as const

function bySchemaOf(read: Decoded | undefined): BySchema | null {
  if (read === undefined || read.kind === 'unknown') return null
  const { id } = read
  if (read.kind === 'unreadable') return { id, reason: read.reason }
  const { json, type } = read
  const isCut = json.length > shownBytesMax
  return { id, type: typeNames[type], json: json.slice(0, shownBytesMax), isCut }
}
