// Decides which brokers are alive, on the active controller. Pure: inputs and the time in, effects
// out. Owns only the sessions; the fencing state comes from the metadata. Does not count its own
// stalls as silence of the brokers, and allows more silence after it has fenced a live one.

import { AllowedSilence } from '@samsa/raft/core/allowed-silence'
import { assertNever } from '../assert.ts'
import type { BrokerId } from '../image.ts'
import type {
  BrokerProcess,
  FenceReason,
  RegisteredBroker,
  SessionEffect,
  SessionInput,
  SessionOptions,
  SessionRequest,
  SilentLeader,
} from './events.ts'

interface Session {
  readonly brokerId: BrokerId
  readonly epoch: number
  fenced: boolean
  /** Whether the broker has an open stream; the stream of a killed process closes. */
  connected: boolean
  /**
   * Until this time the broker counts as alive without a stream, as it may still have one to the
   * previous controller.
   */
  awaitedUntilMs: number
  lastContactMs: number
  /** It was fenced for its silence, and has not been heard since. */
  hasTimedOut: boolean
  /** The timeout was extended because most other brokers were silent as well. */
  hasExtendedTimeout: boolean
  /** The metadata offset that the broker must have applied before it is unfenced. */
  requiredOffset: number
  appliedOffset: number
  /** The requested change that is not yet visible in the metadata. */
  pending: SessionRequest | null
  probing: boolean
  nextProbeAtMs: number
  wantsShutdown: boolean
  /**
   * Partitions that a stopping broker still leads, and the offset of the metadata that moved the
   * others.
   */
  shutdown: { readonly remainingLeaders: number; readonly offset: number } | null
}

export interface SessionState {
  readonly epoch: number
  readonly fenced: boolean
  /**
   * The broker wants to stop, and is fenced or has handed over all the partitions that it can,
   * which the other connected brokers know.
   */
  readonly mayStop: boolean
}

export interface SessionCounts {
  /** Brokers with an open stream. */
  readonly connected: number
  readonly fenced: number
  readonly unfenced: number
}

export class SessionTracker {
  readonly #options: SessionOptions
  /** One for each registered broker while this controller is active; empty otherwise. */
  readonly #sessions = new Map<BrokerId, Session>()
  /** One for all brokers: they share machines, limits and load. */
  readonly #allowedSilence: AllowedSilence
  #active = false
  #offset = -1
  #lastInputMs = Number.NEGATIVE_INFINITY
  #stallCount = 0
  #warmUpEndMs = Number.NEGATIVE_INFINITY
  #effects: SessionEffect[] = []

  constructor(options: SessionOptions) {
    this.#options = options
    const { sessionTimeoutMs: usualMs, sessionTimeoutMaxMs: maxMs } = options
    this.#allowedSilence = new AllowedSilence({ usualMs, maxMs })
  }

  sessionTimeoutMs(nowMs: number): number {
    return this.#allowedSilence.ms(nowMs)
  }

  /** The session timeout while it is longer than usual; otherwise 0. */
  grownTimeoutMs(nowMs: number): number {
    return this.#allowedSilence.grownMs(nowMs)
  }

  /** How often this controller has stalled while it was active. */
  get stallCount(): number {
    return this.#stallCount
  }

  step(nowMs: number, input: SessionInput): SessionEffect[] {
    this.#discountOwnStall(nowMs)
    this.#effects = []
    this.#handle(nowMs, input)
    return this.#effects
  }

  /** The state to report to a broker; null when `epoch` is not its current registration. */
  state({ brokerId, epoch }: BrokerProcess): SessionState | null {
    const session = this.#sessions.get(brokerId)
    if (session?.epoch !== epoch) return null
    return { epoch, fenced: session.fenced, mayStop: this.#mayStop(session) }
  }

  /**
   * Whether the registered process may still be running; another process with the same id must
   * wait.
   */
  isAlive(brokerId: BrokerId, nowMs: number): boolean {
    const session = this.#sessions.get(brokerId)
    if (session === undefined) return false
    if (session.connected) return nowMs <= session.lastContactMs + this.sessionTimeoutMs(nowMs)
    return !session.fenced && nowMs < session.awaitedUntilMs
  }

  /** Whether the broker's fencing is decided, though not yet in the metadata. */
  isBeingFenced(brokerId: BrokerId): boolean {
    return this.#sessions.get(brokerId)?.pending === 'fence'
  }

  /** Whether no tick could fence a broker: the last one is never fenced while it is connected. */
  get isAtRest(): boolean {
    const [first, second] = this.#unfenced()
    return second === undefined && first?.connected !== false
  }

  counts(): SessionCounts {
    const sessions = [...this.#sessions.values()]
    const count = (is: (session: Session) => boolean) => sessions.filter(is).length
    return {
      connected: count(({ connected }) => connected),
      fenced: count(({ fenced }) => fenced),
      unfenced: count(({ fenced }) => !fenced),
    }
  }

  /** Excludes a stall of this controller from the brokers' silence. */
  #discountOwnStall(nowMs: number): void {
    const pauseMs = nowMs - this.#lastInputMs
    this.#lastInputMs = nowMs
    if (pauseMs <= this.#options.stallMs || !this.#active) return
    this.#stallCount++
    for (const session of this.#sessions.values()) {
      session.lastContactMs = Math.min(nowMs, session.lastContactMs + pauseMs)
    }
  }

  #handle(nowMs: number, input: SessionInput): void {
    if (input.type === 'activated') return this.#activate(nowMs, input)
    if (!this.#active) return
    switch (input.type) {
      case 'deactivated':
        this.#active = false
        return this.#sessions.clear()
      case 'brokers':
        this.#offset = input.offset
        return this.#updateBrokers(nowMs, input.brokers)
      case 'tick':
        this.#fenceOverdue(nowMs)
        return this.#probeDisconnected(nowMs)
      default: {
        // Ignore inputs about a process that another one has replaced.
        const session = this.#sessions.get(input.brokerId)
        if (session?.epoch === input.epoch) this.#handleBroker(session, nowMs, input)
      }
    }
  }

  #handleBroker(
    session: Session,
    nowMs: number,
    input: Extract<SessionInput, BrokerProcess>,
  ): void {
    switch (input.type) {
      case 'opened':
        session.connected = true
        this.#allowedSilence.adopt(nowMs, input.allowedSilenceMs)
        return this.#contact(session, nowMs)
      case 'heartbeat':
        session.appliedOffset = input.appliedOffset
        session.wantsShutdown = input.wantsShutdown
        this.#contact(session, nowMs)
        return this.#advance(session)
      case 'closed':
        session.connected = false
        session.awaitedUntilMs = nowMs
        session.nextProbeAtMs = nowMs
        if (this.#mayStop(session)) this.#fence(session, 'stopped')
        return this.#probeDisconnected(nowMs)
      case 'probed':
        session.probing = false
        session.nextProbeAtMs = nowMs + this.#options.probeIntervalMs
        // The broker may have reconnected meanwhile.
        if (!input.refused || session.connected) return
        session.awaitedUntilMs = nowMs
        return this.#fence(session, 'connection refused')
      case 'shutDown':
        session.shutdown = input
        if (session.pending === 'shutDown') session.pending = null
        return
      case 'failed':
        if (session.pending === input.request) session.pending = null
        return
      default:
        return assertNever(input)
    }
  }

  #activate(nowMs: number, now: Extract<SessionInput, { type: 'activated' }>): void {
    this.#active = true
    this.#offset = now.offset
    this.#sessions.clear()
    this.#updateBrokers(nowMs, now.brokers)
    this.#countPredecessorSilence(nowMs, now.predecessor)
    // Probe all brokers at once, to find those that are down.
    for (const session of this.#sessions.values()) session.nextProbeAtMs = nowMs
    this.#probeDisconnected(nowMs)
  }

  /**
   * Counts the previous leader's silence towards the session timeout of the broker on that node, up
   * to half the timeout: the broker may be healthy and still has to connect here. Not counted when
   * the quorum had no leader for long, as then that node alone cannot be the cause.
   */
  #countPredecessorSilence(nowMs: number, leader: SilentLeader | null): void {
    const session = leader === null ? undefined : this.#sessions.get(leader.brokerId)
    if (leader === null || session === undefined) return
    const { sessionTimeoutMs } = this.#options
    if (leader.silentMs > 2 * sessionTimeoutMs) return
    session.lastContactMs = nowMs - Math.min(leader.silentMs, sessionTimeoutMs / 2)
  }

  #updateBrokers(nowMs: number, brokers: readonly RegisteredBroker[]): void {
    const gone = new Set(this.#sessions.keys())
    for (const state of brokers) {
      gone.delete(state.brokerId)
      const known = this.#sessions.get(state.brokerId)
      if (known?.epoch === state.epoch) this.#update(nowMs, known, state)
      else this.#sessions.set(state.brokerId, this.#newSession(nowMs, state))
    }
    for (const brokerId of gone) this.#sessions.delete(brokerId)
  }

  #newSession(nowMs: number, { brokerId, epoch, fenced }: RegisteredBroker): Session {
    const awaitedUntilMs = nowMs + this.#options.claimMs
    return {
      brokerId,
      epoch,
      fenced,
      connected: false,
      awaitedUntilMs,
      lastContactMs: nowMs,
      hasTimedOut: false,
      hasExtendedTimeout: false,
      requiredOffset: this.#offset,
      appliedOffset: -1,
      pending: null,
      probing: false,
      nextProbeAtMs: awaitedUntilMs,
      wantsShutdown: false,
      shutdown: null,
    }
  }

  #update(nowMs: number, session: Session, { fenced }: RegisteredBroker): void {
    if (session.fenced === fenced) return
    const isFirstIn = !fenced && !this.#unfenced().some(({ connected }) => connected)
    if (isFirstIn) this.#warmUpEndMs = nowMs + this.#options.warmUpMs
    session.fenced = fenced
    // The broker must have learned of its fencing before it is unfenced.
    if (fenced) session.requiredOffset = this.#offset
    if (session.pending === (fenced ? 'fence' : 'unfence')) session.pending = null
  }

  #contact(session: Session, nowMs: number): void {
    const { brokerId, epoch } = session
    const silentMs = nowMs - session.lastContactMs
    if (!session.hasTimedOut) this.#allowedSilence.silenceEnded(nowMs, silentMs)
    else if (this.#allowedSilence.recordFalseSuspicion(nowMs, silentMs)) {
      this.#effects.push({ type: 'misjudged', brokerId, epoch, silentMs })
    }
    session.lastContactMs = nowMs
    session.hasTimedOut = false
    session.hasExtendedTimeout = false
  }

  /** After a heartbeat: starts the broker's unfencing or controlled shutdown if it is due. */
  #advance(session: Session): void {
    if (session.pending !== null || !session.connected) return
    if (session.wantsShutdown) {
      if (session.fenced || session.shutdown?.remainingLeaders === 0) return
      this.#call(session, 'shutDown')
    } else if (session.fenced && session.appliedOffset >= session.requiredOffset) {
      this.#call(session, 'unfence')
    }
  }

  #call(session: Session, type: 'unfence' | 'shutDown'): void {
    session.pending = type
    this.#effects.push({ type, brokerId: session.brokerId, epoch: session.epoch })
  }

  #fence(session: Session, reason: FenceReason): void {
    if (session.fenced || session.pending === 'fence') return
    session.pending = 'fence'
    const { brokerId, epoch } = session
    this.#effects.push({ type: 'fence', brokerId, epoch, reason })
  }

  #unfenced(): Session[] {
    return [...this.#sessions.values()].filter(({ fenced, pending }) => {
      return !fenced && pending !== 'fence'
    })
  }

  #fenceOverdue(nowMs: number): void {
    const leastMs = nowMs < this.#warmUpEndMs ? this.#options.warmUpTimeoutMs : 0
    const usualMs = Math.max(this.#options.sessionTimeoutMs, leastMs)
    const sessionTimeoutMs = Math.max(usualMs, this.sessionTimeoutMs(nowMs))
    const unfenced = this.#unfenced()
    const silentFor = (ms: number) => (session: Session) => nowMs > session.lastContactMs + ms
    const overdue = unfenced.filter(silentFor(sessionTimeoutMs))
    if (overdue.length === 0) return
    // Half the timeout counts as silent here, as heartbeats do not all stop at the same moment.
    const silent = unfenced.filter(silentFor(sessionTimeoutMs / 2))
    const isMass = silent.length > unfenced.length / 2
    let remaining = unfenced.length
    for (const session of overdue) {
      // Keep the last broker: no other could take over.
      if (remaining === 1 && session.connected) return
      // Most brokers silent at once points to this controller's network rather than theirs
      // (KAFKA-15019), so they get the usual timeout once more.
      if (isMass) session.hasExtendedTimeout = true
      const grantedMs = sessionTimeoutMs + (session.hasExtendedTimeout ? usualMs : 0)
      if (!silentFor(grantedMs)(session)) continue
      remaining--
      session.hasTimedOut = true
      this.#fence(session, 'session timed out')
    }
  }

  #probeDisconnected(nowMs: number): void {
    for (const session of this.#unfenced()) {
      if (session.connected || session.probing || nowMs < session.nextProbeAtMs) continue
      session.probing = true
      const { brokerId, epoch } = session
      this.#effects.push({ type: 'probe', brokerId, epoch })
    }
  }

  #mayStop(session: Session): boolean {
    if (!session.wantsShutdown) return false
    if (session.fenced) return true
    const { shutdown } = session
    if (shutdown === null || shutdown.remainingLeaders > 0) return false
    // Clients refused by the stopping broker must find the new leaders through the other brokers.
    for (const other of this.#sessions.values()) {
      if (other === session || other.fenced || !other.connected) continue
      if (other.appliedOffset < shutdown.offset) return false
    }
    return true
  }
}
