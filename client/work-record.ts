// A record as a worker hands it to the application, with the methods that acknowledge it.

import {
  type AcknowledgementInit,
  AcknowledgeType,
  type SharedRecord,
} from '@samsa/proto/grpc/gen/storage'
import { SamsaError } from './errors.ts'
import { errorLengthMax } from './limits.ts'
import type { ReceivedRecord } from './reader.ts'

/** A record locked for this worker. Each method resolves once the broker has stored its effect. */
export interface WorkRecord extends ReceivedRecord {
  /** 1 for the first delivery. */
  readonly deliveryCount: number
  /** The earlier deliveries that ended without an answer, as by a crash of their worker. */
  readonly interruptions: number
  /** How long the lock lasts from the delivery, or from `renew`. */
  readonly lockDurationMs: number
  /** Marks the record as processed. */
  acknowledge(): Promise<void>
  /** Returns the record for redelivery, to this worker or another. */
  release(): Promise<void>
  /**
   * Like release(), after a delay: at most the longest of the group's share.retry.delays, or else
   * group.share.max.release.backoff.ms (default 60 s).
   */
  releaseAfter(delayMs: number): Promise<void>
  /** The record is not delivered again. Its dead letter gets the text of `error`. */
  reject(error?: string): Promise<void>
  /** Returns the record, at once or after a delay, and this delivery does not count. */
  giveBack(delayMs?: number): Promise<void>
  /** Restarts the record's lock timeout, for work that takes longer. */
  renew(): Promise<void>
}

/** For job workers, whose acknowledgements have reports. */
export interface TakenRecord extends WorkRecord {
  send(what: AcknowledgementInit): Promise<void>
}

export function lockOf({ topicId, partition, deliveryCount, record }: SharedRecord) {
  const offset = record?.offset ?? -1
  return { topicId, partition, firstOffset: offset, lastOffset: offset, deliveryCount }
}

export function workRecord(
  topic: string,
  { partition, deliveryCount, interruptions, record }: SharedRecord,
  lockDurationMs: number,
  send: (what: AcknowledgementInit) => Promise<void>,
): TakenRecord {
  if (record === null) throw new SamsaError('NETWORK_EXCEPTION', 'a delivery without a record')
  const { offset, timestampMs, key, value, headers } = record
  const say = (type: number) => () => send({ type })
  return {
    topic,
    partition,
    offset,
    timestampMs: timestampMs ?? -1,
    key,
    value,
    headers,
    deliveryCount,
    interruptions,
    lockDurationMs,
    send,
    acknowledge: say(AcknowledgeType.ACKNOWLEDGE_ACCEPT),
    release: say(AcknowledgeType.ACKNOWLEDGE_RELEASE),
    releaseAfter: async (ms) => {
      await send({ type: AcknowledgeType.ACKNOWLEDGE_RELEASE, delayMs: wireDelayMs(ms) })
    },
    // `reject` may be passed to `catch`, and then gets an Error.
    reject: (error: unknown = '') => {
      return send({ type: AcknowledgeType.ACKNOWLEDGE_REJECT, error: wireError(String(error)) })
    },
    giveBack: async (ms) => {
      const { ACKNOWLEDGE_DEFER, ACKNOWLEDGE_RETURN } = AcknowledgeType
      // It may be passed to `catch`, and then gets an Error.
      const back = {
        type: ACKNOWLEDGE_RETURN,
        delayMs: typeof ms === 'number' ? wireDelayMs(ms) : 0,
      }
      await Promise.all([send({ type: ACKNOWLEDGE_DEFER }), send(back)])
    },
    renew: say(AcknowledgeType.ACKNOWLEDGE_RENEW),
  }
}

export function wireError(text: string): string {
  return text.slice(0, errorLengthMax).toWellFormed()
}

/** The delay as an int32 of at least 1, because 0 would select the group's own backoff. */
export function wireDelayMs(ms: number): number {
  if (ms >= 0 && ms <= 2 ** 31 - 1) return Math.max(1, Math.ceil(ms))
  throw new SamsaError('INVALID_REQUEST', `${ms} ms is not a possible delay`)
}
