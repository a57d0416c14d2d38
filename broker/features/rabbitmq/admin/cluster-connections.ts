// Lists and closes the connections of all brokers, asks for their figures, and answers such
// requests of the others.

import type { MetadataImage } from '@samsa/controller/image'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import type { TypeOf } from '../../../peer/gateway/shapes.ts'
import { calls } from '../calls.ts'
import type { ConnectionView } from '../session/types.ts'
import { unlessUnknown } from './errors.ts'
import { detailsTimeoutMs, responseTimeoutMs } from './limits.ts'
import type { NodeStats } from './node-stats.ts'

export type ConnectionQuery = TypeOf<typeof calls.connections.request>

export interface NodeConnection extends ConnectionView {
  readonly nodeId: number
}

interface OwnConnections {
  readonly alarm: string | null
  list(): ConnectionView[]
  disconnect(name: string, reason: string): unknown
}

export class ClusterConnections {
  readonly #links: LinksOf<typeof calls.connections>
  readonly #image: () => MetadataImage

  constructor(
    gateway: Gateway,
    sessions: OwnConnections,
    image: () => MetadataImage,
    ownStats: () => Promise<NodeStats>,
  ) {
    this.#image = image
    this.#links = gateway.serve(calls.connections, {
      onCall: (_link, query) => {
        const views = sessions.list().filter((view) => matches(view, query))
        const { closeReason } = query
        if (closeReason) for (const { name } of views) sessions.disconnect(name, closeReason)
        const response = { views, alarm: sessions.alarm }
        return query.wantsFigures
          ? ownStats().then((own) => ({ ...response, figures: own }))
          : response
      },
    })
  }

  async find(query: ConnectionQuery): Promise<NodeConnection[]> {
    const responses = await Promise.all(this.#callAll(query))
    return responses.flatMap(({ nodeId, views }) => views.map((view) => ({ ...view, nodeId })))
  }

  /** The brokers that block their publishers, and why. */
  async alarms(): Promise<{ nodeId: number; alarm: string }[]> {
    const responses = await Promise.all(this.#callAll({ name: '' }))
    return responses.flatMap(({ nodeId, alarm }) => (alarm === null ? [] : { nodeId, alarm }))
  }

  /** By node; lacks those that do not answer. */
  async stats(): Promise<Map<number, NodeStats>> {
    const responses = this.#callAll({ name: '', wantsFigures: true, timeoutMs: detailsTimeoutMs })
    const replies = await Promise.all(responses.map((response) => response.catch(unlessUnknown)))
    return new Map(replies.flatMap((one) => (one?.figures ? [[one.nodeId, one.figures]] : [])))
  }

  /** One for each live broker, which rejects with a BrokerError if that does not answer. */
  #callAll(query: ConnectionQuery) {
    const live = [...this.#image().brokers.values()].filter(({ fenced }) => !fenced)
    return live.map(async ({ id: nodeId }) => {
      const response = await this.#links
        .linkTo(nodeId)
        .call(query, query.timeoutMs ?? responseTimeoutMs)
      return { nodeId, ...response }
    })
  }
}

function matches(view: ConnectionView, query: ConnectionQuery): boolean {
  const keys = ['principal', 'vhost', 'name'] as const
  if (keys.some((key) => view[key] !== (query[key] ?? view[key]))) return false
  if (query.queue === undefined) return true
  return view.channels.some(({ consumers }) => consumers.some(({ queue }) => queue === query.queue))
}
