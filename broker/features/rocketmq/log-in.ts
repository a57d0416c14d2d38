// Finds the user of each request of a connection. As for Kafka's clients, the listener's security
// protocol says whether there is a log-in: with SASL, every request must have an access key and a
// signature under its secret key. Owns the connection's admission.

import { secretKeyOf } from '@samsa/controller/access-keys'
import { hasPassword } from '@samsa/controller/scram-credentials'
import { refuse } from '@samsa/proto/rocketmq/codes'
import type { Admission, Admitted } from '../../access/security/admissions.ts'
import { isSameSecret } from '../../access/security/digest.ts'
import type { Peer } from '../../network/protocol-server.ts'
import { Caller } from '../../protocols/shared/rules/caller.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { pause } from '../../runtime/pause.ts'
import { nameCharsMax } from './limits.ts'

export interface Signed {
  readonly accessKey: string
  readonly signature: string
  /** The signature that the request would have under this secret key. */
  readonly sign: (secret: string) => string
}

interface AccessKey {
  readonly user: string
  readonly secret: string
  readonly admission: Admission
}

const mechanism = 'AccessKey'

export class LogIn implements Admitted {
  readonly #peer: Peer
  readonly #services: BrokerServices
  readonly onLogInEnded: () => void
  /** The key of the last request. Only a request with another key counts as a new log-in. */
  #accessKey: string | null = null

  constructor(peer: Peer, services: BrokerServices, onEnded: () => void) {
    this.#peer = peer
    this.#services = services
    this.onLogInEnded = onEnded
  }

  /** The principal, or a promise that rejects after the delay that slows down guessing. */
  userOf({ accessKey: name, signature, sign }: Signed): string | Promise<never> {
    const { config, admissions } = this.#services
    const { host, listener, certified } = this.#peer
    if (config().listenerSecurity(listener).sasl === null) return certified
    const key = this.#find(name)
    const isSigned = isSameSecret(sign(key?.secret ?? ''), signature)
    if (!isSigned || !key?.secret) return this.#refuse(name)
    const principal = `User:${key.user}`
    if (name !== this.#accessKey) {
      this.#accessKey = name
      new Caller(this.#services, { principal, host, listener }).record({
        event: 'log-in',
        mechanism,
      })
      admissions.watch(this, key.admission)
    }
    return principal
  }

  close(): void {
    this.#services.admissions.forget(this)
  }

  /** A signature can be checked only with the secret itself, which SCRAM does not keep. */
  #find(name: string): AccessKey | undefined {
    const { config, metadata, delegationTokens, clock } = this.#services
    const { listener } = this.#peer
    const listed = config().listenerSecurity(listener).sasl?.plainUsers.get(name)
    const secretKey = listed ?? secretKeyOf(metadata(), name)
    if (secretKey !== undefined) {
      const proof = listed === undefined ? 'stored' : 'listed'
      return { user: name, secret: secretKey, admission: { proof, name, listener, secretKey } }
    }
    const token = metadata().delegationTokens.get(name)
    if (token === undefined || !delegationTokens.areEnabled) return undefined
    const expiresAtMs = Math.min(token.expiryTimestampMs, token.maxTimestampMs)
    if (expiresAtMs <= clock.nowMs()) return undefined
    return {
      user: token.owner.slice(token.owner.indexOf(':') + 1),
      secret: delegationTokens.hmacOf(name).toString('base64'),
      admission: { proof: 'delegation', name, listener, expiresAtMs },
    }
  }

  async #refuse(name: string): Promise<never> {
    const { config, timers, metadata } = this.#services
    const { host, listener } = this.#peer
    const text = name === '' ? 'the request has no access key' : 'wrong access key or secret key'
    // Not for the client, which must not learn which users exist.
    const isKeyless = hasPassword(metadata(), name) && this.#find(name) === undefined
    const reason = isKeyless
      ? "the user has no access key: use 'samsa user add --access-key'"
      : text
    const principal = `User:${name.slice(0, nameCharsMax)}`
    const caller = new Caller(this.#services, { principal, host, listener })
    caller.record({ event: 'failed-log-in', mechanism, reason })
    const delayMs = config().connectionFailedAuthenticationDelayMs
    await pause(timers, delayMs)
    return refuse('NO_PERMISSION', text)
  }
}
