// The messages between the leader of a queue's partition and the nodes of its consumers
// (queues/push). A node sends `join`, the leader answers with `ask`, which names a new session, and
// the node attaches by an update with its whole state, or leaves. Other sessions are ignored.

import {
  array,
  boolean,
  both,
  buffer,
  nullable,
  number,
  object,
  oneOf,
  optional,
  service,
  string,
  variants,
} from './shapes.ts'

export const address = { queueId: string, partition: number }

const consumer = object({
  /** Unique among the consumers and requests of an attachment. */
  id: number,
  /** The order of arrival, which the first partition decides for all, and for later leaders. */
  rank: number,
  priority: number,
  isExclusive: boolean,
  /** Others may need its credit, so it gets some only while the leader reports demand. */
  sharesCredit: boolean,
})

const progress = {
  id: number,
  /** Messages that the consumer has received in this session. */
  received: number,
}

export const request = variants({
  /** Adds a consumer without credit, with the request's id. */
  consume: { isExclusive: boolean },
  get: {},
  stats: {},
  touch: {},
  purge: {},
  peek: { count: number },
})

const offsets = array(number)
const session = number

export const toLeader = {
  join: {},
  /** What happened at a node in one iteration of its event loop; applied in this order. */
  update: {
    session,
    /** Only in the first update of a session: the offsets that the node holds. */
    claims: nullable(offsets),
    hadConsumer: boolean,
    /** How much longer consumers that the node has disconnected may take to come back. */
    graceMs: number,
    added: array(consumer),
    /** Consumers and requests. The leader takes back what was on its way to them. */
    cancelled: array(object(progress)),
    settled: object({
      accept: offsets,
      reject: offsets,
      defer: offsets,
      requeue: offsets,
      unseen: offsets,
    }),
    grants: array(object({ ...progress, count: number, sizeBytes: number })),
    requests: array(both(object({ id: number }), request)),
    /** If not 0, the leader answers with `stored`. */
    sequence: number,
  },
  leave: { session },
}

/** See queues/push/record-bundle.ts. */
const bundle = { labels: array(number), bytes: array(buffer) }

export const reply = {
  ...bundle,
  /** The consumer's rank (0 if it is refused), or the number of purged messages. */
  value: number,
  /** The node now holds the records. */
  isLocked: boolean,
  /** See QueueStats. */
  stats: object({
    ready: number,
    unacked: number,
    paused: number,
    readyBytes: number,
    unackedBytes: number,
    refused: number,
    consumers: number,
    published: number,
    delivered: number,
    redelivered: number,
    acked: number,
    deadLettered: number,
  }),
}

export const fromLeader = {
  ask: { session, leaderEpoch: number },
  deliver: { session, isFifo: boolean, ...bundle },
  reply: { session, id: number, ...reply },
  demand: { session, id: number, hasDemand: boolean },
  stored: { session, sequence: number },
  ended: { session },
}

export const push = service('push', {
  message: both(object(address), variants({ ...toLeader, ...fromLeader })),
  request: variants({
    put: {
      queueId: string,
      /** The sender awaits no earlier answer. */
      isFirst: boolean,
      bytes: array(buffer),
    },
    leaderEpoch: address,
  }),
  response: object({
    /** Missing if there is no such queue. */
    results: optional(array(oneOf('stored', 'deleted', 'full', 'crowded', 'failed'))),
    leaderEpoch: optional(number),
  }),
})
