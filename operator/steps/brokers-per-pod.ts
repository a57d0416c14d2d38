// Checks that the pods can run as many brokers as `brokersPerPod` says. Pure. The memory is checked
// in memory-limit.ts.

import { brokerIdStep, brokerPortStep } from '@samsa/proto/node-brokers'
import { isPerBroker } from '../desired/addresses.ts'
import { firstPorts } from '../desired/listener-ports.ts'
import { listenersOf } from '../desired/names.ts'
import { brokersPerPod, desiredBrokers, furtherPorts } from '../desired/node-brokers.ts'
import type { Pass } from './step.ts'

/** The limit of the lists in the status. */
const brokersMax = 500
const portMax = 65_535

/** Null if they can. */
export function brokersProblem(pass: Pass): string | null {
  const { nodes, surplus } = pass
  const counts = nodes.flatMap(({ pool, brokerCount }) => [brokersPerPod(pool), brokerCount])
  const count = Math.max(1, ...counts)
  if (count === 1) return null
  const high = [...nodes, ...surplus].find(({ id }) => id >= brokerIdStep)
  if (high !== undefined) {
    return `brokersPerPod needs node ids below ${brokerIdStep}: remove it, or node ${high.id}`
  }
  if (desiredBrokers(nodes).length > brokersMax) {
    return `a cluster has ${brokersMax} brokers at most: lower brokersPerPod or replicas`
  }
  return portProblem(pass, count) ?? addressProblem(pass)
}

function portProblem({ cluster }: Pass, count: number): string | null {
  const first = firstPorts(cluster)
  const owners = new Map(first.map(({ port, owner }) => [port, owner]))
  for (const { port, owner } of first.filter(({ isShared }) => !isShared)) {
    for (const further of furtherPorts(port, count)) {
      const other = owners.get(further)
      if (other === undefined && further <= portMax) continue
      return (
        `each further broker of a pod adds ${brokerPortStep} to port ${port} of ${owner}, and ` +
        `${further} is ${other === undefined ? 'too high' : `that of ${other}`}: change the ` +
        'port of the listener, or lower brokersPerPod'
      )
    }
  }
  return null
}

/** Where each broker has a Service, its address cannot be derived from that of the first. */
function addressProblem({ cluster, nodes }: Pass): string | null {
  for (const { name, brokers = [] } of listenersOf(cluster).filter(isPerBroker)) {
    const entryOf = (id: number) => brokers.find(({ nodeId }) => nodeId === id)
    for (const node of nodes) {
      for (const field of ['advertisedHost', 'advertisedPort'] as const) {
        const id = desiredBrokers([node]).find((one) => entryOf(one)?.[field] === undefined)
        if (id === undefined || entryOf(node.id)?.[field] === undefined) continue
        return `add nodeId ${id} to brokers of listener ${name}, with ${field} as for ${node.id}`
      }
    }
  }
  return null
}
