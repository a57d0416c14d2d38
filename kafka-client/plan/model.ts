// Input and output types of plans. Plans depend on this data only.

import { type NodeBroker } from '@samsa/proto/node-brokers'
import { ClientError } from '../client-error.ts'

export interface PlanBroker extends NodeBroker {
  readonly rack: string | null
  /** Without it, the broker counts as alone on its machine. */
  readonly machine?: string | undefined
}

export interface PlanPartition {
  readonly topic: string
  readonly index: number
  /** The first one is the preferred leader. */
  readonly replicas: readonly number[]
  /** The current leader; -1 for none. */
  readonly leader: number
  /** In-sync replicas; all replicas if omitted. */
  readonly inSync?: readonly number[]
  readonly sizeBytes: number
  /** By `leaderWeight` of traffic.ts; none if omitted. */
  readonly traffic?: number | undefined
}

export interface Move {
  readonly partition: PlanPartition
  readonly to: readonly number[]
}

export interface BrokerLoad {
  readonly id: number
  readonly replicas: number
  readonly leaders: number
  readonly sizeBytes: number
  readonly leaderBytes: number
  /** The fraction of all traffic that it leads. Absent if the plan does not consider traffic. */
  readonly trafficFraction?: number
}

export interface Plan {
  readonly moves: readonly Move[]
  readonly before: readonly BrokerLoad[]
  readonly after: readonly BrokerLoad[]
  /** Bytes to be copied to brokers that do not have them yet. */
  readonly copiedBytes: number
}

/** The request cannot be satisfied by any plan. */
export class PlanError extends ClientError {
  override readonly name = 'PlanError'
}
