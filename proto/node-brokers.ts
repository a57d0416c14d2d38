// The ids of the brokers that one node runs (samsa.brokers). Disks and certificates hold them.

export const brokersPerNodeMax = 32

/** A node with several brokers has an id below this. */
export const brokerIdStep = 1_000

/** The default of samsa.brokers.port.step. */
export const brokerPortStep = 10

/** The first is the node's own id. */
export function brokerIdsOf(nodeId: number, brokerCount: number): number[] {
  return Array.from({ length: brokerCount }, (_, index) => nodeId + brokerIdStep * index)
}

export interface NodeBroker {
  readonly id: number
  /** Absent for a node's first or only broker. The id does not tell: Kafka gives out 1001, too. */
  readonly parentNodeId?: number | undefined
}

/** The brokers of a node fail together, so no two of them hold replicas of one partition. */
export function nodeOf({ id, parentNodeId }: NodeBroker): number {
  return parentNodeId ?? id
}

/** Sorts the brokers of a node together, its first one first. */
export function byNode(a: NodeBroker, b: NodeBroker): number {
  return nodeOf(a) - nodeOf(b) || a.id - b.id
}

export function nodeCount(brokers: Iterable<NodeBroker>): number {
  return new Set(Array.from(brokers, nodeOf)).size
}

export function hasFurtherBrokers(brokers: readonly NodeBroker[]): boolean {
  return brokers.some(({ parentNodeId }) => parentNodeId !== undefined)
}

/** Names two of the brokers that one node runs; null if each is on a node of its own. */
export function sharedNode(
  ids: readonly number[],
  nodeOfId: (id: number) => number,
): string | null {
  const first = new Map<number, number>()
  for (const id of ids) {
    const node = nodeOfId(id)
    if (first.has(node))
      return `brokers ${first.get(node)} and ${id}, which are both on node ${node}`
    first.set(node, id)
  }
  return null
}
