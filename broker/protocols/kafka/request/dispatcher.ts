// From a frame to a response: reads the header, finds the handler, decodes, calls it, encodes. Owns
// only the table of APIs. A frame that breaks the protocol closes its connection, as in Kafka; only
// ApiVersions answers unknown versions (KIP-511), so that a newer client can find a common one.

import { apis } from '@samsa/proto/kafka/apis'
import { requestHeader, requestHeaderVersion } from '@samsa/proto/kafka/headers'
import { messageElementsMax, textBytesMax } from '@samsa/proto/wire/limits'
import { Reader } from '@samsa/proto/wire/reader'
import type { SaslSession } from '../../../access/security/sasl/session.ts'
import type { ChunkPool } from '../../../network/chunk-pool.ts'
import type {
  Connection,
  ConnectionService,
  IncomingRequest,
  OutgoingResponse,
} from '../../../network/connection.ts'
import { BusyTime, counted } from '../../../runtime/busy-time.ts'
import type { ResponsePart } from '../../../runtime/file-range.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { hasAuthorizer } from '../../shared/rules/caller.ts'
import { Quota } from '../../shared/rules/quota.ts'
import { recordChanges } from '../audit/change.ts'
import type { RequestContext } from '../handlers/handler.ts'
import { callerOf } from '../handlers/shared/asking.ts'
import { producedElementsMax } from '../handlers/shared/limits.ts'
import type { Services } from '../services.ts'
import type { ServedApi } from './api-table.ts'
import {
  bytesOf,
  encodeResponse,
  frameSizeBytes,
  type RequestIdentity,
  unsupportedApiVersions,
} from './encode-response.ts'
import { type FastPathOptions, serveFastPathProduce } from './fast-path/produce.ts'
import { untilTopicsKnown } from './new-topics.ts'
import { ConnectionRequestContext } from './request-context.ts'
import { isWide, WideProduces } from './wide-produces.ts'

/** The requests allowed before the log-in, on a listener that requires one. */
const logInApis: ReadonlySet<number> = new Set([
  apis.apiVersions.key,
  apis.saslHandshake.key,
  apis.saslAuthenticate.key,
])

/** Sent by other nodes. Not throttled if the sender has the rights of a node. */
const exemptApi = apis.writeTxnMarkers.key
/** The APIs that count against the quota of fetched bytes. */
const fetchApis: ReadonlySet<number> = new Set([apis.fetch.key, apis.shareFetch.key])
/** The throttle time has 32 bits on the wire. */
const throttleTimeMaxMs = 2 ** 31 - 1

/**
 * Requests of at least this size are decoded in steps that yield to the event loop; Produce only if
 * it is wide, because its batches must keep their order with those of the next request.
 */
const largeRequestBytes = 64 * 1024
const fixedHeaderBytes = 8

/** A request that cannot be answered; its connection is closed. */
export class InvalidRequestError extends Error {
  override readonly name: string = 'InvalidRequestError'
}

/** A valid request for an API or version that is not served; logged with a hint for the user. */
export class UnservedRequestError extends InvalidRequestError {
  override readonly name = 'UnservedRequestError'
  readonly clientId: string | null
  /** What the user can do about it. */
  readonly hint: string

  constructor(message: string, clientId: string | null, hint: string) {
    super(message)
    this.clientId = clientId
    this.hint = hint
  }
}

/** A request with its header decoded. */
interface DecodedRequest extends RequestIdentity {
  readonly api: ServedApi
  readonly clientId: string | null
  /** Positioned after the header. */
  readonly reader: Reader
  readonly isLarge: boolean
  readonly startedAtMs: number
}

export interface RequestObserver {
  /** Times are milliseconds on the monotonic clock. */
  onServed(apiName: string, receivedAtMs: number, startedAtMs: number, responseBytes: number): void
}

export interface DispatcherOptions {
  readonly apis: ReadonlyMap<number, ServedApi>
  readonly services: Services
  readonly pool: ChunkPool
  readonly observer: RequestObserver
}

export class Dispatcher implements ConnectionService {
  readonly #options: DispatcherOptions
  readonly #fastPath: FastPathOptions
  readonly #wide = new WideProduces()

  constructor(options: DispatcherOptions) {
    const { services, observer } = options
    this.#options = options
    this.#fastPath = {
      services,
      onServed: ({ receivedAtMs }, startedAtMs, chunks) =>
        observer.onServed(apis.produce.name, receivedAtMs, startedAtMs, bytesOf(chunks)),
    }
  }

  overlaps(frame: Buffer): boolean {
    return frame.length >= fixedHeaderBytes && frame.readInt16BE(0) === apis.produce.key
  }

  /** While its quota is overdrawn, a connection's first Produce or Fetch request is held back. */
  heldBackMs(frame: Buffer, connection: Connection): number {
    const { services } = this.#options
    const { quotas, logIn } = services
    if (!quotas.enforced || frame.length < fixedHeaderBytes || !logIn.isOpen(connection)) return 0
    const apiKey = frame.readInt16BE(0)
    if (apiKey !== apis.produce.key && !fetchApis.has(apiKey)) return 0
    const client = { connection, principal: connection.principal, clientId: clientIdOf(frame) }
    const use = fetchApis.has(apiKey) ? 'fetchBytes' : 'produceBytes'
    return new Quota(services, client).enter(use, frame.length)
  }

  serve(incoming: IncomingRequest): Promise<OutgoingResponse> {
    const before = this.#wide.endOf(incoming.connection)
    if (before !== undefined) return before.then(() => this.serve(incoming))
    return serveFastPathProduce(incoming, this.#fastPath) ?? this.#serveAny(incoming)
  }

  async #serveAny(incoming: IncomingRequest): Promise<OutgoingResponse> {
    const { frame, connection } = incoming
    const { logIn } = this.#options.services
    const session = logIn.sessionOf(connection)
    if (session?.takesRawTokens === true) return this.#rawToken(incoming, session)
    if (frame.length < fixedHeaderBytes) throw new InvalidRequestError('a frame without a header')
    const apiKey = frame.readInt16BE(0)
    const apiVersion = frame.readInt16BE(2)
    const correlationId = frame.readInt32BE(4)
    const api = this.#options.apis.get(apiKey)
    if (api === undefined) throw unservedApi(frame, apiKey)
    if (!logInApis.has(apiKey) && !logIn.isOpen(connection)) {
      throw new InvalidRequestError(`${api.name} was asked before the log-in`)
    }
    if (apiVersion < api.request.versions.min || apiVersion > api.request.versions.max) {
      if (apiKey === apis.apiVersions.key) return { chunks: unsupportedApiVersions(correlationId) }
      throw unservedVersion(frame, api, apiVersion)
    }
    const startedAtMs = this.#options.services.clock.monotonicMs()
    const isProduce = apiKey === apis.produce.key
    const elementsMax = isProduce ? producedElementsMax : messageElementsMax
    const reader = new Reader(frame, 0, frame.length, elementsMax, textBytesMax)
    const { clientId } = requestHeader.decode(reader, requestHeaderVersion(api.request, apiVersion))
    const isLarge = isProduce ? isWide(reader, apiVersion) : frame.length >= largeRequestBytes
    const request = { api, apiVersion, correlationId, clientId, reader, isLarge, startedAtMs }
    if (!(isProduce && isLarge)) return this.#respondTimed(incoming, request)
    return this.#wide.run(connection, () => this.#respondTimed(incoming, request))
  }

  #respondTimed(incoming: IncomingRequest, request: DecodedRequest): Promise<OutgoingResponse> {
    if (!this.#options.services.quotas.enforced) return this.#respond(incoming, request, null)
    const busyTime = new BusyTime()
    return busyTime.ofAll(() => this.#respond(incoming, request, busyTime))
  }

  async #respond(
    incoming: IncomingRequest,
    header: DecodedRequest,
    busyTime: BusyTime | null,
  ): Promise<OutgoingResponse> {
    const { connection, receivedAtMs } = incoming
    const { api, apiVersion, clientId, reader, isLarge, startedAtMs } = header
    const { pool, services, observer } = this.#options
    const request: unknown = isLarge
      ? await inTimeSlices(api.request.decodeInSteps(reader, apiVersion))
      : api.request.decode(reader, apiVersion)
    const context = new ConnectionRequestContext({ apiVersion, clientId, connection, pool })
    let chunks: ResponsePart[] | null
    let muteMs = 0
    try {
      const handled = counted(() => this.#handle(api, request, context))
      let response = (await handled) as object | null
      if (api.changes !== null && services.audit.isEnabledFor('change')) {
        const changes = api.changes(request, response, services.config().catalog)
        recordChanges(callerOf(services, context, api.name), changes)
      }
      if (api.isCarrier) {
        const responses = counted(() =>
          services.adminOperations.respond(api.name, request, context),
        )
        response = { ...response, ...(await responses) }
      }
      const encode = (reply: object) => counted(() => encodeResponse(header, reply))
      chunks = response === null ? null : await encode(response)
      if (busyTime !== null) {
        muteMs = this.#charge(incoming, context, { api, response, chunks, busyMs: busyTime.ms })
        // The throttle time is part of the response, so it is encoded again.
        if (muteMs > 0 && response !== null) {
          chunks = await encode({ ...response, throttleTimeMs: muteMs })
        }
      }
    } catch (error) {
      context.release?.()
      throw error
    }
    observer.onServed(api.name, receivedAtMs, startedAtMs, bytesOf(chunks))
    return { chunks, release: context.release, muteMs }
  }

  /** Charges the quotas for a request. Returns how long to mute the connection (KIP-219). */
  #charge(
    { frame, connection }: IncomingRequest,
    context: RequestContext,
    work: {
      readonly api: ServedApi
      readonly response: unknown
      readonly chunks: readonly ResponsePart[] | null
      readonly busyMs: number
    },
  ): number {
    const { services } = this.#options
    const { api, response, chunks, busyMs } = work
    if (!services.logIn.isOpen(connection)) return 0
    const isNode = () => callerOf(services, context).mayQuietly('CLUSTER_ACTION', 'CLUSTER')
    if (api.key === exemptApi && isNode()) return 0
    const cost = {
      produceBytes: api.key === apis.produce.key ? frame.length : 0,
      fetchBytes: fetchApis.has(api.key) ? bytesOf(chunks) : 0,
      busyMs,
    }
    // A handler may throttle its client, too; its response says for how long.
    const request = (response as { readonly throttleTimeMs?: number } | null)?.throttleTimeMs ?? 0
    const owed = new Quota(services, context).spend(cost)
    return Math.min(throttleTimeMaxMs, Math.max(request, owed))
  }

  /** Runs the guard of the API first where an authorizer is configured. */
  async #handle(api: ServedApi, request: unknown, context: RequestContext): Promise<unknown> {
    const { services } = this.#options
    const untilIdsKnown = untilTopicsKnown(api.key, request, { by: 'id', services })
    if (untilIdsKnown !== null) await untilIdsKnown
    if (!hasAuthorizer(services)) return this.#handleAllowed(api, request, context)
    if (api.complete === null) return this.#handleGuarded(api, request, context)
    const whole = await api.complete(request, services, context)
    return counted(() => this.#handleGuarded(api, whole, context))
  }

  async #handleGuarded(api: ServedApi, request: unknown, context: RequestContext) {
    const { services } = this.#options
    if (api.guard === null) throw new InvalidRequestError(`${api.name} is guarded by nothing`)
    const caller = callerOf(services, context, api.name)
    const { autoCreateTopicsEnable, internalTopics } = services.config()
    const [{ apiVersion }, image] = [context, services.metadata()]
    const known = { apiVersion, image, autoCreateTopicsEnable, internalTopics }
    const guarded = api.guard(request, caller, known)
    caller.beginFiltering()
    if ('response' in guarded) return guarded.response
    const response = await this.#handleAllowed(api, guarded.request, context)
    if (response === null || guarded.complete === undefined) return response
    return guarded.complete(response)
  }

  #handleAllowed(api: ServedApi, request: unknown, context: RequestContext): unknown {
    const { services } = this.#options
    const untilNamesKnown = untilTopicsKnown(api.key, request, { by: 'name', services })
    if (untilNamesKnown === null) return api.handle(request, services, context)
    return untilNamesKnown.then(() => counted(() => api.handle(request, services, context)))
  }

  /** After SaslHandshake version 0, a frame is a bare SASL token, and so is the response. */
  async #rawToken(
    { frame, connection }: IncomingRequest,
    session: SaslSession,
  ): Promise<OutgoingResponse> {
    const result = await this.#options.services.logIn.step(connection, session, frame)
    if (result.type === 'illegal-state' || result.type === 'failed') {
      throw new InvalidRequestError('the log-in failed')
    }
    const size = Buffer.alloc(frameSizeBytes)
    size.writeInt32BE(result.reply.length)
    return { chunks: [size, result.reply] }
  }
}

/** The client id has the same position in all versions of the header. */
function clientIdOf(frame: Buffer): string | null {
  const start = fixedHeaderBytes + 2
  const length = frame.length < start ? -1 : frame.readInt16BE(fixedHeaderBytes)
  return length < 0 ? null : frame.toString('utf8', start, start + length)
}

function unservedApi(frame: Buffer, apiKey: number): UnservedRequestError {
  const hint = 'Disable the client feature that needs it: ApiVersions lists the supported requests.'
  return new UnservedRequestError(`request ${apiKey} is not served`, clientIdOf(frame), hint)
}

function unservedVersion(frame: Buffer, { name, request }: ServedApi, version: number) {
  const { min, max } = request.versions
  const hint =
    version < min
      ? 'The client speaks a protocol older than Kafka 2.1: update it, or set its broker version.'
      : 'The client did not ask which versions are served: set its broker version to 4.3 or less.'
  const message = `${name} version ${version} is not served, ${min} to ${max} are`
  return new UnservedRequestError(message, clientIdOf(frame), hint)
}
