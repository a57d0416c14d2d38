// Delay levels, timed messages and transactional messages, as the headers of held records. Pure.

import { delayHeaders, textHeader } from '@samsa/proto/record/delay'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import { refuse } from '@samsa/proto/rocketmq/codes'
import type { Properties } from '@samsa/proto/rocketmq/message'

export interface Delay {
  readonly header: RecordHeader
  /** Of a timed message. Those with a level cannot be recalled. */
  readonly dueMs?: number
}

/** Set on a timed message, so that it does not wait again when a consumer sends it on. */
export const dueProperty = 'TIMER_OUT_MS'

/** A level beyond the last counts as the last. */
export function levelDelay(level: number, levelsMs: readonly number[]): Delay {
  const delayMs = levelsMs[Math.min(level, levelsMs.length) - 1] ?? 0
  return { header: textHeader(delayHeaders.delayMs, delayMs) }
}

/** Null if the message is due. The order of the properties is RocketMQ's. */
export function delayOf(
  properties: Properties,
  levelsMs: readonly number[],
  nowMs: number,
): Delay | null {
  const numberOf = (name: string) => {
    const text = properties.get(name)
    if (text === undefined) return undefined
    if (/^-?\d{1,15}$/.test(text)) return Number(text)
    return refuse('MESSAGE_ILLEGAL', `the property ${name} is not a whole number`)
  }
  const level = numberOf('DELAY') ?? 0
  if (level > 0) return levelDelay(level, levelsMs)
  if (properties.has(dueProperty)) return null
  const seconds = numberOf('TIMER_DELAY_SEC')
  const delayMs = seconds === undefined ? numberOf('TIMER_DELAY_MS') : 1000 * seconds
  const dueMs = delayMs === undefined ? (numberOf('TIMER_DELIVER_MS') ?? 0) : nowMs + delayMs
  if (dueMs <= nowMs) return null
  if (delayMs === undefined) return { header: textHeader(delayHeaders.deliverAt, dueMs), dueMs }
  return { header: textHeader(delayHeaders.delayMs, delayMs), dueMs }
}

/**
 * The name of a held record. A record replaces a waiting one of the same name, and a message that
 * is sent again keeps its id, so the nonce is needed to keep both.
 */
export function heldName(messageId: string, nonce: number): string {
  return `${messageId}.${nonce}`
}

export interface HeldName {
  readonly messageId: string
  readonly nonce: number
}

export function partsOfHeldName(name: string): HeldName | null {
  const [, messageId, nonce] = /^(.+)\.(\d{1,11})$/s.exec(name) ?? []
  return messageId === undefined ? null : { messageId, nonce: Number(nonce) }
}

export interface Recall {
  readonly topic: string
  readonly partition: number
  readonly dueMs: number
  readonly messageId: string
  readonly nonce: number
}

/** Clients read its first five parts. */
export function recallHandle(recall: Recall, brokerName: string): string {
  const { topic, dueMs, messageId, partition, nonce } = recall
  const parts = ['v1', topic, brokerName, dueMs, messageId, partition, nonce]
  return Buffer.from(parts.join(' ')).toString('base64url')
}

export function recallOf(handle: string): Recall {
  const text = Buffer.from(handle, 'base64url').toString()
  const [, topic, dueMs, messageId, partition, nonce] =
    /^v1 (\S+) \S+ (\d+) (.+) (\d+) (\d+)$/s.exec(text) ?? []
  if (topic === undefined || messageId === undefined) {
    return refuse('ILLEGAL_OPERATION', 'this cluster has not made the recall handle')
  }
  return {
    topic,
    messageId,
    dueMs: Number(dueMs),
    partition: Number(partition),
    nonce: Number(nonce),
  }
}
