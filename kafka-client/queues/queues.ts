// The queues of RabbitMQ's clients (docs/guides/rabbitmq.md). Only Samsa has them: its brokers take
// the requests of the management API in a tagged field, with the rights of this client.

import type {
  BindingInfo,
  ConsumerInfo,
  ImportedItem,
  QueueInfo,
  Redriven,
} from '@samsa/proto/kafka/management'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { IncompatibleError } from '../errors.ts'

export type { BindingInfo, ConsumerInfo, ImportedItem, QueueInfo, Redriven }

export type QueueName = Pick<QueueInfo, 'vhost' | 'name'>

export class ManagementError extends ClientError {
  override readonly name = 'ManagementError'
  /** As in HTTP. */
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

export interface QueueDescription {
  readonly queue: QueueInfo
  readonly bindings: readonly BindingInfo[]
  /** Those that this user may see; null if a broker does not answer. */
  readonly consumers: readonly ConsumerInfo[] | null
  /** The queues that its dead letters can reach. */
  readonly deadLetterQueues: readonly QueueInfo[]
}

/** Asks to leave out unknown counts, instead of failing. */
const partial = '?partial=true'

/** Of one vhost or all. None for a cluster that has no such queues. */
export function listQueues(cluster: Cluster, vhost = ''): Promise<QueueInfo[]> {
  return listOrNone(cluster, `/api/queues/${encodeURIComponent(vhost)}${partial}`)
}

async function listOrNone<T>(cluster: Cluster, url: string): Promise<T[]> {
  try {
    return await callManagement(cluster, 'GET', url)
  } catch (error) {
    if (error instanceof IncompatibleError) return []
    throw error
  }
}

/** A queue or stream whose messages are in a topic. */
export interface StoredQueue extends QueueName {
  readonly topic: string
  /** Its share group; null for a stream. */
  readonly group: string | null
  /** The topic was created with the queue, and has one partition for good. */
  readonly ownsTopic: boolean
}

/** Cheaper than `listQueues`, as it asks no leader for counts. */
export async function listStoredQueues(cluster: Cluster): Promise<StoredQueue[]> {
  const url = '/api/queues?disable_stats=true&columns=vhost,name,type,samsa_store'
  const queues = await listOrNone<QueueInfo>(cluster, url)
  return queues.flatMap(({ vhost, name, type, samsa_store: store }) => {
    if (store === null) return []
    const group = type === 'stream' ? null : store.group
    return { vhost, name, topic: store.topic, group, ownsTopic: store.is_adopted !== true }
  })
}

export interface ExchangeInfo extends QueueName {
  readonly type: string
  readonly durable: boolean
  readonly auto_delete: boolean
  readonly internal: boolean
  readonly arguments: Readonly<Record<string, unknown>>
  readonly policy?: string
}

export function listExchanges(cluster: Cluster): Promise<ExchangeInfo[]> {
  return listOrNone(cluster, '/api/exchanges')
}

/** Also those by which the default exchange reaches each queue. */
export function listBindings(cluster: Cluster): Promise<BindingInfo[]> {
  return listOrNone(cluster, '/api/bindings')
}

export interface ConnectionInfo {
  /** Its two addresses. */
  readonly name: string
  readonly vhost: string
  readonly user: string
  readonly node: string
  readonly state: string
  readonly protocol: string
  readonly ssl: boolean
  readonly channels: number
  readonly connected_at: number
  readonly peer_host: string
  readonly peer_port: number
  /** Whatever the client has sent. */
  readonly user_provided_name?: unknown
}

/** Of AMQP and STOMP. Those of other users need Describe on the cluster. */
export function listConnections(cluster: Cluster): Promise<ConnectionInfo[]> {
  const columns =
    'name,vhost,user,node,state,protocol,ssl,channels,connected_at,peer_host,peer_port,' +
    'user_provided_name'
  return listOrNone(cluster, `/api/connections?columns=${columns}`)
}

export interface PeekedMessage {
  readonly exchange: string
  readonly routing_key: string
  readonly redelivered: boolean
  readonly properties: Readonly<Record<string, unknown>> & {
    readonly headers?: Readonly<Record<string, unknown>>
  }
  /** The beginning of the body, in base64. */
  readonly payload: string
  readonly payload_bytes: number
}

/** The next ready messages. They keep their places, and this does not count as a delivery. */
export function peekQueue(
  cluster: Cluster,
  queue: QueueName,
  { count, bytesMax }: { readonly count: number; readonly bytesMax: number },
): Promise<PeekedMessage[]> {
  const body = { count, ackmode: 'ack_requeue_true', encoding: 'base64', truncate: bytesMax }
  return callManagement(cluster, 'POST', urlOf(queue, '/get'), body)
}

export function findQueue(cluster: Cluster, queue: QueueName): Promise<QueueInfo> {
  return callManagement(cluster, 'GET', urlOf(queue, partial))
}

export async function describeQueue(cluster: Cluster, name: QueueName): Promise<QueueDescription> {
  const [queue, bindings, deadLetterQueues, consumers] = await Promise.all([
    findQueue(cluster, name),
    callManagement<BindingInfo[]>(cluster, 'GET', urlOf(name, '/bindings')),
    callManagement<QueueInfo[]>(cluster, 'GET', urlOf(name, `/dead-letter-queues${partial}`)),
    callManagement<ConsumerInfo[]>(cluster, 'GET', urlOf(name, '/consumers')).catch(
      (error: unknown) => {
        if (error instanceof ManagementError && error.status === 503) return null
        throw error
      },
    ),
  ])
  return { queue, bindings, consumers, deadLetterQueues }
}

export function purgeQueue(cluster: Cluster, queue: QueueName): Promise<void> {
  return callManagement(cluster, 'DELETE', urlOf(queue, '/contents'))
}

export function deleteQueue(cluster: Cluster, queue: QueueName): Promise<void> {
  return callManagement(cluster, 'DELETE', urlOf(queue, ''))
}

/** Sends no more than are ready at the start, because a message that fails again comes back. */
export async function redriveQueue(
  cluster: Cluster,
  queue: QueueName,
  countMax: number,
  onProgress: (sent: number, count: number) => void = () => {},
): Promise<Redriven> {
  const { messages_ready: ready } = await findQueue(cluster, queue)
  if (ready === undefined) throw new ManagementError(503, "the queue's leader does not answer")
  const count = Math.min(ready, countMax)
  let sent = 0
  while (sent < count) {
    const body = { count: count - sent }
    const path = urlOf(queue, '/redrive')
    const step = await callManagement<Redriven>(cluster, 'POST', path, body).catch(
      (error: unknown) => {
        // What was sent so far must not go untold.
        if (sent === 0 || !(error instanceof ClientError)) throw error
        return { sent: 0, problem: `${error.message}; the last step may have sent some more` }
      },
    )
    sent += step.sent
    onProgress(sent, count)
    if (step.sent === 0 || step.problem !== null) return { sent, problem: step.problem }
  }
  return { sent, problem: null }
}

export interface ImportOptions {
  /** Where the export of a single vhost goes. */
  readonly vhost: string | undefined
  /** Imports users even if no ACLs limit them. */
  readonly unrestrictedUsers: boolean
  readonly execute: boolean
}

export function importDefinitions(
  cluster: Cluster,
  definitions: unknown,
  { vhost = '', unrestrictedUsers, execute }: ImportOptions,
): Promise<ImportedItem[]> {
  const query = new URLSearchParams({
    vhost,
    unrestricted_users: `${unrestrictedUsers}`,
    dry_run: `${!execute}`,
  })
  return callManagement(
    cluster,
    'POST',
    `/api/definitions${partial}&${query.toString()}`,
    definitions,
  )
}

function urlOf({ vhost, name }: QueueName, rest: string): string {
  return `/api/queues/${encodeURIComponent(vhost)}/${encodeURIComponent(name)}${rest}`
}

export async function callManagement<T>(
  cluster: Cluster,
  method: string,
  url: string,
  json?: unknown,
): Promise<T> {
  const request = {
    includeClusterAuthorizedOperations: false,
    samsaManagement: { method, url, body: Buffer.from(JSON.stringify(json) ?? '') },
  }
  const send = () => cluster.toController('describeCluster', request, { lane: 'queues' })
  // A repeated purge would take messages that have arrived since the first.
  const { samsaManagement: response } = await (method === 'GET' ? cluster.retrying(send) : send())
  if (response === null) {
    throw new IncompatibleError("this cluster has no queues for RabbitMQ's clients: upgrade Samsa")
  }
  const body = JSON.parse(response.body.toString() || 'null')
  if (response.status >= 400) throw new ManagementError(response.status, body.reason)
  return body
}
