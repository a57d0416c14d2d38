// This broker's session with the active controller: registers over a stream, sends heartbeats, and
// knows whether the broker is fenced. Owns the stream and the last state received. Without an
// answer for the session timeout, the broker may have been fenced, and is unsure of that.

import { backoffMs } from '@samsa/base/backoff'
import type { Logger } from '@samsa/base/logger'
import { withTimeout } from '@samsa/base/with-timeout'
import type { ControllerError } from '@samsa/controller/errors'
import { errorOf } from '@samsa/controller/service/refusal'
import { type Address, addressText } from '@samsa/proto/address'
import type { BrokerAnswer, BrokerState, RegisterInit } from '@samsa/proto/grpc/gen/controller'
import type { Clock, Timers } from '../runtime/clock.ts'
import type { ClusterTime } from './cluster-time.ts'
import type { ControllerAddresses } from './controller-addresses.ts'
import type { SessionStream } from './controller-caller.ts'
import type { MetadataFollower } from './metadata-follower.ts'
import { PeerWarnings } from './peer-warnings.ts'

export interface BrokerSessionOptions {
  readonly addresses: ControllerAddresses
  readonly follower: MetadataFollower
  /** The data to register the broker with, read at each use. */
  readonly registration: () => RegisterInit
  readonly heartbeatMs: number
  readonly sessionTimeoutMs: number
  readonly clock: Clock
  /** Learns the controller's time. */
  readonly time: Pick<ClusterTime, 'learn' | 'forget'>
  readonly timers: Timers
  readonly logger: Logger
}

const backoffMinMs = 20
const backoffMaxMs = 200
/** How long to wait at close for the controller to end the stream. */
const closeMs = 200
/**
 * Delay after a refusal, usually because another process holds the broker's id. If that process has
 * ended, its session expires within the session timeout.
 */
const refusedBackoffMs = 100

/** Errors that a retry cannot change. */
const finalErrors: ReadonlySet<string> = new Set([
  'INVALID_REGISTRATION',
  'INCONSISTENT_CLUSTER_ID',
  'UNSUPPORTED_VERSION',
])

export class BrokerSession {
  readonly #options: BrokerSessionOptions
  readonly #warnings: PeerWarnings
  readonly #unsubscribe: (() => void)[]
  readonly #waiting = new Set<() => void>()
  #stream: SessionStream | null = null
  #target: Address | null = null
  #state: BrokerState | null = null
  /** Times of the unanswered heartbeats on this stream, by id. */
  #unanswered = new Map<number, number>()
  #lastHeartbeatId = 0
  #lastContactMs = Number.NEGATIVE_INFINITY
  /**
   * Heartbeat intervals without a response on this stream. They are counted, not measured, because
   * after a stall of this broker its timers run before it reads the responses that have arrived.
   */
  #silentIntervals = 0
  /** Whether the controller has answered on this stream. */
  #hasResponse = false
  /** Set once the last response no longer counts; null again with the next one. */
  #doubt: { settled: Promise<void> | null; settle(): void } | null = null
  #failures = 0
  #heartbeat: { cancel(): void } | null = null
  #retry: { cancel(): void } | null = null
  #wantsShutdown = false
  #refusal: ControllerError | null = null
  #started = false
  #closed = false

  constructor(options: BrokerSessionOptions) {
    this.#options = options
    this.#warnings = new PeerWarnings({
      ...options,
      failing: 'the active controller cannot be reached',
      working: 'the active controller is reached again',
    })
    const { follower } = options
    this.#unsubscribe = [
      follower.onLeader(() => this.#leaderChanged()),
      // The controller may wait for this broker to apply these records: do not wait for the next
      // heartbeat.
      follower.subscribe((_, { brokersChanged }) => {
        if (!brokersChanged && !this.#wantsShutdown) return
        this.#beat()
        this.#changed()
      }),
    ]
  }

  /** The epoch of the registration; -1 before it, and after the controller has refused it. */
  get epoch(): number {
    return this.#state?.epoch ?? -1
  }

  /** When the last heartbeat that was answered was sent, on the monotonic clock. */
  get lastContactMs(): number {
    return this.#lastContactMs
  }

  /**
   * Whether this broker is not registered, is fenced, or may have been fenced by now: its
   * partitions may have new leaders.
   */
  isFencedFromCluster(): boolean {
    const isSilent = this.#options.clock.monotonicMs() - this.#lastContactMs > this.#trustedMs
    return isSilent || this.notServing() !== null
  }

  /**
   * How long a response counts. Of a grown timeout that is half: it shrinks again, and the next
   * active controller learns of it only from the brokers that register there.
   */
  get #trustedMs(): number {
    return Math.max(this.#options.sessionTimeoutMs, (this.#state?.allowedSilenceMs ?? 0) / 2)
  }

  /**
   * Null unless only silence speaks against this broker, and the cluster may still tolerate that.
   * Then resolves as soon as the controller responds, or when it is too late for that. Work waits
   * for this instead of being refused, so that a pause costs clients only its time.
   */
  untilSure(): Promise<void> | null {
    if (!this.#isOnlySilent) return null
    if (this.#doubt === null) this.#beginDoubt()
    return this.#doubt?.settled ?? null
  }

  get #isOnlySilent(): boolean {
    return this.isFencedFromCluster() && this.notServing() === null && !this.#closed
  }

  #beginDoubt(): void {
    const { timers, heartbeatMs, sessionTimeoutMs } = this.#options
    const { allowedSilenceMs = 0, electionTimeoutMs = 0 } = this.#state ?? {}
    const { promise, resolve } = Promise.withResolvers<void>()
    const toleratedMs = Math.max(sessionTimeoutMs, allowedSilenceMs, electionTimeoutMs)
    // Counted like `#silentIntervals`, so that another stall does not use the time up.
    let leftMs = toleratedMs + sessionTimeoutMs - this.#trustedMs
    const count = () => {
      leftMs -= heartbeatMs
      if (leftMs > 0) timer = timers.schedule(heartbeatMs, count)
      else doubt.settle()
    }
    let timer = timers.schedule(heartbeatMs, count)
    const doubt = {
      settled: promise as Promise<void> | null,
      settle() {
        timer.cancel()
        doubt.settled = null
        resolve()
      },
    }
    this.#doubt = doubt
  }

  /** The last known reason why this broker is not in the cluster; null if it is. */
  notServing(): string | null {
    if (this.#state === null) {
      return this.#refusal === null
        ? 'the broker is not registered'
        : `the broker is not registered: ${this.#refusal.message}`
    }
    return this.#state.fenced ? 'the broker is fenced' : null
  }

  /** Registers the broker. Call it when the broker is ready to serve. */
  start(): void {
    this.#started = true
    this.#connect()
  }

  /**
   * Resolves once the broker is unfenced and its own metadata shows that. Rejects if that can never
   * happen, or when the session is closed.
   */
  async unfenced(): Promise<void> {
    await this.#until(() => {
      if (this.#state === null || this.#state.fenced) return false
      const { brokerId } = this.#options.registration()
      const known = this.#options.follower.image().brokers.get(brokerId ?? -1)
      return known?.epoch === this.#state.epoch && !known.fenced
    })
  }

  /** Sends the registration. Call it after its data changed. */
  update(): void {
    const allowedSilenceMs = this.#state?.allowedSilenceMs ?? 0
    this.#stream?.write({ register: { ...this.#options.registration(), allowedSilenceMs } })
  }

  /**
   * Requests a controlled shutdown. Resolves with true once the broker may stop, with false after
   * the timeout or on failure. Never rejects, so that the node can go on closing.
   */
  async shutDown(timeoutMs: number): Promise<boolean> {
    if (this.#state === null) return true
    this.#wantsShutdown = true
    this.#beat()
    const done = this.#until(() => this.#state?.mayStop === true).then(
      () => true,
      () => false,
    )
    return (await withTimeout(done, timeoutMs, this.#options.timers)) === true
  }

  /** Ends the stream gracefully, so that the controller does not probe a broker it has released. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    for (const unsubscribe of this.#unsubscribe) unsubscribe()
    this.#heartbeat?.cancel()
    this.#retry?.cancel()
    this.#changed()
    const stream = this.#stream
    this.#stream = null
    if (stream === null) return
    await new Promise<void>((resolve) => {
      const timer = this.#options.timers.schedule(closeMs, () => {
        stream.cancel()
        resolve()
      })
      stream.on('status', () => {
        timer.cancel()
        resolve()
      })
      stream.end()
    })
  }

  #leaderChanged(): void {
    const { address } = this.#options.follower.leader()
    if (!this.#started || address === null) return
    if (
      this.#stream !== null &&
      this.#target !== null &&
      addressText(address) === addressText(this.#target)
    )
      return
    this.#drop()
    this.#connect()
  }

  #connect(): void {
    this.#retry?.cancel()
    const { address } = this.#options.follower.leader()
    const mayConnect = this.#started && !this.#closed && this.#stream === null
    if (!mayConnect || address === null) return
    const { addresses } = this.#options
    this.#target = address
    this.#silentIntervals = 0
    this.#hasResponse = false
    this.#unanswered.clear()
    const stream = addresses.caller(address).session()
    this.#stream = stream
    const ended = (reason: string) => {
      if (stream !== this.#stream) return
      this.#stream = null
      this.#warnings.failed('controller', { address: addressText(address), reason })
      this.#again(backoffMs(this.#failures, [backoffMinMs, backoffMaxMs]))
    }
    stream.on('data', (response: BrokerAnswer) => {
      if (stream === this.#stream) this.#take(response)
    })
    stream.on('error', (error) => ended(error.message))
    stream.on('end', () => ended('the stream ended'))
    this.update()
    this.#scheduleHeartbeat()
  }

  /** Cancels the stream without waiting for its end. */
  #drop(): void {
    const stream = this.#stream
    this.#stream = null
    stream?.cancel()
  }

  #again(delayMs: number): void {
    if (this.#closed) return
    this.#failures++
    this.#retry?.cancel()
    this.#retry = this.#options.timers.schedule(delayMs, () => this.#connect())
  }

  #scheduleHeartbeat(): void {
    this.#heartbeat?.cancel()
    const { timers, heartbeatMs } = this.#options
    this.#heartbeat = timers.schedule(heartbeatMs, () => {
      if (this.#stream === null) return
      // The failure of a host breaks no stream. Half of a grown timeout is left for a new one.
      if (++this.#silentIntervals * heartbeatMs >= this.#trustedMs) {
        const address = this.#target === null ? '' : addressText(this.#target)
        this.#warnings.failed('controller', { address, reason: 'it does not answer' })
        this.#drop()
        if (this.#target !== null) this.#options.addresses.renew(this.#target)
        this.#again(0)
        return
      }
      this.#scheduleHeartbeat()
      this.#beat()
    })
  }

  #beat(): void {
    if (this.#stream === null || this.#state === null) return
    const id = ++this.#lastHeartbeatId
    this.#unanswered.set(id, this.#options.clock.monotonicMs())
    const appliedOffset = this.#options.follower.image().offset
    const wantsShutdown = this.#wantsShutdown
    const nowMs = Math.floor(this.#options.clock.nowMs())
    this.#stream.write({ heartbeat: { id, appliedOffset, wantsShutdown, nowMs } })
  }

  #take(response: BrokerAnswer): void {
    this.#warnings.worked('controller')
    if (response.answer === 'refusal') {
      const error = errorOf(response.refusal)
      const { leader } = response.refusal
      this.#stream = null
      this.#refused(error)
      this.#again(error.kafkaError === 'NOT_CONTROLLER' ? backoffMinMs : refusedBackoffMs)
      if (leader !== null) this.#options.follower.hint(leader)
    } else if (response.answer === 'state') {
      this.#failures = 0
      this.#silentIntervals = 0
      this.#refusal = null
      this.#learn(response.state)
    }
  }

  #refused(error: ControllerError): void {
    const isNew = this.#refusal?.message !== error.message
    if (error.kafkaError === 'NOT_CONTROLLER') return
    this.#refusal = error
    this.#state = null
    if (isNew) {
      this.#options.logger.warn({ reason: error.message }, 'the controller refused this broker')
    }
    this.#changed()
  }

  #learn(state: BrokerState): void {
    const before = this.#state
    this.#state = state
    const sentAtMs = this.#unanswered.get(state.heartbeatId)
    if (sentAtMs !== undefined) {
      this.#lastContactMs = Math.max(this.#lastContactMs, sentAtMs)
      this.#learnTime(state.nowMs, sentAtMs)
      for (const id of this.#unanswered.keys()) {
        if (id <= state.heartbeatId) this.#unanswered.delete(id)
      }
    }
    this.#options.follower.committed(state.committedOffset)
    if (!this.#hasResponse) {
      this.#options.time.forget()
      this.#beat()
    }
    this.#hasResponse = true
    if (before?.fenced !== state.fenced) {
      const { epoch, fenced } = state
      if (fenced && before !== null) {
        this.#options.logger.warn({ brokerEpoch: epoch }, 'the controller has fenced this broker')
      } else if (!fenced) {
        this.#options.logger.info({ brokerEpoch: epoch }, 'this broker is in the cluster')
      }
    }
    this.#changed()
  }

  /** Ignores 0, sent by a controller that knows no other node's clock yet. */
  #learnTime(wallMs: number, requestedAtMs: number): void {
    const { time, clock } = this.#options
    if (wallMs !== 0) time.learn({ wallMs, requestedAtMs, respondedAtMs: clock.monotonicMs() })
  }

  #changed(): void {
    if (!this.#isOnlySilent) {
      this.#doubt?.settle()
      this.#doubt = null
    }
    for (const check of this.#waiting) check()
  }

  #until(isSo: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = () => {
        if (isSo()) resolve()
        else if (this.#isFinal()) reject(this.#refusal ?? new Error('the session is closed'))
        else return
        this.#waiting.delete(check)
      }
      this.#waiting.add(check)
      check()
    })
  }

  /** Whether retries are pointless: the registration is invalid, or the session closed. */
  #isFinal(): boolean {
    return this.#closed || finalErrors.has(this.#refusal?.kafkaError ?? 'NONE')
  }
}
