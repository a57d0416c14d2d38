// Provides OAUTHBEARER tokens, from a file or from a token endpoint with client credentials (RFC
// 6749, section 4.4). Caches a token while it is valid for new log-ins. Errors never contain tokens
// or secrets; redirects are not followed.

import { readFile, stat } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { callHttp, type HttpResponse } from '@samsa/base/http-client'
import { fileText } from '@samsa/base/text'
import { InputError } from './client-error.ts'
import { AuthenticationError, ConnectionError } from './errors.ts'
import { newTokenAfter, tokenResponseBytesMax, tokenTimeoutMs } from './limits.ts'
import type { BearerLogIn, Extension, TokenEndpoint } from './security.ts'

interface Issued {
  readonly token: string
  readonly keepUntilMs: number
}

/** The characters that brokers accept in a token: RFC 6750. */
const tokenForm = /^[A-Za-z0-9\-._~+/]+=*$/

/** Reads the file each time, as another process may renew the token. */
export async function tokenInFile(url: URL): Promise<string> {
  const path = fileURLToPath(url)
  try {
    if ((await stat(path)).size > tokenResponseBytesMax) throw new Error('it is too large')
    return checked(fileText(await readFile(path)).trim(), path)
  } catch (error) {
    if (error instanceof AuthenticationError) throw error
    throw new AuthenticationError(`no token in ${path}: ${(error as Error).message}`)
  }
}

export function logInByIssuer(
  issuer: TokenEndpoint,
  extensions: readonly Extension[],
): BearerLogIn {
  const tokens = new IssuedTokens(issuer)
  const token = () => tokens.next()
  return { mechanism: 'OAUTHBEARER', token, issuer, extensions: checkedExtensions(extensions) }
}

/** From `NAME=VALUE`. */
export function extensionIn(pair: string): Extension {
  const [name = '', ...value] = pair.trim().split('=')
  return { name, value: value.join('=') }
}

/** RFC 7628, section 3.1: anything else could end the field, and begin another. */
export function checkedExtensions(extensions: readonly Extension[]): readonly Extension[] {
  const isValid = ({ name, value }: Extension) =>
    /^[A-Za-z]+$/.test(name) && name !== 'auth' && /^[ -~]+$/.test(value)
  if (extensions.every(isValid)) return extensions
  throw new InputError('an extension needs a name of letters other than auth, and a value in ASCII')
}

export class IssuedTokens {
  readonly #endpoint: TokenEndpoint
  #last: Issued | null = null
  #asking: Promise<Issued> | null = null

  constructor(endpoint: TokenEndpoint) {
    this.#endpoint = endpoint
  }

  async next(): Promise<string> {
    if (this.#last === null || performance.now() >= this.#last.keepUntilMs) {
      this.#asking ??= requestToken(this.#endpoint).finally(() => {
        this.#asking = null
      })
      this.#last = await this.#asking
    }
    return this.#last.token
  }
}

async function requestToken(endpoint: TokenEndpoint): Promise<Issued> {
  const requestedAtMs = performance.now()
  const { status, body } = await post(endpoint)
  const from = endpoint.url.origin
  const response = fieldsOf(body.toString())
  if (status !== 200) {
    const { error } = response
    const reason = typeof error === 'string' && /^[a-z_]{1,40}$/.test(error) ? `: ${error}` : ''
    const message = `${from} gives no token: status ${status}${reason}`
    throw status >= 500 ? new ConnectionError(message) : new AuthenticationError(message)
  }
  const { access_token: token, expires_in: seconds } = response
  const lifetimeMs = typeof seconds === 'number' && seconds > 0 ? seconds * 1000 : 0
  return { token: checked(token, from), keepUntilMs: requestedAtMs + lifetimeMs * newTokenAfter }
}

async function post(endpoint: TokenEndpoint): Promise<HttpResponse> {
  const { url, clientId, clientSecret, scope, tls } = endpoint
  const fields = { grant_type: 'client_credentials', ...(scope === null ? {} : { scope }) }
  try {
    return await callHttp(url, {
      method: 'POST',
      headers: {
        accept: 'application/json',
        authorization: `Basic ${Buffer.from(`${clientId}:${clientSecret}`).toString('base64')}`,
        'content-type': 'application/x-www-form-urlencoded',
      },
      body: new URLSearchParams(fields).toString(),
      tls,
      timeout: tokenTimeoutMs,
      responseBytesMax: tokenResponseBytesMax,
    })
  } catch (error) {
    const { message } = error as Error
    throw new ConnectionError(`${url.origin} gives no token: ${message}`, { cause: error })
  }
}

function fieldsOf(text: string): Readonly<Record<string, unknown>> {
  try {
    const response: unknown = JSON.parse(text)
    return typeof response === 'object' && response !== null ? { ...response } : {}
  } catch {
    // A response that is not JSON contains no token; the caller reports that.
    return {}
  }
}

function checked(token: unknown, from: string): string {
  if (typeof token === 'string' && tokenForm.test(token)) return token
  throw new AuthenticationError(`${from} did not provide a valid token`)
}
