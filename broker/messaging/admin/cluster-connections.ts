// Lists and closes the connections of all brokers, and answers such requests of the others.

import type { MetadataImage } from '@samsa/controller/image'
import type { Gateway, Links } from '../../peer/gateway/service.ts'
import type { ConnectionView } from '../session/terms.ts'
import { answerTimeoutMs } from './limits.ts'

/** Connections that meet all conditions given. */
export interface ConnectionQuery {
  readonly principal?: string | undefined
  readonly vhost?: string | undefined
  readonly name?: string
  /** One that they consume. */
  readonly queue?: string
  /** Closes them. */
  readonly closeReason?: string
}

export interface NodeConnection extends ConnectionView {
  readonly nodeId: number
}

interface NodeAnswer {
  readonly views: ConnectionView[]
  readonly alarm: string | null
}

interface OwnConnections {
  readonly alarm: string | null
  list(): ConnectionView[]
  disconnect(name: string, reason: string): unknown
}

export class ClusterConnections {
  readonly #links: Links<never, ConnectionQuery, NodeAnswer>
  readonly #image: () => MetadataImage

  constructor(gateway: Gateway, sessions: OwnConnections, image: () => MetadataImage) {
    this.#image = image
    this.#links = gateway.serve<never, ConnectionQuery, NodeAnswer>('admin', {
      onCall: (_link, query) => {
        const views = sessions.list().filter((view) => matches(view, query))
        const { closeReason } = query
        if (closeReason) for (const { name } of views) sessions.disconnect(name, closeReason)
        return { views, alarm: sessions.alarm }
      },
    })
  }

  async find(query: ConnectionQuery): Promise<NodeConnection[]> {
    const answers = await this.#askAll(query)
    return answers.flatMap(({ nodeId, views }) => views.map((view) => ({ ...view, nodeId })))
  }

  /** Why some broker blocks its publishers. */
  async alarm(): Promise<string | null> {
    const answer = (await this.#askAll({ name: '' })).find(({ alarm }) => alarm !== null)
    return answer === undefined ? null : `broker ${answer.nodeId} is ${answer.alarm}`
  }

  /** Rejects with a BrokerError if a live broker does not answer. */
  #askAll(query: ConnectionQuery) {
    const live = [...this.#image().brokers.values()].filter(({ fenced }) => !fenced)
    const asked = live.map(async ({ id: nodeId }) => {
      return { nodeId, ...(await this.#links.linkTo(nodeId).call(query, answerTimeoutMs)) }
    })
    return Promise.all(asked)
  }
}

function matches(view: ConnectionView, query: ConnectionQuery): boolean {
  const keys = ['principal', 'vhost', 'name'] as const
  if (keys.some((key) => view[key] !== (query[key] ?? view[key]))) return false
  if (query.queue === undefined) return true
  return view.channels.some(({ consumers }) => consumers.some(({ queue }) => queue === query.queue))
}
