// What a node that searches, or that has written messages, asks of the replicas of a partition.

import {
  array,
  boolean,
  buffer,
  nullable,
  number,
  object,
  oneOf,
  service,
  string,
  type TypeOf,
  tuple,
} from '../../../peer/gateway/shapes.ts'

const partition = { topicId: string, partition: number }
const place = object({ offset: number, timestampMs: number, isWaiting: boolean })

export const searchCalls = {
  searches: service('rocketmq-searches', {
    /** RocketMQ's clients have written to these topics. */
    message: object({ topicIds: array(string) }),
    request: object({
      ...partition,
      /** `any`: the id, one of the keys, or the record's key. */
      by: oneOf('key', 'id', 'tag', 'any'),
      text: string,
      beginMs: number,
      endMs: number,
      beforeOffset: number,
      countMax: number,
      durationMs: number,
    }),
    /** The last matches, from the highest offset down, and why there may be others. */
    response: object({ places: array(place), problem: nullable(string) }),
  }),
  foundMessages: service('rocketmq-found-messages', {
    /** `isFound`: a search has just found it, so it counts even if its wait has ended since. */
    request: object({ ...partition, offset: number, isFound: boolean }),
    /** A batch with the record; empty if there is none. */
    response: object({ bytes: tuple(buffer) }),
  }),
}

export type SearchCall = TypeOf<typeof searchCalls.searches.request>
export type Searched = TypeOf<typeof searchCalls.searches.response>
export type Place = TypeOf<typeof place>
export type MessageCall = TypeOf<typeof searchCalls.foundMessages.request>
