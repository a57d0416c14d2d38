// The schemas of RabbitMQ's model in the metadata log: rows of ../records/records.ts.

import { message } from '@samsa/proto/wire/message'
import { boolean, bytes, field, int32, int64, string, tagged, uuid } from '@samsa/proto/wire/types'

const versions = { versions: '0', flexible: '0+' } as const

const common = {
  vhost: string,
  /** Empty for a vhost. For a binding, a digest of its other fields. */
  name: string,
  /** What is deleted and declared again has a new one. */
  id: string,
  /** A field table of AMQP, which only brokers read. */
  arguments: bytes,
  isRemoved: field(boolean),
  /** Of the mirror that has brought it, or empty. Nodes that do not know the tag skip it. */
  mirrorId: tagged(20, string),
}

const flags = { isDurable: boolean, isAutoDelete: boolean }

const vhost = message({ name: 'VhostRecord', ...versions }, common)

const exchange = message(
  { name: 'ExchangeRecord', ...versions },
  { ...common, ...flags, exchangeType: string, isInternal: boolean },
)

const queue = message(
  { name: 'QueueRecord', ...versions },
  {
    ...common,
    ...flags,
    /** Empty for a queue in memory: brokers send those to each other, and no log has them. */
    topic: string,
    topicId: uuid,
    groupId: string,
    /** The topic was there before the queue, and outlives it. */
    isAdopted: boolean,
    /** The connection of an exclusive queue, or empty. */
    exclusiveTo: string,
    /** On whose rights its dead letters depend, or empty. Nodes that do not know the tags skip them. */
    declarer: tagged(10, string),
    declarerHost: tagged(11, string),
  },
)

const binding = message(
  { name: 'BindingRecord', ...versions },
  {
    ...common,
    source: string,
    sourceId: string,
    destination: string,
    destinationId: string,
    isToQueue: boolean,
    routingKey: string,
  },
)

const policy = message(
  { name: 'PolicyRecord', ...versions },
  {
    ...common,
    pattern: string,
    applyTo: string,
    priority: int32,
    /** Its message-ttl holds for later records. Nodes that do not know the tag skip it. */
    ttlSinceMs: tagged(0, int64),
  },
)

/** Its name is made of the other three fields. */
const userSetting = message(
  { name: 'UserSettingRecord', ...versions },
  { ...common, user: string, kind: string, key: string },
)

const passwordHash = message(
  { name: 'PasswordHashRecord', ...versions },
  { name: string, algorithm: string, salt: bytes, digest: bytes, isRemoved: field(boolean) },
)

export const topologyRecordTypes = {
  vhost: { id: 1007, schema: vhost },
  exchange: { id: 1008, schema: exchange },
  queue: { id: 1009, schema: queue },
  binding: { id: 1010, schema: binding },
  policy: { id: 1011, schema: policy },
  passwordHash: { id: 1012, schema: passwordHash },
  userSetting: { id: 1013, schema: userSetting },
} as const
