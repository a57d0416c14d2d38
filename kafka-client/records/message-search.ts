// Finds messages by a key or an id in the brokers' index, also those that wait. Only for Samsa.

import {
  type FindMessages,
  type FoundMessages,
  type ReadMessage,
  searchOperations,
} from '@samsa/proto/message-search'
import { decodeRecords } from '@samsa/proto/record/records'
import { operate } from '../admin-operation.ts'
import type { Cluster } from '../cluster.ts'
import { IncompatibleError } from '../errors.ts'
import type { ReadRecord } from './records.ts'

export interface Found extends Omit<FoundMessages, 'messages'> {
  /** Newest first. `isWaiting`: it is delayed or undecided, and no consumer has got it. */
  readonly records: readonly (ReadRecord & { readonly isWaiting: boolean })[]
}

export async function findMessages(cluster: Cluster, request: FindMessages): Promise<Found> {
  const found = await operate<FoundMessages>(
    cluster,
    searchOperations.find,
    request,
    `topic ${request.topic}`,
  )
  if (found === undefined) {
    throw new IncompatibleError('a search by key or id needs Samsa 0.5 on all nodes')
  }
  const records = found.messages.flatMap(({ batch, ...place }) =>
    recordsIn(batch).map((record) => ({ ...record, ...place, topic: request.topic })),
  )
  return { records, isFull: found.isFull, problem: found.problem }
}

/** A message that a fetch does not return, because it waits or has waited at this offset. */
export async function heldMessage(
  cluster: Cluster,
  request: ReadMessage,
): Promise<ReadRecord | undefined> {
  const [record] = recordsIn(
    (await operate<string | null>(
      cluster,
      searchOperations.read,
      request,
      `topic ${request.topic}`,
    )) ?? '',
  )
  return record && { ...request, ...record }
}

const recordsIn = (batch: string) => [...decodeRecords(Buffer.from(batch, 'base64'))]
