// Samsa's own tagged field of DescribeCluster that carries a request of RabbitMQ's management API,
// so that the commands and the console need no other port or log-in. Also the parts of its JSON
// that they read, with RabbitMQ's names.

import { bytes, int16, string } from '../wire/types.ts'

export const managementTag = 10_102

/** `url` begins with /api/. `body` is JSON, or empty. */
export const managementRequest = { method: string, url: string, body: bytes }
export const managementResponse = { status: int16, body: bytes }

export type RateName = 'publish' | 'deliver_get' | 'redeliver' | 'ack' | 'dead_letter'

/** Totals, and their growth per second. */
export type MessageStats = { [N in RateName]?: number } & {
  [N in RateName as `${N}_details`]?: { rate: number }
}

type Arguments = Readonly<Record<string, unknown>>

/** Counts and rates that are not known are absent. */
export interface QueueInfo {
  readonly vhost: string
  readonly name: string
  readonly type: string
  readonly durable: boolean
  readonly auto_delete: boolean
  readonly exclusive: boolean
  readonly internal?: boolean
  readonly arguments: Arguments
  readonly policy: string | null
  readonly operator_policy?: string | null
  readonly effective_policy_definition: Arguments
  readonly messages?: number
  readonly messages_ready?: number
  readonly messages_unacknowledged?: number
  /** Dead letters that wait for a target that has refused them. */
  readonly messages_dlx?: number
  readonly consumers?: number
  readonly message_stats?: MessageStats
  /** Null for a queue in memory. */
  readonly samsa_store: {
    readonly topic: string
    readonly group: string
    /** Whether the topic was there before the queue, and outlives it. */
    readonly is_adopted?: boolean
  } | null
}

export interface BindingInfo {
  readonly vhost: string
  readonly source: string
  readonly destination: string
  readonly destination_type: 'queue' | 'exchange'
  readonly routing_key: string
  readonly arguments: Arguments
}

export interface ConsumerInfo {
  readonly consumer_tag: string
  readonly queue: { readonly vhost: string; readonly name: string }
  readonly ack_required: boolean
  readonly prefetch_count: number
  readonly channel_details: { readonly name: string; readonly user: string }
}

export interface Redriven {
  readonly sent: number
  /** Why the first message that stays could not be sent. */
  readonly problem: string | null
}

/** What an import does with one item of a definitions.json. */
export interface ImportedItem {
  readonly kind: string
  readonly vhost: string | null
  readonly name: string
  /** `failed`: a repetition may succeed. */
  readonly outcome: 'new' | 'exists' | 'left out' | 'failed'
  /** Why it is left out or failed, or how it differs from the original. */
  readonly remark: string | null
}
