// The queues of RabbitMQ's clients (docs/guides/rabbitmq.md). Only Samsa has them: its brokers take
// the requests of the management API in a tagged field, with the rights of this client.

import type {
  BindingInfo,
  ConsumerInfo,
  ImportedItem,
  QueueInfo,
  Redriven,
} from '@samsa/proto/kafka/management'
import { ClientError } from './client-error.ts'
import type { Cluster } from './cluster.ts'
import { IncompatibleError } from './errors.ts'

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
export async function listQueues(cluster: Cluster, vhost = ''): Promise<QueueInfo[]> {
  try {
    return await callManagement(
      cluster,
      'GET',
      `/api/queues/${encodeURIComponent(vhost)}${partial}`,
    )
  } catch (error) {
    if (error instanceof IncompatibleError) return []
    throw error
  }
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
): Promise<Redriven> {
  const { messages_ready: ready } = await findQueue(cluster, queue)
  if (ready === undefined) throw new ManagementError(503, "the queue's leader does not answer")
  const count = Math.min(ready, countMax)
  let sent = 0
  while (sent < count) {
    const body = { count: count - sent }
    const step = await callManagement<Redriven>(cluster, 'POST', urlOf(queue, '/redrive'), body)
    sent += step.sent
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
  const { samsaManagement: answer } = await (method === 'GET' ? cluster.retrying(send) : send())
  if (answer === null) {
    throw new IncompatibleError("this cluster has no queues for RabbitMQ's clients: upgrade Samsa")
  }
  const body = JSON.parse(answer.body.toString() || 'null')
  if (answer.status >= 400) throw new ManagementError(answer.status, body.reason)
  return body
}
