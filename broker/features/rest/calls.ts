// What the node with an HTTP request asks of the leader of a partition.

import {
  array,
  boolean,
  buffer,
  nullable,
  number,
  object,
  oneOf,
  optional,
  service,
  string,
  tuple,
  variants,
} from '../../peer/gateway/shapes.ts'
import {
  queueFields,
  takeFields,
  taken,
  waitShapes,
} from '../../protocols/shared/receives/shapes.ts'

export const calls = {
  keyedAppends: service('rest-keyed-appends', {
    request: object({ topicId: string, partition: number, bytes: tuple(buffer) }),
    response: variants({
      stored: { baseOffset: number, isRepeated: boolean },
      /** The log has the key with other content. */
      other: {},
      /** A limit on the queue's length refuses the batch. */
      full: {},
      /** The leader has no memory for another key. */
      crowded: {},
    }),
  }),
  jobs: service('rest-jobs', {
    request: object({ topicId: string, partition: number, bytes: tuple(buffer) }),
    /** An offset is null if the job's id was taken. */
    response: variants({ stored: { offsets: array(nullable(number)) }, full: {} }),
  }),
  takes: service('rest-takes', { request: object(takeFields), response: taken }),
  waits: service('rest-waits', waitShapes),
  outcomes: service('rest-outcomes', {
    request: object({
      ...queueFields,
      partition: number,
      /** `return`: no client has got the message, so its delivery does not count. */
      outcome: oneOf('acknowledge', 'release', 'reject', 'renew', 'return'),
      /** The delay of a release, or the new duration of a lock. */
      durationMs: number,
      /** Of a release or a reject. */
      error: optional(string),
      /** JSON: the result of an acknowledge, or the progress of a renew. */
      reported: optional(string),
      locks: array(object({ offset: number, deliveryCount: number, owner: number })),
    }),
    response: object({ wasHeld: array(boolean) }),
  }),
}
