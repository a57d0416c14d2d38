// The brokers' sessions with the active controller: handles registrations and heartbeats from their
// streams, passes them to the pure SessionTracker, and carries out its effects. Itself decides only
// who may register.

import type { Logger } from '@samsa/base/logger'
import type { Address } from '@samsa/proto/address'
import type {
  BrokerAnswerInit,
  Heartbeat,
  QuorumLeaderInit,
  Register,
} from '@samsa/proto/grpc/gen/controller'
import type { Controller } from '../controller.ts'
import { endpointOf } from '../endpoints.ts'
import { ControllerError } from '../errors.ts'
import { type BrokerId, type BrokerImage, grpcListenerName, type MetadataImage } from '../image.ts'
import type { Predecessor, QuorumLeader } from '../metadata-log.ts'
import { otherFounding } from '../recovery/quorum-id.ts'
import type { BrokerRegistration } from '../requests.ts'
import type {
  BrokerProcess,
  FenceReason,
  SessionEffect,
  SessionInput,
  SessionOptions,
  SessionRequest,
} from '../sessions/events.ts'
import { NodeClocks } from '../sessions/node-clocks.ts'
import { type SessionCounts, SessionTracker } from '../sessions/session-tracker.ts'
import { refusalOf } from './refusal.ts'

export interface BrokerStream {
  send(response: BrokerAnswerInit): void
  /** Ends the stream after pending messages. */
  end(): void
}

export interface SessionsClock {
  /** Monotonic. */
  nowMs(): number
  /** Wall-clock time, for checking the brokers' clocks (sessions/node-clocks.ts). */
  wallMs(): number
  after(delayMs: number, call: () => void): () => void
}

export interface BrokerSessionsOptions {
  readonly nodeId: BrokerId
  readonly controller: Controller
  readonly session: SessionOptions
  readonly clock: SessionsClock
  /** Whether the address refuses connections, so that no process can be there. Never rejects. */
  readonly isRefused: (address: Address) => Promise<boolean>
  readonly leader: () => QuorumLeaderInit
  readonly quorum: {
    readonly electionTimeoutMs: number
    /** Asks the quorum. Never rejects. */
    isStillLeader(): Promise<boolean>
  }
  readonly logger: Logger
}

interface OpenSession extends BrokerProcess {
  readonly stream: BrokerStream
  lastResponse: { readonly fenced: boolean; readonly mayStop: boolean } | null
}

/** Limit of remembered refusals, as brokers of other clusters may register with any id. */
const refusedMax = 1_000

export class BrokerSessions {
  readonly #options: BrokerSessionsOptions
  readonly #tracker: SessionTracker
  readonly #open = new Map<BrokerId, OpenSession>()
  /** The last reason for refusing each broker, to log it once. */
  readonly #refused = new Map<BrokerId, string>()
  /** Epochs of brokers whose fencing was logged; it is retried until it succeeds. */
  readonly #fencing = new Map<BrokerId, number>()
  /**
   * Brokers that have not yet connected since the whole cluster started. The last ones to stop
   * could not be fenced then, so fencing them now is logged without a warning.
   */
  #awaitedAtStart = new Set<BrokerId>()
  /** This controller's epoch while it is active; otherwise null. */
  #activeEpoch: number | null = null
  #clocks: NodeClocks | null = null
  #stopTicks = () => {}
  #ticksAtRest = false
  #slowFencingCount = 0
  /** The tracker's stalls after which the quorum has confirmed this controller. */
  #confirmedStallCount = 0
  readonly #unsubscribe: () => void

  constructor(options: BrokerSessionsOptions) {
    this.#options = options
    this.#tracker = new SessionTracker(options.session)
    this.#unsubscribe = options.controller.subscribe((image, { brokersChanged }) => {
      if (brokersChanged && this.#activeEpoch !== null) {
        this.#step({ type: 'brokers', ...registeredBrokers(image) })
      }
    })
  }

  counts(): SessionCounts {
    return this.#tracker.counts()
  }

  get sessionTimeoutMs(): number {
    return this.#tracker.sessionTimeoutMs(this.#options.clock.nowMs())
  }

  /** Live brokers that this controller has fenced for a silence within the longest timeout. */
  get slowFencingCount(): number {
    return this.#slowFencingCount
  }

  leaderChanged({ leaderId, epoch, predecessor }: QuorumLeader): void {
    const activeEpoch = leaderId === this.#options.nodeId ? epoch : null
    if (activeEpoch === this.#activeEpoch) return
    if (this.#activeEpoch !== null) this.#deactivate()
    if (activeEpoch !== null) this.#activate(activeEpoch, predecessor)
  }

  #activate(epoch: number, led: Predecessor | undefined): void {
    this.#activeEpoch = epoch
    this.#clocks = new NodeClocks(this.#options.nodeId, this.#options.clock.nowMs())
    this.#options.logger.info({ epoch, predecessor: led }, 'this controller is the active one')
    const predecessor = led === undefined ? null : { brokerId: led.nodeId, silentMs: led.silentMs }
    const image = this.#options.controller.image()
    this.#awaitedAtStart = new Set(led === undefined ? image.brokers.keys() : [])
    this.#step({ type: 'activated', ...registeredBrokers(image), predecessor })
    this.#scheduleTick()
  }

  #deactivate(): void {
    this.#activeEpoch = null
    this.#options.logger.info({}, 'this controller is not the active one any more')
    this.#stopTicks()
    const open = [...this.#open.values()]
    // Their registrations stay valid, so none of them may be answered with STALE_BROKER_EPOCH.
    this.#open.clear()
    this.#fencing.clear()
    this.#step({ type: 'deactivated' })
    for (const { stream } of open) this.#refuse(stream, notController())
  }

  close(): void {
    this.#unsubscribe()
    if (this.#activeEpoch !== null) this.#deactivate()
  }

  #scheduleTick(): void {
    const { tickMs, restMs } = this.#options.session
    this.#stopTicks()
    this.#ticksAtRest = this.#tracker.isAtRest
    this.#stopTicks = this.#options.clock.after(this.#ticksAtRest ? restMs : tickMs, () => {
      this.#scheduleTick()
      this.#step({ type: 'tick' })
    })
  }

  /** Returns to the usual tick interval as soon as a tick could fence a broker again. */
  #endRest(): void {
    const isOver = this.#ticksAtRest && !this.#tracker.isAtRest
    if (isOver && this.#activeEpoch !== null) this.#scheduleTick()
  }

  /** Resolves with the session, or null when the registration was refused and the stream ended. */
  async register(stream: BrokerStream, register: Register): Promise<BrokerProcess | null> {
    const epochOfActivity = this.#activeEpoch
    try {
      this.#checkMayRegister(register)
      const image = this.#options.controller.image()
      const other = otherFounding(image, register.foundedAtMs, image.brokers.has(register.brokerId))
      if (other !== null) throw new ControllerError('INCONSISTENT_CLUSTER_ID', other)
      const { epoch } = await this.#options.controller.registerBroker(registrationOf(register))
      // Another controller may have become active during the registration.
      if (this.#activeEpoch === null || this.#activeEpoch !== epochOfActivity) throw notController()
      const { brokerId, allowedSilenceMs } = register
      return this.#opened({ brokerId, epoch, stream, lastResponse: null }, allowedSilenceMs)
    } catch (error) {
      if (!(error instanceof ControllerError)) throw error
      const { brokerId } = register
      if (error.kafkaError !== 'NOT_CONTROLLER') this.#logRefusal(brokerId, error.message)
      this.#refuse(stream, error)
      return null
    }
  }

  /** Logs a refusal once, however often the broker tries. */
  #logRefusal(brokerId: BrokerId, reason: string): void {
    if (this.#refused.get(brokerId) === reason) return
    if (this.#refused.size >= refusedMax) this.#refused.clear()
    this.#refused.set(brokerId, reason)
    this.#options.logger.warn({ broker: brokerId, reason }, 'a broker was refused')
  }

  #checkMayRegister({ brokerId, incarnationId }: Register): void {
    if (this.#activeEpoch === null) throw notController()
    const holder = this.#options.controller.image().brokers.get(brokerId)
    if (holder === undefined || holder.incarnationId === incarnationId) return
    if (!this.#tracker.isAlive(brokerId, this.#options.clock.nowMs())) return
    throw new ControllerError(
      'DUPLICATE_BROKER_REGISTRATION',
      `Another process is registered as broker ${brokerId} and may still be running.`,
    )
  }

  #opened(session: OpenSession, allowedSilenceMs: number): BrokerProcess {
    const { brokerId, epoch } = session
    // The same process on a new connection, or the process that this one replaces.
    this.#open.get(brokerId)?.stream.end()
    this.#open.set(brokerId, session)
    this.#refused.delete(brokerId)
    this.#awaitedAtStart.delete(brokerId)
    this.#step({ type: 'opened', brokerId, epoch, allowedSilenceMs })
    this.#respond(session, 0)
    return session
  }

  heartbeat(session: BrokerProcess, stream: BrokerStream, heartbeat: Heartbeat): void {
    const open = this.#open.get(session.brokerId)
    if (open?.stream !== stream) return
    const { brokerId, epoch } = session
    const { appliedOffset, wantsShutdown } = heartbeat
    this.#fencing.delete(brokerId)
    this.#clocks?.report(brokerId, heartbeat.nowMs, this.#options.clock.nowMs())
    this.#step({ type: 'heartbeat', brokerId, epoch, appliedOffset, wantsShutdown })
    // It never rejects.
    void this.#confirm(open, heartbeat.id)
  }

  /**
   * The response to a heartbeat lets the broker act as a leader for a session timeout. After a
   * stall, another controller may be active and have fenced the broker.
   */
  async #confirm(session: OpenSession, heartbeatId: number): Promise<void> {
    const { stallCount } = this.#tracker
    if (stallCount > this.#confirmedStallCount) {
      if (!(await this.#options.quorum.isStillLeader())) return
      this.#confirmedStallCount = Math.max(stallCount, this.#confirmedStallCount)
      if (this.#open.get(session.brokerId) !== session) return
    }
    this.#respond(session, this.#tracker.isBeingFenced(session.brokerId) ? 0 : heartbeatId)
  }

  /** The stream has ended, for whatever reason. */
  closed(session: BrokerProcess, stream: BrokerStream): void {
    const { brokerId, epoch } = session
    if (this.#open.get(brokerId)?.stream !== stream) return
    this.#open.delete(brokerId)
    this.#step({ type: 'closed', brokerId, epoch })
  }

  #step(input: SessionInput): void {
    const effects = this.#tracker.step(this.#options.clock.nowMs(), input)
    this.#endRest()
    for (const effect of effects) this.#execute(effect)
    for (const session of this.#open.values()) this.#respondIfChanged(session)
  }

  #respondIfChanged(session: OpenSession): void {
    const state = this.#tracker.state(session)
    const { lastResponse } = session
    if (state?.fenced === lastResponse?.fenced && state?.mayStop === lastResponse?.mayStop) return
    if (lastResponse !== null) this.#respond(session, 0)
  }

  #respond(session: OpenSession, heartbeatId: number): void {
    const state = this.#tracker.state(session)
    if (state !== null) {
      session.lastResponse = state
      const { controller, clock } = this.#options
      const committedOffset = controller.image().offset
      const now = { monotonicMs: clock.nowMs(), wallMs: clock.wallMs() }
      const nowMs = this.#clocks?.referenceMs(session.brokerId, now) ?? 0
      const timeouts = {
        allowedSilenceMs: this.#tracker.grownTimeoutMs(now.monotonicMs),
        electionTimeoutMs: this.#options.quorum.electionTimeoutMs,
      }
      const response = { ...state, heartbeatId, committedOffset, nowMs, ...timeouts }
      return session.stream.send({ state: response })
    }
    this.#open.delete(session.brokerId)
    this.#refuse(
      session.stream,
      new ControllerError('STALE_BROKER_EPOCH', 'The registration is not the current one.'),
    )
  }

  #refuse(stream: BrokerStream, error: ControllerError): void {
    stream.send({ refusal: refusalOf(error, this.#options.leader()) })
    stream.end()
  }

  #execute(effect: SessionEffect): void {
    const { brokerId, epoch } = effect
    const { controller } = this.#options
    switch (effect.type) {
      case 'probe':
        return void this.#probe(effect)
      case 'fence': {
        this.#logFencing(effect, effect.reason)
        return void this.#call(effect, 'fence', () => controller.fenceBroker(brokerId, epoch))
      }
      case 'misjudged': {
        this.#slowFencingCount++
        const { sessionTimeoutMs } = this
        return this.#options.logger.warn(
          { broker: brokerId, silentMs: Math.round(effect.silentMs), sessionTimeoutMs },
          'a fenced broker was slow, not dead: the session timeout grows for a while; check its CPU',
        )
      }
      case 'unfence':
        this.#options.logger.info({ broker: brokerId, brokerEpoch: epoch }, 'taking a broker in')
        return void this.#call(effect, 'unfence', () => controller.unfenceBroker(brokerId, epoch))
      case 'shutDown':
        return void this.#call(effect, 'shutDown', async () => {
          const { remainingLeaders } = await controller.beginControlledShutdown(brokerId, epoch)
          const { offset } = controller.image()
          this.#step({ type: 'shutDown', brokerId, epoch, remainingLeaders, offset })
        })
    }
  }

  #logFencing({ brokerId, epoch }: BrokerProcess, reason: FenceReason): void {
    if (this.#fencing.get(brokerId) === epoch) return
    this.#fencing.set(brokerId, epoch)
    const wasGone = reason === 'connection refused' && this.#awaitedAtStart.has(brokerId)
    const severity = reason === 'stopped' || wasGone ? 'info' : 'warn'
    const fields = { broker: brokerId, brokerEpoch: epoch, reason }
    this.#options.logger[severity](fields, 'fencing a broker')
  }

  async #call(
    { brokerId, epoch }: BrokerProcess,
    request: SessionRequest,
    call: () => Promise<void>,
  ): Promise<void> {
    try {
      await call()
    } catch (error) {
      this.#step({ type: 'failed', request, brokerId, epoch })
      const isRefusal = error instanceof ControllerError
      if (isRefusal && error.kafkaError === 'NOT_CONTROLLER') return
      this.#options.logger.warn(
        { broker: brokerId, asked: request, error },
        'a broker stays as it is',
      )
    }
  }

  async #probe({ brokerId, epoch }: BrokerProcess): Promise<void> {
    const broker = this.#options.controller.image().brokers.get(brokerId)
    const address = broker === undefined ? null : grpcAddress(broker)
    const refused = address !== null && (await this.#options.isRefused(address))
    this.#step({ type: 'probed', brokerId, epoch, refused })
  }
}

function registeredBrokers(image: MetadataImage) {
  const { offset, brokers } = image
  return {
    offset,
    brokers: [...brokers.values()].map(({ id, epoch, fenced }) => ({
      brokerId: id,
      epoch,
      fenced,
    })),
  }
}

/** The broker's gRPC address; null if it has none. */
export function grpcAddress({ endpoints }: Pick<BrokerImage, 'endpoints'>) {
  const endpoint = endpoints.find(({ listener }) => listener === grpcListenerName)
  return endpoint === undefined ? null : { host: endpoint.host, port: endpoint.port }
}

function notController(): ControllerError {
  return new ControllerError('NOT_CONTROLLER', 'This node is not the active controller.')
}

function registrationOf(register: Register): BrokerRegistration {
  return {
    // Field by field: a message's defaults are on its prototype, and a spread would omit them.
    brokerId: register.brokerId,
    clusterId: register.clusterId,
    incarnationId: register.incarnationId,
    endpoints: register.endpoints.map(endpointOf),
    features: register.features,
    rack: register.rack ?? null,
    ...(register.machine !== '' && { machine: register.machine }),
    ...(register.logDefaults.length > 0 && {
      logDefaults: register.logDefaults.map(({ name, value }) => ({ name, value })),
    }),
    ...(typeof register.parentNodeId === 'number' && { parentNodeId: register.parentNodeId }),
    ...(register.brokerCount > 0 && { brokerCount: register.brokerCount }),
    ...(register.heapBytes > 0 && { heapBytes: register.heapBytes }),
    logDirs: register.logDirs,
    previousBrokerEpoch: register.previousBrokerEpoch,
    // The broker is unfenced once it has caught up.
    fenced: true,
  }
}
