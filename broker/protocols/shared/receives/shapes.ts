// What the node with a receive asks of the leaders. Each protocol declares these calls under names
// of its own, and may add fields to a take.

import {
  array,
  boolean,
  buffer,
  number,
  object,
  optional,
  string,
  type TypeOf,
} from '../../../peer/gateway/shapes.ts'

export const queueFields = { groupId: string, topicId: string }

export const takeFields = {
  ...queueFields,
  partitions: array(number),
  recordsMax: number,
  bytesMax: number,
  lockMs: number,
  /** For traces. */
  memberId: string,
}

export const taken = object({
  owner: number,
  /** One for each batch of `bytes`, with a count for each of its records. */
  parts: array(object({ partition: number, deliveryCounts: array(number) })),
  /** False if some partition could not be asked, or was too busy to give what it has. */
  isComplete: boolean,
  /** Messages wait, but the group has as many locks as it may. */
  isAtLimit: optional(boolean),
  bytes: array(buffer),
})

export const waitShapes = {
  request: object({ ...queueFields, partitions: array(number) }),
  response: object({ isReady: boolean }),
}

export type QueueId = { readonly [Name in keyof typeof queueFields]: string }
export type TakeCall = {
  readonly [Name in keyof typeof takeFields]: TypeOf<(typeof takeFields)[Name]>
}
export type Taken = TypeOf<typeof taken>
/** What only some protocols ask for. */
export interface TakeTerms {
  /** The receive is for this partition alone. */
  readonly partition?: number | undefined
  /** See share-partition/key-order.ts. */
  readonly takesBatches?: boolean | undefined
}
export type WaitCall = TypeOf<typeof waitShapes.request>
