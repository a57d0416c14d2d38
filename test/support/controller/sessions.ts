// A test-driven cluster around the session tracker: brokers that send heartbeats unless silenced, a
// controller that the test can pause, and metadata that commits the tracker's requests at once.

import {
  defaultSessionOptions,
  type FenceReason,
  type SessionEffect,
  type SessionInput,
  type SilentLeader,
} from '@samsa/controller/sessions/events'
import { SessionTracker } from '@samsa/controller/sessions/session-tracker'

interface Broker {
  epoch: number
  fenced: boolean
  connected: boolean
  /** Sends heartbeats. */
  alive: boolean
  appliedOffset: number
  wantsShutdown: boolean
  nextHeartbeatMs: number
  /** Whether its address refuses connections. */
  refuses: boolean
}

export interface Fencing {
  readonly brokerId: number
  readonly atMs: number
  readonly reason: FenceReason
}

const heartbeatMs = 200

export class SessionCluster {
  readonly options = defaultSessionOptions
  readonly tracker = new SessionTracker(this.options)
  readonly brokers = new Map<number, Broker>()
  readonly fencings: Fencing[] = []
  readonly effects: SessionEffect[] = []
  nowMs = 10_000
  offset = 100
  /** Whether the controller commits the tracker's requests; false simulates a failure. */
  commits = true
  remainingLeaders = 0

  constructor(count: number) {
    for (let id = 1; id <= count; id++) {
      this.brokers.set(id, {
        epoch: id,
        fenced: false,
        connected: false,
        alive: true,
        appliedOffset: this.offset,
        wantsShutdown: false,
        // Heartbeats of different brokers come at different times.
        nextHeartbeatMs: this.nowMs + (id * heartbeatMs) / count,
        refuses: false,
      })
    }
    this.activate()
    for (const id of this.brokers.keys()) this.connect(id)
  }

  /** The tracker's effects, except probes, which change nothing. */
  get asked(): SessionEffect[] {
    return this.effects.filter(({ type }) => type !== 'probe')
  }

  broker(id: number): Broker {
    const broker = this.brokers.get(id)
    if (broker === undefined) throw new Error(`no broker ${id}`)
    return broker
  }

  /** Restarts the tracker, as after a controller failover. */
  activate(predecessor: SilentLeader | null = null): void {
    for (const broker of this.brokers.values()) broker.connected = false
    const brokers = this.#standings()
    this.input({ type: 'activated', offset: this.offset, brokers, predecessor })
  }

  connect(id: number, allowedSilenceMs = 0): void {
    const broker = this.broker(id)
    broker.connected = true
    this.input({ type: 'opened', brokerId: id, epoch: broker.epoch, allowedSilenceMs })
  }

  breakStream(id: number): void {
    const broker = this.broker(id)
    broker.connected = false
    this.input({ type: 'closed', brokerId: id, epoch: broker.epoch })
  }

  kill(id: number): void {
    Object.assign(this.broker(id), { alive: false, refuses: true })
    this.breakStream(id)
  }

  /** Advances the time for the controller and the brokers. */
  run(ms: number): void {
    this.#pass(ms, true)
  }

  /** Advances the time with the controller paused; it then gets a tick before the heartbeats. */
  pauseController(ms: number): void {
    this.#pass(ms, false)
  }

  #pass(ms: number, controllerRuns: boolean): void {
    const untilMs = this.nowMs + ms
    while (this.nowMs < untilMs) {
      this.nowMs = Math.min(untilMs, this.nowMs + this.options.tickMs)
      if (controllerRuns) this.input({ type: 'tick' })
      if (controllerRuns) this.#heartbeats()
    }
    if (controllerRuns) return
    this.input({ type: 'tick' })
    this.#heartbeats()
  }

  #heartbeats(): void {
    for (const [brokerId, broker] of this.brokers) {
      if (!broker.alive || !broker.connected || this.nowMs < broker.nextHeartbeatMs) continue
      broker.nextHeartbeatMs = this.nowMs + heartbeatMs
      const { epoch, appliedOffset, wantsShutdown } = broker
      this.input({ type: 'heartbeat', brokerId, epoch, appliedOffset, wantsShutdown })
    }
  }

  input(input: SessionInput): void {
    const isAtRest = this.tracker.isAtRest
    const effects = this.tracker.step(this.nowMs, input)
    if (isAtRest && input.type === 'tick' && effects.length > 0) {
      throw new Error('a tick brought something to a tracker at rest')
    }
    for (const effect of effects) {
      this.effects.push(effect)
      this.#carryOut(effect)
    }
  }

  #carryOut(effect: SessionEffect): void {
    const { brokerId, epoch } = effect
    const broker = this.broker(brokerId)
    if (effect.type === 'misjudged') return
    if (effect.type === 'probe') {
      return this.input({ type: 'probed', brokerId, epoch, refused: broker.refuses })
    }
    if (!this.commits) return this.input({ type: 'failed', request: effect.type, brokerId, epoch })
    this.offset++
    if (effect.type === 'shutDown') {
      const { remainingLeaders, offset } = this
      return this.input({ type: 'shutDown', brokerId, epoch, remainingLeaders, offset })
    }
    if (effect.type === 'fence') {
      this.fencings.push({ brokerId, atMs: this.nowMs, reason: effect.reason })
    }
    broker.fenced = effect.type === 'fence'
    this.commit()
  }

  commit(): void {
    this.input({ type: 'brokers', offset: this.offset, brokers: this.#standings() })
  }

  #standings() {
    return [...this.brokers].map(([brokerId, { epoch, fenced }]) => ({ brokerId, epoch, fenced }))
  }
}
