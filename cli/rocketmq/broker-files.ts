// Reads the topics.json and subscriptionGroup.json of RocketMQ's brokers, and joins those of
// several brokers to the topics and groups of one cluster. Pure.

import {
  deadLetterPrefix,
  retryPrefix,
  traceTopic,
} from '@samsa/broker/features/rocketmq/messages/names'
import type { ImportGroup, ImportTopic } from '@samsa/proto/rocketmq-import'
import { UsageError } from '../errors.ts'

type Fields = Readonly<Record<string, unknown>>

export interface BrokerFile {
  /** A slave has that of its master. Empty if the file has none. */
  readonly version: string
  readonly rows: ReadonlyMap<string, Fields>
  /** By group, the topics that it must not read. */
  readonly forbidden: Fields
}

export interface Joined<T> {
  readonly wanted: readonly (Omit<T, 'execute'> & { readonly remarks: readonly string[] })[]
  /** The names that RocketMQ uses itself. */
  readonly own: readonly string[]
}

export const tables = { topic: 'topicConfigTable', group: 'subscriptionGroupTable' } as const
const fieldTypes: Readonly<Record<keyof typeof tables, Fields>> = {
  topic: { readQueueNums: 'number', writeQueueNums: 'number', perm: 'number' },
  group: { consumeEnable: 'boolean', consumeMessageOrderly: 'boolean' },
}
const [read, write, inherit] = [4, 2, 1]

const ownTopics = [
  /^(TBW102|SCHEDULE_TOPIC_XXXX|BenchmarkTest|SELF_TEST_TOPIC|OFFSET_MOVED_EVENT)$/,
  /^(CHECKPOINT_TOPIC|TRANS_CHECK_MAX_TIME_TOPIC|RMQ_SYS_.*|rmq_sys_.*)$/,
]
const ownGroups = [
  /^(TOOLS_CONSUMER|FILTERSRV_CONSUMER|SELF_TEST_C_GROUP|SCHEDULE_CONSUMER)$/,
  /^CID_(ONS-HTTP-PROXY|ONSAPI_(PULL|PERMISSION|OWNER)|RMQ_SYS_.*)$/,
]
const isAmong = (patterns: readonly RegExp[], name: string) =>
  patterns.some((one) => one.test(name))

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

export function readBrokerFile(text: string, kind: keyof typeof tables): BrokerFile {
  const json = Object(JSON.parse(text))
  const table: unknown = json[tables[kind]]
  if (!isObject(table)) throw new UsageError(`it has no ${tables[kind]}`)
  const rows = new Map<string, Fields>()
  for (const [name, row] of Object.entries(table)) {
    if (!isObject(row)) throw new UsageError(`the ${kind} ${name} is not an object`)
    for (const [field, type] of Object.entries(fieldTypes[kind])) {
      // Older releases lack some settings of groups.
      if (typeof row[field] === type || (kind === 'group' && row[field] === undefined)) continue
      throw new UsageError(`${field} of the ${kind} ${name} must be a ${String(type)}`)
    }
    rows.set(name, row)
  }
  const { counter, timestamp } = Object(json.dataVersion)
  const version = timestamp === undefined ? '' : `${counter} ${timestamp}`
  return { version, rows, forbidden: Object(json.forbiddenTable) }
}

/** By name, the row of each broker that has it. A slave's copy does not count. */
function rowsByName(files: readonly BrokerFile[]): Map<string, Fields[]> {
  const isFirst = ({ version }: BrokerFile, at: number) =>
    version === '' || files.findIndex((one) => one.version === version) === at
  const all = files.filter(isFirst).flatMap(({ rows }) => [...rows])
  const grouped = [...Map.groupBy(all, ([name]) => name)].sort(([a], [b]) => (a < b ? -1 : 1))
  return new Map(grouped.map(([name, rows]) => [name, rows.map(([, row]) => row)]))
}

export function joinTopics(files: readonly BrokerFile[]): Joined<ImportTopic> {
  const all = rowsByName(files)
  const isOwn = (name: string): boolean => {
    const [{ perm = 0, writeQueueNums = 0 } = {}] = all.get(name) ?? []
    // A broker has topics with its own name and with that of its cluster.
    const isOfBroker = writeQueueNums === 1 || all.has(`${name}_REPLY_TOPIC`)
    if ((Number(perm) & inherit) !== 0 && isOfBroker) return true
    if (name.endsWith('_REPLY_TOPIC')) return isOwn(name.replace(/_REPLY_TOPIC$/, ''))
    return isAmong(ownTopics, name) && name !== traceTopic
  }
  const names = [...all.keys()].filter(
    (name) => !name.startsWith(retryPrefix) && !name.startsWith(deadLetterPrefix),
  )
  const wanted = names.flatMap((name) => (isOwn(name) ? [] : topicOf(name, all.get(name) ?? [])))
  return { wanted, own: names.filter(isOwn) }
}

function topicOf(name: string, rows: readonly Fields[]): Joined<ImportTopic>['wanted'][number] {
  const remarks = new Set<string>()
  const [perms, attributes] = [new Set<number>(), new Map<string, unknown>()]
  let queues = 0
  for (const row of rows) {
    const [readable, writable] = [Number(row.readQueueNums), Number(row.writeQueueNums)]
    queues += Math.max(readable, writable)
    perms.add(Number(row.perm) & ((readable > 0 ? read : 0) | (writable > 0 ? write : 0)))
    if (readable !== writable) remarks.add('it gets the larger of its two numbers of queues')
    if (row.topicSysFlag) remarks.add('its topicSysFlag is not carried over')
    for (const [key, value] of Object.entries(Object(row.attributes))) {
      if (!attributes.has(key)) attributes.set(key, value)
      else if (attributes.get(key) !== value) remarks.add(`it gets the ${key} of the first file`)
    }
  }
  const perm = [...perms].reduce((a, b) => a | b, 0)
  if (perms.size > 1) remarks.add(`its brokers differ in perm, and together allow ${perm}`)
  else if (perm !== (read | write)) remarks.add(`its perm ${perm} limits only RocketMQ's clients`)
  const texts = Array.from(attributes, ([key, value]) => `${key}=${String(value)}`)
  return { name, queues, perm, attributes: texts, remarks: [...remarks] }
}

export function joinGroups(files: readonly BrokerFile[]): Joined<ImportGroup> {
  const all = [...rowsByName(files)]
  const wanted = all.flatMap(([name, rows]) => {
    if (isAmong(ownGroups, name)) return []
    const settings = rows.map((row) => ({ ...row, subscriptionDataSet: undefined }))
    const isPaused = rows.some(({ consumeEnable }) => consumeEnable === false)
    const forbidden = files
      .flatMap((file) => Object.entries(Object(file.forbidden[name])))
      .flatMap(([topic, bits]) => (bits === 0 ? [] : topic))
    const remarks: string[] = []
    if (new Set(settings.map((one) => JSON.stringify(one))).size > 1) {
      remarks.push('its brokers differ, and it gets the settings of the first file')
    }
    if (forbidden.length > 0) {
      const topics = [...new Set(forbidden)].join(', ')
      remarks.push(`it is paused, because its ban on reading ${topics} is not carried over`)
    } else if (isPaused) remarks.push('it is paused, as in RocketMQ')
    const config = { ...settings[0], consumeEnable: !isPaused && forbidden.length === 0 }
    return { name, config, remarks }
  })
  return { wanted, own: all.flatMap(([name]) => (isAmong(ownGroups, name) ? name : [])) }
}
