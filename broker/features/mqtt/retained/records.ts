// The records of __mqtt_retained, a stored format. `m:NAME` has a message, as a batch of one record
// whose last header names its Kafka topic. `p:SOURCE` has the progress in a partition, as JSON.

import { noTimestamp } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { batchRecords, type DecodedRecord } from '@samsa/proto/record/records'
import type { KeyValueRecord } from '../../../coordinator/partition-writer.ts'
import type { Span } from '../feed/naming.ts'
import { toMessage, toRecord } from '../feed/records.ts'
import type { LogMessage, SourceId } from '../feed/types.ts'

export interface Progress {
  /** The offset from which the partition counts for MQTT. */
  readonly origin: number
  /** The retained messages before it are copied. */
  readonly position: number
  /** Without them, the present rules count from the start. */
  readonly spans?: readonly Span[]
}

export type StoredRecord =
  | { readonly kind: 'message'; readonly name: string; readonly value: Buffer | null }
  | { readonly kind: 'progress'; readonly source: SourceId; readonly progress: Progress | null }

export function messageRecord(name: string, value: Buffer | null): KeyValueRecord {
  return { key: Buffer.from(`m:${name}`), value }
}

export function progressRecord(source: SourceId, progress: Progress | null): KeyValueRecord {
  return {
    key: Buffer.from(`p:${source}`),
    value: progress && Buffer.from(JSON.stringify(progress)),
  }
}

/** Throws for a record that this release does not know. */
export function readRecord({ key, value }: KeyValueRecord): StoredRecord {
  const [prefix, name] = [key.toString('utf8', 0, 2), key.toString('utf8', 2)]
  if (prefix === 'm:') return { kind: 'message', name, value }
  if (prefix !== 'p:') throw new Error(`a record has the unknown kind '${prefix}'`)
  return { kind: 'progress', source: name, progress: value && JSON.parse(value.toString()) }
}

/** Begins the name of a header without a value, which no reader takes for a property. */
const keyPrefix = 'key:'

export function encodeRetained(message: LogMessage): Buffer {
  const sinceMs = message.expiresAtMs - 1000 * (message.properties.expirySeconds ?? 0)
  const timestampMs = Number.isSafeInteger(sinceMs) ? sinceMs : noTimestamp
  const record = toRecord(message, message.publisher, timestampMs)
  const noted = message.key === undefined ? [] : [{ key: keyPrefix + message.key, value: null }]
  const headers = [...record.headers, ...noted, { key: 'topic', value: Buffer.from(message.topic) }]
  return encodeBatch([{ ...record, headers }])
}

export function decodeRetained(value: Buffer): LogMessage {
  const record = batchRecords(value).next().value as DecodedRecord
  const topic = String(record.headers.pop()?.value)
  const message = toMessage(record, String(record.key), topic)
  const last = record.headers.at(-1)
  return last?.value === null ? { ...message, key: last.key.slice(keyPrefix.length) } : message
}
