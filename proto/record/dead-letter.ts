// The headers of dead letters (KIP-1191), and of the records that note which dead letters were
// redriven: sent back to their source topics (kafka-client/redrive.ts). Values are UTF-8 text. Of
// several headers of one name the last counts.

/** `.reason` and `.hops` are Samsa's own. */
export const deadLetterHeaders = {
  topic: '__dlq.errors.topic',
  partition: '__dlq.errors.partition',
  offset: '__dlq.errors.offset',
  group: '__dlq.errors.group',
  deliveryCount: '__dlq.errors.delivery.count',
  message: '__dlq.errors.message',
  /** rejected, delivery_limit or expired. */
  reason: '__dlq.errors.reason',
  /** How many dead letters led to this one, itself included. */
  hops: '__dlq.errors.hops',
} as const

/** Samsa's own: a record without key and value, in the partition of the dead letters. */
export const redrivenHeaders = {
  group: '__dlq.redriven.group',
  /** Offset ranges of the dead letters, such as 4-7,9. */
  offsets: '__dlq.redriven.offsets',
} as const

interface Header {
  readonly key: string
  readonly value: Buffer | null
}

export function headerText(headers: readonly Header[], name: string): string | null {
  return headers.findLast(({ key }) => key === name)?.value?.toString() ?? null
}
