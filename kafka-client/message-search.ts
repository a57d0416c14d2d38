// Finds messages by a key or an id in the brokers' index, also those that wait. Only for Samsa.

import { errorCodes } from '@samsa/proto/kafka/errors'
import {
  type FindMessages,
  type FoundMessages,
  type ReadMessage,
  searchOperations,
} from '@samsa/proto/message-search'
import { decodeRecords } from '@samsa/proto/record/records'
import type { Cluster } from './cluster.ts'
import { IncompatibleError, throwIfError } from './errors.ts'
import type { ReadRecord } from './records.ts'

export interface Found extends Omit<FoundMessages, 'messages'> {
  /** Newest first. `isWaiting`: it is delayed or undecided, and no consumer has got it. */
  readonly records: readonly (ReadRecord & { readonly isWaiting: boolean })[]
}

export async function findMessages(cluster: Cluster, request: FindMessages): Promise<Found> {
  const found = await operate<FoundMessages>(cluster, searchOperations.find, request)
  if (found === null) {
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
  const [record] = recordsIn((await operate<string>(cluster, searchOperations.read, request)) ?? '')
  return record && { ...request, ...record }
}

const recordsIn = (batch: string) => [...decodeRecords(Buffer.from(batch, 'base64'))]

/** Null if the broker lacks the operation. */
function operate<T>(cluster: Cluster, name: string, request: { readonly topic: string }) {
  const attempt = async (): Promise<T | null> => {
    const { response } = await cluster.toAny('describeCluster', {
      includeClusterAuthorizedOperations: false,
      samsaOperation: { name, body: Buffer.from(JSON.stringify(request)) },
    })
    const reply = response.samsaOperation
    if (reply === null || reply.errorCode === errorCodes.UNSUPPORTED_VERSION) return null
    throwIfError(reply.errorCode, `topic ${request.topic}`, reply.errorMessage)
    return JSON.parse(String(reply.body))
  }
  return cluster.retrying(attempt, { unknownTopicTimeoutMs: 0 })
}
