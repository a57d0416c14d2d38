// The log-ins of all connections on SASL listeners: creates a session for each, with credentials
// from the metadata and the configuration, and applies the limits for clients that are not logged
// in.

import { randomBytes } from 'node:crypto'
import type { MetadataImage } from '@samsa/controller/image'
import type { OauthConfig } from '../../../config/listener-oauth.ts'
import type { SaslConfig, SaslMechanism } from '../../../config/listener-sasl.ts'
import type { Connection } from '../../../network/connection.ts'
import { assert } from '../../../runtime/assert.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { pause } from '../../../runtime/pause.ts'
import type { Admission, Admissions, Admitted } from '../admissions.ts'
import type { DelegationTokens } from './delegation-tokens.ts'
import type { SaslExchange } from './mechanism.ts'
import { BearerExchange, type TokenVerifier } from './oauth/bearer.ts'
import { PlainExchange } from './plain.ts'
import { ScramExchange } from './scram.ts'
import { SaslSession, type StepResult } from './session.ts'
import { UserKeys } from './user-keys.ts'

/** Time to log in; a client needs a few round trips. */
const logInTimeoutMs = 30_000
/** For the responses that a removed user still gets, such as that to its own removal. */
const lastResponsesMs = 1_000
const nonceBytes = 24

const proofs: Record<string, Admission['proof']> = { PLAIN: 'listed', OAUTHBEARER: 'other' }

export interface LogInOptions {
  /** The current SASL config of a listener; null if it requires no log-in. */
  readonly config: (listener: string) => SaslConfig | null
  readonly image: () => MetadataImage
  /** For listeners with OAUTHBEARER. */
  readonly tokenVerifier: (listener: string, config: OauthConfig) => TokenVerifier
  readonly delegationTokens: DelegationTokens
  readonly admissions: Admissions
  readonly frameBytesMax: number
  /** Delay of the response to a failed log-in, to slow down guessing. */
  readonly failureDelayMs: () => number
  readonly clock: Clock
  readonly timers: Timers
  readonly onResult: (connection: Connection, result: LogInResult) => void
}

/** For the broker's log, not for the client. */
export interface LogInResult {
  readonly mechanism: string
  /** Null if the log-in succeeded. */
  readonly failure: { readonly reason: string; readonly claimed: string | null } | null
}

export class LogIn {
  readonly #options: LogInOptions
  readonly #sessions = new WeakMap<Connection, SaslSession>()
  readonly #admitted = new WeakMap<Connection, Admitted>()
  readonly #secret = randomBytes(32)
  readonly #userKeys: UserKeys

  constructor(options: LogInOptions) {
    this.#options = options
    this.#userKeys = new UserKeys(options.image)
  }

  /** Null if the listener does not offer OAUTHBEARER. */
  tokenVerifierOf(listener: string): TokenVerifier | null {
    const oauth = this.#options.config(listener)?.oauth ?? null
    return oauth && this.#options.tokenVerifier(listener, oauth)
  }

  /** Call before the connection's first frame is read. */
  onOpened(connection: Connection): void {
    const { admissions, config, timers } = this.#options
    const first = config(connection.listener)
    if (first === null) return
    const session = new SaslSession({
      config: () => config(connection.listener) ?? first,
      begin: (mechanism, sasl) => this.#begin(connection.listener, mechanism, sasl),
    })
    this.#sessions.set(connection, session)
    connection.limitFrames(Math.min(first.maxReceiveBytes, this.#options.frameBytesMax))
    const timer = timers.schedule(logInTimeoutMs, () => {
      if (!session.isKnown) connection.close(null)
    })
    const admitted = { onLogInEnded: () => this.#end(connection, session) }
    this.#admitted.set(connection, admitted)
    const onClosed = () => {
      timer.cancel()
      admissions.forget(admitted)
    }
    connection.signal.addEventListener('abort', onClosed, { once: true })
  }

  #end(connection: Connection, session: SaslSession): void {
    const timer = this.#options.timers.schedule(lastResponsesMs, () => connection.close(null))
    connection.signal.addEventListener('abort', () => timer.cancel(), { once: true })
    session.end()
    connection.drain()
  }

  /** Without a deadline: an idle client may log in again after its session's end (KIP-368). */
  #watch(connection: Connection, mechanism: string, user: string, tokenId?: string): void {
    const admitted = this.#admitted.get(connection)
    if (admitted === undefined || connection.signal.aborted) return
    const proof = tokenId === undefined ? (proofs[mechanism] ?? 'stored') : 'delegation'
    const admission = { proof, name: tokenId ?? user, listener: connection.listener }
    this.#options.admissions.watch(admitted, admission)
  }

  /** Undefined on a listener without log-in. */
  sessionOf(connection: Connection): SaslSession | undefined {
    return this.#sessions.get(connection)
  }

  /** Whether the connection may send requests other than those of the log-in. */
  isOpen(connection: Connection): boolean {
    return this.#sessions.get(connection)?.isAuthenticated(this.#nowMs()) ?? true
  }

  /** Processes one token. After a failure the response is delayed, and the connection closes. */
  async step(connection: Connection, session: SaslSession, token: Buffer): Promise<StepResult> {
    const result = await session.step(token, () => this.#nowMs())
    const mechanism = session.mechanism ?? ''
    if (result.type === 'done') {
      connection.principal = `User:${result.user}`
      connection.isByToken = result.tokenId !== undefined
      this.#watch(connection, mechanism, result.user, result.tokenId)
      connection.limitFrames(this.#options.frameBytesMax)
      this.#options.onResult(connection, { mechanism, failure: null })
    } else if (result.type === 'refused') {
      const failure = { reason: result.reason, claimed: null }
      this.#options.onResult(connection, { mechanism, failure })
      await pause(this.#options.timers, this.#options.failureDelayMs(), connection.signal)
    } else if (result.type === 'failed') {
      const failure = { reason: result.message, claimed: result.claimed }
      this.#options.onResult(connection, { mechanism, failure })
      await pause(this.#options.timers, this.#options.failureDelayMs(), connection.signal)
      connection.drain()
    }
    return result
  }

  #begin(listener: string, mechanism: SaslMechanism, sasl: SaslConfig): SaslExchange {
    const { plainUsers, oauth } = sasl
    if (mechanism === 'PLAIN') return new PlainExchange((user) => plainUsers.get(user))
    if (mechanism === 'OAUTHBEARER') {
      assert(oauth !== null, 'OAUTHBEARER is on offer with its settings only')
      const verify = this.#options.tokenVerifier(listener, oauth)
      return new BearerExchange(verify, this.#options.clock.nowMs)
    }
    return new ScramExchange({
      mechanism,
      keysOf: (name) => this.#userKeys.of(name, mechanism),
      tokenOf: (tokenId) => this.#options.delegationTokens.credentialOf(tokenId, mechanism),
      nowMs: this.#options.clock.nowMs,
      nonce: randomBytes(nonceBytes).toString('base64url'),
      secret: this.#secret,
    })
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs()
  }
}
