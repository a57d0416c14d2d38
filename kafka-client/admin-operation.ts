// Sends a named admin operation, which only Samsa has, to any broker.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from './cluster.ts'
import { throwIfError } from './errors.ts'

/** Undefined if the broker lacks the operation. `subject` begins the message of an error. */
export function operate<T>(cluster: Cluster, name: string, request: object, subject: string) {
  const attempt = async (): Promise<T | undefined> => {
    const { response } = await cluster.toAny('describeCluster', {
      includeClusterAuthorizedOperations: false,
      samsaOperation: { name, body: Buffer.from(JSON.stringify(request)) },
    })
    const reply = response.samsaOperation
    if (reply === null || reply.errorCode === errorCodes.UNSUPPORTED_VERSION) return undefined
    throwIfError(reply.errorCode, subject, reply.errorMessage)
    return JSON.parse(String(reply.body))
  }
  return cluster.retrying(attempt, { unknownTopicTimeoutMs: 0 })
}
