// The broker's errors as RocketMQ's. Producers repeat a send after SERVICE_NOT_AVAILABLE,
// SYSTEM_BUSY and SYSTEM_ERROR, but not after MESSAGE_ILLEGAL.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { type ResponseName, RocketMqError } from '@samsa/proto/rocketmq/codes'
import { QueueFullError } from '../../partition/io/full-error.ts'
import { BrokerError, isRetriable } from '../../runtime/errors.ts'

const codes: Partial<Record<KafkaErrorName, ResponseName>> = {
  CLUSTER_AUTHORIZATION_FAILED: 'NO_PERMISSION',
  GROUP_AUTHORIZATION_FAILED: 'NO_PERMISSION',
  GROUP_SUBSCRIBED_TO_TOPIC: 'INVALID_PARAMETER',
  INCONSISTENT_GROUP_PROTOCOL: 'INVALID_PARAMETER',
  INVALID_RECORD: 'MESSAGE_ILLEGAL',
  INVALID_TIMESTAMP: 'MESSAGE_ILLEGAL',
  INVALID_TOPIC_EXCEPTION: 'NO_PERMISSION',
  MESSAGE_TOO_LARGE: 'MESSAGE_ILLEGAL',
  RECORD_LIST_TOO_LARGE: 'MESSAGE_ILLEGAL',
  SHARE_SESSION_LIMIT_REACHED: 'SYSTEM_BUSY',
  THROTTLING_QUOTA_EXCEEDED: 'SYSTEM_BUSY',
  TOPIC_AUTHORIZATION_FAILED: 'NO_PERMISSION',
  UNKNOWN_TOPIC_ID: 'TOPIC_NOT_EXIST',
}

/** Null for a bug. */
export function refusalOf(error: unknown): RocketMqError | null {
  if (error instanceof RocketMqError) return error
  if (!(error instanceof BrokerError)) return null
  if (error instanceof QueueFullError) return new RocketMqError('SYSTEM_BUSY', error.message)
  const other = isRetriable(error) ? 'SERVICE_NOT_AVAILABLE' : 'SYSTEM_ERROR'
  return new RocketMqError(codes[error.kafkaError] ?? other, error.message)
}
