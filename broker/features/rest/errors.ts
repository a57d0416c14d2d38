// The refusals of the HTTP API. Their codes are an HTTP status, or as in Confluent's REST Proxy a
// status with two more digits.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { HttpError } from '../../network/http-api.ts'
import { QueueFullError } from '../../partition/io/full-error.ts'
import { BrokerError, isRetriable } from '../../runtime/errors.ts'
import { RegistryError } from '../schemas/errors.ts'
import { messageCharsMax } from './limits.ts'

export const codes = {
  malformed: 400,
  loggedOut: 401,
  origin: 403,
  denied: 40301,
  noRoute: 404,
  noTopic: 40401,
  noPartition: 40402,
  noSchema: 40403,
  noJob: 40404,
  method: 405,
  conflict: 409,
  lockLost: 40910,
  otherTopic: 40911,
  tooLarge: 413,
  mediaType: 415,
  invalid: 422,
  noKeySchema: 42201,
  noValueSchema: 42202,
  unfit: 42203,
  invalidSchema: 42205,
  keyReused: 42210,
  quota: 429,
  queueFull: 42910,
  failed: 500,
  unavailable: 503,
} as const

export class RestError extends Error {
  override readonly name = 'RestError'
  readonly code: number
  readonly headers: Readonly<Record<string, string>>

  constructor(code: number, message: string, headers: RestError['headers'] = {}) {
    super(message.slice(0, messageCharsMax))
    this.code = code
    this.headers = headers
  }

  get status(): number {
    return this.code < 1000 ? this.code : Math.floor(this.code / 100)
  }

  get json() {
    return { error_code: this.code, message: this.message }
  }
}

export function refuse(reason: keyof typeof codes, message: string): never {
  throw new RestError(codes[reason], message)
}

const ofKafka: Partial<Record<KafkaErrorName, number>> = {
  BROKER_NOT_AVAILABLE: codes.unavailable,
  CLUSTER_AUTHORIZATION_FAILED: codes.denied,
  CORRUPT_MESSAGE: codes.invalid,
  GROUP_AUTHORIZATION_FAILED: codes.denied,
  INCONSISTENT_GROUP_PROTOCOL: codes.conflict,
  INVALID_CONFIG: codes.conflict,
  INVALID_PARTITIONS: codes.conflict,
  INVALID_RECORD: codes.invalid,
  INVALID_REQUEST: codes.malformed,
  INVALID_REPLICATION_FACTOR: codes.conflict,
  INVALID_TIMESTAMP: codes.invalid,
  INVALID_TOPIC_EXCEPTION: codes.conflict,
  MESSAGE_TOO_LARGE: codes.tooLarge,
  POLICY_VIOLATION: codes.conflict,
  RECORD_LIST_TOO_LARGE: codes.tooLarge,
  THROTTLING_QUOTA_EXCEEDED: codes.quota,
  TOPIC_AUTHORIZATION_FAILED: codes.denied,
  UNKNOWN_TOPIC_ID: codes.noTopic,
  UNSUPPORTED_VERSION: codes.conflict,
}

function fromBroker(error: BrokerError): RestError {
  if (error instanceof QueueFullError) return new RestError(codes.queueFull, error.message)
  const code = ofKafka[error.kafkaError] ?? (isRetriable(error) ? codes.unavailable : codes.failed)
  return new RestError(code, error.message)
}

/** Throws what is no refusal. */
export function refusalOf(error: unknown): RestError {
  if (error instanceof RestError) return error
  if (error instanceof HttpError) return new RestError(error.status, error.message)
  if (error instanceof BrokerError) return fromBroker(error)
  if (error instanceof SchemaError) return new RestError(codes.invalidSchema, error.message)
  if (error instanceof RegistryError) return fromRegistry(error.code, error.message)
  throw error
}

export function fromRegistry(code: number, message: string): RestError {
  const { status } = new RestError(code, '')
  const text = `the schema registry says: ${message}`
  if (status >= 500) return new RestError(codes.unavailable, text)
  if (status === 403) return new RestError(codes.denied, text)
  return new RestError(status === 404 ? codes.noSchema : codes.invalidSchema, text)
}

export function topicGone(): RestError {
  return new RestError(codes.noTopic, 'the topic has been deleted')
}
