// Records on their way from a leader to a node. They stay in the form that they have in a batch, so
// that only the consumer's node decodes them. Pure.

import { RecordCursor } from '@samsa/proto/record/record-cursor'
import type { QueueMessage } from './types.ts'

/** A record, which lies in `payload` from `start` to `end`. */
export interface Item {
  readonly offset: number
  readonly timestampMs: number
  readonly deliveryCount: number
  readonly payload: Buffer
  readonly start: number
  readonly end: number
}

export interface RecordBundle {
  /** For each record: its consumer, offset, timestamp and delivery count. */
  readonly labels: readonly number[]
  readonly bytes: readonly Buffer[]
}

export class RecordBundleBuilder {
  readonly #labels: number[] = []
  readonly #parts: { readonly payload: Buffer; readonly start: number; end: number }[] = []

  add(consumer: number, { offset, timestampMs, deliveryCount, payload, start, end }: Item): void {
    this.#labels.push(consumer, offset, timestampMs, deliveryCount)
    const last = this.#parts.at(-1)
    if (last?.payload === payload && last.end === start) last.end = end
    else this.#parts.push({ payload, start, end })
  }

  build(): RecordBundle {
    const bytes = this.#parts.map(({ payload, start, end }) => payload.subarray(start, end))
    return { labels: this.#labels, bytes }
  }
}

export function bundleOf(items: readonly Item[]): RecordBundle {
  const builder = new RecordBundleBuilder()
  for (const item of items) builder.add(0, item)
  return builder.build()
}

export function readBundle(
  { labels, bytes }: RecordBundle,
  partition: number,
  onMessage: (message: QueueMessage, consumer: number, sizeBytes: number) => void,
): void {
  if (labels.length === 0) return
  let at = 0
  for (const part of bytes) {
    for (const cursor = new RecordCursor(part); cursor.next(); at += 4) {
      const message = {
        offset: labels[at + 1] ?? 0,
        timestampMs: labels[at + 2] ?? 0,
        deliveryCount: labels[at + 3] ?? 0,
        partition,
        key: cursor.key(),
        value: cursor.value(),
        headers: cursor.headers(),
      }
      onMessage(message, labels[at] ?? 0, cursor.recordEnd - cursor.recordStart)
    }
  }
}

export function messagesOf(bundle: RecordBundle, partition: number): QueueMessage[] {
  const messages: QueueMessage[] = []
  readBundle(bundle, partition, (message) => messages.push(message))
  return messages
}
