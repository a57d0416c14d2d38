// The log-in of one connection as a state machine: the requests allowed in each state, the current
// exchange, and the end of the session (KIP-152, KIP-368). Pure: time, nonces, credentials and
// token verification are passed in. Runs one step at a time, like the connection's requests.

import type { SaslConfig, SaslMechanism } from '../../../config/listener-sasl.ts'
import { SaslError, type SaslExchange, type SaslSuccess } from './mechanism.ts'

export interface SaslSessionOptions {
  readonly config: () => SaslConfig
  readonly begin: (mechanism: SaslMechanism, config: SaslConfig) => SaslExchange
}

export type HandshakeResult =
  { readonly type: 'agreed' } | { readonly type: 'unsupported' | 'illegal-state' }

export type StepResult =
  | { readonly type: 'continues'; readonly reply: Buffer }
  /** The log-in failed; the client gets a final message before the exchange ends. */
  | { readonly type: 'refused'; readonly reply: Buffer; readonly reason: string }
  /** `lifetimeMs` is 0 if the session does not expire, and also if it has expired already. */
  | {
      readonly type: 'done'
      readonly reply: Buffer
      readonly user: string
      readonly lifetimeMs: number
      readonly tokenId: string | undefined
    }
  /** `claimed`: the user name that the client claimed. */
  | { readonly type: 'failed'; readonly message: string; readonly claimed: string | null }
  | { readonly type: 'illegal-state' }

type State =
  /** Not logged in. */
  | 'new'
  /** After a handshake of version 0, tokens are frames without a header. */
  | 'raw-tokens'
  | 'exchange'
  | 'authenticated'
  /** A logged-in user logs in again. */
  | 'exchange-again'
  | 'failed'

export class SaslSession {
  readonly #options: SaslSessionOptions
  #state: State = 'new'
  #mechanism: SaslMechanism | null = null
  #exchange: SaslExchange | null = null
  #user: string | null = null
  #expiresAtMs = Number.POSITIVE_INFINITY

  constructor(options: SaslSessionOptions) {
    this.#options = options
  }

  get takesRawTokens(): boolean {
    return this.#state === 'raw-tokens'
  }

  /** Whether requests other than those of the log-in are allowed. */
  isAuthenticated(nowMs: number): boolean {
    return this.#state === 'authenticated' && nowMs < this.#expiresAtMs
  }

  /** Whether a user has logged in, even if the session has expired. */
  get isKnown(): boolean {
    return this.#user !== null
  }

  /** The mechanism chosen in the handshake. */
  get mechanism(): SaslMechanism | null {
    return this.#mechanism
  }

  mechanisms(): readonly SaslMechanism[] {
    return this.#options.config().mechanisms
  }

  handshake(mechanism: string, apiVersion: number): HandshakeResult {
    const config = this.#options.config()
    // As in Kafka, a client whose session does not expire may not log in again.
    const again = this.#state === 'authenticated' && this.#expiresAtMs < Number.POSITIVE_INFINITY
    if (this.#state !== 'new' && !again) return { type: 'illegal-state' }
    const found = config.mechanisms.find((name) => name === mechanism)
    if (found === undefined || (again && found !== this.#mechanism)) {
      this.#state = 'failed'
      return { type: 'unsupported' }
    }
    this.#mechanism = found
    this.#exchange = this.#options.begin(found, config)
    if (again) this.#state = 'exchange-again'
    else this.#state = apiVersion === 0 ? 'raw-tokens' : 'exchange'
    return { type: 'agreed' }
  }

  /** Allows no further request, and no further log-in. */
  end(): void {
    this.#exchange = null
    this.#state = 'failed'
  }

  /** The time is read after the exchange, which may take a while. */
  async step(token: Buffer, nowMs: () => number): Promise<StepResult> {
    const exchange = this.#exchange
    if (exchange === null || this.#mechanism === null) return { type: 'illegal-state' }
    try {
      const step = await exchange.step(token)
      return step.type === 'done' ? this.#succeed(step, this.#mechanism, nowMs()) : step
    } catch (error) {
      if (!(error instanceof SaslError)) throw error
      return this.#fail(error.message, error.user)
    }
  }

  #succeed(success: SaslSuccess, mechanism: SaslMechanism, nowMs: number): StepResult {
    const { reply, user } = success
    if (this.#user !== null && this.#user !== user) {
      return this.#fail('Cannot change principals during re-authentication', user)
    }
    const lifetimeMs = this.#lifetimeMs(success, mechanism)
    this.#user = user
    this.#exchange = null
    this.#state = 'authenticated'
    this.#expiresAtMs = lifetimeMs === null ? Number.POSITIVE_INFINITY : nowMs + lifetimeMs
    return { type: 'done', reply, user, lifetimeMs: lifetimeMs ?? 0, tokenId: success.tokenId }
  }

  /** The lower of the listener's and the credential's limit; null if there is none. */
  #lifetimeMs({ lifetimeMs }: SaslSuccess, mechanism: SaslMechanism): number | null {
    const maxMs = this.#options.config().maxReauthMs.get(mechanism) ?? 0
    if (maxMs <= 0) return lifetimeMs
    return Math.min(maxMs, lifetimeMs ?? maxMs)
  }

  #fail(message: string, claimed: string | null): StepResult {
    this.end()
    return { type: 'failed', message, claimed }
  }
}
