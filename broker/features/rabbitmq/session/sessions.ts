// The sessions of this node, and the budgets that they share.

import { withTimeout } from '@samsa/base/with-timeout'
import { Arrivals } from '../../../network/arrivals.ts'
import type { MetricsRegistry } from '../../../runtime/prometheus.ts'
import { SetMap } from '../../../runtime/set-map.ts'
import { UserShares } from '../../../runtime/user-shares.ts'
import { YoungMemory } from '../../../runtime/young-memory.ts'
import { MessagingError } from '../errors.ts'
import type { Actor } from '../topology/model.ts'
import { nameOf } from '../topology/user-settings.ts'
import { settingsIn } from '../topology/vhost-settings.ts'
import type { NodeContext, SessionServices } from './context.ts'
import { DirectReplies, type DirectRepliesOptions } from './direct-replies.ts'
import { arrivingFreeBytes, channelsMax, closeMaxMs, messageBytesMax } from './limits.ts'
import { registerSessionMetrics } from './metrics.ts'
import { Session } from './session.ts'
import type { Client, ConnectionView, Transport } from './types.ts'
import { VhostCounts } from './vhost-counts.ts'

export interface SessionsOptions extends SessionServices, DirectRepliesOptions {
  readonly registry: MetricsRegistry
}

export function shutdownError(): MessagingError {
  const reason = "broker forced connection closure with reason 'shutdown'"
  return new MessagingError('CONNECTION_FORCED', reason)
}

export class Sessions {
  readonly #node: NodeContext
  /** Also those that are closing. */
  readonly #sessions = new Set<Session>()
  readonly #byVhost = new SetMap<Session>()
  readonly #byUser = new SetMap<Session>()
  #opened = 0
  #isClosed = false

  constructor(options: SessionsOptions) {
    const { memory } = options.config()
    const countMax = Math.min(channelsMax, 2 * memory.connections)
    this.#node = {
      ...options,
      replies: new DirectReplies(options),
      arrivals: new Arrivals(
        { bytesMax: memory.network.largeFrameBytes, freeBytes: arrivingFreeBytes, messageBytesMax },
        options.timers,
      ),
      youngMemory: memory.limitBytes === null ? null : new YoungMemory(),
      uncommitted: new UserShares(memory.queuedRequestBytes),
      channels: new VhostCounts('channels', countMax, options.rights),
      consumers: new VhostCounts('consumers', countMax, options.rights),
      totals: { published: 0, unroutable: 0, refused: 0, delivered: 0 },
    }
    registerSessionMetrics(options.registry, this.#node.totals, {
      connections: () => this.#open.length,
      blocked: () => this.#open.filter(({ flow }) => flow.blockedBy !== null).length,
      channels: () => this.#node.channels.total,
      consumers: () => this.#node.consumers.total,
    })
  }

  open(client: Client, wire: Transport): Session {
    if (this.#isClosed) throw shutdownError()
    if (!this.#node.catalog.hasVhost(client.vhost)) {
      throw new MessagingError('NOT_ALLOWED', `vhost ${client.vhost} not found`)
    }
    const { vhost } = client
    const limit = settingsIn(this.#node.catalog.definition('vhost', vhost))['max-connections']
    // A publish of the management API is no connection.
    const isCounted = client.protocol !== 'HTTP'
    if (isCounted && this.#byVhost.get(vhost).size >= (limit ?? Number.POSITIVE_INFINITY)) {
      const why = `access to vhost '${vhost}' refused: connection limit (${limit}) is reached`
      throw new MessagingError('NOT_ALLOWED', why)
    }
    this.#checkUser(client, { isCounted })
    const session: Session = new Session(this.#node, client, wire, () => {
      this.#sessions.delete(session)
      this.#byVhost.delete(vhost, session)
      this.#byUser.delete(client.principal, session)
    })
    this.#sessions.add(session)
    this.#opened++
    if (isCounted) this.#byVhost.add(vhost, session)
    if (isCounted) this.#byUser.add(client.principal, session)
    return session
  }

  #checkUser(client: Client, { isCounted }: { readonly isCounted: boolean }): void {
    const { users } = this.#node.catalog
    const { vhost, principal } = client
    const refusal = (why: string) =>
      new MessagingError(
        'NOT_ALLOWED',
        `access to vhost '${vhost}' refused for user '${nameOf(principal)}': ${why}`,
      )
    if (users.isBanned(client)) throw refusal('its permission was deleted')
    const limit = users.limit(principal, 'max-connections') ?? Number.POSITIVE_INFINITY
    if (isCounted && this.#byUser.get(principal).size >= limit) {
      throw refusal(`user connection limit (${limit}) is reached`)
    }
  }

  /** Why publishers are blocked until somebody acts. */
  get alarm(): string | null {
    return this.#node.isDiskFull() ? 'low on disk' : null
  }

  get churn() {
    const { added, total } = this.#node.channels
    return {
      connection_created: this.#opened,
      connection_closed: this.#opened - this.#sessions.size,
      channel_created: added,
      channel_closed: added - total,
    }
  }

  list(): ConnectionView[] {
    return this.#open.map((session) => session.view())
  }

  /** Returns whether this node has that connection. */
  disconnect(name: string, reason: string): boolean {
    const session = this.#open.find((each) => each.name === name)
    session?.force(new MessagingError('CONNECTION_FORCED', reason))
    return session !== undefined
  }

  closeWhere(matches: (actor: Actor) => boolean, error: MessagingError): void {
    for (const session of this.#sessions) if (matches(session.actor)) session.force(error)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.closeWhere(() => true, shutdownError())
    const closes = [...this.#sessions].map((session) => session.close())
    await withTimeout(Promise.all(closes), closeMaxMs, this.#node.timers)
  }

  get #open(): Session[] {
    return [...this.#sessions].filter((session) => session.isOpen)
  }
}
