// Exchanges, queues, bindings and policies: as clients declare them, and as a broker knows them.
// The objects never change: a new policy replaces them, and keeps their ids. Types only.

import type { FieldTable } from '@samsa/proto/amqp/field-table'
import type { Identity } from '../../../protocols/shared/rules/caller.ts'
import type { QueueSpec } from '../../../queues/push/types.ts'

/** Who asks, and in which vhost. */
export interface Actor extends Identity {
  readonly vhost: string
  /** Unique on this node. Without it there are no exclusive queues. */
  readonly connectionId?: string
}

interface Declaration {
  readonly name: string
  readonly isDurable: boolean
  readonly isAutoDelete: boolean
  readonly arguments: FieldTable
}

export interface ExchangeDeclaration extends Declaration {
  readonly type: string
  readonly isInternal: boolean
}

export type RoutingType = 'direct' | 'fanout' | 'topic' | 'headers' | 'x-consistent-hash'

export interface Exchange extends ExchangeDeclaration {
  readonly kind: 'exchange'
  readonly id: string
  readonly vhost: string
  /** Its type, or `x-delayed-type` if it is delayed. */
  readonly routing: RoutingType
  readonly isDelayed: boolean
  readonly alternate: string | null
  readonly policy: Policy | null
}

export interface QueueDeclaration extends Declaration {
  readonly isExclusive: boolean
}

export interface Queue extends QueueDeclaration, QueueSpec {
  readonly kind: 'queue'
  readonly type: 'classic' | 'quorum' | 'stream'
  /** Empty for a queue in memory. */
  readonly topic: string
  readonly isAdopted: boolean
  /** It names its topic by `x-topic`, and nothing is routed to it. */
  readonly isReadOnly: boolean
  /** A `connectionId` on the node of its store, or empty. */
  readonly exclusiveTo: string
  readonly deadLetters: {
    readonly exchange: string
    readonly routingKey: string | null
    /** `reject-publish-dlx`: what a full queue refuses is a dead letter, too. */
    readonly takesRefused: boolean
  } | null
  /** Null: the node's default. */
  readonly consumerTimeoutMs: number | null
  readonly policy: Policy | null
  /** Holds beside `policy`, and can only lower its limits. */
  readonly operatorPolicy: Policy | null
}

export interface BindingDeclaration {
  readonly source: string
  readonly destination: string
  readonly destinationKind: 'queue' | 'exchange'
  readonly routingKey: string
  readonly arguments: FieldTable
}

export interface Binding extends BindingDeclaration {
  readonly vhost: string
  /** A digest of all other fields. */
  readonly name: string
  readonly sourceId: string
  readonly destinationId: string
}

export interface PolicyDeclaration {
  readonly name: string
  readonly pattern: string
  readonly applyTo: string
  readonly priority: number
  readonly definition: FieldTable
}

export interface Policy extends PolicyDeclaration {
  readonly vhost: string
  readonly matches: (name: string) => boolean
  /** When its message-ttl last became new to a queue; 0 if that is not known. */
  readonly ttlSinceMs: number
}
