// What a node with RocketMQ's clients asks of a partition's leader, a group's coordinator, and the
// nodes that other clients are connected to.

import {
  array,
  boolean,
  buffer,
  nullable,
  number,
  object,
  oneOf,
  optional,
  record,
  service,
  string,
  type TypeOf,
  tuple,
  variants,
} from '../../peer/gateway/shapes.ts'
import {
  queueFields,
  takeFields,
  taken,
  waitShapes,
} from '../../protocols/shared/receives/shapes.ts'
import { adminCalls } from './admin/node/calls.ts'
import { searchCalls } from './search/calls.ts'

/** The topic has its name in the cluster. */
const queue = { topic: string, partition: number }
const queues = array(object(queue))
const offsets = array(object({ ...queue, offset: number }))

const groupAction = variants({
  touch: {},
  /** Null: all offsets of the group. */
  fetch: { queues: nullable(queues) },
  commit: { offsets },
  lock: { clientId: string, queues },
  unlock: { clientId: string, queues },
  locks: {},
})

const subscription = object({ topic: string, type: string, expression: string, version: number })
const consumer = object({
  consumeType: string,
  messageModel: string,
  consumeFromWhere: string,
  subscriptions: array(subscription),
})
const client = object({
  clientId: string,
  address: string,
  language: string,
  version: number,
  consumer: optional(consumer),
})

const recipient = variants({
  /** Any of the group that may write to the topic. */
  producer: { group: string, topic: string },
  /** Any gRPC producer of the topic. The bytes are a command for its stream. */
  publisher: { topic: string },
  consumer: { group: string, clientId: string },
  requester: { correlationId: string },
})

export const calls = {
  ...adminCalls,
  ...searchCalls,
  offsets: service('rocketmq-offsets', {
    request: object({ topicId: string, partition: number, timestampMs: optional(number) }),
    response: object({
      startOffset: number,
      endOffset: number,
      sizeBytes: number,
      /** Of the first record at or after the timestamp, or else the end. */
      offset: number,
    }),
  }),
  groups: service('rocketmq-groups', {
    /** `topics` are those that the group's consumers at the calling node subscribe to. */
    request: object({ group: string, topics: array(string), action: groupAction }),
    /** The offsets that were fetched, and the queues that are locked. */
    response: object({ offsets, queues }),
  }),
  /** Makes it a share group, or only checks that it can become one. */
  moves: service('rocketmq-group-moves', {
    request: object({ group: string, isCheck: boolean }),
    response: object({}),
  }),
  uses: service('rocketmq-group-uses', {
    request: object({ group: string }),
    /** Whether gRPC or POP consumers of the group are at the node. */
    response: object({ isUsed: boolean }),
  }),
  members: service('rocketmq-members', {
    /** The consumers of the group have changed. */
    message: object({ group: string }),
    request: object({ group: string, isOfProducers: boolean }),
    response: object({ clients: array(client) }),
  }),
  forwards: service('rocketmq-forwards', {
    request: object({
      to: recipient,
      code: number,
      isOneWay: boolean,
      fields: record(string),
      bytes: tuple(buffer),
    }),
    /** The client's response; a success for a request that has none. */
    response: object({ isFound: boolean, code: number, remark: string, bytes: tuple(buffer) }),
  }),
  takes: service('rocketmq-takes', {
    request: object({
      ...takeFields,
      isLease: boolean,
      takesBatches: optional(boolean),
      /** Where the group starts if it has no place in the topic. */
      startsAtFirst: optional(boolean),
      filter: object({ type: string, expression: string }),
    }),
    response: taken,
  }),
  waits: service('rocketmq-waits', waitShapes),
  lockChanges: service('rocketmq-lock-changes', {
    request: object({
      ...queueFields,
      partition: number,
      /** `hide`: the lock ends after `durationMs`. `unseen`: no client has got the message. */
      change: oneOf('accept', 'reject', 'unseen', 'renew', 'hide'),
      durationMs: number,
      locks: array(object({ offset: number, deliveryCount: number })),
    }),
    response: object({ wasHeld: array(boolean) }),
  }),
}

export type NamedQueue = TypeOf<typeof queues>[number]
export type QueueOffset = TypeOf<typeof offsets>[number]
export type GroupAction = TypeOf<typeof groupAction>
export type GroupCall = TypeOf<typeof calls.groups.request>
export type GroupResult = TypeOf<typeof calls.groups.response>
export type LogOffsets = TypeOf<typeof calls.offsets.response>
export type ConsumerView = TypeOf<typeof consumer>
export type ClientView = TypeOf<typeof client>
export type Recipient = TypeOf<typeof recipient>
export type TakeCall = TypeOf<typeof calls.takes.request>
export type LockChanges = TypeOf<typeof calls.lockChanges.request>
export type Forward = TypeOf<typeof calls.forwards.request>
export type Forwarded = TypeOf<typeof calls.forwards.response>
