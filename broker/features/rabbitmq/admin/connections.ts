// The routes of connections, channels and consumers. Users see and close their own; those of others
// need DESCRIBE and ALTER on the cluster.

import type { ConsumerInfo } from '@samsa/proto/kafka/management'
import { rabbitConfig } from '../config.ts'
import { api, type Call, nodeName, type Routes } from './call.ts'
import type { ConnectionQuery, NodeConnection } from './cluster-connections.ts'
import { found } from './errors.ts'
import { listed } from './lists.ts'

const closeReason = 'Closed via management plugin'

const connections = async (call: Call) => listed(call, (await findConnections(call)).map(view))
const channels = async (call: Call) =>
  listed(call, (await findConnections(call)).flatMap(channelsOf))

export const connectionRoutes: Routes = {
  'GET connections': connections,
  'GET vhosts/:vhost/connections': connections,
  'GET connections/username/:user': async (call, user) =>
    (await findConnections(call, { principal: `User:${user}` })).map(view),
  'DELETE connections/username/:user': async (call, user) => {
    await findConnections(call, { principal: `User:${user}`, closeReason })
    call.messaging.rights.changed(call.actor, {
      api,
      change: `close connections of user '${user}'`,
    })
  },
  'GET connections/:name': async (call, name) => view(await one(call, { name })),
  'GET connections/:name/channels': async (call, name) => channelsOf(await one(call, { name })),
  'DELETE connections/:name': async (call, name) => {
    await one(call, { name, closeReason })
    call.messaging.rights.changed(call.actor, { api, change: `close connection ${name}` })
  },
  'GET channels': channels,
  'GET vhosts/:vhost/channels': channels,
  'GET channels/:name': async (call, name) => {
    const query = { name: name.replace(/ \(\d+\)$/, '') }
    const channel = channelsOf(await one(call, query)).find((each) => each.name === name)
    const own = (await consumers(call, query)).filter((each) => each.channel_details.name === name)
    return { ...found(channel, `channel '${name}'`), consumer_details: own }
  },
  'GET consumers/:vhost?': (call) => consumers(call),
  'GET queues/:vhost/:name/consumers': (call, queue) => consumers(call, { queue }),
}

export async function findConnections({ actor, messaging }: Call, query: ConnectionQuery = {}) {
  const mayAll = messaging.rights.mayOnCluster(actor, query.closeReason ? 'ALTER' : 'DESCRIBE')
  const principal = mayAll ? query.principal : actor.principal
  if (principal !== (query.principal ?? principal)) return []
  return await messaging.connections.find({ ...query, principal, vhost: actor.vhost || undefined })
}

async function one(call: Call, query: ConnectionQuery): Promise<NodeConnection> {
  return found((await findConnections(call, query))[0], `connection '${query.name}'`)
}

function detailsOf({ name, nodeId, user, peer }: NodeConnection) {
  return { name, node: nodeName(nodeId), user, peer_host: peer.host, peer_port: peer.port }
}

function view(connection: NodeConnection) {
  const { vhost, state, protocol, peer, properties } = connection
  return {
    ...detailsOf(connection),
    vhost,
    state,
    protocol,
    type: 'network',
    host: peer.localHost,
    port: peer.localPort,
    ssl: peer.isEncrypted,
    auth_mechanism: connection.mechanism,
    connected_at: connection.connectedAtMs,
    timeout: connection.heartbeatSeconds,
    channels: connection.channels.length,
    client_properties: properties,
    user_provided_name: properties.connection_name,
  }
}

function channelsOf(connection: NodeConnection) {
  const { name, nodeId, user, vhost, state } = connection
  return connection.channels.map((channel) => ({
    name: `${name} (${channel.number})`,
    number: channel.number,
    node: nodeName(nodeId),
    user,
    vhost,
    state,
    connection_details: detailsOf(connection),
    confirm: channel.mode === 'confirm',
    transactional: channel.mode === 'tx',
    prefetch_count: channel.prefetch,
    global_prefetch_count: channel.globalPrefetch,
    consumer_count: channel.consumers.length,
    messages_unacknowledged: channel.unacked,
    messages_unconfirmed: channel.unconfirmed,
  }))
}

export async function consumers(call: Call, query: ConnectionQuery = {}): Promise<ConsumerInfo[]> {
  const { messaging } = call
  const shown = (await findConnections(call, query))
    .flatMap(consumersOf)
    .filter(({ queue }) => queue === (query.queue ?? queue))
  const queueOf = ({ connection, queue }: Found) => messaging.catalog.queue(connection.vhost, queue)
  const isSingle = (one: Found) => queueOf(one)?.settings.isSingleActive === true
  // The active one may be another user's.
  const all = shown.some(isSingle)
    ? (await messaging.connections.find(query)).flatMap(consumersOf)
    : []
  const weight = (one: Found) =>
    queueOf(one)?.settings.activatesByPriority ? (one.priority ?? 0) : 0
  const ranked = all.filter((one) => isSingle(one) && one.rank !== undefined)
  ranked.sort((a, b) => weight(a) - weight(b) || (b.rank ?? 0) - (a.rank ?? 0))
  // The last of a queue stays in the map.
  const activeRanks = new Map(ranked.map((one) => [queueOf(one)?.id, one.rank]))
  return shown.map((one) => {
    const { connection, number, queue, tag, noAck, exclusive, prefetch, priority } = one
    const { name, vhost } = connection
    const active = !isSingle(one) || one.rank === (activeRanks.get(queueOf(one)?.id) ?? -1)
    const details = { ...detailsOf(connection), connection_name: name }
    return {
      consumer_tag: tag,
      queue: { vhost, name: queue },
      active,
      activity_status: isSingle(one) ? (active ? 'single_active' : 'waiting') : 'up',
      arguments: priority ? { 'x-priority': priority } : {},
      consumer_timeout:
        queueOf(one)?.consumerTimeoutMs ??
        call.services.config().of(rabbitConfig).consumerTimeoutMs,
      ack_required: !noAck,
      exclusive,
      prefetch_count: prefetch,
      channel_details: { ...details, number, name: `${name} (${number})` },
    }
  })
}

type Found = ReturnType<typeof consumersOf>[number]

function consumersOf(connection: NodeConnection) {
  return connection.channels.flatMap((channel) =>
    channel.consumers.map((consumer) => ({ ...consumer, connection, number: channel.number })),
  )
}
