// Builds the response to a Produce request: the offsets of each batch, or its error and the current
// leader (KIP-467, KIP-951).

import { errorCodes } from '@samsa/proto/kafka/errors'
import { BadRecordsError } from '@samsa/proto/record/record-error'
import type { Append } from '../../../../log/partition-log.ts'
import { BrokerError, errorCodeOf } from '../../../../runtime/errors.ts'
import type { Services } from '../../services.ts'
import type { RequestContext, ResponseOf } from '../handler.ts'
import { type CurrentLeader, LeaderHints } from './leader-hints.ts'

/** Invalid records listed in a Produce response. */
const recordErrorsMax = 10_000
/** First version with fields for the current leader (KIP-951). */
const hintsSince = 10

export interface PartitionResult {
  readonly index: number
  errorCode: number
  baseOffset: number
  logAppendTimeMs: number
  logStartOffset: number
  recordErrors: { batchIndex: number; batchIndexErrorMessage: string }[]
  errorMessage: string | null
  currentLeader: CurrentLeader | undefined
}

export interface TopicResult {
  readonly name: string
  readonly topicId: string
  readonly partitionResponses: PartitionResult[]
}

export function emptyResult(index: number): PartitionResult {
  const errorCode = errorCodes.NONE
  return {
    index,
    errorCode,
    baseOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    recordErrors: [],
    errorMessage: null,
    currentLeader: undefined,
  }
}

export class ProduceResponse {
  readonly topics: TopicResult[] = []
  #recordErrorsLeft = recordErrorsMax

  appended(result: PartitionResult, { baseOffset, logAppendTimeMs, logStartOffset }: Append): void {
    result.baseOffset = baseOffset
    result.logAppendTimeMs = logAppendTimeMs
    result.logStartOffset = logStartOffset
  }

  fail(result: PartitionResult, error: unknown): void {
    result.errorCode = errorCodeOf(error)
    result.errorMessage = error instanceof Error ? error.message : String(error)
    if (!(error instanceof BrokerError && error.cause instanceof BadRecordsError)) return
    const named = error.cause.records.slice(0, this.#recordErrorsLeft)
    this.#recordErrorsLeft -= named.length
    result.recordErrors = named.map(({ index, message }) => ({
      batchIndex: index,
      batchIndexErrorMessage: message,
    }))
  }

  /** Undefined if all succeeded. */
  get firstFailure(): PartitionResult | undefined {
    for (const { partitionResponses } of this.topics) {
      const failed = partitionResponses.find(({ errorCode }) => errorCode !== errorCodes.NONE)
      if (failed !== undefined) return failed
    }
    return undefined
  }

  /** Adds the current leaders for refused partitions. */
  response(
    services: Services,
    { apiVersion, listener }: Pick<RequestContext, 'apiVersion' | 'listener'>,
  ): ResponseOf<'produce'> {
    const { topics: responses } = this
    if (apiVersion < hintsSince || this.firstFailure === undefined) return { responses }
    const hints = new LeaderHints(services, listener)
    for (const { name, topicId, partitionResponses } of responses) {
      const byName = services.metadata().topicsByName.get(name)?.id
      for (const result of partitionResponses) {
        const id = apiVersion >= 13 ? topicId : byName
        result.currentLeader = hints.currentLeader(id, result.index, result.errorCode)
      }
    }
    return { responses, nodeEndpoints: hints.nodeEndpoints() }
  }
}
