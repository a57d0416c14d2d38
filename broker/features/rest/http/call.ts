// One request after its log-in, as its route sees it: its rights, quotas, body and end.

import type { TopicImage } from '@samsa/controller/image'
import { topicNameProblem } from '@samsa/controller/topic-names'
import type { Operation } from '../../../access/authorization/acl.ts'
import type { Admission, Admitted } from '../../../access/security/admissions.ts'
import { loginFailed } from '../../../protocols/shared/http-log-in.ts'
import type { Exchange } from '../../../protocols/shared/http-server.ts'
import { Caller } from '../../../protocols/shared/rules/caller.ts'
import type { ConnectionQuota, RequestQuota, Use } from '../../../protocols/shared/rules/quota.ts'
import { pause } from '../../../runtime/pause.ts'
import { refuse } from '../errors.ts'
import { bodyBytesMax, pageBytes, recordHeldBytes } from '../limits.ts'
import type { Rest } from '../rest.ts'
import { type Parameters } from './parameters.ts'
import { refuseLongWait } from './quota.ts'

export interface CallOptions {
  readonly rest: Rest
  readonly exchange: Exchange
  readonly routeName: string
  readonly names: ReadonlyMap<string, string>
  readonly parameters: Parameters
  readonly admission: Admission | undefined
  readonly quota: ConnectionQuota
}

export class Call implements Admitted {
  readonly rest: Rest
  readonly exchange: Exchange
  readonly caller: Caller
  readonly parameters: Parameters
  readonly quota: RequestQuota
  readonly #options: CallOptions
  #ending: AbortController | null = null
  #hasEnded = false

  constructor(options: CallOptions) {
    const { principal, peer } = options.exchange
    this.#options = options
    this.rest = options.rest
    this.exchange = options.exchange
    this.parameters = options.parameters
    this.quota = options.quota.of(principal)
    const identity = { principal, host: peer.host, listener: peer.listener }
    this.caller = new Caller(options.rest.services, identity, `http.${options.routeName}`)
  }

  /** Without parameters, in lower case. */
  get mediaType(): string {
    const [type = ''] = (this.exchange.request.headers['content-type'] ?? '').split(';', 1)
    return type.trim().toLowerCase()
  }

  /** Aborts when the client leaves, its log-in ends, or the node stops. */
  get signal(): AbortSignal {
    if (this.#ending !== null) return this.#ending.signal
    const { admission, exchange, rest } = this.#options
    this.#ending = new AbortController()
    if (this.#hasEnded || exchange.response.closed) this.#ending.abort()
    else if (admission) rest.services.admissions.watch(this, admission)
    exchange.response.once('close', () => this.end())
    return this.#ending.signal
  }

  onLogInEnded(): void {
    this.end()
  }

  /** Ends its waits. */
  end(): void {
    this.#hasEnded = true
    this.#ending?.abort()
    this.rest.services.admissions.forget(this)
  }

  /** That part of the path. */
  name(part: string): string | undefined {
    return this.#options.names.get(part)
  }

  /** The name of the path's topic or queue, if the caller has this right to it. */
  topicName(operation: Operation): string {
    const name = this.name('topic') ?? this.name('queue') ?? ''
    const problem = topicNameProblem(name)
    if (problem !== null) refuse('malformed', problem)
    this.caller.require(operation, 'TOPIC', name)
    return name
  }

  topic(operation: Operation): TopicImage {
    const name = this.topicName(operation)
    const topic = this.rest.services.metadata().topicsByName.get(name)
    return topic ?? refuse('noTopic', `the topic ${name} does not exist`)
  }

  async body(bytesMax = bodyBytesMax): Promise<Buffer> {
    const { services } = this.rest
    const body = await this.exchange.read(this.caller, bytesMax)
    const { admission } = this.#options
    // An upload can take a minute.
    if (admission && !services.admissions.holds(admission)) throw loginFailed()
    return body
  }

  /** Call for each record of a body: a few bytes can stand for many. `bytes` are added to it. */
  holdRecord(bytes = 0): void {
    this.hold(recordHeldBytes + bytes)
  }

  /** Negative `bytes` are given back. Throws an HttpError if there is no room. */
  readonly hold = (bytes: number): void => {
    if (bytes > 0) this.exchange.checkRoom()
    this.exchange.hold(bytes)
  }

  /** Waits as the quotas demand. Only a stream waits for long: other requests are refused. */
  async throttle(use: Use): Promise<void> {
    const waitMs = this.quota.waitMs(use)
    if (waitMs <= 0) return
    if (!this.exchange.response.headersSent) refuseLongWait(waitMs)
    await pause(this.rest.services.timers, waitMs, this.signal)
  }

  /** The size at which a response with records is complete. */
  get pageBytes(): number {
    return Math.min(pageBytes, this.quota.fetchBytesMax)
  }

  /** Begins a response that `write` continues. */
  stream(type: string): void {
    // Or nginx would hold back what is written.
    this.exchange.begin(200, { 'Content-Type': type, 'X-Accel-Buffering': 'no' })
    this.exchange.response.flushHeaders()
    if (this.exchange.request.method === 'HEAD') this.end()
  }

  /** Resolves when the socket has taken the text, or is closed. */
  write(text: string | Buffer): Promise<void> {
    const { response, unread } = this.exchange
    if (response.closed || text === '') return Promise.resolve()
    const bytes = typeof text === 'string' ? Buffer.from(text) : text
    const { length } = bytes
    const { promise, resolve } = Promise.withResolvers<unknown>()
    unread.hold(length)
    response.once('close', resolve).write(bytes, resolve)
    return promise.then(() => {
      response.off('close', resolve)
      unread.release(length)
    })
  }
}
