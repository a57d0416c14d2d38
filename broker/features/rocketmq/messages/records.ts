// A message of RocketMQ as a record, and any record as a message. The body is the value, and the
// properties are headers. What is stored here must keep its meaning in all later releases. Pure.

import { isUtf8 } from 'node:buffer'
import { hash } from 'node:crypto'
import { redrivenHeaders } from '@samsa/proto/record/dead-letter'
import { delayHeaders, textHeader } from '@samsa/proto/record/delay'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { hostBytes } from '@samsa/proto/rocketmq/host'
import {
  type Properties,
  type SentMessage,
  type StoredMessage,
  sysFlags,
} from '@samsa/proto/rocketmq/message'
import { locatorOf, type Queue } from './locator.ts'

export interface NewRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: RecordHeader[]
}

/** What a producer sends beside a message. */
export interface Birth {
  readonly bornTimestamp: number
  readonly bornHost: string
  readonly reconsumeTimes: number
}

const ownPrefix = 'rocketmq.'
const own = {
  bornTimestamp: 'rocketmq.born-timestamp',
  bornHost: 'rocketmq.born-host',
  flag: 'rocketmq.flag',
  reconsumeTimes: 'rocketmq.reconsume-times',
} as const
const tagHeader = 'x-tag'
/** Before the name of a property that would mean something to the broker. */
const escapePrefix = 'rocketmq.property.'

const holding: ReadonlySet<string> = new Set(Object.values(delayHeaders))
const ofShareGroups: ReadonlySet<string> = new Set(['x-ttl-ms', 'x-priority'])
/** A client or broker sets them anew for each delivery, so a forwarded message has stale ones. */
const transient: ReadonlySet<string> = new Set([
  'WAIT',
  'CLUSTER',
  'MSG_REGION',
  'TRACE_ON',
  'MIN_OFFSET',
  'MAX_OFFSET',
  'CONSUME_START_TIME',
])

/** Ignores case, as the broker does for its own headers, which all begin with `x-`. */
const isOneOf = (names: ReadonlySet<string>, name: string) =>
  name[1] === '-' && names.has(name.toLowerCase())

export function header(key: string, text: string): RecordHeader {
  return { key, value: Buffer.from(text) }
}

export function recordOf({ flag, properties, body }: SentMessage, birth: Birth): NewRecord {
  const headers: RecordHeader[] = []
  for (const [name, value] of properties) {
    if (!transient.has(name)) headers.push(header(headerNameOf(name), value))
  }
  headers.push(textHeader(own.bornTimestamp, birth.bornTimestamp))
  headers.push(header(own.bornHost, birth.bornHost))
  if (flag !== 0) headers.push(textHeader(own.flag, flag))
  if (birth.reconsumeTimes !== 0) headers.push(textHeader(own.reconsumeTimes, birth.reconsumeTimes))
  const key = properties.get('__SHARDINGKEY') ?? properties.get('KEYS')?.trim().split(' ', 1)[0]
  return { key: key ? Buffer.from(key) : null, value: body, headers }
}

function headerNameOf(name: string): string {
  if (name === 'TAGS') return tagHeader
  const isReserved = name === tagHeader || name.startsWith(ownPrefix)
  return isReserved || isOneOf(holding, name) || isOneOf(ofShareGroups, name)
    ? escapePrefix + name
    : name
}

/** Where a consumer gets records from. */
export interface Source extends Queue {
  /** The name by which the client has asked for the topic. */
  readonly name: string
  readonly storeHost: Buffer
  readonly clusterName: string
}

/** Leaves out headers that are not text. */
export function propertiesOf(
  record: DecodedRecord,
  source: { readonly topic: { readonly id: string } } & Pick<Source, 'partition' | 'clusterName'>,
): Properties {
  // These come first, because properties that do not fit are left out.
  const properties: Properties = new Map<string, string>()
    .set('UNIQ_KEY', '')
    .set('CLUSTER', source.clusterName)
    .set('MSG_REGION', 'DefaultRegion')
    .set('TRACE_ON', 'true')
  let isForeign = true
  for (const { key, value } of record.headers) {
    if (key === own.bornTimestamp) isForeign = false
    const name = propertyNameOf(key)
    if (name === null || !value?.length) continue
    const text = value.toString()
    if (!text.includes('\ufffd') || isUtf8(value)) properties.set(name, text)
  }
  if (properties.get('UNIQ_KEY') === '') {
    properties.set('UNIQ_KEY', derivedId(source.topic.id, source.partition, record.offset))
  }
  const { key } = record
  if (isForeign && key?.length && !properties.has('KEYS') && isUtf8(key)) {
    properties.set('KEYS', key.toString())
  }
  return properties
}

export function propertyNameOf(key: string): string | null {
  if (key === tagHeader) return 'TAGS'
  if (key.startsWith(ownPrefix)) {
    return key.startsWith(escapePrefix) ? key.slice(escapePrefix.length) : null
  }
  return key === '' || transient.has(key) || isOneOf(holding, key) ? null : key
}

/** The same on every node, so that consumers can recognize a message that they get twice. */
export function derivedId(topicId: string, partition: number, offset: number): string {
  return hash('sha1', `${topicId} ${partition} ${offset}`).slice(0, 32).toUpperCase()
}

export function headerText({ headers }: Pick<DecodedRecord, 'headers'>, name: string): string {
  return headers.findLast(({ key }) => key === name)?.value?.toString() ?? ''
}

function headerNumber(record: DecodedRecord, name: string): number | undefined {
  const text = headerText(record, name)
  return /^-?\d{1,15}$/.test(text) ? Number(text) : undefined
}

/** A redrive stores its progress as records among the dead letters, which no consumer gets. */
export function isRedriveNote(record: DecodedRecord): boolean {
  return !record.value?.length && record.headers.some(({ key }) => key === redrivenHeaders.offsets)
}

const noBody = Buffer.alloc(0)

export function messageOf(
  record: DecodedRecord,
  source: Source,
  properties = propertiesOf(record, source),
): StoredMessage {
  const storeTimestamp = Number(record.timestampMs)
  return {
    topic: source.name,
    queueId: source.partition,
    queueOffset: record.offset,
    commitLogOffset: locatorOf(source, record.offset),
    flag: headerNumber(record, own.flag) ?? 0,
    sysFlag: properties.get('TRAN_MSG') === 'true' ? sysFlags.commit : 0,
    bornTimestamp: headerNumber(record, own.bornTimestamp) ?? storeTimestamp,
    bornHost: hostBytes(headerText(record, own.bornHost)),
    storeTimestamp,
    storeHost: source.storeHost,
    reconsumeTimes: headerNumber(record, own.reconsumeTimes) ?? 0,
    properties,
    body: record.value ?? noBody,
  }
}

/** A copy for the retries or dead letters of a group. Keeps the key, and headers that are not text. */
export function copyOf(
  record: DecodedRecord,
  message: StoredMessage,
  added: Properties,
): NewRecord {
  const replaced = new Map(added)
    .set(own.bornTimestamp, String(message.bornTimestamp))
    .set(own.reconsumeTimes, String(message.reconsumeTimes + 1))
  for (const name of ['UNIQ_KEY', 'KEYS']) replaced.set(name, message.properties.get(name) ?? '')
  // They come first for the same reason as in `propertiesOf`.
  const headers = [...replaced].flatMap(([name, text]) => (text === '' ? [] : header(name, text)))
  for (const { key, value } of record.headers) {
    if (replaced.has(key) || isOneOf(holding, key)) continue
    headers.push({ key: isOneOf(ofShareGroups, key) ? escapePrefix + key : key, value })
  }
  return { key: record.key, value: record.value, headers }
}
