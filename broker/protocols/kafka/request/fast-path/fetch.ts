// The fast path for common Fetch requests: few partitions, all of which the client may read
// (rights.ts), fetch.min.bytes of 1, and no quotas. Takes the same steps as handlers/fetch.ts
// without a promise for each. Anything unusual that turns up on the way is left to the general
// path.

import type { TopicImage } from '@samsa/controller/image'
import { apis } from '@samsa/proto/kafka/apis'
import { requestHeader, requestHeaderVersion } from '@samsa/proto/kafka/headers'
import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import type { ChunkPool } from '../../../../network/chunk-pool.ts'
import type {
  Connection,
  IncomingRequest,
  OutgoingResponse,
} from '../../../../network/connection.ts'
import { RecordsWait } from '../../../../partition/io/wait.ts'
import type { Partition } from '../../../../partition/replica/partition.ts'
import type { ResponsePart } from '../../../../runtime/file-range.ts'
import { atOnce } from '../../../../runtime/time-slices.ts'
import { hasAuthorizer } from '../../../shared/rules/caller.ts'
import { fetched } from '../../handlers/fetch.ts'
import type { RequestOf, ResponseOf } from '../../handlers/handler.ts'
import {
  type FetchWork,
  fetchWork,
  lookAtAll,
  readRecords,
  responseOf,
} from '../../handlers/shared/fetch-work.ts'
import type { PartitionRead } from '../../handlers/shared/partition-read.ts'
import { topicIdsSince, wholeFetchSteps } from '../../handlers/shared/whole-fetch.ts'
import type { Services } from '../../services.ts'
import type { RequestObserver } from '../dispatcher.ts'
import { bytesOf, encodeResponse, type RequestIdentity } from '../encode-response.ts'
import { ConnectionRequestContext } from '../request-context.ts'
import { isAllowedOnFastPath } from './rights.ts'

/** Partitions of the request and its session: some 20 microseconds of work. */
const partitionsMax = 16
/**
 * Enough for that many partitions. Kept small, because the general path decodes the frame again.
 */
const frameBytesMax = 2048
const fixedHeaderBytes = 8

export interface FastPathFetchOptions {
  readonly services: Services
  readonly pool: ChunkPool
  readonly observer: RequestObserver
}

type RequestedTopic = RequestOf<'fetch'>['topics'][number]

/** A decoded request. */
interface DecodedFetch {
  readonly request: RequestOf<'fetch'>
  readonly apiVersion: number
  readonly correlationId: number
  readonly clientId: string | null
}

/** State of a connection: its waiting fetch, at most one. */
interface Client {
  waiting: FastPathFetch | null
}

export class FastPathFetches {
  readonly #options: FastPathFetchOptions
  readonly #clients = new WeakMap<Connection, Client>()

  constructor(options: FastPathFetchOptions) {
    this.#options = options
  }

  /** Returns null, without side effects, if the request needs the general path. */
  serve(incoming: IncomingRequest): Promise<OutgoingResponse> | null {
    const request = fastPathRequest(incoming, this.#options.services)
    if (request === null) return null
    const client = this.#clientOf(incoming.connection)
    return new Promise((resolve, reject) => {
      new FastPathFetch(this.#options, incoming, request, { client, resolve, reject }).begin()
    })
  }

  /** One abort listener per connection; one per fetch would take a tenth of the fetch's time. */
  #clientOf(connection: Connection): Client {
    const known = this.#clients.get(connection)
    if (known !== undefined) return known
    const client: Client = { waiting: null }
    this.#clients.set(connection, client)
    connection.signal.addEventListener('abort', () => client.waiting?.leave(), { once: true })
    return client
  }
}

/** Decides whether a request takes the fast path; null if not. */
function fastPathRequest(
  { frame, connection }: IncomingRequest,
  services: Services,
): DecodedFetch | null {
  const { length } = frame
  if (length < fixedHeaderBytes || length > frameBytesMax) return null
  if (frame.readInt16BE(0) !== apis.fetch.key) return null
  if (services.quotas.enforced) return null
  const { logIn } = services
  const isLogIn = logIn.sessionOf(connection)?.takesRawTokens === true
  if (isLogIn || !logIn.isOpen(connection)) return null
  const request = decoded(frame)
  if (request === null || !isPlain(request, services)) return null
  return !hasAuthorizer(services) || mayReadAll(request, connection, services) ? request : null
}

/** Null for an invalid request, too: the general path reports the error. */
function decoded(frame: Buffer): DecodedFetch | null {
  const { request: message } = apis.fetch
  const apiVersion = frame.readInt16BE(2)
  if (apiVersion < message.versions.min || apiVersion > message.versions.max) return null
  try {
    const reader = new Reader(frame)
    const headerVersion = requestHeaderVersion(message, apiVersion)
    const { correlationId, clientId } = requestHeader.decode(reader, headerVersion)
    return { request: message.decode(reader, apiVersion), apiVersion, correlationId, clientId }
  } catch (error) {
    if (error instanceof DecodeError) return null
    throw error
  }
}

function isPlain({ request, apiVersion }: DecodedFetch, services: Services): boolean {
  const { topics, forgottenTopicsData, minBytes, maxBytes, sessionId } = request
  let count = services.fetchSessions.sizeOf(sessionId) + forgottenTopicsData.length
  for (const topic of topics) {
    count += topic.partitions.length
    // An unknown topic may be new, and is waited for on the general path.
    if (imageOf(topic, apiVersion, services) === undefined) return false
  }
  return minBytes === 1 && maxBytes >= 1 && count <= partitionsMax
}

/**
 * Checks the topics of the request and of its session, before the request changes the session. As
 * on the general path, the decision holds while the fetch waits.
 */
function mayReadAll(
  { request, apiVersion }: DecodedFetch,
  connection: Connection,
  services: Services,
): boolean {
  // A fetch as a replica or a mirror needs another right.
  if (request.samsaStored) return false
  if (request.replicaId >= 0 || request.replicaState.replicaId >= 0) return false
  const mayRead = (topic: RequestedTopic) => {
    const image = imageOf(topic, apiVersion, services)
    return image !== undefined && isAllowedOnFastPath(services, connection, 'READ', image.name)
  }
  for (const { requested: header } of services.fetchSessions.topicsOf(request.sessionId)) {
    if (!mayRead(header)) return false
  }
  return request.topics.every(mayRead)
}

function imageOf(
  { topic, topicId }: RequestedTopic,
  apiVersion: number,
  services: Services,
): TopicImage | undefined {
  const { topicsById, topicsByName } = services.metadata()
  return apiVersion >= topicIdsSince ? topicsById.get(topicId) : topicsByName.get(topic)
}

interface Caller {
  readonly client: Client
  readonly resolve: (response: OutgoingResponse) => void
  readonly reject: (error: unknown) => void
}

class FastPathFetch {
  readonly #options: FastPathFetchOptions
  readonly #answered: RequestIdentity
  readonly #caller: Caller
  readonly #work: FetchWork
  readonly #receivedAtMs: number
  readonly #startedAtMs: number
  #wait: RecordsWait | null = null

  constructor(
    options: FastPathFetchOptions,
    { connection, receivedAtMs }: IncomingRequest,
    request: DecodedFetch,
    caller: Caller,
  ) {
    const { services, pool } = options
    const { apiVersion, correlationId, clientId } = request
    this.#options = options
    this.#answered = { api: apis.fetch, apiVersion, correlationId }
    this.#caller = caller
    this.#receivedAtMs = receivedAtMs
    this.#startedAtMs = services.clock.monotonicMs()
    const context = new ConnectionRequestContext({ apiVersion, clientId, connection, pool })
    const whole = atOnce(wholeFetchSteps(request.request, services, context))
    this.#work = fetchWork(whole, services, context)
  }

  begin(): void {
    const { fetched, maxWaitMs } = this.#work.request
    if (fetched.error === null) this.#orFail(() => this.#read(maxWaitMs <= 0))
    else this.#goGeneralWay()
  }

  #orFail(step: () => void): void {
    try {
      step()
    } catch (error) {
      this.#fail(error)
    }
  }

  /** `isDue`: the time to wait is over, so answer in any case. */
  #read(isDue: boolean): void {
    const reads: PartitionRead[] = []
    const served: Partition[] = []
    atOnce(lookAtAll(this.#work, { reads, onServed: (partition) => served.push(partition) }))
    if (reads.some(({ needsLog }) => needsLog)) return this.#goGeneralWay()
    const isReadable = reads.some(({ readableBytes }) => readableBytes > 0)
    const isUrgent = reads.some((read) => read.isUrgent)
    if (!isReadable) {
      if (isDue || isUrgent || served.length === 0) return this.#respond(reads)
      return this.#waitFor(served, () => this.#respond(reads))
    }
    const reading = readRecords(reads, this.#work)
    // There is no memory for the read now.
    if (reading === null) return this.#goGeneralWay()
    reading
      .then(() => {
        const hasNewData = reads.some((read) => read.newBytes > 0 || read.isUrgent)
        if (hasNewData || (isDue && !reads.some((read) => read.isDownloading))) this.#respond(reads)
        else this.#goGeneralWay()
      })
      .catch((error: unknown) => this.#fail(error))
  }

  /** `respond` is called if no records arrive in time. */
  #waitFor(partitions: readonly Partition[], respond: () => void): void {
    const { services, context } = this.#work
    if (context.signal.aborted) return this.leave()
    const wait = new RecordsWait()
    for (const partition of partitions) wait.watch(partition)
    this.#wait = wait
    this.#caller.client.waiting = this
    const waitMaxMs = this.#msLeft()
    wait.begin({ bytesMin: 1, waitMaxMs, timers: services.timers }, () => {
      // The client may have disconnected meanwhile.
      if (context.signal.aborted) return
      this.#caller.client.waiting = null
      this.#orFail(wait.hasReceived ? () => this.#read(this.#msLeft() <= 0) : respond)
    })
  }

  #msLeft(): number {
    const { request, services } = this.#work
    return Math.max(0, this.#startedAtMs + request.maxWaitMs - services.clock.monotonicMs())
  }

  /** The client disconnected. */
  leave(): void {
    this.#wait?.end()
    this.#caller.resolve({ chunks: null })
  }

  /** Continues on the general path, with the remaining wait time. */
  #goGeneralWay(): void {
    this.#work.context.release?.()
    fetched(this.#work, this.#msLeft())
      .then((response) => this.#send(response))
      .catch((error: unknown) => this.#fail(error))
  }

  #respond(reads: readonly PartitionRead[]): void {
    this.#send(atOnce(responseOf(reads, this.#work)))
  }

  #send(response: ResponseOf<'fetch'>): void {
    const chunks = encodeResponse(this.#answered, response)
    if (Array.isArray(chunks)) return this.#sendFrame(chunks)
    chunks.then((built) => this.#sendFrame(built)).catch((error: unknown) => this.#fail(error))
  }

  #sendFrame(chunks: ResponsePart[]): void {
    const bytes = bytesOf(chunks)
    this.#options.observer.onServed(apis.fetch.name, this.#receivedAtMs, this.#startedAtMs, bytes)
    this.#caller.resolve({ chunks, release: this.#work.context.release })
  }

  #fail(error: unknown): void {
    this.#work.context.release?.()
    this.#caller.reject(error)
  }
}
