// One connection to a broker, with TLS and log-in if configured. Handles frames, correlation ids,
// version negotiation and request timeouts. Requests are pipelined and answered in order. After a
// timeout or a network error the connection cannot be used again; open a new one.

import { connect as connectSocket, isIP, type Socket } from 'node:net'
import type { ConnectionOptions as TlsOptions } from 'node:tls'
import { setTimeout } from '@samsa/base/timers'
import { type Address, addressText } from '@samsa/proto/address'
import { type ApiName, apis } from '@samsa/proto/kafka/apis'
import { errorCodes } from '@samsa/proto/kafka/errors'
import {
  requestHeader,
  requestHeaderVersion,
  responseHeader,
  responseHeaderVersion,
} from '@samsa/proto/kafka/headers'
import { DecodeError } from '@samsa/proto/wire/errors'
import type { Decoded, Encodable, VersionRange } from '@samsa/proto/wire/message'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import { ClientError, InputError, withHintKey } from './client-error.ts'
import {
  AuthenticationError,
  ConnectionError,
  IncompatibleError,
  LogInRefusedError,
  StoppedError,
  TimeoutError,
} from './errors.ts'
import { FrameReader } from './frames.ts'
import { connectTimeoutMs, reauthenticateAfter } from './limits.ts'
import { type ClientLogIn, type ClientSecurity, noSecurity } from './security.ts'
import { version } from './version.ts'

export type RequestOf<N extends ApiName> = Encodable<(typeof apis)[N]['request']>
export type ResponseOf<N extends ApiName> = Decoded<(typeof apis)[N]['response']>
/** A request body, or a function that creates it for the negotiated version. */
export type Body<N extends ApiName> = RequestOf<N> | ((version: number) => RequestOf<N>)

/** The response of an API and its version. */
export interface Response<N extends ApiName> {
  readonly response: ResponseOf<N>
  readonly version: number
}

export interface RequestOptions {
  readonly timeoutMs: number
  /** Use at most this version, even if both sides support a later one. */
  readonly versionMax?: number
  /** Set for requests that have no response (Produce with acks=0). */
  readonly noResponse?: boolean
}

export interface OpenOptions {
  /** Timeout for connecting, and again for each request of the version negotiation and log-in. */
  readonly timeoutMs?: number
  readonly signal?: AbortSignal
  readonly security?: ClientSecurity
}

interface Pending {
  readonly correlationId: number
  readonly what: string
  finish(outcome: { frame: Buffer } | { error: Error }): void
}

interface AnyMessage {
  readonly name: string
  readonly versions: VersionRange
  readonly flexibleSince: number
  decode(reader: Reader, version: number): unknown
  encode(writer: Writer, value: unknown, version: number): void
}

const clientId = 'samsa'

export class Connection {
  readonly address: string
  readonly #user: ClientLogIn | null
  #socket: Socket
  #pending: Pending[] = []
  #nextCorrelationId = 0
  #versions: ReadonlyMap<number, VersionRange> = new Map()
  /** When to log in again, before the broker ends the session (KIP-368). */
  #reauthenticateAtMs = Number.POSITIVE_INFINITY
  #loggingIn: Promise<void> | null = null
  #throttledUntilMs = 0
  /** Whether the broker answered any request except ApiVersions, which needs no log-in. */
  #isServed = false
  #failure: Error | undefined

  private constructor(address: string, socket: Socket, user: ClientLogIn | null) {
    this.address = address
    this.#socket = socket
    this.#user = user
    const frames = new FrameReader((frame) => this.#onResponse(frame))
    socket.on('data', (chunk: Buffer) => {
      try {
        frames.push(chunk)
      } catch (error) {
        this.#fail(new IncompatibleError(`${address}: ${(error as Error).message}`))
      }
    })
    socket.on('error', (error) => this.#fail(connectionError(address, error)))
    socket.on('close', () => {
      const why = this.#isServed ? '' : ': it may ask for TLS or a log-in'
      const error = new ConnectionError(`${address} closed the connection${why}`)
      this.#fail(this.#isServed ? error : withHintKey(error, 'closed-at-once'))
    })
  }

  /** Connects and negotiates the API versions. */
  static async open({ host, port }: Address, options: OpenOptions = {}): Promise<Connection> {
    const { timeoutMs = connectTimeoutMs, signal, security = noSecurity } = options
    const address = addressText({ host, port })
    const { tls, logIn } = security
    // SNI does not allow IP addresses; the certificate is checked against the address instead.
    const named = isIP(host) === 0 ? { servername: host } : {}
    const socket =
      tls === null
        ? connectSocket({ host, port, noDelay: true })
        : connectTls({ ...tls, ...named, host, port }).setNoDelay()
    const event = tls === null ? 'connect' : 'secureConnect'
    let connection: Connection | undefined
    const stop = () => connection?.close(reasonOf(signal))
    try {
      await connected(socket, { address, timeoutMs, signal, event })
      connection = new Connection(address, socket, logIn)
      signal?.addEventListener('abort', stop, { once: true })
      await connection.#negotiate(timeoutMs)
      if (logIn !== null) await connection.#logIn(logIn, timeoutMs)
      return connection
    } catch (error) {
      socket.destroy()
      if (!(error instanceof TimeoutError)) throw error
      const message = `${error.message}; it hangs or is not a broker`
      throw withHintKey(new TimeoutError(message, { cause: error }), 'silent-address')
    } finally {
      signal?.removeEventListener('abort', stop)
    }
  }

  get isOpen(): boolean {
    return this.#failure === undefined
  }

  /** How long the broker asks the client to wait because it exceeded a quota (KIP-219). */
  get throttledForMs(): number {
    return Math.max(0, this.#throttledUntilMs - performance.now())
  }

  /** Closes the connection; requests in progress fail with the given reason. */
  close(reason: Error = new ConnectionError(`the connection to ${this.address} is closed`)): void {
    this.#fail(reason)
  }

  /** The negotiated version of an API; undefined when the broker does not support it. */
  versionOf(api: ApiName, versionMax = Number.POSITIVE_INFINITY): number | undefined {
    const offered = this.#versions.get(apis[api].key)
    const known = apis[api].request.versions
    if (offered === undefined) return undefined
    const max = Math.min(offered.max, known.max, versionMax)
    return max >= offered.min && max >= known.min ? max : undefined
  }

  async request<N extends ApiName>(
    api: N,
    body: Body<N>,
    options: RequestOptions,
  ): Promise<Response<N>> {
    if (this.#user !== null && performance.now() >= this.#reauthenticateAtMs) {
      this.#loggingIn ??= this.#reauthenticate(this.#user, options.timeoutMs)
      await this.#loggingIn
    }
    return await this.#request(api, body, options)
  }

  /** Other requests wait: the broker accepts none between the steps of a log-in. */
  async #reauthenticate(user: ClientLogIn, timeoutMs: number): Promise<void> {
    try {
      await this.#logIn(user, timeoutMs)
    } catch (error) {
      this.#fail(error as Error)
      throw error
    } finally {
      this.#loggingIn = null
    }
  }

  async #request<N extends ApiName>(
    api: N,
    body: Body<N>,
    options: RequestOptions,
  ): Promise<Response<N>> {
    const agreed = this.versionOf(api, options.versionMax)
    if (agreed === undefined) {
      throw new IncompatibleError(
        `${this.address} does not serve ${apis[api].name} in a version that this client speaks`,
      )
    }
    const value = typeof body === 'function' ? body(agreed) : body
    const response = await this.#send(api, agreed, value, options)
    return { response: response as ResponseOf<N>, version: agreed }
  }

  async #send(
    api: ApiName,
    apiVersion: number,
    value: unknown,
    { timeoutMs, noResponse = false }: RequestOptions,
  ): Promise<unknown> {
    if (this.#failure !== undefined) throw this.#failure
    const { key, name } = apis[api]
    const request: AnyMessage = apis[api].request
    const response: AnyMessage = apis[api].response
    const correlationId = this.#nextCorrelationId
    this.#nextCorrelationId = (correlationId + 1) % 0x7fff_ffff
    const header = { requestApiKey: key, requestApiVersion: apiVersion, correlationId, clientId }
    const writer = new Writer()
    writer.int32(0)
    requestHeader.encode(writer, header, requestHeaderVersion(request, apiVersion))
    try {
      request.encode(writer, value, apiVersion)
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
      throw new InputError(`a number is too large for ${name}: ${error.message}`, { cause: error })
    }
    const sizeBytes = writer.size - 4
    const chunks = writer.finish()
    Writer.patchInt32(chunks, 0, sizeBytes)

    if (noResponse) return await this.#write(chunks)
    const reply = this.#expect(correlationId, name, timeoutMs)
    // A failed write closes the connection, which also rejects `response`.
    this.#write(chunks).catch(() => undefined)

    const reader = new Reader(await reply)
    try {
      responseHeader.decode(reader, responseHeaderVersion(key, response, apiVersion))
      // A broker that does not support this version of ApiVersions answers in version 0 (KIP-511).
      const decoded =
        api === 'apiVersions'
          ? decodeApiVersions(reader, apiVersion)
          : response.decode(reader, apiVersion)
      const { throttleTimeMs = 0 } = decoded as { readonly throttleTimeMs?: number }
      if (throttleTimeMs > 0) this.#throttledUntilMs = performance.now() + throttleTimeMs
      return decoded
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      const what = `${this.address}: the response to ${name} version ${apiVersion}`
      throw new IncompatibleError(`${what} cannot be read: ${error.message}`, { cause: error })
    }
  }

  /** Resolves once all data was passed to the kernel. */
  #write(chunks: readonly Buffer[]): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#socket.cork()
      for (const [index, chunk] of chunks.entries()) {
        const isLast = index === chunks.length - 1
        this.#socket.write(chunk, (error) => {
          if (error) reject(connectionError(this.address, error))
          else if (isLast) resolve()
        })
      }
      this.#socket.uncork()
    })
  }

  #expect(correlationId: number, what: string, timeoutMs: number): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        // Answers come in order, so no later request can be answered either.
        const seconds = timeoutMs / 1000
        this.#fail(new TimeoutError(`${this.address} did not answer ${what} in ${seconds} s`))
      }, timeoutMs)
      this.#pending.push({
        correlationId,
        what,
        finish(outcome) {
          clearTimeout(timer)
          if ('frame' in outcome) resolve(outcome.frame)
          else reject(outcome.error)
        },
      })
    })
  }

  #onResponse(frame: Buffer): void {
    const next = this.#pending.shift()
    const correlationId = frame.length >= 4 ? frame.readInt32BE(0) : -1
    if (next === undefined || next.correlationId !== correlationId) {
      next?.finish({ error: new IncompatibleError(`${this.address} answered out of order`) })
      this.#fail(new IncompatibleError(`${this.address} sent a response without a request`))
      return
    }
    this.#isServed ||= next.what !== apis.apiVersions.name
    next.finish({ frame })
  }

  #fail(error: Error): void {
    if (this.#failure !== undefined) return
    this.#failure = error
    this.#socket.destroy()
    const pending = this.#pending
    this.#pending = []
    for (const one of pending) one.finish({ error })
  }

  async #logIn(user: ClientLogIn, timeoutMs: number): Promise<void> {
    const { mechanism } = user
    const who = mechanism === 'OAUTHBEARER' ? 'the bearer of the token' : user.username
    const refused = (why: string) => {
      return new LogInRefusedError(`${this.address} does not let ${who} in: ${why}`)
    }
    const handshake = await this.#request('saslHandshake', { mechanism }, { timeoutMs })
    const { errorCode, mechanisms } = handshake.response
    if (errorCode === errorCodes.UNSUPPORTED_SASL_MECHANISM) {
      throw refused(`it offers ${mechanisms.join(', ')}; choose one as sasl.mechanism`)
    }
    if (errorCode !== 0) throw refused('it requires no log-in; see security.protocol')
    const { logIn } = await import('./log-in.ts')
    let lifetimeMs = 0
    await logIn(user, async (authBytes) => {
      const { response } = await this.#request('saslAuthenticate', { authBytes }, { timeoutMs })
      if (response.errorCode !== 0) throw refused(response.errorMessage ?? 'the log-in failed')
      lifetimeMs = response.sessionLifetimeMs
      return Buffer.from(response.authBytes)
    })
    // Set only after the last step, as other requests must wait until then.
    this.#reauthenticateAtMs =
      lifetimeMs > 0
        ? performance.now() + lifetimeMs * reauthenticateAfter
        : Number.POSITIVE_INFINITY
  }

  async #negotiate(timeoutMs: number): Promise<void> {
    const options = { timeoutMs }
    const software = { clientSoftwareName: 'samsa', clientSoftwareVersion: version() }
    let requestedVersion = apis.apiVersions.request.versions.max
    for (;;) {
      const reply = await this.#send('apiVersions', requestedVersion, software, options)
      const response = reply as ResponseOf<'apiVersions'>
      const offered = new Map(
        response.apiKeys.map(({ apiKey, minVersion, maxVersion }) => [
          apiKey,
          { min: minVersion, max: maxVersion },
        ]),
      )
      if (response.errorCode !== errorCodes.UNSUPPORTED_VERSION) {
        this.#versions = offered
        return
      }
      const max = offered.get(apis.apiVersions.key)?.max ?? 0
      if (requestedVersion === 0)
        throw new IncompatibleError(`${this.address} refuses every ApiVersions`)
      requestedVersion = Math.min(max, requestedVersion - 1)
    }
  }
}

function decodeApiVersions(reader: Reader, apiVersion: number): unknown {
  const start = reader.position
  const errorCode = reader.int16()
  reader.position = start
  const { response } = apis.apiVersions
  return response.decode(reader, errorCode === errorCodes.UNSUPPORTED_VERSION ? 0 : apiVersion)
}

interface Connecting {
  readonly address: string
  readonly timeoutMs: number
  readonly signal: AbortSignal | undefined
  /** The event after which the socket can be written to. */
  readonly event: 'connect' | 'secureConnect'
}

function connected(
  socket: Socket,
  { address, timeoutMs, signal, event }: Connecting,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = () => finish(reasonOf(signal))
    const timer = setTimeout(() => {
      const seconds = timeoutMs / 1000
      finish(new ConnectionError(`${address} does not answer: no connection in ${seconds} s`))
    }, timeoutMs)
    const finish = (error?: Error) => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', stop)
      socket.off('error', onError)
      if (error === undefined) resolve()
      else reject(error)
    }
    const onError = (error: Error) => finish(connectionError(address, error))
    signal?.addEventListener('abort', stop, { once: true })
    socket.once('error', onError)
    socket.once(event, () => finish())
  })
}

/** The signal's abort reason if that is a ClientError; otherwise a StoppedError. */
function reasonOf(signal: AbortSignal | undefined): Error {
  return signal?.reason instanceof ClientError ? signal.reason : new StoppedError()
}

/** An import of node:tls would parse all root certificates, also in a client without TLS. */
function connectTls(options: TlsOptions): Socket {
  return process.getBuiltinModule('node:tls').connect(options)
}

function connectionError(
  address: string,
  error: NodeJS.ErrnoException,
): ConnectionError | AuthenticationError {
  const cause = { cause: error }
  if (error.code === 'ECONNREFUSED') {
    const refused = new ConnectionError(`nothing listens at ${address}`, cause)
    return withHintKey(refused, 'connection-refused')
  }
  // TLS errors of OpenSSL and Node: retrying does not help.
  const isTls =
    /^(ERR_SSL|ERR_TLS|CERT_|DEPTH_|SELF_SIGNED|UNABLE_TO)/.test(error.code ?? '') ||
    error.message.includes('before secure TLS connection')
  if (isTls) {
    // A TLS alert about a certificate comes from the broker and concerns the client's certificate.
    const isRefused = /alert .*(certificate|unknown ca)/.test(error.message)
    // Node recommends a flag of its own, which users of the commands cannot pass.
    const reason = error.message.replace(/; if the root CA is installed locally.*/, '')
    const failed = new AuthenticationError(`${address}: no TLS: ${reason}`, cause)
    if (error.code === 'ERR_TLS_CERT_ALTNAME_INVALID') return withHintKey(failed, 'wrong-host-name')
    return withHintKey(failed, isRefused ? 'untrusted-client' : 'untrusted-broker')
  }
  if (error.code === 'ENOTFOUND' || error.code === 'EAI_AGAIN') {
    return new ConnectionError(
      `the host name of ${address} is not known; check its spelling`,
      cause,
    )
  }
  return new ConnectionError(`${address}: ${error.message}`, cause)
}
