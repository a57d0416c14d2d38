// The fast path for plain Produce requests, as defined in produce-request.ts: from the frame to the
// encoded response without a schema, and with a single promise. Appends through the same
// `ClientAppends` as handlers/produce.ts, and encodes errors with the same code. Owns nothing.

import { apis } from '@samsa/proto/kafka/apis'
import type { Append } from '../../../../log/partition-log.ts'
import type { IncomingRequest, OutgoingResponse } from '../../../../network/connection.ts'
import { type AckOptions, type AckWaiter, whenAcked } from '../../../../partition/io/append.ts'
import type { ClientAppends } from '../../../../partition/io/client-appends.ts'
import type { ResponsePart } from '../../../../runtime/file-range.ts'
import { emptyResult, ProduceResponse } from '../../handlers/shared/produce-response.ts'
import type { Services } from '../../services.ts'
import { encodeResponse } from '../encode-response.ts'
import { type FastPathBatch, type FastPathProduce, readFastPath } from './produce-request.ts'
import { encodePlain } from './produce-response.ts'

export interface FastPathOptions {
  readonly services: Services
  readonly onServed: (
    incoming: IncomingRequest,
    startedAtMs: number,
    chunks: ResponsePart[],
  ) => void
}

/** Null: the request is not plain, and nothing was done. */
export function serveFastPathProduce(
  incoming: IncomingRequest,
  options: FastPathOptions,
): Promise<OutgoingResponse> | null {
  let request: FastPathProduce | null
  try {
    request = readFastPath(incoming, options.services)
  } catch (error) {
    return Promise.reject(error)
  }
  if (request === null) return null
  const { promise, resolve, reject } = Promise.withResolvers<OutgoingResponse>()
  new FastPathWork(incoming, request, options, { resolve, reject }).start()
  return promise
}

interface Settle {
  readonly resolve: (response: OutgoingResponse | Promise<OutgoingResponse>) => void
  readonly reject: (error: unknown) => void
}

class FastPathWork {
  readonly #incoming: IncomingRequest
  readonly #request: FastPathProduce
  readonly #options: FastPathOptions
  readonly #settle: Settle
  readonly #startedAtMs: number
  readonly #batches: BatchAppend[] = []
  #left = 0
  #hasFailed = false

  constructor(
    incoming: IncomingRequest,
    request: FastPathProduce,
    options: FastPathOptions,
    settle: Settle,
  ) {
    this.#incoming = incoming
    this.#request = request
    this.#options = options
    this.#settle = settle
    this.#startedAtMs = options.services.clock.monotonicMs()
  }

  start(): void {
    for (const { batches, author } of this.#request.topics) {
      for (const batch of batches) this.#batches.push(new BatchAppend(this, batch, author))
    }
    this.#left = this.#batches.length
    const { appends } = this.#options.services
    for (const batch of this.#batches) batch.start(appends, this.#request)
  }

  /** Called when a batch is acknowledged or has failed. */
  onEnd(failure: unknown): void {
    if (failure !== null) this.#hasFailed = true
    if (--this.#left > 0) return
    try {
      this.#settle.resolve(this.#hasFailed ? this.#refusal() : this.#respond())
    } catch (error) {
      this.#settle.reject(error)
    }
  }

  #respond(): OutgoingResponse {
    const appends = this.#batches.map(({ append }) => append as Append)
    return this.#served(encodePlain(this.#request, appends))
  }

  /** The response when a batch was refused, or not committed in time. */
  async #refusal(): Promise<OutgoingResponse> {
    const { services } = this.#options
    const { apiVersion, correlationId, topics } = this.#request
    const reply = new ProduceResponse()
    let next = 0
    for (const { topic, batches } of topics) {
      const partitionResponses = batches.map(({ index }) => {
        const result = emptyResult(index)
        const { append, failure } = this.#batches[next++] as BatchAppend
        if (failure === null) reply.appended(result, append as Append)
        else reply.fail(result, failure)
        return result
      })
      reply.topics.push({ name: topic.name, topicId: topic.id, partitionResponses })
    }
    const { listener } = this.#incoming.connection
    const response = reply.response(services, { apiVersion, listener })
    return this.#served(
      await encodeResponse({ api: apis.produce, apiVersion, correlationId }, response),
    )
  }

  #served(chunks: ResponsePart[]): OutgoingResponse {
    this.#options.onServed(this.#incoming, this.#startedAtMs, chunks)
    return { chunks }
  }
}

/** The append of one batch. */
class BatchAppend implements AckWaiter {
  readonly #work: FastPathWork
  readonly #batch: FastPathBatch
  readonly #author: string | undefined
  append: Append | null = null
  failure: unknown = null

  constructor(work: FastPathWork, batch: FastPathBatch, author: string | undefined) {
    this.#work = work
    this.#batch = batch
    this.#author = author
  }

  start(appends: ClientAppends, ackOptions: AckOptions): void {
    const { leading, bytes: batch } = this.#batch
    let append: Append | Promise<Append>
    try {
      append = appends.append(leading, {
        batch,
        acks: ackOptions.acks,
        checks: { author: this.#author },
      })
    } catch (error) {
      return this.onAck(error)
    }
    if (!(append instanceof Promise)) return this.#begin(append, ackOptions)
    append.then(
      (begun) => this.#begin(begun, ackOptions),
      (error: unknown) => this.onAck(error),
    )
  }

  #begin(append: Append, ackOptions: AckOptions): void {
    this.append = append
    whenAcked(this.#batch.leading, append, ackOptions, this)
  }

  onAck(failure: unknown): void {
    this.failure = failure
    this.#work.onEnd(failure)
  }
}
