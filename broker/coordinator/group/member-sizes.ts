// Rough sizes in memory of what the members of all kinds of groups have.

/** Of a member's objects, and of a string in a list besides its characters. */
export const memberOverheadBytes = 1024
const nameOverheadBytes = 32

export function baseBytes(member: {
  readonly memberId: string
  readonly clientId: string
}): number {
  return memberOverheadBytes + member.memberId.length + member.clientId.length
}

export function namesBytes(names: Iterable<string | null>): number {
  let bytes = 0
  for (const name of names) bytes += nameOverheadBytes + (name?.length ?? 0)
  return bytes
}

export function totalBytes<M>(
  members: ReadonlyMap<string, M>,
  bytesOf: (member: M) => number,
): number {
  let bytes = 0
  for (const member of members.values()) bytes += bytesOf(member)
  return bytes
}

/** By how much a heartbeat makes a member that subscribes to topics grow. */
export function subscriberGrowth<M extends { readonly subscribedTopics: Iterable<string> }>(
  { before, updated }: { readonly before: M | undefined; readonly updated: M },
  bytesBesidesTopics: (member: M) => number,
): number {
  if (before === undefined)
    return bytesBesidesTopics(updated) + namesBytes(updated.subscribedTopics)
  const growth = bytesBesidesTopics(updated) - bytesBesidesTopics(before)
  // Most heartbeats do not change the subscribed topics, so skip counting that long list.
  if (updated.subscribedTopics === before.subscribedTopics) return growth
  return growth + namesBytes(updated.subscribedTopics) - namesBytes(before.subscribedTopics)
}
