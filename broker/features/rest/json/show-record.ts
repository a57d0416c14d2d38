// A stored record as the members of a JSON object, on one line. Pure. Keys and values have the same
// forms as in a batch that is written, so a record that was read can be written again.

import { isUtf8 } from 'node:buffer'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { jsonIn } from './scan.ts'

export const formats = ['json', 'text', 'base64'] as const
export type Format = (typeof formats)[number]

export interface PartitionRecord extends DecodedRecord {
  readonly partition: number
}

/** What a schema has made of a key or value: JSON, or the reason why it could not. */
export type Decoded = Partial<Record<'key' | 'value', Buffer | string>>

/** A response that is being made. Stored JSON goes into it as bytes, without becoming text. */
export class Output {
  #buffer: Buffer
  #size = 0
  /** Follows the bytes in the buffer. */
  #text = ''

  constructor(expectedBytes = 0) {
    this.#buffer = Buffer.allocUnsafe(expectedBytes)
  }

  addText(text: string): void {
    this.#text += text
  }

  addBytes(bytes: Buffer): void {
    this.#flush(bytes.length)
    this.#buffer.set(bytes, this.#size)
    this.#size += bytes.length
  }

  get bytes(): Buffer {
    this.#flush(0)
    return this.#buffer.subarray(0, this.#size)
  }

  /** Also makes room for so many bytes. */
  #flush(moreBytes: number): void {
    const text = this.#text
    // A unit of a string takes at most three bytes, which saves counting while there is room.
    if (this.#size + 3 * text.length + moreBytes > this.#buffer.length) {
      const neededBytes = this.#size + Buffer.byteLength(text) + moreBytes
      if (neededBytes > this.#buffer.length) this.#grow(neededBytes)
    }
    this.#size += this.#buffer.write(text, this.#size)
    this.#text = ''
  }

  #grow(neededBytes: number): void {
    const grown = Buffer.allocUnsafe(Math.max(neededBytes, 2 * this.#buffer.length))
    grown.set(this.#buffer.subarray(0, this.#size))
    this.#buffer = grown
  }
}

export function showRecord(
  output: Output,
  record: PartitionRecord,
  format: Format,
  decoded?: Decoded,
): void {
  const { partition, offset, timestampMs, headers } = record
  output.addText(`"partition":${partition},"offset":${offset},"timestamp":${timestampMs},`)
  showPart(output, 'key', record.key, format, decoded?.key)
  output.addText(',')
  showPart(output, 'value', record.value, format, decoded?.value)
  output.addText(showHeaders(headers))
}

const fieldNames = {
  key: { json: 'keyJson', text: 'key' },
  value: { json: 'value', text: 'valueText' },
}

export function showPart(
  output: Output,
  part: keyof Decoded,
  bytes: Buffer | null,
  format: Format,
  decoded?: Buffer | string,
): void {
  if (bytes === null) return output.addText(`"${part}":null`)
  if (typeof decoded === 'string') return output.addText(undecoded(part, bytes, decoded))
  const source = decoded ?? (format === 'json' && part === 'value' ? bytes : null)
  const json = source && jsonIn(source)
  // A null of JSON would pass for a tombstone.
  if (json !== null && (decoded !== undefined || json.kind !== 'null')) {
    output.addText(`"${fieldNames[part].json}":`)
    output.addBytes(json.compact())
  } else if (decoded !== undefined) {
    output.addText(undecoded(part, bytes, 'it names a schema, but is not JSON'))
  } else if (format === 'base64' || !isUtf8(bytes)) output.addText(inBase64(part, bytes))
  else output.addText(`"${fieldNames[part].text}":${JSON.stringify(bytes.toString())}`)
}

const inBase64 = (part: string, bytes: Buffer) => `"${part}Base64":"${bytes.toString('base64')}"`

function undecoded(part: string, bytes: Buffer, reason: string): string {
  return `${inBase64(part, bytes)},"${part}Error":${JSON.stringify(reason)}`
}

/** Of several headers with one name the last counts, as with Kafka's lastHeader. */
function showHeaders(headers: readonly RecordHeader[]): string {
  if (headers.length === 0) return ',"headers":{}'
  const [texts, others]: [string[], string[]] = [[], []]
  for (const [key, value] of new Map(headers.map((one) => [one.key, one.value]))) {
    const isText = value === null || isUtf8(value)
    const shown = JSON.stringify(value?.toString(isText ? 'utf8' : 'base64') ?? null)
    const list = isText ? texts : others
    list.push(`${JSON.stringify(key)}:${shown}`)
  }
  return `,"headers":{${texts.join()}}${others.length > 0 ? `,"headersBase64":{${others.join()}}` : ''}`
}
