// The inputs and effects of the session tracker: plain data.

import type { BrokerId } from '../image.ts'

/** One process of a broker; a restart registers again and gets a new epoch. */
export interface BrokerProcess {
  readonly brokerId: BrokerId
  readonly epoch: number
}

/** A registered broker according to the metadata. */
export interface RegisteredBroker extends BrokerProcess {
  readonly fenced: boolean
}

/** The previous leader of the quorum, and how long it had been silent when this one took over. */
export interface SilentLeader {
  readonly brokerId: BrokerId
  readonly silentMs: number
}

export type SessionInput =
  /** This controller became active; no broker has connected yet. */
  | {
      readonly type: 'activated'
      readonly offset: number
      readonly brokers: readonly RegisteredBroker[]
      readonly predecessor: SilentLeader | null
    }
  | { readonly type: 'deactivated' }
  /** The registrations committed up to `offset`. */
  | {
      readonly type: 'brokers'
      readonly offset: number
      readonly brokers: readonly RegisteredBroker[]
    }
  /** The broker registered over a new stream, with what its last controller allowed, or 0. */
  | ({ readonly type: 'opened'; readonly allowedSilenceMs: number } & BrokerProcess)
  | ({
      readonly type: 'heartbeat'
      readonly appliedOffset: number
      readonly wantsShutdown: boolean
    } & BrokerProcess)
  | ({ readonly type: 'closed' } & BrokerProcess)
  /** Result of a probe: whether the broker's address refused the connection; false when unknown. */
  | ({ readonly type: 'probed'; readonly refused: boolean } & BrokerProcess)
  /** Progress of a controlled shutdown, in the metadata up to `offset`. */
  | ({
      readonly type: 'shutDown'
      readonly remainingLeaders: number
      readonly offset: number
    } & BrokerProcess)
  /** A requested change failed. */
  | ({ readonly type: 'failed'; readonly request: SessionRequest } & BrokerProcess)
  /** Sent at least every `tickMs`, or every `restMs` while no tick could fence a broker. */
  | { readonly type: 'tick' }

/** Why a broker is fenced, for the log and the metrics. */
export type FenceReason =
  /** No heartbeat within the session timeout. */
  | 'session timed out'
  /** Its stream is closed and its address refuses connections, so the process has ended. */
  | 'connection refused'
  /** It disconnected after its controlled shutdown was complete. */
  | 'stopped'

export type SessionRequest = 'fence' | 'unfence' | 'shutDown'

export type SessionEffect =
  | ({ readonly type: 'fence'; readonly reason: FenceReason } & BrokerProcess)
  | ({ readonly type: 'unfence' } & BrokerProcess)
  /** Try to connect to the broker's address, and always report the result (`probed`). */
  | ({ readonly type: 'probe' } & BrokerProcess)
  /** Move its leaderships away and report how many remain (`shutDown`). */
  | ({ readonly type: 'shutDown' } & BrokerProcess)
  /** Report that it was alive when it was fenced, and that the session timeout has grown. */
  | ({ readonly type: 'misjudged'; readonly silentMs: number } & BrokerProcess)

export interface SessionOptions {
  /** A broker without a heartbeat for this long is fenced; SessionTracker has the exceptions. */
  readonly sessionTimeoutMs: number
  /** After a live broker was fenced, the timeout grows up to this, or to twice the usual one. */
  readonly sessionTimeoutMaxMs: number
  /**
   * For this long after all brokers were down, the timeout is at least `warmUpTimeoutMs`. They all
   * load partitions and accept clients before the JIT has warmed up, and each fenced broker adds to
   * the load of the others, until those are fenced too.
   */
  readonly warmUpMs: number
  readonly warmUpTimeoutMs: number
  /**
   * How long after a change of the active controller a broker that has not connected counts as
   * alive.
   */
  readonly claimMs: number
  /** Interval between two probes of one broker. */
  readonly probeIntervalMs: number
  readonly tickMs: number
  /** The tick interval while no tick could fence a broker; less than `stallMs`. */
  readonly restMs: number
  /** A longer gap between inputs means that this controller itself stalled. */
  readonly stallMs: number
}

/**
 * The session lasts five heartbeats. A process that ended is detected by refused connections, so
 * only stalled processes and unreachable hosts take the whole timeout.
 */
export const defaultSessionOptions: SessionOptions = {
  sessionTimeoutMs: 1_000,
  // Still below the 9 s of Kafka.
  sessionTimeoutMaxMs: 8_000,
  warmUpMs: 20_000,
  warmUpTimeoutMs: 3_000,
  claimMs: 100,
  probeIntervalMs: 25,
  tickMs: 50,
  restMs: 200,
  stallMs: 250,
}
