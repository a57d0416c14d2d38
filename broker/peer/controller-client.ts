// The broker's client of the controller: the followed metadata, and requests to the active
// controller. A request is repeated only if it was certainly not carried out, or is safe to repeat.
// Before a response is returned, image() contains the request's changes, unless the request's
// timeout passes first.

import type { Controller, MetadataListener } from '@samsa/controller/controller'
import { ControllerError } from '@samsa/controller/errors'
import type { MetadataImage } from '@samsa/controller/image'
import {
  type ArgumentsOf,
  methods,
  type RemoteMethod,
  type ResultOf,
} from '@samsa/controller/methods'
import { RemoteController } from '@samsa/controller/remote-calls'
import { errorOf } from '@samsa/controller/service/refusal'
import type { AskAnswer } from '@samsa/proto/grpc/gen/controller'
import { status } from '@samsa/proto/grpc/status-codes'
import type { ControllerAddresses } from './controller-addresses.ts'
import {
  type KnownLeader,
  MetadataFollower,
  type MetadataFollowerOptions,
} from './metadata-follower.ts'

export interface ControllerClientOptions extends MetadataFollowerOptions {
  /** Timeout of a request, including its retries. */
  readonly requestTimeoutMs: () => number
}

/** Delay between retries, if no other leader becomes known. */
const retryMs = 50
/** Timeout of one attempt: a controller that does not answer may have lost its quorum. */
const tryTimeoutMs = 5_000
/** Timeout for connecting. */
const connectTimeoutMs = 1_000

type Try<T> =
  | { readonly type: 'response'; readonly result: T }
  /** The request was certainly not carried out, or is safe to repeat. */
  | { readonly type: 'again'; readonly reason: string }

export class ControllerClient extends RemoteController implements Controller {
  readonly #options: ControllerClientOptions
  readonly #addresses: ControllerAddresses
  readonly follower: MetadataFollower
  /** Rejects pending requests when the node stops. */
  readonly #closing = new AbortController()

  constructor(options: ControllerClientOptions) {
    super((name, args) => this.#call(name, args))
    this.#options = options
    this.#addresses = options.addresses
    this.follower = new MetadataFollower(options)
  }

  /**
   * Resolves once the metadata committed before the start is applied. Waits for a quorum without a
   * timeout.
   */
  async start(): Promise<void> {
    this.follower.start()
    await this.#until(() => this.follower.notCaughtUp() === null, Number.POSITIVE_INFINITY)
  }

  async close(): Promise<void> {
    this.#closing.abort(new ControllerError('NOT_CONTROLLER', 'The node is stopping.'))
    this.follower.close()
    this.#addresses.close()
  }

  image(): MetadataImage {
    return this.follower.image()
  }

  subscribe(listener: MetadataListener): () => void {
    return this.follower.subscribe(listener)
  }

  async #call<M extends RemoteMethod>(name: M, args: ArgumentsOf<M>): Promise<ResultOf<M>> {
    const { clock, requestTimeoutMs } = this.#options
    const deadlineMs = clock.monotonicMs() + requestTimeoutMs()
    const codec = methods[name]
    const argumentBytes = codec.arguments.encode(args)
    let reason = 'no controller is known'
    while (clock.monotonicMs() < deadlineMs) {
      this.#closing.signal.throwIfAborted()
      const leader = this.follower.leader()
      if (leader.address !== null) {
        const tried = await this.#try(name, argumentBytes, leader, deadlineMs)
        if (tried.type === 'response') return codec.result.decode(tried.result)
        reason = tried.reason
      }
      await this.#anotherLeader(leader, Math.min(deadlineMs, clock.monotonicMs() + retryMs))
    }
    throw new ControllerError('REQUEST_TIMED_OUT', `The controller did not answer: ${reason}.`)
  }

  async #try(
    name: RemoteMethod,
    args: Buffer,
    { address }: KnownLeader,
    deadlineMs: number,
  ): Promise<Try<Buffer>> {
    if (address === null) return { type: 'again', reason: 'no controller is known' }
    const caller = this.#addresses.caller(address)
    const leftMs = deadlineMs - this.#options.clock.monotonicMs()
    try {
      await caller.ready(Math.min(leftMs, connectTimeoutMs))
    } catch (error) {
      this.#addresses.renew(address)
      return { type: 'again', reason: messageOf(error) }
    }
    try {
      const timeoutMs = Math.max(1, Math.min(leftMs, tryTimeoutMs))
      const request = { method: name, arguments: args }
      const { signal } = this.#closing
      const response = await caller.call(request, { timeoutMs, signal })
      return await this.#taken(name, response, deadlineMs)
    } catch (error) {
      if (error instanceof ControllerError) throw error
      return this.#failed(name, error)
    }
  }

  async #taken(name: RemoteMethod, response: AskAnswer, deadlineMs: number): Promise<Try<Buffer>> {
    if (response.answer === 'result') {
      await this.#until(() => this.image().offset >= response.committedOffset, deadlineMs)
      return { type: 'response', result: response.result }
    }
    const { refusal } = response
    if (refusal === null) throw new ControllerError('UNKNOWN_SERVER_ERROR', 'An empty answer.')
    const error = errorOf(refusal)
    if (error.kafkaError !== 'NOT_CONTROLLER') throw error
    if (refusal.leader !== null) this.follower.hint(refusal.leader)
    if (refusal.mayBeDone && !methods[name].isRepeatable) throw error
    return { type: 'again', reason: error.message }
  }

  /** The request was sent, so it may have been carried out. */
  #failed(name: RemoteMethod, error: unknown): Try<Buffer> {
    const message = messageOf(error)
    if (methods[name].isRepeatable) return { type: 'again', reason: message }
    const isLate = (error as { readonly code?: number }).code === status.DEADLINE_EXCEEDED
    throw new ControllerError(
      isLate ? 'REQUEST_TIMED_OUT' : 'NETWORK_EXCEPTION',
      `The controller gave no answer, and may have carried out the request: ${message}.`,
      { cause: error },
    )
  }

  /** Waits until a leader other than `leader` is known, or until the deadline. */
  #anotherLeader(leader: KnownLeader, deadlineMs: number): Promise<void> {
    const isOther = () => {
      const { nodeId, epoch } = this.follower.leader()
      return nodeId !== -1 && (nodeId !== leader.nodeId || epoch !== leader.epoch)
    }
    return this.#until(isOther, deadlineMs)
  }

  /** Resolves when the condition holds or the deadline passes; rejects when the node stops. */
  #until(isSo: () => boolean, deadlineMs: number): Promise<void> {
    if (isSo()) return Promise.resolve()
    const { signal } = this.#closing
    const { timers, clock } = this.#options
    return new Promise((resolve, reject) => {
      const check = () => {
        if (isSo()) end(resolve)
      }
      const stopped = () => end(() => reject(signal.reason as Error))
      const subscriptions = [this.subscribe(check), this.follower.onLeader(check)]
      const leftMs = deadlineMs - clock.monotonicMs()
      const timer = Number.isFinite(leftMs) ? timers.schedule(leftMs, () => end(resolve)) : null
      const end = (settle: () => void) => {
        for (const unsubscribe of subscriptions) unsubscribe()
        timer?.cancel()
        signal.removeEventListener('abort', stopped)
        settle()
      }
      if (signal.aborted) stopped()
      else signal.addEventListener('abort', stopped, { once: true })
    })
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
