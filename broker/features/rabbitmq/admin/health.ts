// The routes of health checks. Each also fails on a broker that is not a working member of its
// cluster.

import { nodeOfId, nodesAmong } from '@samsa/controller/replication/partition-context'
import { nodeCount } from '@samsa/proto/node-brokers'
import { described } from '../errors.ts'
import {
  type Call,
  type Handler,
  nodeName,
  Response,
  type Routes,
  withClusterRight,
} from './call.ts'
import { found } from './errors.ts'
import { listenersOf } from './node-stats.ts'

/** With the fields by which tools explain it. */
type Problem = { readonly reason: string } & Record<string, unknown>

const inCluster = check(() => null)
const localAlarms = check(({ services: { nodeId }, messaging: { sessions } }) =>
  alarmProblem(sessions.alarm === null ? [] : [{ nodeId, alarm: sessions.alarm }]),
)

export const healthRoutes: Routes = {
  'GET aliveness-test/:vhost': localAlarms,
  'GET healthchecks/node': localAlarms,
  'GET healthchecks/node/:name': check(async ({ services, messaging }, name) => {
    const broker = [...services.metadata().brokers.values()].find(({ id }) => nodeName(id) === name)
    const { id, fenced } = found(broker, `node '${name}'`)
    if (fenced) return { reason: `broker ${id} is not running` }
    return alarmProblem(
      (await messaging.connections.alarms()).filter(({ nodeId }) => nodeId === id),
    )
  }),
  'GET health/checks/local-alarms': localAlarms,
  'GET health/checks/alarms': check(async ({ messaging }) =>
    alarmProblem(await messaging.connections.alarms()),
  ),
  'GET health/checks/virtual-hosts': inCluster,
  'GET health/checks/is-in-service': inCluster,
  'GET health/checks/ready-to-serve-clients': inCluster,
  'GET health/checks/metadata-store/initialized': inCluster,
  'GET health/checks/node-is-quorum-critical': withClusterRight(
    'DESCRIBE',
    check(quorumCriticalQueues),
  ),
  'GET health/checks/port-listener/:port': check(({ services }, name) => {
    const ports = listenersOf(services.config()).map(({ port }) => port)
    const missing = Number(name)
    return ports.includes(missing) ? null : { reason: 'No active listener', missing, ports }
  }),
  'GET health/checks/protocol-listener/:protocols': check(({ services }, text) => {
    const protocols = listenersOf(services.config()).map(({ protocol }) => protocol)
    const nameOf = (one: string) =>
      one.replace(/^amqp0?-?9-?1$/, 'amqp').replace(/^management$/, 'http')
    const missing = text.split(',').filter((one) => !protocols.includes(nameOf(one)))
    return missing.length === 0 ? null : { reason: 'No active listener', missing, protocols }
  }),
}

function check(
  problemOf: (call: Call, name: string) => Problem | null | Promise<Problem | null>,
): Handler {
  return async (call, name = '') => {
    const { services } = call
    const isOut =
      services.replicas.isCutOff || services.metadata().brokers.get(services.nodeId)?.fenced
    const problem = isOut
      ? { reason: 'the broker has lost the controllers' }
      : await problemOf(call, name)
    return problem === null ? { status: 'ok' } : new Response(503, { status: 'failed', ...problem })
  }
}

function alarmProblem(all: readonly { nodeId: number; alarm: string }[]): Problem | null {
  const reason = all.map(({ nodeId, alarm }) => `broker ${nodeId} is ${alarm}`).join(', ')
  const alarms = all.map(({ nodeId }) => ({ node: nodeName(nodeId), resource: 'disk' }))
  return all.length === 0 ? null : { reason, alarms }
}

/** The queues that could confirm nothing without this node. As in RabbitMQ, a single node has none. */
function quorumCriticalQueues({ services, messaging: { catalog } }: Call): Problem | null {
  const image = services.metadata()
  if (nodeCount(image.brokers.values()) === 1) return null
  // The node stops with all of its brokers.
  const isElsewhere = (id: number) => nodeOfId(image, id) !== nodeOfId(image, services.nodeId)
  const queues = catalog.vhosts().flatMap((vhost) => catalog.queues(vhost))
  const critical = queues.filter(({ topic }) =>
    image.topicsByName.get(topic)?.partitions.some(({ isr, replicas }) => {
      const needed = Math.min(services.topicConfig(topic).minInsyncReplicas, replicas.length)
      const others = isr.filter(isElsewhere)
      return others.length < isr.length && nodesAmong(image, others) < needed
    }),
  )
  if (critical.length === 0) return null
  return {
    reason: 'There are queues that would lack replicas in sync if this node is shut down',
    queues: critical.map((queue) => {
      const { name, vhost, type } = queue
      return { name, virtual_host: vhost, type, readable_name: described(queue) }
    }),
  }
}
