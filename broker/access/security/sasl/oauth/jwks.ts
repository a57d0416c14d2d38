// The public keys of a token issuer (JWKS, RFC 7517), cached between log-ins. They are fetched when
// first needed, when they are old, and when a token names an unknown key. Since any client can
// cause that, the fetches are limited, with one at a time.

import { backoffMs } from '@samsa/base/backoff'
import { createLocalJWKSet, errors, type JSONWebKeySet, type JWTHeaderParameters } from 'jose'
import type { OauthConfig } from '../../../../config/listener-oauth.ts'
import { TokenError } from './bearer.ts'

type KeySet = ReturnType<typeof createLocalJWKSet>
type Key = Awaited<ReturnType<KeySet>>

/** Keys that could not be refreshed for this long are no longer used. */
const staleKeysMaxMs = 24 * 3_600_000
/** Issuers have two to five, and Google's largest some ten. */
const keysMax = 100
/** Longest key id, as in Kafka. */
const keyIdLengthMax = 100

export interface JwksOptions {
  readonly config: Pick<OauthConfig, 'refreshMs' | 'retryBackoffMs' | 'retryBackoffMaxMs'>
  /** Returns the document's text, with limits on size and time. */
  readonly fetch: () => Promise<string>
  readonly monotonicMs: () => number
  readonly onFetched: (result: { readonly keys: number } | { readonly error: unknown }) => void
}

export class Jwks {
  readonly #options: JwksOptions
  #keys: KeySet | null = null
  #fetchedAtMs = Number.NEGATIVE_INFINITY
  #triedAtMs = Number.NEGATIVE_INFINITY
  #failures = 0
  #fetching: Promise<void> | null = null

  constructor(options: JwksOptions) {
    this.#options = options
  }

  /** Rejects with a TokenError, or with jose's error if no key or several match. */
  async keyFor(header: JWTHeaderParameters): Promise<Key> {
    if ((header.kid?.length ?? 0) > keyIdLengthMax) {
      throw new TokenError('the token names its key by too long a name')
    }
    const { refreshMs, retryBackoffMaxMs } = this.#options.config
    if (this.#ageMs() >= refreshMs) {
      const renewal = this.#renew(this.#pauseMs())
      // If the issuer hangs, log-ins wait for it only until a fetch has failed: later ones use the
      // cached keys while those are usable.
      if (this.#failures === 0 || !this.#areUsable()) await renewal
    }
    try {
      return await this.#usable()(header)
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error
      // The issuer may have a new key; but any client can name an unknown one, so fetches are rare.
      if (!(await this.#renew(retryBackoffMaxMs))) throw error
      return await this.#usable()(header)
    }
  }

  #usable(): KeySet {
    if (this.#keys === null || !this.#areUsable()) {
      throw new TokenError('the keys of the issuer could not be fetched')
    }
    return this.#keys
  }

  #areUsable(): boolean {
    const { refreshMs } = this.#options.config
    return this.#keys !== null && this.#ageMs() < Math.max(staleKeysMaxMs, refreshMs)
  }

  #ageMs(): number {
    return this.#options.monotonicMs() - this.#fetchedAtMs
  }

  /** The pause after a failure; longer each time. */
  #pauseMs(): number {
    const { retryBackoffMs, retryBackoffMaxMs } = this.#options.config
    if (this.#failures === 0) return 0
    return backoffMs(this.#failures - 1, [retryBackoffMs, retryBackoffMaxMs])
  }

  /**
   * Whether the keys were fetched now; false if that failed, or if the last attempt was less than
   * `pauseMs` ago.
   */
  async #renew(pauseMs: number): Promise<boolean> {
    const before = this.#fetchedAtMs
    if (this.#fetching === null) {
      if (this.#options.monotonicMs() - this.#triedAtMs < pauseMs) return false
      this.#triedAtMs = this.#options.monotonicMs()
      this.#fetching = this.#fetch().finally(() => {
        this.#fetching = null
      })
    }
    await this.#fetching
    return this.#fetchedAtMs !== before
  }

  async #fetch(): Promise<void> {
    const { fetch, monotonicMs, onFetched } = this.#options
    try {
      const { set, count } = parse(await fetch())
      this.#keys = set
      this.#fetchedAtMs = monotonicMs()
      this.#failures = 0
      onFetched({ keys: count })
    } catch (error) {
      this.#failures++
      // The pause begins now, because the attempt itself may have taken as long.
      this.#triedAtMs = monotonicMs()
      onFetched({ error })
    }
  }
}

function parse(text: string): { set: KeySet; count: number } {
  const document: unknown = JSON.parse(text)
  const keys = (document as Partial<JSONWebKeySet> | null)?.keys
  if (!Array.isArray(keys)) throw new Error('the document has no list of keys')
  if (keys.length > keysMax) throw new Error(`the document has more than ${keysMax} keys`)
  // Keeps only public signature keys.
  const usable = keys.filter(({ kty, use }) => kty !== 'oct' && (use ?? 'sig') === 'sig')
  return { set: createLocalJWKSet({ keys: usable }), count: usable.length }
}
