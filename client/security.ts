// The options of `connect` for TLS and log-ins, checked and turned into what grpc-js takes.

import { isIP } from 'node:net'
import {
  type ConnectionOptions,
  checkServerIdentity,
  createSecureContext,
  type SecureContext,
} from 'node:tls'
import { CallCredentials, ChannelCredentials, type ChannelOptions, Metadata } from '@grpc/grpc-js'
import { setTimeout, systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { authorizationKey } from '@samsa/proto/grpc/metadata'
import { type Checks, checkedLater, checkOptions, checkText } from './arguments.ts'
import { SamsaError } from './errors.ts'
import { silenceMsMax, tokenReuseMinMs } from './limits.ts'

/** The contents of a PEM file, not its name. */
type Pem = string | Buffer

export interface TlsOptions {
  /** The certificate authorities to trust. Default: those that Node trusts. */
  readonly ca?: Pem | Pem[] | undefined
  /** The client's certificate, with `key`. On a listener with SSL it names the user. */
  readonly cert?: Pem | undefined
  readonly key?: Pem | undefined
  /** Of an encrypted `key`. */
  readonly passphrase?: string | undefined
  /** The name that the brokers' certificates must have. Default: the host of each address. */
  readonly servername?: string | undefined
}

export interface SecurityOptions {
  /** Encrypts the connections. `true` trusts the certificate authorities that Node trusts. */
  readonly tls?: boolean | TlsOptions | undefined
  /** A user of the cluster, with `password`. */
  readonly user?: string | undefined
  readonly password?: string | undefined
  /**
   * An OAuth bearer token, or a function that gets one. The function is called again when half of
   * a token's time has passed.
   */
  readonly token?: string | (() => string | Promise<string>) | undefined
  /** Credentials of grpc-js, in place of `tls`. */
  readonly credentials?: ChannelCredentials | undefined
}

export class Security {
  readonly channel: ChannelCredentials
  /** Null without a password or a token. */
  readonly call: CallCredentials | null = null
  /** Null without the option `tls`. */
  readonly tls: { readonly secureContext: SecureContext; readonly servername?: string } | null
  /** Called when a token is due to be replaced. */
  onTokenDue: () => void = () => {}
  #token: Promise<string> | null = null
  #timer: NodeJS.Timeout | undefined
  #isClosed = false

  /** Throws INVALID_CONFIG. */
  constructor(options: SecurityOptions = {}) {
    const { tls, user, password, token, credentials } = options
    check(options)
    this.tls = tls ? tlsOf(tls === true ? {} : tls) : null
    this.channel = this.tls
      ? ChannelCredentials.createFromSecureContext(this.tls.secureContext)
      : (adopted(credentials) ?? ChannelCredentials.createInsecure())
    if (user !== undefined) {
      const basic = `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`
      this.call = showing(async () => basic)
    } else if (typeof token === 'string') this.call = showing(async () => bearer(token))
    else if (token !== undefined) this.call = showing(() => (this.#token ??= this.#fetch(token)))
  }

  get isEncrypted(): boolean {
    return this.channel._isSecure()
  }

  /** What a channel to that host needs. */
  channelTo(host: string): { credentials: ChannelCredentials; options: ChannelOptions } {
    const name = this.tls?.servername ?? host
    if (this.tls === null || (name === host && isIP(host) === 0)) {
      return { credentials: this.channel, options: {} }
    }
    const credentials = ChannelCredentials.createFromSecureContext(this.tls.secureContext, {
      checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
    })
    // grpc-js always sends a server name, and Node refuses an IP address there.
    const sent = isIP(name) === 0 ? name : 'samsa.invalid'
    return { credentials, options: { 'grpc.ssl_target_name_override': sent } }
  }

  /** A failure is kept as briefly as a token without an end. */
  async #fetch(source: () => string | Promise<string>): Promise<string> {
    let reuseMs = 0
    try {
      const token = await withTimeout(Promise.resolve(source()), silenceMsMax, systemTimers)
      if (token === timedOut) throw new Error(`the function took over ${silenceMsMax} ms`)
      const value = bearer(token)
      reuseMs = (expiresAtMsOf(token) - Date.now()) / 2
      return value
    } finally {
      const renew = () => {
        this.#token = null
        this.onTokenDue()
      }
      const dueMs = Math.max(tokenReuseMinMs, reuseMs)
      if (!this.#isClosed) this.#timer = setTimeout(renew, dueMs).unref()
    }
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
  }
}

/** The built client has its own copy of grpc-js, whose channels ask for their own class. */
function adopted(credentials: ChannelCredentials | undefined): ChannelCredentials | undefined {
  if (credentials === undefined) return undefined
  if (typeof credentials?._isSecure !== 'function') {
    throw invalid('credentials must be channel credentials of grpc-js. To log in, give user')
  }
  const connectorOf: ChannelCredentials['_createSecureConnector'] = (...args) => {
    const connector = credentials._createSecureConnector(...args)
    // Node refuses an IP address as the server name. Without one, it checks the host.
    const tls = (connector as { connectionOptions?: ConnectionOptions }).connectionOptions
    if (isIP(tls?.servername ?? '') !== 0) delete tls?.servername
    return connector
  }
  return new Proxy(credentials, {
    getPrototypeOf: () => ChannelCredentials.prototype,
    get: (target, name): unknown =>
      name === '_createSecureConnector' ? connectorOf : Reflect.get(target, name),
  })
}

function check({ tls, user, password, token, credentials }: SecurityOptions): void {
  if (tls && credentials !== undefined) throw invalid('give either tls or credentials')
  if (tls !== undefined && typeof tls !== 'boolean' && typeof tls !== 'object') {
    throw invalid('tls must be true, or an object such as { ca }')
  }
  if (user !== undefined || password !== undefined) {
    if (typeof user !== 'string' || typeof password !== 'string' || !/^[^:]+$/.test(user)) {
      throw invalid('user and password must both be strings, and the user cannot have a colon')
    }
    if (token !== undefined) throw invalid('give either user and password, or token')
  }
  if (token !== undefined && typeof token !== 'function') bearer(token)
}

const tlsChecks: Checks<TlsOptions> = {
  ca: checkedLater,
  cert: checkedLater,
  key: checkedLater,
  passphrase: checkedLater,
  servername: checkText,
}

function tlsOf(options: TlsOptions) {
  checkOptions('tls', options, tlsChecks)
  const { ca, cert, key, passphrase, servername } = options
  if ((cert === undefined) !== (key === undefined))
    throw invalid('tls.cert and tls.key go together')
  for (const [name, pem] of Object.entries({ ca, cert, key })) {
    if (pem === undefined || String(pem).includes('-----BEGIN')) continue
    throw invalid(`tls.${name} must be the contents of a PEM file: read it with readFileSync`)
  }
  try {
    const secureContext = createSecureContext({ ca, cert, key, passphrase })
    return { secureContext, ...(servername !== undefined && { servername }) }
  } catch (cause) {
    throw new SamsaError('INVALID_CONFIG', `tls cannot be used: ${String(cause)}`, { cause })
  }
}

function showing(authorization: () => Promise<string>): CallCredentials {
  return CallCredentials.createFromMetadataGenerator((_, done) => {
    authorization().then(
      (value) => {
        const metadata = new Metadata()
        metadata.set(authorizationKey, value)
        done(null, metadata)
      },
      // Without its own code, which grpc-js would take for a status.
      (error: unknown) => done(new Error(`no token: ${String(error)}`)),
    )
  })
}

function bearer(token: unknown): string {
  // A token that was read from a file may end with a new line.
  if (typeof token === 'string' && /^[!-~]+$/.test(token.trim())) return `Bearer ${token.trim()}`
  throw invalid('token must be a string such as a JWT, or a function that returns one')
}

/** 0 if the token does not say. */
function expiresAtMsOf(token: string): number {
  try {
    const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()
    return Number((JSON.parse(claims) as { readonly exp?: unknown }).exp) * 1000 || 0
  } catch {
    return 0
  }
}

function invalid(text: string): SamsaError {
  return new SamsaError('INVALID_CONFIG', text)
}
