// A record as a line of JSON. UTF-8 bytes are text in `key` and `value`, others base64 in
// `keyBase64` and `valueBase64`; null is null. `samsa produce --format json` reads it back.

import { isUtf8 } from 'node:buffer'
import type { ReadRecord } from './records.ts'

export function writeJsonRecord(record: ReadRecord): string {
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
  return `{${position},"timestamp":${timestampMs},${rest.slice(1)}\n`
}

function writeBytes(name: string, bytes: Buffer | null): Record<string, string | null> {
  if (bytes === null) return { [name]: null }
  if (isUtf8(bytes)) return { [name]: bytes.toString() }
  return { [`${name}Base64`]: bytes.toString('base64') }
}
