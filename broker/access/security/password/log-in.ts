// The log-in of all protocols but Kafka's, whose clients send a plain password or rely on their
// certificate. Records each attempt in the audit log, and delays refusals to slow down guessing.

import { timingSafeEqual } from 'node:crypto'
import type { MetadataImage } from '@samsa/controller/image'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import { isLoopback } from '../../../config/checks.ts'
import type { Peer } from '../../../network/protocol-server.ts'
import type { Timers } from '../../../runtime/clock.ts'
import type { Audit } from '../../audit/audit.ts'
import type { Admission } from '../admissions.ts'
import { digest } from '../digest.ts'
import { TokenError, type TokenVerifier } from '../sasl/oauth/bearer.ts'
import { Passwords } from './passwords.ts'

export interface PasswordLogInOptions {
  readonly config: () => BrokerConfig
  readonly metadata: () => MetadataImage
  readonly audit: Pick<Audit, 'record'>
  readonly timers: Timers
}

export interface Credentials {
  /** For the audit log: PLAIN, Basic. */
  readonly mechanism: string
  readonly user: string
  readonly password: string
}

export type LogInOutcome =
  /** `principal` is `User:` and the name. */
  | {
      readonly type: 'accepted'
      readonly user: string
      readonly principal: string
      readonly admission: Admission
    }
  /** `busy`: the client should try again, which most do not after a refusal. */
  | { readonly type: 'refused' | 'busy' }

/** RabbitMQ's first user and its password, which clients send by default. */
export const guest = 'guest'

type Attempt = Omit<Credentials, 'password'>

export class PasswordLogIn {
  readonly #options: PasswordLogInOptions
  readonly #passwords: Passwords

  constructor(options: PasswordLogInOptions) {
    this.#options = options
    this.#passwords = new Passwords(options.metadata)
  }

  async byPassword(peer: Peer, credentials: Credentials): Promise<LogInOutcome> {
    const sessionMs = this.#securityOf(peer).sessionMs.byPassword
    const accept = (proof: Admission['proof']) =>
      this.#accept(peer, credentials, { proof, sessionMs })
    // HMAC pads its key with zeros, so SCRAM keys also match a password that ends with them.
    if (credentials.user === guest && credentials.password.replaceAll('\0', '') === guest) {
      // Also if it is a stored user: imported definitions often have it.
      if (!this.isLocal(peer)) {
        return this.#refuse(peer, credentials, 'guest/guest is only for listeners on loopback')
      }
      if (this.#options.config().guestEnable) return accept('other')
    }
    if (this.#isListed(peer, credentials)) return accept('listed')
    const verdict = await this.#passwords.check({ ...credentials, host: peer.host })
    if (verdict === 'right') return accept('stored')
    if (verdict === 'wrong') return this.#refuse(peer, credentials, 'Invalid username or password')
    await this.#refuse(peer, credentials, 'too many log-ins are waiting')
    return { type: 'busy' }
  }

  /** As for Kafka's clients, a certificate names the user on SSL, but not on SASL_SSL. */
  takesCertificate(peer: Peer): boolean {
    return this.#listenerOf(peer)?.securityProtocol === 'SSL' && peer.certified !== 'User:ANONYMOUS'
  }

  async byCertificate(peer: Peer): Promise<LogInOutcome> {
    const attempt = { mechanism: 'EXTERNAL', user: peer.certified.slice('User:'.length) }
    if (this.takesCertificate(peer)) return this.#accept(peer, attempt)
    return await this.#refuse(peer, attempt, 'it needs a certificate and a listener with SSL')
  }

  async byToken(peer: Peer, token: string, verify: TokenVerifier): Promise<LogInOutcome> {
    const mechanism = 'OAUTHBEARER'
    try {
      const { user, expiresAtMs } = await verify(token)
      const sessionMs = this.#securityOf(peer).sessionMs.byToken
      return this.#accept(peer, { mechanism, user }, { sessionMs, expiresAtMs })
    } catch (error) {
      if (!(error instanceof TokenError)) throw error
      return await this.#refuse(peer, { mechanism, user: '' }, error.message)
    }
  }

  /** Whether the name can have no password or right on the peer's listener. */
  ignoresName(peer: Peer, user: string): boolean {
    const { guestEnable, isAuthorized } = this.#options.config()
    if (isAuthorized || (guestEnable && user === guest)) return false
    const { scramCredentials, passwordHashes } = this.#options.metadata()
    const listedCount = this.#securityOf(peer).sasl?.plainUsers.size ?? 0
    return scramCredentials.size + passwordHashes.size + listedCount === 0
  }

  /** The protocol decides whether it admits anonymous clients: `refusal` is null if it does. */
  async anonymously(peer: Peer, refusal: string | null): Promise<LogInOutcome> {
    const attempt = { mechanism: 'ANONYMOUS', user: 'ANONYMOUS' }
    if (refusal === null) return this.#accept(peer, attempt)
    return await this.#refuse(peer, attempt, refusal)
  }

  #isListed(peer: Peer, { user, password }: Credentials): boolean {
    const expected = this.#securityOf(peer).sasl?.plainUsers.get(user)
    return timingSafeEqual(digest(password), digest(expected ?? '')) && password !== ''
  }

  #securityOf({ listener }: Peer) {
    return this.#options.config().listenerSecurity(listener)
  }

  /** The listener counts, too: behind a proxy on this machine, every client seems local. */
  isLocal(peer: Peer): boolean {
    return isLoopback(peer.host) && isLoopback(this.#listenerOf(peer)?.host ?? '')
  }

  #listenerOf(peer: Peer) {
    return this.#options.config().listeners.find(({ listener }) => listener === peer.listener)
  }

  #accept(
    { host, listener }: Peer,
    { mechanism, user }: Attempt,
    overrides: Partial<Admission> = {},
  ) {
    const principal = `User:${user}`
    this.#options.audit.record({ event: 'log-in', principal, host, listener, mechanism })
    const admission: Admission = { proof: 'other', name: user, listener, ...overrides }
    return { type: 'accepted', user, principal, admission } as const
  }

  #refuse({ host, listener }: Peer, { mechanism, user }: Attempt, reason: string) {
    const { audit, config, timers } = this.#options
    const principal = `User:${user}`
    audit.record({ event: 'failed-log-in', principal, host, listener, mechanism, reason })
    return new Promise<LogInOutcome>((resolve) => {
      const delayMs = config().connectionFailedAuthenticationDelayMs
      timers.schedule(delayMs, () => resolve({ type: 'refused' }))
    })
  }
}
