// What protocols see of streams. Types only.

import type { ConsumerOptions, QueueMessage, QueueSpec } from '../push/types.ts'

export interface StreamSpec extends Omit<QueueSpec, 'settings'> {
  readonly topic: string
}

export type Start = 'first' | 'last' | 'next' | { offset: number } | { timeMs: number }

export interface StreamRequest {
  readonly start: Start
  readonly wants: (record: QueueMessage) => boolean
}

export type StreamConsumerOptions = Pick<ConsumerOptions, 'prefetch' | 'deliver' | 'onCancelled'> &
  StreamRequest
