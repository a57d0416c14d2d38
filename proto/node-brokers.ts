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
