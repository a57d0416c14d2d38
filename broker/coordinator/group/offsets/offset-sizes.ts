// Estimates of the heap used by groups (without their members) and by committed offsets. The
// overheads were measured with 100,000 objects of each kind (Node 24).

/** V8 uses two bytes per character for a string with any character outside Latin-1. */
export function textBytes(text: string): number {
  return 2 * text.length
}

/** Includes the group's offset store, which has a copy of the id. */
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
