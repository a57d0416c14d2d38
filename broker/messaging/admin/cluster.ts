// The routes about the whole cluster: overview, nodes, feature flags and health checks.

import { rabbitMqVersion as version } from '../version.ts'
import { Answer, type Call, type Handler, needing, nodeName, type Routes } from './call.ts'
import { findConnections } from './connections.ts'
import { apiErrorOf, found } from './errors.ts'
import { visibleExchanges } from './exchanges.ts'
import { sumOf, visibleQueues } from './queues.ts'

export const product = {
  product_name: 'Samsa',
  product_version: version,
  rabbitmq_version: version,
  management_version: version,
}

/** NServiceBus takes `stream_queue` as the sign that dead letters are written at least once. */
const featureFlags = {
  implicit_default_bindings: 'Every queue is bound to the default exchange',
  quorum_queue: 'Queues of the type quorum',
  stream_queue: 'Dead letters are written at least once; streams are not supported',
}

export const clusterRoutes: Routes = {
  'GET overview': overview,
  'GET cluster-name': ({ services }) => ({ name: services.metadata().clusterId }),
  'GET feature-flags': () =>
    Object.entries(featureFlags).map(([name, desc]) => {
      return {
        name,
        desc,
        doc_url: '',
        provided_by: 'samsa',
        state: 'enabled',
        stability: 'required',
      }
    }),
  'GET nodes': needing('DESCRIBE', nodes),
  'GET nodes/:name': needing('DESCRIBE', (call, name) =>
    found(
      nodes(call).find((node) => node.name === name),
      `node '${name}'`,
    ),
  ),
  'GET aliveness-test/:vhost': check(({ messaging }) => messaging.sessions.alarm),
  'GET health/checks/local-alarms': check(({ messaging }) => messaging.sessions.alarm),
  'GET health/checks/alarms': check(({ messaging }) => messaging.connections.alarm()),
  'GET health/checks/virtual-hosts': check(() => null),
  'GET health/checks/is-in-service': check(() => null),
  'GET health/checks/ready-to-serve-clients': check(() => null),
  'GET health/checks/port-listener/:port': check(({ services }, wanted) =>
    services.config().listeners.some(({ port }) => `${port}` === wanted)
      ? null
      : 'No active listener',
  ),
  'GET health/checks/protocol-listener/:protocol': check(({ services }, given) => {
    const wanted = given.replace(/^amqp0-?9-?1$/, 'amqp').replace(/^http$/, 'management')
    const protocols: string[] = [...services.config().listenerProtocols.values()]
    return protocols.includes(wanted) ? null : 'No active listener'
  }),
}

/** Every check also fails on a broker that is not a working member of its cluster. */
function check(
  problemOf: (call: Call, name: string) => string | null | Promise<string | null>,
): Handler {
  return async (call, name = '') => {
    const { services } = call
    const isOut =
      services.replicas.isCutOff || services.metadata().brokers.get(services.nodeId)?.fenced
    const reason = isOut ? 'the broker has lost the controllers' : await problemOf(call, name)
    return reason === null ? { status: 'ok' } : new Answer(503, { status: 'failed', reason })
  }
}

function nodes({ services }: Call) {
  return [...services.metadata().brokers.values()].map(({ id, fenced, inControlledShutdown }) => {
    return {
      name: nodeName(id),
      type: 'disc',
      running: !fenced,
      being_drained: inControlledShutdown,
    }
  })
}

/** Applications ask for it when they start, so it leaves out unknown totals instead of failing. */
async function overview(call: Call) {
  const { services, counts } = call
  const queues = visibleQueues(call)
  const [counted, connections] = await Promise.all([
    counts.of(queues),
    findConnections(call).catch((error: unknown) => {
      if (apiErrorOf(error) === null) throw error
      return undefined
    }),
  ])
  const { message_stats, consumers, ...queue_totals } = sumOf([...counted.values()])
  const isComplete = counted.size === queues.length
  return {
    ...product,
    cluster_name: services.metadata().clusterId,
    node: nodeName(services.nodeId),
    rates_mode: 'basic',
    ...(isComplete && { queue_totals, message_stats }),
    object_totals: {
      queues: queues.length,
      exchanges: visibleExchanges(call).length,
      connections: connections?.length,
      channels: connections?.reduce((sum, { channels }) => sum + channels.length, 0),
      ...(isComplete && { consumers }),
    },
  }
}
