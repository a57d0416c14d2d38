// A record as a line of JSON. UTF-8 bytes are text in `key` and `value`, others base64 in
// `keyBase64` and `valueBase64`; null is null. `samsa produce --format json` reads it back.
// A part that a schema has decoded is repeated as JSON in `keyJson` or `valueJson`.

import { isUtf8 } from 'node:buffer'
import type { ReadRecord } from './records.ts'

/** `json`: what the schemas make of parts whose bytes stay as they are stored. */
export function writeJsonRecord(
  record: ReadRecord,
  json: { readonly key?: string | undefined; readonly value?: string | undefined } = {},
): string {
  // The timestamp may be a bigint, which JSON.stringify does not support.
  const { topic, partition, offset, timestampMs } = record
  const position = `"topic":${JSON.stringify(topic)},"partition":${partition},"offset":${offset}`
  const { deliveryCount } = record
  const rest = JSON.stringify({
    ...(deliveryCount !== undefined && { deliveryCount }),
    headers: record.headers.map(({ key, value }) => ({ key, ...writeBytes('value', value) })),
    ...writeBytes('key', record.key),
    ...writeBytes('value', record.value),
  })
  const decoded = (['key', 'value'] as const).map((part) => {
    const text = record.decodedParts?.includes(part) ? String(record[part]) : json[part]
    return text === undefined ? '' : embeddedJson(part, text)
  })
  return `{${position},"timestamp":${timestampMs},${rest.slice(1, -1)}${decoded.join('')}}\n`
}

/** Inserts the text itself, because parsing and printing it would round 64-bit integers. */
function embeddedJson(part: string, text: string): string {
  try {
    JSON.parse(text)
  } catch {
    // A record of a JSON Schema is its producer's text, which may be anything.
    return ''
  }
  return `,"${part}Json":${text.replaceAll(/[\r\n]/g, ' ')}`
}

function writeBytes(name: string, bytes: Buffer | null): Record<string, string | null> {
  if (bytes === null) return { [name]: null }
  if (isUtf8(bytes)) return { [name]: bytes.toString() }
  return { [`${name}Base64`]: bytes.toString('base64') }
}
