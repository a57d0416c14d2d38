// The controller's service for gRPC clients and for the broker in the same process. Owns the
// streams, and passes requests on to the metadata feed, the broker sessions and the controller.

import type {
  ServerDuplexStream,
  ServerUnaryCall,
  ServerWritableStream,
  sendUnaryData,
} from '@grpc/grpc-js'
import type { Logger } from '@samsa/base/logger'
import {
  type AskAnswerInit,
  type AskRequest,
  type BrokerAnswerInit,
  type BrokerMessage,
  Controller as ControllerMethods,
  type FollowRequest,
  type QuorumLeaderInit,
} from '@samsa/proto/grpc/gen/controller'
import { type StatusCode, status } from '@samsa/proto/grpc/status-codes'
import type { Controller } from '../controller.ts'
import { ControllerError } from '../errors.ts'
import { otherFounding } from '../recovery/quorum-id.ts'
import { serveRemote } from '../remote-calls.ts'
import type { BrokerProcess } from '../sessions/events.ts'
import type { BrokerSessions, BrokerStream } from './broker-sessions.ts'
import type { Following, MetadataFeed, SendUpdate } from './metadata-feed.ts'
import { refusalOf } from './refusal.ts'

export interface ControllerServiceOptions {
  readonly controller: Controller
  readonly feed: MetadataFeed
  readonly sessions: BrokerSessions
  readonly leader: () => QuorumLeaderInit
  readonly logger: Logger
  /** Learns of each follower that remembers a cluster. */
  readonly onWitness: (nodeId: number) => void
  /** Whether the caller is authenticated as that node. */
  readonly isNode: (call: { getPeer(): string }, nodeId: number) => boolean
}

/** Limit of metadata streams; there are never this many brokers. */
const followersMax = 1_000

/** The messages of Follow are already encoded, once for all followers. */
export const controllerServiceMethods = {
  ...ControllerMethods,
  follow: { ...ControllerMethods.follow, responseSerialize: (update: Buffer) => update },
}

/** Ends the call with a gRPC status. */
export class CallRefused extends Error {
  override readonly name = 'CallRefused'
  readonly code: StatusCode
  readonly details: string

  constructor(code: StatusCode, details: string) {
    super(details)
    this.code = code
    this.details = details
  }
}

/** The broker's side of its session. */
export interface OpenSession {
  readonly take: (message: BrokerMessage) => void
  /** The broker disconnected. */
  readonly ended: () => void
}

type SessionCall = ServerDuplexStream<BrokerMessage, BrokerAnswerInit>

export class ControllerService {
  readonly #options: ControllerServiceOptions

  constructor(options: ControllerServiceOptions) {
    this.#options = options
  }

  /** Throws CallRefused. `send` returns false while the stream's buffer is full. */
  follow(request: FollowRequest, send: SendUpdate): Following {
    const { clusterId, nodeId, nextOffset } = request
    const { controller, feed, onWitness } = this.#options
    const foundedAtMs = request.foundedAtMs ?? null
    if (clusterId !== '' || foundedAtMs !== null) onWitness(nodeId)
    const image = controller.image()
    const own = image.clusterId
    if (clusterId !== '' && own !== '' && clusterId !== own) {
      const details = `this controller is of cluster ${own}, not of ${clusterId}`
      throw new CallRefused(status.FAILED_PRECONDITION, details)
    }
    // A node that starts takes the metadata, and then stops with the reason.
    const other = nextOffset > 0 && otherFounding(image, foundedAtMs, image.brokers.has(nodeId))
    if (other) throw new CallRefused(status.FAILED_PRECONDITION, other)
    if (feed.followerCount >= followersMax) {
      const details = `${followersMax} nodes follow this controller already`
      throw new CallRefused(status.RESOURCE_EXHAUSTED, details)
    }
    return feed.follow(nextOffset, send)
  }

  /** `onFault` is called when the session has to end. */
  openSession(stream: BrokerStream, onFault: (error: CallRefused) => void): OpenSession {
    const { sessions, logger } = this.#options
    let isOpen = true
    /** Null before the registration is complete, and for a refused broker. */
    let session: BrokerProcess | null = null
    const guarded: BrokerStream = {
      send: (response) => void (isOpen && stream.send(response)),
      end: () => void (isOpen && stream.end()),
    }
    const ended = () => {
      isOpen = false
      if (session !== null) sessions.closed(session, guarded)
      session = null
    }
    const register = async (message: BrokerMessage & { message: 'register' }) => {
      const opened = await sessions.register(guarded, message.register)
      session = opened
      if (!isOpen) ended()
    }
    const take = (message: BrokerMessage) => {
      if (message.message === 'register') {
        register(message).catch((error: unknown) => {
          logger.error({ error }, 'a registration failed unexpectedly')
          onFault(new CallRefused(status.INTERNAL, 'the registration failed'))
        })
      } else if (message.message === 'heartbeat' && session !== null) {
        sessions.heartbeat(session, guarded, message.heartbeat)
      }
    }
    return { take, ended }
  }

  /** Never rejects; the response contains the error. */
  async call({ method, arguments: args }: AskRequest): Promise<AskAnswerInit> {
    const { controller, leader, logger } = this.#options
    try {
      const result = await serveRemote(controller, method, args)
      return { result, committedOffset: controller.image().offset }
    } catch (error) {
      if (error instanceof ControllerError) return { refusal: refusalOf(error, leader()) }
      logger.error({ method, error }, 'a request to the controller failed unexpectedly')
      const message = error instanceof Error ? error.message : String(error)
      const failure = new ControllerError('UNKNOWN_SERVER_ERROR', message)
      return { refusal: { ...refusalOf(failure, {}), mayBeDone: true } }
    }
  }

  /** gRPC handlers, to be served with controllerServiceMethods. */
  handlers() {
    return {
      follow: (call: ServerWritableStream<FollowRequest, Buffer>) => this.#followCall(call),
      session: (call: SessionCall) => this.#sessionCall(call),
      ask: (
        { request }: ServerUnaryCall<AskRequest, AskAnswerInit>,
        done: sendUnaryData<AskAnswerInit>,
      ) => {
        void this.call(request).then((response) => done(null, response))
      },
    }
  }

  #followCall(call: ServerWritableStream<FollowRequest, Buffer>): void {
    // A disconnected follower is no error here; its stream ends by 'cancelled'.
    call.on('error', () => {})
    try {
      const following = this.follow(call.request, (update) => call.write(update))
      call.on('drain', () => following.drained())
      call.on('cancelled', () => following.stop())
      call.on('close', () => following.stop())
    } catch (error) {
      call.emit('error', error)
    }
  }

  #sessionCall(call: SessionCall): void {
    const stream: BrokerStream = {
      send: (response) => void call.write(response),
      end: () => void call.end(),
    }
    const session = this.openSession(stream, (error) => void call.emit('error', error))
    call.on('error', session.ended)
    call.on('cancelled', session.ended)
    call.on('close', session.ended)
    call.on('end', () => {
      session.ended()
      call.end()
    })
    call.on('data', (message: BrokerMessage) => {
      const refusal = this.#refusalOf(call, message)
      if (refusal === null) session.take(message)
      else call.emit('error', refusal)
    })
  }

  /** A broker may register only itself. */
  #refusalOf(call: SessionCall, message: BrokerMessage): CallRefused | null {
    if (message.message !== 'register') return null
    const { brokerId } = message.register
    if (this.#options.isNode(call, brokerId)) return null
    const details = `your certificate is not that of node ${brokerId}`
    return new CallRefused(status.PERMISSION_DENIED, details)
  }
}
