// RabbitMQ's rows of the table of calls between brokers (see peer/calls.ts).
// A node loads this file for any call, so it imports only types of the feature.

import { calls as coreCalls } from '../../peer/calls.ts'
import {
  array,
  boolean,
  buffer,
  nullable,
  number,
  object,
  objectOf,
  oneOf,
  opaque,
  optional,
  service,
  string,
  tuple,
  variants,
} from '../../peer/gateway/shapes.ts'
import type { NodeStats } from './admin/node-stats.ts'
import type { ConnectionView } from './session/types.ts'

const connection = objectOf<ConnectionView>({
  name: string,
  protocol: string,
  peer: objectOf({
    listener: string,
    host: string,
    port: number,
    localHost: string,
    localPort: number,
    isEncrypted: boolean,
    certified: string,
  }),
  user: string,
  principal: string,
  mechanism: string,
  vhost: string,
  heartbeatSeconds: number,
  properties: opaque(),
  connectedAtMs: number,
  state: oneOf('running', 'flow', 'blocked'),
  channels: array(
    objectOf({
      number,
      mode: oneOf('plain', 'confirm', 'tx'),
      prefetch: number,
      globalPrefetch: number,
      unacked: number,
      unconfirmed: number,
      consumers: array(
        objectOf({
          queue: string,
          tag: string,
          noAck: boolean,
          exclusive: boolean,
          prefetch: number,
          rank: optional(number),
          priority: optional(number),
        }),
      ),
    }),
  ),
})

const figures = objectOf<NodeStats>({
  pid: number,
  uptimeMs: number,
  processors: number,
  memory: object({
    rss: number,
    heapUsed: number,
    heapTotal: number,
    external: number,
    limit: number,
  }),
  descriptorsMax: number,
  disk: object({ freeBytes: number, reserveBytes: number, isFull: boolean }),
  listeners: array(object({ protocol: string, ip_address: string, port: number })),
  churn: object({
    connection_created: number,
    connection_closed: number,
    channel_created: number,
    channel_closed: number,
    queue_declared: number,
    queue_created: number,
    queue_deleted: number,
  }),
})

const betweenIncarnations = {
  from: string,
  to: string,
  sequence: number,
  /** Of the sender's metadata. */
  offset: number,
  /** Definitions, as records of the metadata. */
  bytes: array(buffer),
}

export const calls = {
  connections: service('admin', {
    /** Selects the connections that meet all its conditions. */
    request: object({
      principal: optional(string),
      vhost: optional(string),
      name: optional(string),
      /** One that they consume. */
      queue: optional(string),
      /** Closes them. */
      closeReason: optional(string),
      timeoutMs: optional(number),
      wantsFigures: optional(boolean),
    }),
    response: object({
      views: array(connection),
      alarm: nullable(string),
      figures: optional(figures),
    }),
  }),
  directReplies: service('replies', {
    message: object({ vhost: string, bytes: tuple(buffer) }),
    request: object({ vhost: string, address: string }),
    response: object({ exists: boolean }),
  }),
  topology: service('topology', {
    request: variants({
      /** See topology/peer.ts. */
      update: {
        ...betweenIncarnations,
        isFirst: boolean,
        isLast: boolean,
        removedKeys: array(string),
      },
      /** Asks the owner of a queue, and is answered when all brokers have its state. */
      change: betweenIncarnations,
    }),
    response: object({
      offset: number,
      /** The claims of the update that have lost against the receiver's own. */
      lost: array(object({ key: string, id: string })),
    }),
  }),
}

const { push, streamLogs, streamUses } = coreCalls
/** The model also starts the core's pushing of queues and streams. */
export const servedCalls = { ...calls, push, streamLogs, streamUses }
