// What a node that serves mqadmin asks of the other nodes.

import {
  array,
  boolean,
  nullable,
  number,
  object,
  optional,
  service,
  string,
  type TypeOf,
} from '../../../../peer/gateway/shapes.ts'

const producer = object({
  group: string,
  clientId: string,
  address: string,
  language: string,
  version: number,
  seenMs: number,
})

const amounts = { messages: number, bytes: number, requests: number }
/** Of a window. Each node has its own length of it, so they send their rates, too. */
const figures = object({ sums: object(amounts), perSecond: object(amounts) })
/** Messages since the node's start: now, and at the last two midnights. */
const byDay = object({ now: number, today: number, yesterday: number })
const runtime = object({
  startedMs: number,
  sent: byDay,
  pulled: byDay,
  sentBytes: number,
  sendMsMax: number,
  /** Of its fullest disk; null if it cannot tell. */
  disk: nullable(object({ totalBytes: number, usableBytes: number })),
})

export const adminCalls = {
  resets: service('rocketmq-resets', {
    /** Comes once before the offsets are committed, and once after. */
    request: object({
      group: string,
      topicId: string,
      offsets: array(object({ partition: number, offset: number })),
      isStored: boolean,
    }),
    response: object({}),
  }),
  groupLists: service('rocketmq-group-lists', {
    /** With a topic: only the groups that have offsets for it, or subscribe to it. */
    request: object({ topic: nullable(string) }),
    response: object({ groups: array(string) }),
  }),
  groupDeletions: service('rocketmq-group-deletions', {
    request: object({ group: string }),
    response: object({ errorCode: number }),
  }),
  shareOffsets: service('rocketmq-share-offsets', {
    /** With offsets, the group is reset to them. */
    request: object({
      group: string,
      offsets: array(object({ topic: string, partition: number, offset: number })),
    }),
    /** Null unless it is a share group. */
    response: object({ topics: nullable(array(string)) }),
  }),
  twins: service('rocketmq-twins', {
    /** `isApart`: the brokers of the route are two nodes, so a repetition at one is no twin. */
    request: object({ digest: string, isApart: optional(boolean) }),
    response: object({ isSecond: boolean }),
  }),
  kafkaMembers: service('rocketmq-kafka-members', {
    request: object({ group: string }),
    response: object({ hasSome: boolean }),
  }),
  producers: service('rocketmq-producers', {
    request: object({}),
    response: object({ producers: array(producer) }),
  }),
  stats: service('rocketmq-stats', {
    request: object({ keys: array(string) }),
    /** For each key its figures in each window; null if the node has counted nothing under it. */
    response: object({ series: array(nullable(array(figures))), isComplete: boolean }),
  }),
  runtime: service('rocketmq-runtime', { request: object({}), response: runtime }),
}

export type ProducerView = TypeOf<typeof producer>
export type Figures = TypeOf<typeof figures>
export type Runtime = TypeOf<typeof runtime>
