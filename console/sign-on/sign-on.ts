// Single sign-on: sends a browser to the identity provider, and starts a session when it returns.
// A log-in in progress is kept in an encrypted cookie, so visitors who have not logged in take no
// memory. Tokens stay in the process. Loaded for the first log-in.

import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { statusOf } from '../http/errors.ts'
import { sendRedirect } from '../http/responses.ts'
import { Cookie, type CookieScope } from '../people/cookie.ts'
import type { Credentials, People } from '../people/people.ts'
import type { SignOnFailure } from '../session.ts'
import { type Checks, type OidcOptions, Provider, ProviderError } from './provider.ts'
import { SessionTokens } from './tokens.ts'

/** How long a person may take at the identity provider. */
const signOnTimeoutMs = 10 * 60_000
/** Characters of the view to return to; it is kept in a cookie, which has at most 4,096 bytes. */
const returnPathMax = 2_000

export interface SignOnOptions {
  readonly oidc: OidcOptions
  /** The path of the cluster's pages, and that of the callback below it. */
  readonly basePath: string
  readonly callbackPath: string
  readonly scope: CookieScope
  readonly people: People
  /** Gets the reason for each failed log-in or refresh. */
  readonly report: (reason: string) => void
}

interface Pending extends Checks {
  readonly returnPath: string
  readonly untilMs: number
}

const cipher = 'aes-256-gcm'
const ivBytes = 12
const authTagLength = 16

export class SignOn {
  readonly #options: SignOnOptions
  readonly #provider: Provider
  readonly #cookie: Cookie
  readonly #baseUrl: string
  readonly #key = randomBytes(32)

  constructor(options: SignOnOptions) {
    this.#options = options
    this.#baseUrl = options.oidc.origin + options.basePath
    this.#provider = new Provider(options.oidc, this.#baseUrl + options.callbackPath)
    this.#cookie = Cookie.ofSignOn(options.scope)
  }

  /** Returns the URL of the provider's log-in page. `path`: the view to show afterwards. */
  async start(response: ServerResponse, path: string): Promise<string> {
    const { url, checks } = await this.#provider.authorize()
    const isUsable = path.length <= returnPathMax && /^\/[!#-[\]-~]*$/.test(path)
    const returnPath = isUsable ? path : '/'
    const pending = { ...checks, returnPath, untilMs: Date.now() + signOnTimeoutMs }
    response.setHeader('set-cookie', this.#cookie.header(this.#encrypt(pending)))
    return url.href
  }

  /** Redirects to the view that the person wanted, or to the log-in page with a reason. */
  async finish(request: IncomingMessage, response: ServerResponse, query: URLSearchParams) {
    const { people, scope, report } = this.#options
    const pending = this.#decrypt(this.#cookie.valueIn(request.headers.cookie) ?? '')
    if (pending === null || pending.state !== query.get('state') || Date.now() > pending.untilMs) {
      return sendRedirect(response, this.#urlOf('/', 'expired'))
    }
    response.setHeader('set-cookie', this.#cookie.header(''))
    let failure: SignOnFailure | null = null
    try {
      const secret = await people.logInWith(() => this.#credentials(query, pending), Date.now())
      response.appendHeader('set-cookie', Cookie.ofSession(scope).header(secret))
    } catch (error) {
      if (statusOf(error) === undefined) throw error
      report(`a single sign-on has failed: ${(error as Error).message}`)
      failure = failureOf(error)
    }
    sendRedirect(response, this.#urlOf(pending.returnPath, failure))
  }

  async #credentials(query: URLSearchParams, checks: Checks): Promise<Credentials> {
    const {
      name,
      displayName,
      tokens: issued,
      scope,
    } = await this.#provider.exchange(query, checks)
    const tokens = new SessionTokens(
      issued,
      (refreshToken) => this.#provider.refresh(refreshToken, scope),
      (error) =>
        this.#options.report(
          `a session has ended, as its token was not refreshed: ${(error as Error).message}`,
        ),
    )
    const token = () => tokens.accessToken(Date.now())
    return { name, displayName, logIn: { mechanism: 'OAUTHBEARER', token } }
  }

  #urlOf(path: string, failure: SignOnFailure | null): string {
    const url = new URL(this.#baseUrl + path)
    if (failure !== null) url.searchParams.set('sign-on', failure)
    return url.href
  }

  #encrypt(pending: Pending): string {
    const iv = randomBytes(ivBytes)
    const encrypting = createCipheriv(cipher, this.#key, iv, { authTagLength })
    const data = [encrypting.update(JSON.stringify(pending)), encrypting.final()]
    return Buffer.concat([iv, encrypting.getAuthTag(), ...data]).toString('base64url')
  }

  #decrypt(value: string): Pending | null {
    const bytes = Buffer.from(value, 'base64url')
    const dataStart = ivBytes + authTagLength
    try {
      const iv = bytes.subarray(0, ivBytes)
      const decrypting = createDecipheriv(cipher, this.#key, iv, { authTagLength })
      decrypting.setAuthTag(bytes.subarray(ivBytes, dataStart))
      const data = [decrypting.update(bytes.subarray(dataStart)), decrypting.final()]
      return JSON.parse(Buffer.concat(data).toString()) as Pending
    } catch {
      // The cookie is missing, damaged, or from before a restart.
      return null
    }
  }
}

function failureOf(error: unknown): SignOnFailure {
  if (error instanceof ProviderError) return error.isDenied ? 'denied' : 'provider'
  const status = statusOf(error)
  return status === 401 ? 'refused' : status === 429 ? 'busy' : 'unreachable'
}
