// The tokens of one session. Refreshes the access token when it is needed and near its end, one
// refresh at a time, since a provider may accept each refresh token only once.

import { HttpError } from '../http/errors.ts'

/** The part of its lifetime after which an access token is refreshed. */
const refreshAfterFraction = 0.75

export interface IssuedTokens {
  readonly accessToken: string
  readonly refreshToken: string | undefined
  readonly issuedAtMs: number
  readonly lifetimeMs: number
}

export type Refresh = (refreshToken: string) => Promise<IssuedTokens>

export class SessionTokens {
  readonly #refresh: Refresh
  readonly #onFailure: (error: unknown) => void
  /** Null once the access token has expired or a refresh has failed. */
  #issued: IssuedTokens | null
  #refreshing: Promise<void> | null = null

  constructor(issued: IssuedTokens, refresh: Refresh, onFailure: (error: unknown) => void) {
    this.#issued = issued
    this.#refresh = refresh
    this.#onFailure = onFailure
  }

  /** Throws an HttpError with status 401 if the session has to end. */
  async accessToken(nowMs: number): Promise<string> {
    if (this.#issued !== null) {
      const { refreshToken, issuedAtMs, lifetimeMs } = this.#issued
      const ageMs = nowMs - issuedAtMs
      if (refreshToken === undefined) {
        if (ageMs >= lifetimeMs) this.#issued = null
      } else if (ageMs >= lifetimeMs * refreshAfterFraction) {
        this.#refreshing ??= this.#renew(refreshToken).finally(() => {
          this.#refreshing = null
        })
        await this.#refreshing
      }
    }
    if (this.#issued === null) throw new HttpError(401, 'the session has expired: log in again')
    return this.#issued.accessToken
  }

  async #renew(refreshToken: string): Promise<void> {
    try {
      const issued = await this.#refresh(refreshToken)
      this.#issued = { ...issued, refreshToken: issued.refreshToken ?? refreshToken }
    } catch (error) {
      this.#issued = null
      this.#onFailure(error)
    }
  }
}
