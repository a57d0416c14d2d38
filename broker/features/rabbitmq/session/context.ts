// What the parts of a channel share with their session and with the node. Types only.

import type { LimitedTasks } from '@samsa/base/limited-tasks'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import type { Queues } from '../../../queues/push/types.ts'
import type { Streams } from '../../../queues/stream/streams.ts'
import type { UserShares } from '../../../runtime/user-shares.ts'
import type { Rights } from '../rights.ts'
import type { Catalog } from '../topology/catalog.ts'
import type { Actor } from '../topology/model.ts'
import type { Topology } from '../topology/topology.ts'
import type { DirectReplies } from './direct-replies.ts'
import type { Flow, FlowServices } from './flow.ts'
import type { MessageTotals } from './metrics.ts'
import type { Client } from './types.ts'
import type { VhostCounts } from './vhost-counts.ts'

export interface SessionServices extends Omit<FlowServices, 'arrivals' | 'youngMemory'> {
  readonly catalog: Catalog
  readonly topology: Topology
  readonly rights: Rights
  readonly queues: Queues
  readonly streams: Pick<Streams, 'receiver'>
  /** Of queues and streams. */
  readonly counts: Pick<Queues, 'touch'>
  config(): BrokerConfig
}

export interface NodeContext extends SessionServices, FlowServices {
  readonly replies: DirectReplies
  readonly channels: VhostCounts
  readonly consumers: VhostCounts
  /** The messages of all open transactions. */
  readonly uncommitted: UserShares
  readonly totals: MessageTotals
}

export interface SessionContext {
  readonly node: NodeContext
  readonly client: Client
  readonly actor: Actor
  readonly flow: Flow
  readonly gets: LimitedTasks
}
