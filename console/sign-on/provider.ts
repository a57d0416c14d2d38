// The OpenID Connect provider, by `openid-client`: discovery, the authorization code flow with
// PKCE, state and nonce, and refreshes. The library's errors may hold tokens, so none leaves here.

import type { ConnectionOptions } from 'node:tls'
import * as oidc from 'openid-client'
import { HttpError } from '../http/errors.ts'
import { callService } from '../http/outgoing.ts'
import type { IssuedTokens } from './tokens.ts'

const providerTimeoutMs = 10_000
const providerResponseBytesMax = 1024 * 1024
/** Assumed for an access token whose lifetime the provider does not state. */
const defaultLifetimeMs = 5 * 60_000

export interface OidcOptions {
  /** https:, or http: on this machine only. */
  readonly issuer: URL
  readonly clientId: string
  /** Null for a public client. */
  readonly clientSecret: string | null
  readonly scope: string
  /** Added to the authorization request, such as `audience` or `resource`. */
  readonly parameters: URLSearchParams
  /** The claim from which the brokers take the user's name. */
  readonly userClaim: string
  readonly tls: ConnectionOptions
  /** The origin of the console's public URL, to which the provider sends browsers back. */
  readonly origin: string
}

/** The random values of one log-in. */
export interface Checks {
  readonly state: string
  readonly nonce: string
  readonly verifier: string
}

export interface SignedOn {
  readonly name: string
  readonly displayName: string
  readonly tokens: IssuedTokens
  /** What the provider has granted; a refresh may not ask for more (RFC 6749, section 6). */
  readonly scope: string
}

/** Its message is free of tokens and secrets. */
export class ProviderError extends HttpError {
  /** Whether the person or the provider's policy has refused the log-in. */
  readonly isDenied: boolean

  constructor(message: string, isDenied = false) {
    super(502, message)
    this.isDenied = isDenied
  }
}

type TokenResponse = oidc.TokenEndpointResponse

export class Provider {
  readonly #options: OidcOptions
  readonly #redirectUri: string
  #configuration: Promise<oidc.Configuration> | undefined

  constructor(options: OidcOptions, redirectUri: string) {
    this.#options = options
    this.#redirectUri = redirectUri
  }

  /** The provider's log-in page, and the values that `exchange` needs afterwards. */
  async authorize(): Promise<{ url: URL; checks: Checks }> {
    const checks = {
      state: oidc.randomState(),
      nonce: oidc.randomNonce(),
      verifier: oidc.randomPKCECodeVerifier(),
    }
    const parameters = new URLSearchParams(this.#options.parameters)
    const own = {
      response_type: 'code',
      client_id: this.#options.clientId,
      redirect_uri: this.#redirectUri,
      scope: this.#options.scope,
      state: checks.state,
      nonce: checks.nonce,
      code_challenge: await oidc.calculatePKCECodeChallenge(checks.verifier),
      code_challenge_method: 'S256',
    }
    for (const [name, value] of Object.entries(own)) parameters.set(name, value)
    const url = await this.#call(async (found) => oidc.buildAuthorizationUrl(found, parameters))
    return { url, checks }
  }

  /** `query`: that of the URL to which the provider has sent the browser back. */
  async exchange(query: URLSearchParams, { state, nonce, verifier }: Checks): Promise<SignedOn> {
    const url = new URL(`${this.#redirectUri}?${query.toString()}`)
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier }
    const issuedAtMs = Date.now()
    const response = await this.#call((found) =>
      oidc.authorizationCodeGrant(found, url, checks, this.#asking(this.#options.scope)),
    )
    const { userClaim } = this.#options
    const ofPerson: Claims = response.claims() ?? {}
    // The brokers read the access token, whose claims may differ from those of the ID token.
    const name = textOf(claimsOf(response.access_token)[userClaim] ?? ofPerson[userClaim])
    if (name === undefined) throw new ProviderError(`the tokens have no claim '${userClaim}'`)
    const displayName = ['preferred_username', 'email', 'name']
      .map((claim) => textOf(ofPerson[claim]))
      .find((one) => one !== undefined)
    const [tokens, scope] = [tokensOf(response, issuedAtMs), response.scope ?? this.#options.scope]
    return { name, displayName: displayName ?? name, tokens, scope }
  }

  async refresh(refreshToken: string, scope: string): Promise<IssuedTokens> {
    const issuedAtMs = Date.now()
    const response = await this.#call((found) =>
      oidc.refreshTokenGrant(found, refreshToken, this.#asking(scope)),
    )
    return tokensOf(response, issuedAtMs)
  }

  /**
   * Token requests repeat the resources of the authorization request (RFC 8707). Entra ID takes the
   * token's audience from the scope instead, and refuses a refresh without one (AADSTS90009).
   */
  #asking(scope: string): URLSearchParams {
    const parameters = new URLSearchParams(scope === '' ? {} : { scope })
    for (const one of this.#options.parameters.getAll('resource'))
      parameters.append('resource', one)
    return parameters
  }

  async #call<T>(use: (configuration: oidc.Configuration) => Promise<T>): Promise<T> {
    try {
      this.#configuration ??= discover(this.#options).catch((error: unknown) => {
        // The next log-in tries again.
        this.#configuration = undefined
        throw error
      })
      return await use(await this.#configuration)
    } catch (error) {
      throw providerErrorOf(error)
    }
  }
}

async function discover(options: OidcOptions): Promise<oidc.Configuration> {
  const { issuer, clientId, clientSecret, tls } = options
  return await oidc.discovery(issuer, clientId, undefined, clientAuthOf(clientSecret), {
    execute: issuer.protocol === 'http:' ? [oidc.allowInsecureRequests] : [],
    [oidc.customFetch]: (url, request) => fetchWith(tls, url, request),
  })
}

/** HTTP Basic is the default of OpenID Connect, unless the provider does not offer it. */
function clientAuthOf(secret: string | null): oidc.ClientAuth {
  if (secret === null) return oidc.None()
  return (server, ...rest) => {
    const methods = server.token_endpoint_auth_methods_supported
    const isBasic = methods?.includes('client_secret_basic') ?? true
    const authenticate = isBasic ? oidc.ClientSecretBasic(secret) : oidc.ClientSecretPost(secret)
    authenticate(server, ...rest)
  }
}

/** Node's `fetch` takes no trusted certificates, and has no limit on the size of a response. */
async function fetchWith(
  tls: ConnectionOptions,
  url: string,
  { method, headers, body }: oidc.CustomFetchOptions,
): Promise<Response> {
  const response = await callService('the identity provider', new URL(url), {
    method,
    headers,
    body: body instanceof URLSearchParams ? body.toString() : undefined,
    tls,
    timeout: providerTimeoutMs,
    responseBytesMax: providerResponseBytesMax,
  })
  return new Response(response.text || null, {
    status: response.status,
    headers: { 'content-type': response.headers['content-type'] ?? '' },
  })
}

function providerErrorOf(error: unknown): ProviderError {
  if (error instanceof oidc.AuthorizationResponseError || error instanceof oidc.ResponseBodyError) {
    const code = /^[a-z_]{1,40}$/.test(error.error) ? error.error : 'an unknown error'
    const message = `the identity provider responds with ${code}`
    return new ProviderError(message, code === 'access_denied')
  }
  const { message, cause } = error as Error
  if (cause instanceof HttpError) return new ProviderError(cause.message)
  // These errors name the check that has failed; the data is in their own causes.
  const isCheck = cause instanceof Error && cause.name === 'OperationProcessingError'
  const status = cause instanceof Response ? ` (HTTP ${cause.status})` : ''
  const reason = isCheck ? cause.message : message
  return new ProviderError(`the identity provider's response is not usable: ${reason}${status}`)
}

function tokensOf(response: TokenResponse, issuedAtMs: number): IssuedTokens {
  const { access_token: accessToken, refresh_token: refreshToken, expires_in: seconds } = response
  const { exp } = claimsOf(accessToken)
  const byClaim = typeof exp === 'number' ? exp * 1000 - issuedAtMs : defaultLifetimeMs
  const lifetimeMs = seconds === undefined ? byClaim : seconds * 1000
  return { accessToken, refreshToken, issuedAtMs, lifetimeMs }
}

type Claims = Readonly<Record<string, unknown>>

/** Not verified here: the token comes straight from the provider, and the brokers verify it. */
function claimsOf(token: string): Claims {
  try {
    return { ...JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) }
  } catch {
    // An access token need not be a JSON Web Token.
    return {}
  }
}

function textOf(claim: unknown): string | undefined {
  return typeof claim === 'string' && claim !== '' ? claim : undefined
}
