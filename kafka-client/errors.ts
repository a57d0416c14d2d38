// The client's errors. Each message is shown to the user as it is: what failed and, where known,
// how to fix it.

import { errorByCode, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { ClientError, withHintKey } from './client-error.ts'

/** The connection was refused, lost or silent. A retry may help. */
export class ConnectionError extends ClientError {
  override readonly name = 'ConnectionError'
}

/**
 * No broker was ever reached. The address is wrong or the cluster is down, so long retries do not
 * help.
 */
export class UnreachableError extends ClientError {
  override readonly name = 'UnreachableError'
}

/** The other side speaks another protocol, or only versions that this client does not support. */
export class IncompatibleError extends ClientError {
  override readonly name = 'IncompatibleError'
}

/** The log-in or the TLS handshake failed, or no valid token could be obtained. */
export class AuthenticationError extends ClientError {
  override readonly name = 'AuthenticationError'
}

/** A broker answered the log-in with an error; unlike a failure of TLS, this concerns the user. */
export class LogInRefusedError extends AuthenticationError {}

export class TimeoutError extends ClientError {
  override readonly name = 'TimeoutError'
}

/** The user stopped the command before it was done. */
export class StoppedError extends ClientError {
  override readonly name = 'StoppedError'

  constructor() {
    super('stopped before it was done')
  }
}

/** Advice that holds in any program. cli/command/hints.ts has what names commands and options. */
const fixes: { readonly [N in KafkaErrorName]?: string } = {
  INVALID_PARTITIONS: 'partitions can only be added: give a larger number than there are',
  NON_EMPTY_GROUP: 'stop its members first',
  MESSAGE_TOO_LARGE: "raise the topic's max.message.bytes",
  NOT_ENOUGH_REPLICAS: "too few brokers are in sync for the topic's min.insync.replicas",
  NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    "too few brokers are in sync for the topic's min.insync.replicas",
  KAFKA_STORAGE_ERROR:
    "look at the broker's log: its disk is full or has failed, or its bucket is down",
  TOPIC_AUTHORIZATION_FAILED: 'the cluster asks for permissions that this client does not have',
  CLUSTER_AUTHORIZATION_FAILED: 'the cluster asks for permissions that this client does not have',
  GROUP_AUTHORIZATION_FAILED: 'the cluster asks for permissions that this client does not have',
  GROUP_SUBSCRIBED_TO_TOPIC: 'stop the members that read the topic first',
  INVALID_TOPIC_EXCEPTION:
    'a topic name is 1 to 249 letters, digits, dots, underscores and hyphens',
  SECURITY_DISABLED: 'set authorizer.class.name in the configuration of the brokers',
  POLICY_VIOLATION: "the cluster's own rules forbid it",
}

/** Kafka's words, which Samsa's brokers use, too. */
const withoutTiering = 'Tiered Storage functionality is disabled'
const tieringFix = 'Samsa needs samsa.bucket on all nodes'

/** An error response of a broker. */
export class KafkaError extends ClientError {
  override readonly name = 'KafkaError'
  readonly kafkaError: KafkaErrorName
  readonly retriable: boolean
  readonly about: string
  /** The message without its advice. */
  readonly reason: string

  /**
   * `about`: the subject of the error, such as 'topic orders'. `detail`: the broker's error
   * message, if any.
   */
  constructor(code: number, about: string, detail?: string | null) {
    const info = errorByCode(code)
    const summary = detail ?? ''
    const text = summary === '' ? info.text : summary
    const reason = `${about}: ${info.name}: ${text.replace(/[.\s]+$/, '')}`
    const needsBucket = summary.includes(withoutTiering)
    const fix = needsBucket ? tieringFix : fixes[info.name]
    super(fix === undefined ? reason : `${reason}; ${fix}`)
    if (needsBucket) withHintKey(this, 'no-bucket')
    this.kafkaError = info.name
    this.retriable = info.retriable
    this.about = about
    this.reason = reason
  }
}

export function throwIfError(code: number, about: string, detail?: string | null): void {
  if (code !== 0) throw new KafkaError(code, about, detail)
}

/** Whether a retry, perhaps at another broker, may help. */
export function isRetriable(error: unknown): boolean {
  if (error instanceof KafkaError) return error.retriable
  return error instanceof ConnectionError || error instanceof TimeoutError
}

export function isUnknownTopic(error: unknown): boolean {
  return (
    error instanceof KafkaError &&
    (error.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION' || error.kafkaError === 'UNKNOWN_TOPIC_ID')
  )
}
