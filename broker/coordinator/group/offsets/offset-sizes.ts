// Estimates of the heap that groups without their members and committed offsets use. The overheads
// were measured with 100,000 objects of each kind (Node 24).

/** A single character outside Latin-1 makes V8 use two bytes for each one of its string. */
export function textBytes(text: string): number {
  return 2 * text.length
}

/** With its store of offsets, which has a copy of the id. */
export function groupBytes(groupId: string): number {
  return 2_560 + 2 * textBytes(groupId)
}

/**
 * A classic group keeps its protocol type when its members have left. Types of a usual length are
 * part of `groupBytes`, so that members can join a group at the limit.
 */
export function protocolTypeBytes(protocolType: string | null): number {
  return Math.max(0, textBytes(protocolType ?? '') - 128)
}

/** For each topic in which a group has offsets. */
export function topicBytes(topic: string): number {
  return 208 + textBytes(topic)
}

export function offsetBytes({ metadata }: { readonly metadata: string }): number {
  return 192 + textBytes(metadata)
}

/** For each group with offsets in a transaction. */
export function pendingGroupBytes(groupId: string): number {
  return 592 + textBytes(groupId)
}
