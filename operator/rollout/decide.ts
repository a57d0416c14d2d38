// Decides which pods to replace now, and why others wait. Pure and without state, so that an
// operator that was killed during a rolling update continues it. Keeps every partition at
// min.insync.replicas where it has enough replicas, and a quorum of three or more at a majority.
// Order: create missing pods, replace stuck ones, then brokers, controllers, and the active
// controller last.

import type {
  PartitionFacts,
  QuorumFacts,
  RolloutDecision,
  RolloutFacts,
  RolloutNode,
} from './facts.ts'

/** Most reasons that the status lists. */
const blockersMax = 20

export function decideRollout(facts: RolloutFacts): RolloutDecision {
  const { nodes, heldBack } = facts
  const create = nodes.filter(({ state }) => state === 'missing').map(({ id }) => id)
  const due = nodes.filter((node) => node.restartReason !== null && node.state !== 'missing')
  const staying = due.filter(({ protectionReason = null }) => protectionReason !== null)
  const free = due.filter((node) => !staying.includes(node))
  // Pending pods count as stuck: the new spec may fix whatever they are waiting for.
  const stuck = free.filter(({ state }) => state === 'stuck' || state === 'pending')
  const ordered = inOrder(
    free.filter(({ state }) => state === 'starting' || state === 'ready'),
    facts,
  )
  const [next] = ordered
  const nothing = {
    create,
    next: (next ?? stuck[0] ?? staying[0])?.id ?? null,
    remaining: due.length,
  }
  const reason = next?.restartReason ?? due[0]?.restartReason ?? null
  const waiting = (blockedBy: readonly string[]): RolloutDecision => ({
    ...nothing,
    reason,
    // Pods that do not run can be replaced at once.
    restart: stuck.map(({ id }) => id),
    blockedBy: blockedBy.slice(0, blockersMax),
  })
  if (next === undefined) return waiting(staying.flatMap((node) => node.protectionReason ?? []))
  if (heldBack !== null) return waiting([heldBack])
  const unsettled = nodes.filter((node) => !isSettled(node, next))
  if (create.length > 0 || stuck.length > 0 || unsettled.length > 0) {
    return waiting(unsettled.map(unsettledText))
  }
  if (next.state === 'starting') return startingOnly(next, facts, waiting)
  const chosen = choose(ordered, facts)
  if (chosen.blockedBy.length > 0) return waiting(chosen.blockedBy)
  return { ...nothing, reason, restart: chosen.ids, blockedBy: [] }
}

/** Replaces an outdated pod that is still starting, without waiting until it is ready. */
function startingOnly(
  next: RolloutNode,
  { live }: RolloutFacts,
  waiting: (blockedBy: readonly string[]) => RolloutDecision,
): RolloutDecision {
  const serving = new Set(next.servingIds)
  const blockedBy =
    live === null || serving.size === 0
      ? []
      : [...quorumBlockers(next, live.quorum), ...partitionBlockers(serving, live.partitions)]
  return { ...waiting(blockedBy), restart: blockedBy.length > 0 ? [] : [next.id] }
}

function isSettled(node: RolloutNode, next: RolloutNode): boolean {
  return node.state === 'ready' || node.id === next.id
}

function unsettledText({ pod, state }: RolloutNode): string {
  return state === 'missing' ? `pod ${pod} is being made` : `pod ${pod} is ${stateText[state]}`
}

const stateText = {
  terminating: 'stopping',
  stuck: 'stuck',
  pending: 'not ready yet',
  starting: 'not ready yet',
  ready: 'ready',
  missing: 'missing',
} as const

/**
 * Brokers before controllers, unready pods before ready ones, the active controller last. Overdue
 * pods come first: the others wait for them to be ready, which may require replacing them.
 */
function inOrder(nodes: readonly RolloutNode[], { live }: RolloutFacts): RolloutNode[] {
  const leaderId = live?.quorum.leaderId ?? -1
  const rank = (node: RolloutNode) =>
    (node.isOverdue === true ? 0 : 8) +
    (node.id === leaderId ? 4 : 0) +
    (node.isController ? 2 : 0) +
    (node.state === 'ready' ? 1 : 0)
  return [...nodes].sort((a, b) => rank(a) - rank(b) || a.id - b.id)
}

interface Choice {
  readonly ids: readonly number[]
  readonly blockedBy: readonly string[]
}

function choose(ordered: readonly RolloutNode[], facts: RolloutFacts): Choice {
  const { live, parallelMax } = facts
  const [first, ...others] = ordered
  if (first === undefined) return { ids: [], blockedBy: [] }
  if (live === null) return { ids: [], blockedBy: ['the cluster cannot be asked how it is'] }
  const { partitions, quorum } = live
  // Check the node's current vote and replicas; the spec's roles apply only to the new pod.
  const blockedBy = [
    ...quorumBlockers(first, quorum),
    ...partitionBlockers(new Set(first.brokerIds), partitions),
  ]
  const isAlone = ({ id, isController }: RolloutNode) => isController || quorum.voters.includes(id)
  if (blockedBy.length > 0 || isAlone(first)) return { ids: [first.id], blockedBy }
  const chosen = [first]
  for (const node of others) {
    if (chosen.length >= parallelMax) break
    if (isAlone(node)) continue
    const more = new Set([...chosen, node].flatMap(({ brokerIds }) => brokerIds))
    const share = partitions.some(
      ({ replicas }) => replicas.filter((id) => more.has(id)).length > 1,
    )
    if (!share && partitionBlockers(more, partitions).length === 0) chosen.push(node)
  }
  return { ids: chosen.map(({ id }) => id), blockedBy: [] }
}

/**
 * The other voters that have caught up with the leader must be a majority. In a quorum of one or
 * two they cannot be, so there all the others suffice.
 */
function quorumBlockers({ id, pod }: RolloutNode, { voters, caughtUp }: QuorumFacts): string[] {
  if (!voters.includes(id) || voters.length === 1) return []
  const others = voters.filter((voter) => voter !== id && caughtUp.includes(voter)).length
  const needed = voters.length === 2 ? 1 : Math.floor(voters.length / 2) + 1
  if (others >= needed) return []
  return [
    `controller of pod ${pod}: only ${others} of the other voters are level with the leader, ` +
      `and ${needed} must be`,
  ]
}

function partitionBlockers(
  stopped: ReadonlySet<number>,
  partitions: readonly PartitionFacts[],
): string[] {
  const blockers: string[] = []
  for (const { topic, index, replicas, isr, minInsyncReplicas } of partitions) {
    if (!replicas.some((id) => stopped.has(id))) continue
    // A restart always takes one replica away, so a higher minimum could never be met.
    const needed = Math.min(minInsyncReplicas, replicas.length - 1)
    const left = isr.filter((id) => !stopped.has(id)).length
    if (left >= needed) continue
    blockers.push(
      `${topic}-${index}: ${left} in-sync replicas would be left, min.insync.replicas is ` +
        `${minInsyncReplicas}`,
    )
    if (blockers.length >= blockersMax) break
  }
  return blockers
}
